package io.kringle.node.lifecycle;

import io.kringle.node.spi.Layer;
import io.kringle.node.spi.Layers;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Tells what a leaving node must still hand over besides its Raft replicas, such as blobs.
 *
 * @param forced whether to accept too few copies after half of the time. The last copy of anything
 *     is never abandoned
 * @param startNanos when the leave began
 */
record LayerHandOver(World world, Layers layers, boolean forced, Duration within, long startNanos) {
  /** Returns the reason why the node cannot go yet, as the end of a sentence. */
  Optional<String> obstacle() {
    List<String> last = layers.ask(Layer::lastCopies);
    if (!last.isEmpty()) {
      return Optional.of(
          "this node may have the last copy of some "
              + String.join(" and ", last)
              + ". Allow more time, add or start a node with enough disk space, or delete them.");
    }
    List<String> pending = layers.ask(Layer::pendingHandOver);
    return pending.isEmpty() || (forced && world.now() - startNanos >= within.toNanos() / 2)
        ? Optional.empty()
        : Optional.of(String.join(" and ", pending) + " were not yet handed over to other nodes.");
  }
}
