package io.kringle.sagas.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleSaga;
import io.kringle.KringleSagas;
import io.kringle.NonRetryableException;
import io.kringle.Registration;
import io.kringle.RetryAfterException;
import io.kringle.SagaContext;
import io.kringle.SagaDefinition;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.SagaStatus.StepState;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.replication.ItemCollections;
import io.kringle.sagas.messages.SagaQueues;
import io.kringle.sagas.protocol.SagaClient;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.protocol.support.Partitions;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.SimulatedRingBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contracts of the saga API, on a simulated ring. */
@Tag("long")
class SimulatedSagasTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private SimulatedRing<Kringle> ring;

  record Seat(int row) {}

  private void start(int nodes, String... settings) {
    SimulatedRingBuilder<Kringle> builder = SimulatedRing.builder().nodes(nodes).seed(1);
    for (int i = 0; i < settings.length; i += 2) {
      builder = builder.set(settings[i], settings[i + 1]);
    }
    ring = builder.start();
  }

  @AfterEach
  void stop() {
    ring.close();
  }

  private SagaDefinition<String> define(int node) {
    return ring.node(node).sagas().define("trip", String.class);
  }

  private KringleSaga<String> trips() {
    return ring.node(0).sagas().saga("trip", String.class);
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE.multipliedBy(2));
  }

  private SagaStatus outcome(String id) {
    return get(trips().outcome(id, MINUTE));
  }

  private SagaStatus run(String id) {
    assertThat(get(trips().start(id, id))).isTrue();
    return outcome(id);
  }

  private void assertFails(KringleFuture<?> call, Kind kind, String message) {
    KringleException thrown = get(call.handle((value, failure) -> ApiFailures.of(failure)));
    assertThat(thrown).hasMessageContaining(message).returns(kind, KringleException::kind);
  }

  private BiConsumer<String, SagaContext> log(String call) {
    return (input, saga) -> calls.add(call);
  }

  private static void refuse(String input, SagaContext saga) {
    throw new NonRetryableException("sold out");
  }

  @Test
  void stepsRunInOrderWithEarlierResultsThoughTheStarterHasNoDefinition() {
    start(3);
    define(1)
        .stepWithResult("flight", (input, saga) -> new Seat(7))
        .compensate(log("cancel"))
        .step("mail", (input, saga) -> calls.add(input + " " + saga.result("flight", Seat.class)))
        .register();

    SagaStatus end = run("ada");

    assertThat(end.state()).isEqualTo(SagaState.COMPLETED);
    assertThat(end.steps().get(0).result()).contains("{\"row\":7}");
    assertThat(get(trips().start("ada", "ada"))).isFalse();
    assertFails(trips().start("ada", "bob"), Kind.INVALID, RequestKey.REUSED);
    ring.run(MINUTE);
    assertThat(calls).containsExactly("ada Seat[row=7]");
    assertThat(get(ring.node(2).sagas().names())).containsExactly("trip");
    assertThat(get(ring.node(2).tasks().queues())).isEmpty();
  }

  @Test
  void theFailedStepAndAllEarlierOnesAreCompensatedInReverseOrder() {
    start(1);
    List<String> keys = new ArrayList<>();
    define(0)
        .stepWithResult("flight", (input, saga) -> new Seat(7))
        .compensate((input, saga) -> calls.add("flight " + saga.findResult("flight", Seat.class)))
        .step("mail", (input, saga) -> {})
        .stepWithResult(
            "hotel",
            (input, saga) -> {
              keys.add(saga.idempotencyKey());
              throw new IllegalStateException("busy");
            })
        .maxAttempts(3)
        .compensate((input, saga) -> {
          keys.addAll(List.of(saga.stepKey(), saga.idempotencyKey()));
          calls.add("hotel " + saga.findResult("hotel", Seat.class));
        })
        .step("car", log("car"))
        .compensate(log("no car"))
        .register();

    SagaStatus end = run("ada");

    assertThat(end.state()).isEqualTo(SagaState.COMPENSATED);
    assertThat(end.failure()).contains("step 'hotel' failed", "busy");
    assertThat(end.steps())
        .extracting(SagaStatus.Step::state)
        .containsExactly(
            StepState.COMPENSATED, StepState.DONE, StepState.COMPENSATED, StepState.PENDING);
    assertThat(calls).containsExactly("hotel Optional.empty", "flight Optional[Seat[row=7]]");
    assertThat(keys).hasSize(5);
    assertThat(keys.subList(0, 4)).containsOnly(keys.get(0));
    run("bob");
    assertThat(new HashSet<>(keys)).hasSize(4);
  }

  @Test
  void aStuckSagaIsReportedDelaysNoOtherAndIsRetriedOrSkipped() {
    start(1);
    Set<String> broken = new HashSet<>(Set.of("ada", "bob"));
    define(0)
        .step("flight", (input, saga) -> {})
        .compensate((input, saga) -> calls.add(input))
        .step("hotel", SimulatedSagasTest::refuse)
        .compensate((input, saga) -> {
          if (broken.contains(input)) {
            throw new IllegalStateException("no answer");
          }
        })
        .maxAttempts(2)
        .register();

    assertThat(run("ada").reason())
        .contains("the compensation of step 'hotel' failed", "no answer");
    assertThat(run("bob").state()).isEqualTo(SagaState.STUCK);
    assertThat(run("eve").state()).isEqualTo(SagaState.COMPENSATED);
    Set<SagaState> stuck = Set.of(SagaState.STUCK);
    assertThat(get(trips().list(stuck, "", 1))).extracting(SagaStatus::id).containsExactly("ada");
    assertThat(get(trips().list(stuck, "ada", 9)))
        .extracting(SagaStatus::id)
        .containsExactly("bob");
    assertThat(get(ring.node(0).health()).actions())
        .singleElement()
        .asString()
        .contains("sagas named 'trip' are stuck");
    assertFails(trips().skip("eve"), Kind.REFUSED, "is compensated");
    assertThat(get(trips().retry("nobody"))).isFalse();

    broken.remove("ada");
    assertThat(get(trips().retry("ada"))).isTrue();
    assertThat(outcome("ada").steps().get(1).state()).isEqualTo(StepState.COMPENSATED);
    assertThat(get(trips().skip("bob"))).isTrue();
    assertThat(outcome("bob").steps().get(1).state()).isEqualTo(StepState.SKIPPED);
    assertThat(calls).containsExactly("eve", "ada", "bob");
    assertThat(get(ring.node(0).health()).toString()).doesNotContain("stuck");
  }

  record Party(Set<String> names) {}

  @Test
  void repeatedStartIgnoresOrderOfSetsInInput() {
    start(1);
    KringleSaga<Party> parties = ring.node(0).sagas().saga("party", Party.class);
    Function<List<String>, KringleFuture<Boolean>> start =
        names -> parties.start("1", new Party(new LinkedHashSet<>(names)));

    assertThat(get(start.apply(List.of("ada", "bob")))).isTrue();
    assertThat(get(start.apply(List.of("bob", "ada")))).isFalse();
    assertFails(start.apply(List.of("aba", "bod")), Kind.INVALID, "different input");
  }

  @Test
  void aSagaKeepsItsStepsAndWaitsForOneThatNoNodeDefines() {
    start(1);
    get(trips().start("ada", "ada"));
    assertFails(trips().outcome("ada", MINUTE), Kind.TIMEOUT, "no outcome after 1m");
    assertThat(get(trips().find("ada")).orElseThrow().reason())
        .isEqualTo("waiting for a node that defines saga 'trip'");
    assertThat(get(trips().list(Set.of(SagaState.RUNNING), "", 9)))
        .extracting(SagaStatus::reason)
        .containsExactly("waiting for a node that defines saga 'trip'");

    Registration old =
        define(0)
            .step(
                "flight",
                (input, saga) -> {
                  throw new RetryAfterException("later", MINUTE);
                })
            .step("hotel", log("old hotel"))
            .maxAttempts(1)
            .register();
    ring.run(Duration.ofSeconds(5));
    old.close();
    Registration changed =
        define(0).step("car", log("car")).step("flight", log("flight")).register();
    ring.run(MINUTE.multipliedBy(10));

    assertThat(get(trips().find("ada")).orElseThrow().reason())
        .isEqualTo("waiting for a node that defines step 'hotel' (0 of 1 attempts started)");
    changed.close();
    define(0).step("hotel", log("hotel")).register();
    assertThat(outcome("ada").state()).isEqualTo(SagaState.COMPLETED);
    assertThat(calls).containsExactly("flight", "hotel");
  }

  @Test
  void reportsInputOfChangedTypeAndSagaCanBeRepaired() {
    start(1);
    get(trips().start("ada", "ada"));
    Registration wrong =
        ring.node(0)
            .sagas()
            .define("trip", Seat.class)
            .step("flight", (seat, saga) -> {})
            .maxAttempts(1)
            .compensate((seat, saga) -> {})
            .maxAttempts(1)
            .register();

    assertThat(outcome("ada").reason()).contains("the input does not match the saga's definition");
    assertFails(trips().start("bob", "bob"), Kind.INVALID, "does not match");
    wrong.close();
    define(0).step("flight", log("flight")).compensate(log("cancel")).register();
    get(trips().retry("ada"));
    assertThat(outcome("ada").state()).isEqualTo(SagaState.COMPENSATED);
    assertThat(calls).containsExactly("cancel");
  }

  @Test
  void anOversizedResultFailsItsStepOnceAndIsCompensated() {
    start(1);
    define(0)
        .stepWithResult(
            "flight",
            (input, saga) -> {
              calls.add("flight");
              return new byte[KringleSagas.MAX_RESULT_BYTES + 1];
            })
        .compensate(log("cancel"))
        .register();

    assertThat(run("ada").failure()).contains("its result is too large", "16384");
    assertThat(calls).containsExactly("flight", "cancel");
    assertFails(
        trips().start("bob", "x".repeat(KringleSagas.MAX_INPUT_BYTES)), Kind.TOO_LARGE, "65536");
  }

  @Test
  void theLargestSagaCompletes() {
    start(3);
    SagaDefinition<byte[]> definition = ring.node(1).sagas().define("n".repeat(256), byte[].class);
    for (int i = 0; i < KringleSagas.MAX_STEPS; i++) {
      definition.stepWithResult(
          "s".repeat(62) + i, (input, saga) -> new byte[KringleSagas.MAX_RESULT_BYTES]);
    }
    definition.register();
    KringleSaga<byte[]> sagas = ring.node(0).sagas().saga("n".repeat(256), byte[].class);
    String id = "🎄".repeat(64);
    get(sagas.start(id, new byte[KringleSagas.MAX_INPUT_BYTES]));

    assertThat(get(sagas.outcome(id, MINUTE)).state()).isEqualTo(SagaState.COMPLETED);
  }

  @Test
  void unfinishedAndRetainedSagasAreBounded() {
    start(1, "sagas.max-unfinished", "2", "sagas.max-retained", "2", "sagas.retention", "5m");
    get(trips().start("a", "a"));
    get(trips().start("b", "b"));
    assertFails(trips().start("c", "c"), Kind.OVERLOADED, "kringle.sagas.max-unfinished");
    assertThat(get(trips().start("b", "b"))).isFalse();
    define(0).step("flight", (input, saga) -> calls.add(saga.idempotencyKey())).register();
    outcome("a");
    outcome("b");
    run("c");

    assertThat(get(trips().list(EnumSet.allOf(SagaState.class), "", 9))).hasSize(2);
    ring.run(MINUTE.multipliedBy(4));
    assertThat(get(trips().find("c"))).isPresent();
    ring.run(MINUTE.multipliedBy(2));
    assertFails(trips().outcome("c", MINUTE), Kind.REFUSED, "there is no saga");
    assertThat(get(ring.node(0).sagas().names())).isEmpty();
    run("c");
    assertThat(calls).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void stuckSagasOutlastTheRetentionAndCountTowardsTheQuota() {
    start(1, "sagas.max-unfinished", "4", "sagas.max-retained", "1", "sagas.retention", "1m");
    BiConsumer<String, SagaContext> hang = (input, saga) -> ring.node(0).clock().sleep(MINUTE);
    define(0)
        .step("flight", hang)
        .maxAttempts(1)
        .timeout(Duration.ofSeconds(1))
        .compensate(hang)
        .maxAttempts(1)
        .timeout(Duration.ofSeconds(1))
        .register();
    run("a");
    run("b");
    assertThat(get(ring.node(0).health()).actions())
        .anyMatch(line -> line.contains("half or more of the 4 places"));
    run("c");
    run("d");
    assertThat(deadSteps()).isEqualTo(4);
    ring.run(MINUTE.multipliedBy(20));

    assertFails(trips().start("e", "e"), Kind.OVERLOADED, "retry or skip the 4 stuck ones");
    assertThat(get(trips().find("a")).orElseThrow().reason()).contains("timed out");
    assertThat(deadSteps()).isZero();
    get(trips().skip("a"));
    assertThat(get(trips().start("e", "e"))).isTrue();
  }

  /** Counts the dead tasks in the queue of a step, which no person can remove. */
  private long deadSteps() {
    String queue = SagaQueues.step("trip", "flight");
    List<Result<QueueMessage.TaskCounts>> counts = new ArrayList<>();
    SimulatedMisses.inStep(
        ring,
        0,
        services ->
            services
                .client(SagaQueues.KIND)
                .orElseThrow()
                .poll(
                    SagaQueues.KIND.collection(Partitions.collection(queue, 0)),
                    new QueueMessage.CountTasks(queue),
                    counts::add));
    ring.await(() -> !counts.isEmpty(), MINUTE);
    return counts.getFirst().fold(QueueMessage.TaskCounts::dead, failure -> -1L);
  }

  @Test
  void idLastsForTheRetentionHoweverManySagasFollow() {
    start(1, "sagas.max-retained", "1", "sagas.retention", "30m");
    define(0).step("flight", (input, saga) -> calls.add(input)).register();
    List.of("a", "b", "c").forEach(this::run);
    ring.run(MINUTE.multipliedBy(25));

    assertThat(get(trips().start("a", "a"))).isFalse();
    assertFails(trips().start("a", "other"), Kind.INVALID, RequestKey.REUSED);
    assertThat(get(trips().outcome("a", MINUTE)).state()).isEqualTo(SagaState.COMPLETED);
    assertThat(calls).containsExactly("a", "b", "c");

    ring.run(MINUTE.multipliedBy(20));
    ItemCollections collections = RingInspector.stack(ring, 0).services().collections();
    assertThat(collections.items(SagaClient.KIND.collection("saga/trip"), "", 1)).isEmpty();
    assertThat(get(trips().start("a", "other"))).isTrue();
  }

  @Test
  void aStepWhoseNodeDiesInItsLastAttemptIsCompensated() {
    start(3);
    // Until all arcs have three voters.
    ring.run(Duration.ofSeconds(5));
    define(1)
        .step(
            "flight",
            (input, saga) -> {
              calls.add("flight");
              ring.cut(1, 0);
              ring.cut(1, 2);
            })
        .maxAttempts(1)
        .compensate(log("cancel"))
        .register();
    get(trips().start("ada", "ada").handle((isNew, failure) -> true));
    ring.await(() -> !calls.isEmpty(), MINUTE);
    ring.crash(1);
    define(2).step("flight", log("again")).compensate(log("cancel")).register();

    assertThat(outcome("ada").failure()).contains("was lost while it held the task");
    assertThat(calls).containsExactly("flight", "cancel");
  }

  @Test
  void aSlowStepDelaysNoOtherSagaAndIsCompensatedAfterItsTimeout() {
    start(1);
    KringleSaga<String> never = ring.node(0).sagas().saga("undefined", String.class);
    get(never.start("1", ""));
    define(0)
        .step(
            "flight",
            (input, saga) -> {
              if (input.equals("slow")) {
                never.outcome("1", MINUTE.multipliedBy(10)).await();
              }
            })
        .timeout(Duration.ofSeconds(20))
        .maxAttempts(1)
        .compensate(log("cancel"))
        .register();
    get(trips().start("slow", "slow"));

    assertThat(run("quick").state()).isEqualTo(SagaState.COMPLETED);
    assertThat(get(trips().find("slow")).orElseThrow().reason()).startsWith("running on node");
    assertThat(outcome("slow").failure()).contains("timed out after 20000 ms");
    assertThat(calls).containsExactly("cancel");
  }

  @Test
  void aMalformedDefinitionIsRejected() {
    start(1);
    assertThatIllegalStateException().isThrownBy(() -> define(0).register());
    assertThatIllegalStateException().isThrownBy(() -> define(0).compensate(log("")));
    assertThatIllegalArgumentException().isThrownBy(() -> define(0).step("a/b", log("")));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> define(0).step("a", log("")).step("a", log("")));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> define(0).step("a", log("")).timeout(Duration.ZERO));
    define(0).step("a", log("")).register();
    assertThatThrownBy(() -> define(0).step("a", log("")).register())
        .hasMessageContaining("already defines");
  }
}
