package io.kringle.pubsub;

import java.util.OptionalInt;

/**
 * A topic handler whose position outlives its subscription, as that of an HTTP client does. A
 * recovery or a restore reuses sequence numbers, so a position is exact only with its epoch.
 */
public interface RemoteSubscriber {

  /** Returns a number that all attempts of one client to subscribe share, if it has sent an id. */
  OptionalInt client();

  /** Returns the epoch in which the subscription's start position was read, if that is known. */
  OptionalInt startEpoch();

  /** Names the epoch of the following messages. The first call precedes the confirmation. */
  void entered(int epoch);
}
