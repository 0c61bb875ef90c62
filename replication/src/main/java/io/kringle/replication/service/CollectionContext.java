package io.kringle.replication.service;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.Consumer;

/** The parts of a node needed by a feature that keeps its state in replicated collections. */
public record CollectionContext(
    World world, Codec codec, RingView ring, ItemCollections collections) {

  /** The maximum time that a leader delays the reply to a long poll. */
  public static final Duration HOLD =
      ItemCollections.LONG_POLL_TIMEOUT.minus(Duration.ofMillis(500));

  /** Returns a callback that runs under {@link ItemCollections#guard}. */
  public <T> Consumer<T> guarded(Id collection, Consumer<T> callback) {
    return value -> collections.guard(collection, () -> callback.accept(value));
  }
}
