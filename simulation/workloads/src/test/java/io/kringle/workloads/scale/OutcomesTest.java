package io.kringle.workloads.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.sim.Report;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.workload.RunConfig;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.StackFilter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which failures the churn explains. */
class OutcomesTest {
  private static final List<Arc> DEPARTED = List.of(new Arc(at(10), at(20)));

  private final Fleet fleet = foundRing();
  private final Application node = fleet.joined().get(0);
  private Duration now = Duration.ZERO;
  private final Outcomes outcomes = new Outcomes(() -> now.toNanos());

  @AfterEach
  void close() {
    fleet.close();
  }

  private static Fleet foundRing() {
    Fleet fleet = new Fleet(RunConfig.of(1, Set.of()).newContext());
    fleet.found(SimulatedRing.builder(), StackFilter.NONE, new Fleet.Listener() {});
    return fleet;
  }

  private static Id at(long position) {
    return Id.fromWords(position, 0, 0);
  }

  private CompletableFuture<Void> call(long position) {
    CompletableFuture<Void> call = new CompletableFuture<>();
    outcomes.follow(MeasuredOperation.of(node, "put", at(position)), call, done -> {});
    return call;
  }

  private static void fail(CompletableFuture<Void> call) {
    call.completeExceptionally(new KringleException(KringleException.Kind.UNAVAILABLE, "no"));
  }

  private double count(String name) {
    Report report = new Report();
    outcomes.describe(report);
    return report.number(name);
  }

  @Test
  void departureExplainsOnlyFailuresOnItsArcs() {
    outcomes.departed(DEPARTED);
    fail(call(15));
    assertThat(count("unexplained")).isZero();
    fail(call(25));
    assertThat(count("unexplained")).isEqualTo(1);
    assertThat(count("failed")).isEqualTo(2);
  }

  @Test
  void departureDoesNotExplainCallThatBeginsAfterTheRepair() {
    outcomes.departed(DEPARTED);
    CompletableFuture<Void> early = call(15);
    now = Outcomes.REPAIR_TIME.plusSeconds(1);
    fail(early);
    assertThat(count("unexplained")).isZero();
    fail(call(15));
    assertThat(count("unexplained")).isEqualTo(1);
  }

  @Test
  void nothingExplainsCallThatNeverCompletes() {
    var _ = call(15);
    outcomes.departed(DEPARTED);
    outcomes.close();
    assertThat(outcomes.examples()).singleElement().asString().contains("put: no outcome");
  }

  @Test
  void acknowledgedItemThatMissesListenerIsLost() {
    DeliveryChecker deliveries = new DeliveryChecker("message");
    deliveries.listening("topic", node);
    List.of("received", "missed", "unacknowledged")
        .forEach(item -> deliveries.sending("topic", item));
    List.of("received", "missed").forEach(deliveries::acknowledged);
    deliveries.received(node, "received");
    deliveries.check(outcomes);
    assertThat(count("lost")).isEqualTo(1);
    assertThat(outcomes.examples()).singleElement().asString().contains("missed");
  }
}
