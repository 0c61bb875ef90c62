package io.kringle.replication.collection;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import java.time.Duration;

/** What the parts of this layer share on one node. */
public record CollectionContext(
    World world, Codec codec, RingView ring, ItemCollections collections) {
  /** A node that is silent for longer is lost, and what it was doing is free again. */
  public static final Duration LEASE = Duration.ofSeconds(4);

  /** How long a leader holds an answer that may yet come to be another. */
  public static final Duration HOLD =
      ItemCollections.LONG_POLL_TIMEOUT.minus(Duration.ofMillis(500));
}
