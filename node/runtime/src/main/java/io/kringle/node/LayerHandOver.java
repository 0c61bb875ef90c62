package io.kringle.node;

import io.kringle.node.spi.Layer;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import io.kringle.ring.Timer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Waits until the layers of a leaving node have handed over what they store outside the arcs. */
final class LayerHandOver {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final World world;
  private final List<Layer> layers;
  private Optional<Consumer<Result<Duration>>> waiting = Optional.empty();
  private Timer timer = Timer.NONE;

  LayerHandOver(World world, List<Layer> layers) {
    this.world = world;
    this.layers = layers;
  }

  /**
   * Starts the hand-over.
   *
   * @param forced whether to continue without it after half of the time
   * @param done receives the time that is left, in this step if there is nothing to hand over
   */
  void begin(boolean forced, Duration within, Consumer<Result<Duration>> done) {
    waiting = Optional.of(done);
    layers.forEach(layer -> layer.setLeaving(true));
    poll(forced, within, world.now());
  }

  private void poll(boolean forced, Duration within, long start) {
    Duration left = within.minusNanos(world.now() - start);
    List<String> pending =
        layers.stream().flatMap(layer -> layer.pendingHandOver().stream()).toList();
    if (pending.isEmpty() || (forced && left.compareTo(within.dividedBy(2)) <= 0)) {
      end(Result.ok(left));
    } else if (left.isNegative()) {
      end(
          Result.failed(
              Failure.Kind.TIMEOUT,
              "Timed out while leaving the ring: "
                  + String.join(" and ", pending)
                  + " were not yet handed over to other nodes."));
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
