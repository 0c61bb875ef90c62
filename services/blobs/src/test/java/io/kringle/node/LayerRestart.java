package io.kringle.node;

import io.kringle.Kringle;
import java.util.concurrent.CompletionStage;

/** Restarts the layers of a node within its process, as a move or an internal failure does. */
public final class LayerRestart {
  private LayerRestart() {}

  /** Completes when the new layers have joined the ring. */
  public static CompletionStage<Void> of(Kringle node) {
    return ((LiveNode) node).supervisor.restart(() -> {});
  }
}
