package io.kringle.replication;

/**
 * A request to a replicated service whose response may come from a leader that has just been
 * replaced. Such requests share the rounds that confirm the leader.
 */
public interface LenientRequest {
  /**
   * Returns how long before the request's arrival, on its clock, the leader must still have led.
   */
  long maxAgeMillis();
}
