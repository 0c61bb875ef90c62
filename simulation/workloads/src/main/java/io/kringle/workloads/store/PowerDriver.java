package io.kringle.workloads.store;

import io.kringle.KringleLeases;
import io.kringle.StoreEntry;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.PermittedLosses;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Checks what a simulated ring still promises when any number of disks lose writes. It may lose
 * only the {@link PermittedLosses}. Unless disks have lied, it must report a loss, and versions and
 * fencing tokens must keep rising.
 */
public final class PowerDriver implements Driver {
  private static final Figure LOST = Figure.total("lost", "records whose loss was permitted");

  public static final Workload WORKLOAD =
      new Workload(
          "power",
          "Write records and acquire leases while power cuts, old copies and flipped bits strike"
              + " any number of disks. Check that the ring returns, that its replicas never"
              + " differ, that it loses only what a majority has forgotten and reports that, and"
              + " that versions and fencing tokens keep rising.",
          WorkloadOption.ofFaultyRing(),
          List.of(KeptRecords.FIGURE, LOST, Figure.MESSAGES),
          Run.of(new Provider(KeptRecords.FIGURE, PowerDriver::new))::run);

  private static final String LEASE = "lease";
  private static final Duration TTL = Duration.ofSeconds(3);

  private final RingContext context;
  private final Map<String, Span> unaudited = new LinkedHashMap<>();
  private final Rising versions = new Rising("version");
  private final Rising tokens = new Rising("fencing token");
  private int records;
  private boolean hasLost;

  private record Span(long begunNanos, long acknowledgedNanos) {}

  /** Checks that each number exceeds all that were known when it was requested. */
  private final class Rising {
    private final String name;
    private long highest;

    Rising(String name) {
      this.name = name;
    }

    LongConsumer next() {
      long floor = highest;
      return number -> {
        if (number <= floor && !context.losses().isAnySilent()) {
          context.fail("the %s %d has followed %d".formatted(name, number, floor));
        }
        highest = Math.max(highest, number);
      };
    }
  }

  private PowerDriver(RingContext context) {
    this.context = context;
    context.losses().consult();
  }

  @Override
  public Map<String, Object> settings() {
    return Map.of("leases.recovery-delay", TTL.toSeconds() + "s");
  }

  @Override
  public Duration interval() {
    return Duration.ofMillis(60);
  }

  @Override
  public void act(Application node) {
    switch (context.random().between(0, 3)) {
      case 0 -> stamp(node);
      case 1 -> acquire(node);
      default -> keep(node);
    }
  }

  private void keep(Application node) {
    String key = "kept/" + ++records;
    long begun = context.now();
    context.onSuccess(
        node.kringle().store().put(key, key),
        written -> {
          unaudited.put(key, new Span(begun, context.now()));
          context.count(KeptRecords.FIGURE);
        });
  }

  private void stamp(Application node) {
    LongConsumer check = versions.next();
    context.onSuccess(
        node.kringle().store().put("stamp", "stamp"), written -> check.accept(written.version()));
  }

  private void acquire(Application node) {
    KringleLeases leases = node.kringle().leases();
    LongConsumer check = tokens.next();
    context.onSuccess(
        leases.acquireDetached(LEASE, node + " " + context.now(), TTL, Duration.ZERO),
        lease -> {
          check.accept(lease.token());
          context.onSuccess(leases.release(LEASE, lease.token()), released -> {});
        });
  }

  @Override
  public void audit() {
    context.complete(node -> {
      List.copyOf(unaudited.keySet())
          .forEach(key -> context.onSuccess(node.kringle().store().get(key), this::found));
      return unaudited.keySet().stream().findFirst().map(key -> key + " cannot be read");
    });
    if (hasLost && !context.losses().isAnySilent()) {
      context.complete(this::unreported);
    }
  }

  private void found(StoreEntry entry) {
    Span span = unaudited.remove(entry.key());
    if (span != null && !entry.isPresent()) {
      hasLost = true;
      context.count(LOST);
      if (!context.losses().permits(span.begunNanos(), span.acknowledgedNanos())) {
        context.fail(
            "the record '%s', acknowledged at %d ms, is lost"
                .formatted(entry.key(), Duration.ofNanos(span.acknowledgedNanos()).toMillis()));
      }
    }
  }

  private Optional<String> unreported(Application node) {
    boolean isReported =
        context
            .ask(node, node.kringle().members().list())
            .filter(ring -> ring.health().toString().contains("possible-loss"))
            .isPresent();
    return isReported ? Optional.empty() : Optional.of("the status does not report the loss");
  }
}
