package io.kringle.workloads.scale;

import io.kringle.KringleException;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Generates load on leases in the scalability simulation: a permanent one and a shared lock. */
final class LeaseWork extends Work {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** Outlasts a holder that has died. */
  private static final Duration WAIT = TIME_TO_LIVE.multipliedBy(2);

  private final Map<String, Long> tokens = new HashMap<>();

  LeaseWork(ScaleFleet fleet) {
    super(fleet, INTERVAL);
  }

  @Override
  public void start(Application node) {
    staggered(node, () -> hold(node));
  }

  private void hold(Application node) {
    String name = node.toString();
    MeasuredOperation hold = MeasuredOperation.of(node, "hold", LeaseShards.ALL.collectionOf(name));
    untilSuccess(
        hold,
        () -> node.kringle().leases().acquire(name, TIME_TO_LIVE, WAIT),
        lease -> lease.onLost(() -> lost(hold)));
  }

  private void lost(MeasuredOperation hold) {
    outcomes.failed(
        hold,
        context.now() - TIME_TO_LIVE.toNanos(),
        new KringleException(KringleException.Kind.NOT_HELD, "the lease was lost"));
  }

  @Override
  public void act(Application node) {
    Id shard = LeaseShards.ALL.collectionOf(team(node));
    outcomes.follow(
        MeasuredOperation.of(node, "acquire", shard),
        node.kringle().leases().acquire(team(node), TIME_TO_LIVE, WAIT),
        lease -> {
          Long before = tokens.put(lease.name(), lease.token());
          if (before != null && before >= lease.token()) {
            outcomes.lost("token", lease.name() + " got " + lease.token() + " after " + before);
          }
          outcomes.follow(
              MeasuredOperation.of(node, "release", shard), lease.release(), released -> {});
        });
  }
}
