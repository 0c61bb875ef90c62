package io.kringle.node.spi;

import org.jspecify.annotations.Nullable;

/** The demand of a stage that waits for both or either of two stages. Thread-safe. */
final class Junction extends Demand {
  private volatile @Nullable Demand other;

  /** The second demand is null for a stage of another class, which can stand for any operation. */
  Junction(Demand first, @Nullable Demand second) {
    passTo(first);
    other = second;
    if (second == null) {
      addEffect();
    }
  }

  @Override
  @Nullable Demand other() {
    return other;
  }

  /** Keeps only the effect of the two stages, so that an endless chain needs no memory. */
  void prune() {
    if (mayHaveEffect()) {
      addEffect();
    }
    passTo(null);
    other = null;
  }
}
