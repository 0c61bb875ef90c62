package io.kringle.node.spi;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The demand of a stage that waits for both or either of two stages. Thread-safe. */
final class Junction extends Demand {
  private volatile @Nullable Demand other;

  Junction(Demand first, CompletionStage<?> second) {
    passTo(first);
    if (ForwardingStage.unwrap(second) instanceof NodeFuture<?> known) {
      other = known.demand;
    } else {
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
