package io.kringle.node.lifecycle;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.Layers;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Waits until the layers of a leaving node have handed over what they store outside the arcs. */
final class LayerHandOver {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final World world;
  private final Layers layers;
  private Optional<Consumer<Result<Duration>>> waiting = Optional.empty();
  private Timer timer = Timer.NONE;

  LayerHandOver(World world, Layers layers) {
    this.world = world;
    this.layers = layers;
  }

  /**
   * Starts the hand-over.
   *
   * @param forced whether to accept too few copies after half of the time. The last copy of
   *     anything is never abandoned
   * @param done receives the time that is left, in this step if there is nothing to hand over
   */
  void begin(boolean forced, Duration within, Consumer<Result<Duration>> done) {
    waiting = Optional.of(done);
    layers.all().forEach(layer -> layer.setLeaving(true));
    poll(forced, within, world.now());
  }

  private void poll(boolean forced, Duration within, long start) {
    Duration left = within.minusNanos(world.now() - start);
    List<String> pending = layers.ask(Layer::pendingHandOver);
    List<String> last = layers.ask(Layer::lastCopies);
    boolean mayGo = pending.isEmpty() || (forced && left.compareTo(within.dividedBy(2)) <= 0);
    if (mayGo && last.isEmpty()) {
      end(Result.ok(left));
    } else if (left.isNegative()) {
      String reason =
          last.isEmpty()
              ? String.join(" and ", pending) + " were not yet handed over to other nodes."
              : "this node may have the last copy of some "
                  + String.join(" and ", last)
                  + ". Allow more time, add or start a node with enough disk space, or delete"
                  + " them.";
      end(Result.failed(Failure.Kind.TIMEOUT, "Timed out while leaving the ring: " + reason));
    } else {
      timer = world.after(POLL_INTERVAL, () -> poll(forced, within, start));
    }
  }

  /** Fails the hand-over if it is still running. */
  void cancel() {
    timer.cancel();
    end(Result.failed(Failure.Kind.CLOSED, "leaving was cancelled"));
  }

  private void end(Result<Duration> result) {
    Optional<Consumer<Result<Duration>>> done = waiting;
    waiting = Optional.empty();
    done.ifPresent(each -> each.accept(result));
  }
}
