package io.kringle.node.lifecycle;

import io.kringle.OnStop;
import io.kringle.RingMember;
import io.kringle.common.Result;
import io.kringle.node.spi.Layers;
import io.kringle.node.spi.Lifecycle;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.membership.Membership;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Connects a node that stores no data (a client) to its ring, and disconnects it. A client founds
 * no ring, starts no replica, and has nothing to hand over.
 *
 * @param states receives each change of the node's state
 */
public record ClientLifecycle(Membership ring, Layers layers, Consumer<RingMember.State> states)
    implements Lifecycle {

  @Override
  public void create(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    join(seeds, done);
  }

  @Override
  public void found(Id newRingId, List<Endpoint> seeds, int expected, Consumer<Result<Id>> done) {
    join(seeds, done);
  }

  @Override
  public void join(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    ring.join(seeds, done);
  }

  @Override
  public void resume(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    ring.resume(ringId, seeds, done);
  }

  @Override
  public void prepareStop(OnStop mode, Consumer<Result<OnStop>> done) {
    done.accept(Result.ok(OnStop.KEEP_PLACE));
  }

  @Override
  public void stop(Runnable done) {
    layers.stop(() -> ring.leave(done));
  }

  @Override
  public void leave(
      boolean forced,
      Duration within,
      Consumer<Runnable> handedOver,
      Consumer<Result<Integer>> done) {
    states.accept(RingMember.State.LEFT);
    handedOver.accept(() -> ring.leave(() -> done.accept(Result.ok(0))));
  }

  @Override
  public void stay() {
    // The leave of a client succeeds at once.
  }

  @Override
  public List<String> obstaclesToLeaving() {
    return List.of();
  }
}
