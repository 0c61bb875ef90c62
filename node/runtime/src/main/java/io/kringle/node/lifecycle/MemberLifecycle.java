package io.kringle.node.lifecycle;

import io.kringle.OnStop;
import io.kringle.RingMember;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Layers;
import io.kringle.node.spi.Lifecycle;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import io.kringle.ring.membership.Ring;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Manages how a node that stores data joins, stops and permanently leaves its ring. A stop ends
 * whatever the outcome; after a failed leave the node stays. A stop cancels a leave. Used in steps
 * of the node.
 */
public final class MemberLifecycle implements Lifecycle {
  private final World world;
  private final Ring ring;
  private final Replication replication;
  private final Layers layers;
  private final Consumer<RingMember.State> states;

  private final GracefulStop stopping;
  private boolean recovered;
  private boolean hasLeft;

  /**
   * Creates the operations.
   *
   * @param stopWithin how long a stop waits for other nodes
   * @param states receives each change of the node's state
   */
  public MemberLifecycle(
      World world,
      Ring ring,
      Replication replication,
      Layers layers,
      Duration stopWithin,
      Consumer<RingMember.State> states) {
    this.ring = ring;
    this.replication = replication;
    this.layers = layers;
    this.states = states;
    this.world = world;
    stopping = new GracefulStop(world, replication, layers, stopWithin);
  }

  @Override
  public void create(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done) {

    recover();
    ring.create(ringId, seeds);
    bootstrap();
    done.accept(Result.ok(ringId));
  }

  /**
   * Creates the first arc, unless it exists: the node may have crashed before it stored the ring
   * id.
   */
  private void bootstrap() {
    if (!replication.hasReplicas()) {
      replication.bootstrap();
    }
  }

  /** Loads the stored replicas once, even if joining is retried. */
  private void recover() {
    if (!recovered) {
      recovered = true;
      replication.start();
    }
  }

  @Override
  public void join(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    recover();
    ring.join(seeds, done);
  }

  @Override
  public void resume(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    recover();
    ring.resume(ringId, seeds, done);
  }

  @Override
  public void found(Id newRingId, List<Endpoint> seeds, int expected, Consumer<Result<Id>> done) {

    recover();
    ring.found(
        newRingId,
        seeds,
        expected,
        result -> {
          if (result.equals(Result.ok(newRingId))) {
            bootstrap();
          }
          done.accept(result);
        });
  }

  @Override
  public void prepareStop(OnStop mode, Consumer<Result<OnStop>> done) {
    if (hasLeft) {
      done.accept(Result.ok(OnStop.KEEP_PLACE));
      return;
    }
    stay();
    if (mode == OnStop.LEAVE) {
      states.accept(RingMember.State.LEAVING);
    }
    stopping.prepare(mode, done);
  }

  @Override
  public void stop(Runnable done) {
    prepareStop(OnStop.KEEP_PLACE, result -> layers.stop(() -> depart(result, done)));
  }

  private void depart(Result<OnStop> prepared, Runnable done) {
    if (prepared.equals(Result.ok(OnStop.LEAVE))) {
      ring.leavePermanently(done);
    } else {
      replication.handover().finishStop(() -> ring.leave(done));
    }
  }

  @Override
  public void leave(
      boolean forced,
      Duration within,
      Consumer<Runnable> handedOver,
      Consumer<Result<Integer>> done) {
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
            handedOver.accept(() -> ring.leavePermanently(() -> done.accept(result)));
          } else {
            layers.all().forEach(layer -> layer.setLeaving(false));
            done.accept(result);
          }
        };
    layers.all().forEach(layer -> layer.setLeaving(true));
    LayerHandOver others = new LayerHandOver(world, layers, forced, within, world.now());
    replication.handover().leave(forced, within, others::obstacle, ended);
  }

  @Override
  public void stay() {
    if (!stopping.hasBegun()) {

      replication.handover().cancelLeave();
    }
  }

  @Override
  public List<String> obstaclesToLeaving() {
    return replication.handover().obstaclesToLeaving();
  }
}
