package io.kringle.node.lifecycle;

import io.kringle.OnStop;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.Layers;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Event;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Hands a stopping node's work over to the other nodes, because it may never return. The arcs and
 * the layers work at the same time, and share one deadline. Used in steps of the node.
 *
 * <p>Invariant: the work begins once, and every caller receives its outcome.
 */
final class GracefulStop {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final World world;
  private final Replication replication;
  private final Layers layers;
  private final Duration within;
  private final List<Consumer<Result<OnStop>>> waiting = new ArrayList<>();
  private Optional<OnStop> mode = Optional.empty();
  private Optional<Result<OnStop>> outcome = Optional.empty();
  private long deadline;

  /** Creates the operation, which waits for at most {@code within}. */
  GracefulStop(World world, Replication replication, Layers layers, Duration within) {
    this.world = world;
    this.replication = replication;
    this.layers = layers;
    this.within = within;
  }

  /** Returns whether {@link #prepare} was called. */
  boolean hasBegun() {
    return mode.isPresent();
  }

  /**
   * Begins the work, unless it has begun.
   *
   * @param done receives {@code LEAVE} if other nodes have taken everything over, otherwise {@code
   *     KEEP_PLACE}; or {@code TIMEOUT} with what is at risk. A risk that no waiting can remove, as
   *     when the whole ring stops, is only reported as an event
   */
  void prepare(OnStop wanted, Consumer<Result<OnStop>> done) {
    if (outcome.isPresent()) {
      done.accept(outcome.get());
      return;
    }
    waiting.add(done);
    if (hasBegun()) {
      return;
    }
    mode = Optional.of(wanted);
    deadline = world.now() + within.toNanos();
    layers.all().forEach(Layer::prepareStop);
    if (leaves()) {
      layers.all().forEach(layer -> layer.setLeaving(true));
      replication.handover().handOver(this::awaitLayers);
    } else {
      replication.handover().prepareRestart(this::awaitLayers);
    }
  }

  private boolean leaves() {
    return mode.equals(Optional.of(OnStop.LEAVE));
  }

  private void awaitLayers() {
    List<String> pending = new ArrayList<>();
    for (Layer layer : layers.all()) {
      layer.pendingStop().ifPresent(pending::add);
      if (leaves() && replication.handover().hasStayingPeer()) {
        layer.lastCopies().ifPresent(what -> pending.add("the last copies of some " + what));
      }
    }
    if (pending.isEmpty() || isLate() || !replication.handover().hasStayingPeer()) {
      end(pending);
    } else {
      world.after(POLL_INTERVAL, this::awaitLayers);
    }
  }

  private boolean isLate() {
    return world.now() >= deadline;
  }

  private void end(List<String> pending) {
    List<String> risks = new ArrayList<>(replication.handover().stopRisks(leaves()));
    pending.forEach(what -> risks.add(what + " were not handed over to other nodes"));
    String risk = String.join("; ", risks);
    if (!risks.isEmpty()) {
      world.report(Event.of("stop-at-risk").with("timed-out", isLate()).with("risk", risk));
    }
    boolean hasLeft = leaves() && risks.isEmpty() && !replication.hasReplicas();
    boolean hasData = !pending.isEmpty() || !replication.isEmpty();
    Result<OnStop> result =
        isLate() && !risks.isEmpty() && hasData
            ? Result.failed(
                Failure.Kind.TIMEOUT,
                "The node ran out of time while it stopped: "
                    + risk
                    + ". Stop no other node until 'kringle status' is ok, and raise"
                    + " kringle.stop-timeout.")
            : Result.ok(hasLeft ? OnStop.LEAVE : OnStop.KEEP_PLACE);
    if (hasLeft) {
      // Erasing takes time for each file, and nothing depends on it, so it must not fail the stop.
      Timer late =
          world.after(Duration.ofNanos(Math.max(0, deadline - world.now())), () -> finish(result));
      layers.erase(() -> {
        late.cancel();
        finish(result);
      });
    } else {
      finish(result);
    }
  }

  private void finish(Result<OnStop> result) {
    if (outcome.isEmpty()) {
      outcome = Optional.of(result);
      waiting.forEach(each -> each.accept(result));
    }
  }
}
