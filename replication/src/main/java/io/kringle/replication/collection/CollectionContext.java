package io.kringle.replication.collection;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import java.time.Duration;

/** The node services that a feature built on item collections needs. */
public record CollectionContext(
    World world, Codec codec, RingView ring, ItemCollections collections) {
  /** A node that is silent for longer counts as lost, and its work is released. */
  public static final Duration LEASE = Duration.ofSeconds(4);

  /** How long a leader holds back the reply to a long poll. */
  public static final Duration HOLD =
      ItemCollections.LONG_POLL_TIMEOUT.minus(Duration.ofMillis(500));
}
