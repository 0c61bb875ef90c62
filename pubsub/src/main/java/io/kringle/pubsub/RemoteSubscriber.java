package io.kringle.pubsub;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * A topic handler whose position outlives its subscription, as that of an HTTP client does. A
 * recovery or a restore reuses sequence numbers, so a position is exact only with its epoch.
 */
public interface RemoteSubscriber {

  /**
   * A client of a durable subscription that has sent an id.
   *
   * @param number is the same for all its attempts to subscribe
   * @param isReconnecting whether it has held the subscription before
   */
  record Client(int number, boolean isReconnecting) {}

  Optional<Client> client();

  /** Returns the epoch in which the subscription's start position was read, if that is known. */
  OptionalInt startEpoch();

  /** Names the epoch of the following messages. The first call precedes the confirmation. */
  void entered(int epoch);

  /**
   * Names the latest seek of a group or durable subscription, or 0, before the messages that follow
   * it.
   */
  void sought(long seek);

  /** Returns whether a member has handed a message back, and has finished none since. */
  boolean isBlocked();

  /** Reports that a filter has found no further message up to this one. */
  void passed(long sequence);
}
