package io.kringle.store.protocol;

import io.kringle.Finding;
import io.kringle.Names;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Scheduler;
import io.kringle.node.spi.HealthReport;
import io.kringle.replication.Effect.Destination;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Remembers some topics and queues that keep refusing the effects of transactions. */
public final class WaitingEffects {
  private static final int CAPACITY = 16;

  /** Longer than an election. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(5).toNanos();

  private final Scheduler clock;
  private final BoundedMap<Destination, Refusal> refusals = new BoundedMap<>(CAPACITY);

  private record Refusal(String key, String reason, long since) {}

  public WaitingEffects(Scheduler clock) {
    this.clock = clock;
  }

  /** Notes the outcome of an attempt to send from the outbox of a record. */
  void note(Destination to, String key, Optional<Failure> failure) {
    Refusal known = refusals.get(to);
    if (failure.isPresent()) {
      refusals.putNewest(
          to,
          new Refusal(key, failure.get().message(), known == null ? clock.now() : known.since()));
    } else if (known != null) {
      refusals.remove(to);
    }
  }

  /** Reports the destinations, given the number of transactions that wait here for each. */
  public void health(HealthReport report, Map<Destination, Integer> waiting) {
    refusals.keySet().removeIf(to -> waiting.getOrDefault(to, 0) == 0);
    refusals.forEach((to, refusal) -> {
      if (clock.now() - refusal.since() >= PATIENCE_NANOS) {
        report.action(
            Finding.EFFECTS_WAITING,
            "the messages or tasks of %d committed transactions, such as one that has written %s, wait for the %s: %s"
                .formatted(waiting.get(to), Names.abbreviate(refusal.key()), to, refusal.reason()));
      }
    });
  }
}
