package io.kringle.node.lifecycle;

import io.kringle.OnStop;
import io.kringle.RingMember;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.World;
import io.kringle.ring.membership.Membership;
import io.kringle.ring.membership.Ring;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Takes a node out of its ring: by a stop, which ends whatever the outcome, or by a leave, after
 * whose failure the node stays. A stop cancels a leave. Used in steps of the node.
 */
public final class Departure {
  private final Membership ring;
  private final Replication replication;
  private final List<Layer> layers;
  private final Consumer<RingMember.State> states;
  private final LayerHandOver handOver;
  private final GracefulStop stopping;
  private boolean hasLeft;

  /**
   * Creates the operations.
   *
   * @param stopWithin how long a stop waits for other nodes
   * @param states receives each change of the node's state
   */
  public Departure(
      World world,
      Membership ring,
      Replication replication,
      List<Layer> layers,
      Duration stopWithin,
      Consumer<RingMember.State> states) {
    this.ring = ring;
    this.replication = replication;
    this.layers = layers;
    this.states = states;
    handOver = new LayerHandOver(world, layers);
    stopping = new GracefulStop(world, replication, layers, stopWithin);
  }

  /** Implements {@link ProtocolStack#prepareStop}. */
  public void prepareStop(OnStop mode, Consumer<Result<OnStop>> done) {
    if (!(ring instanceof Ring) || hasLeft) {
      done.accept(Result.ok(OnStop.KEEP_PLACE));
      return;
    }
    stay();
    if (mode == OnStop.LEAVE) {
      states.accept(RingMember.State.LEAVING);
    }
    stopping.prepare(
        mode,
        result -> {
          if (result.equals(Result.ok(OnStop.LEAVE))) {
            eraseLayers(() -> done.accept(result));
          } else {
            done.accept(result);
          }
        });
  }

  /** Implements {@link ProtocolStack#stop}. */
  public void stop(Runnable done) {
    prepareStop(OnStop.KEEP_PLACE, result -> stopLayers(() -> depart(result, done)));
  }

  private void depart(Result<OnStop> prepared, Runnable done) {
    if (ring instanceof Ring member && prepared.equals(Result.ok(OnStop.LEAVE))) {
      member.leavePermanently(done);
    } else {
      replication.finishStop(() -> ring.leave(done));
    }
  }

  /** Implements {@link ProtocolStack#stopLayers}. */
  public void stopLayers(Runnable done) {
    stopLayers(0, done);
  }

  private void stopLayers(int first, Runnable done) {
    if (first == layers.size()) {
      done.run();
    } else {
      layers.get(first).stop(() -> stopLayers(first + 1, done));
    }
  }

  /** Implements {@link ProtocolStack#eraseLayers}. */
  public void eraseLayers(Runnable done) {
    handOver.erase(done);
  }

  /** Implements {@link ProtocolStack#leave}. */
  public void leave(
      boolean forced,
      Duration within,
      Consumer<Runnable> handedOver,
      Consumer<Result<Integer>> done) {
    if (!(ring instanceof Ring member)) {
      // A client has nothing to hand over.
      states.accept(RingMember.State.LEFT);
      handedOver.accept(() -> ring.leave(() -> done.accept(Result.ok(0))));
      return;
    }
    if (stopping.hasBegun()) {
      done.accept(Result.failed(Failure.Kind.CLOSED, "the node is stopping"));
      return;
    }
    states.accept(RingMember.State.LEAVING);
    Consumer<Result<Integer>> ended =
        result -> {
          hasLeft = result.isOk();
          states.accept(result.isOk() ? RingMember.State.LEFT : RingMember.State.UP);
          if (result.isOk()) {
            handedOver.accept(() -> member.leavePermanently(() -> done.accept(result)));
          } else {
            layers.forEach(layer -> layer.setLeaving(false));
            done.accept(result);
          }
        };
    handOver.begin(
        forced,
        within,
        result -> result.proceed(ended, left -> replication.leave(forced, left, ended)));
  }

  /** Implements {@link ProtocolStack#stay}. */
  public void stay() {
    if (!stopping.hasBegun()) {
      handOver.cancel();
      replication.cancelLeave();
    }
  }
}
