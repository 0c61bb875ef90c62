package io.kringle.workloads.scale;

import io.kringle.KringleException;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Generates load on leases in the scalability simulation: a permanent one and a shared lock. */
final class LeaseWork implements Work {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** Outlasts a holder that has died. */
  private static final Duration WAIT = TIME_TO_LIVE.multipliedBy(2);

  private final ScaleContext context;
  private final Map<String, Long> tokens = new HashMap<>();

  LeaseWork(ScaleContext context) {
    this.context = context;
  }

  @Override
  public void start(ScaleNode node) {
    String name = node.toString();
    MeasuredOperation hold = MeasuredOperation.of(node, "hold", LeaseShards.ALL.collectionOf(name));
    context.untilSuccess(
        hold,
        () -> node.kringle().leases().acquire(name, TIME_TO_LIVE, WAIT),
        lease -> lease.onLost(() -> lost(hold)));
    context.every(node, INTERVAL, () -> lock(node));
  }

  private void lost(MeasuredOperation hold) {
    context
        .outcomes()
        .failed(
            hold,
            context.simulation().now() - TIME_TO_LIVE.toNanos(),
            new KringleException(KringleException.Kind.NOT_HELD, "the lease was lost"));
  }

  private void lock(ScaleNode node) {
    Id shard = LeaseShards.ALL.collectionOf(node.team());
    context
        .outcomes()
        .follow(
            MeasuredOperation.of(node, "acquire", shard),
            node.kringle().leases().acquire(node.team(), TIME_TO_LIVE, WAIT),
            lease -> {
              Long before = tokens.put(lease.name(), lease.token());
              if (before != null && before >= lease.token()) {
                context
                    .outcomes()
                    .lost("token", lease.name() + " got " + lease.token() + " after " + before);
              }
              context
                  .outcomes()
                  .follow(
                      MeasuredOperation.of(node, "release", shard),
                      lease.release(),
                      released -> {});
            });
  }
}
