package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.observe.OperationTimers;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CallQueueTest {
  private static final int LIMIT = 3;

  /** A stack that has only its default methods. */
  private static final ProtocolStack STACK =
      (ProtocolStack)
          Proxy.newProxyInstance(
              ProtocolStack.class.getClassLoader(),
              new Class<?>[] {ProtocolStack.class},
              InvocationHandler::invokeDefault);

  private final Queue<Step> steps = new ArrayDeque<>();
  private final List<Consumer<Result<String>>> entered = new ArrayList<>();
  private final CallQueue calls =
      new CallQueue(
          LIMIT,
          Runnable::run,
          Completer.DIRECT,
          () -> {},
          () -> 0,
          new OperationTimers(new SimpleMeterRegistry(), List.of(), () -> 0));

  @BeforeEach
  void connect() {
    calls.connect(steps::add);
  }

  private KringleFuture<String> ask() {
    return calls.ask((stack, done) -> entered.add(done));
  }

  private void runSteps() {
    while (!steps.isEmpty()) {
      steps.remove().run(STACK);
    }
  }

  private static String valueOf(KringleFuture<String> call) {
    return call.toCompletableFuture().getNow("incomplete");
  }

  private static void assertFailed(KringleFuture<String> call, Kind kind) {
    assertThatThrownBy(() -> valueOf(call))
        .satisfies(thrown ->
            assertThat(ApiFailures.cause(thrown))
                .isInstanceOfSatisfying(
                    KringleException.class, failure -> assertThat(failure.kind()).isEqualTo(kind)));
  }

  @Test
  void callsRunInAStepOfTheNodeAndCompleteInAnyOrder() {
    List<KringleFuture<String>> asked = List.of(ask(), ask(), ask());
    assertThat(entered).isEmpty();

    runSteps();
    entered.get(0).accept(Result.ok("first"));
    entered.get(2).accept(Result.failed(Failure.Kind.REFUSED, "no"));

    assertThat(valueOf(asked.get(0))).isEqualTo("first");
    assertThat(valueOf(asked.get(1))).isEqualTo("incomplete");
    assertFailed(asked.get(2), Kind.REFUSED);
    assertThat(calls.waiting()).isEqualTo(1);
  }

  @Test
  void aFullQueueRefusesCallsButAdmitsProbesAndCleanup() {
    List<KringleFuture<String>> admitted = List.of(ask(), ask(), ask());

    assertFailed(ask(), Kind.OVERLOADED);
    KringleFuture<String> probe = calls.probe(stack -> "probed");
    KringleFuture<String> cleanup = calls.cleanUp((stack, done) -> done.accept(Result.ok("clean")));
    runSteps();

    assertThat(entered).hasSameSizeAs(admitted);
    assertThat(valueOf(probe)).isEqualTo("probed");
    assertThat(valueOf(cleanup)).isEqualTo("clean");
  }

  @Test
  void aCallKeepsItsPlaceUntilItsCallbacksBegin() {
    Queue<Runnable> completions = new ArrayDeque<>();
    CallQueue slow =
        new CallQueue(
            1,
            Runnable::run,
            (completion, demand) -> completions.add(completion),
            () -> {},
            () -> 0,
            calls.timers());
    slow.connect(steps::add);
    KringleFuture<String> chained =
        slow.read(stack -> "first").thenCompose(first -> slow.read(stack -> "second"));
    runSteps();

    assertFailed(slow.read(stack -> "refused"), Kind.OVERLOADED);
    KringleFuture<String> probe = slow.probe(stack -> "probed");
    while (!steps.isEmpty() || !completions.isEmpty()) {
      runSteps();
      Optional.ofNullable(completions.poll()).ifPresent(Runnable::run);
    }

    assertThat(valueOf(probe)).isEqualTo("probed");
    assertThat(valueOf(chained)).isEqualTo("second");
    assertThat(slow.waiting()).isZero();
  }

  @Test
  void aRestartFailsCallsInProgressAndKeepsLaterOnesForTheNextInstance() {
    KringleFuture<String> interrupted = ask();
    runSteps();

    calls.disconnect();
    KringleFuture<String> later = calls.read(stack -> "answered");
    entered.get(0).accept(Result.ok("too late"));
    runSteps();
    assertFailed(interrupted, Kind.OUTCOME_UNKNOWN);
    assertThat(valueOf(later)).isEqualTo("incomplete");

    connect();
    runSteps();
    assertThat(valueOf(later)).isEqualTo("answered");
    assertThat(calls.waiting()).isZero();
  }

  @Test
  void closingFailsWithClosedOnlyTheCallsThatHaveNotBegun() {
    KringleFuture<String> running = ask();
    runSteps();
    KringleFuture<String> queued = ask();

    calls.close();

    assertFailed(running, Kind.OUTCOME_UNKNOWN);
    List.of(queued, ask()).forEach(call -> assertFailed(call, Kind.CLOSED));
    assertThat(calls.waiting()).isZero();
  }

  @Test
  void callsOfTheSetupWaitUntilTheyAreReleased() {
    List<KringleFuture<String>> early = new ArrayList<>();
    calls.defer(
        Thread.currentThread(),
        () -> {
          throw new IllegalStateException("not yet");
        },
        () -> {
          early.add(calls.read(stack -> "joined"));
          assertThatThrownBy(calls::checkMayBlock).hasMessage("not yet");
        });
    runSteps();
    assertThat(valueOf(early.get(0))).isEqualTo("incomplete");

    calls.releaseDeferred();
    runSteps();
    assertThat(valueOf(early.get(0))).isEqualTo("joined");
  }

  @Test
  void anInvalidArgumentFailsTheFutureInsteadOfThrowing() {
    assertFailed(
        calls.validating(() -> {
          throw new IllegalArgumentException("key is empty");
        }),
        Kind.INVALID);
  }

  @Test
  void aLongQueueEntersInSeveralStepsSoThatOtherStepsGetATurn() {
    for (int i = 0; i < 300; i++) {
      calls.<String>cleanUp((stack, done) -> entered.add(done));
    }

    steps.remove().run(STACK);
    assertThat(entered).hasSize(256);
    runSteps();
    assertThat(entered).hasSize(300);
  }

  @Test
  void aTaskForAReplacedStackIsDropped() {
    ProtocolStack replaced =
        (ProtocolStack)
            Proxy.newProxyInstance(
                ProtocolStack.class.getClassLoader(),
                new Class<?>[] {ProtocolStack.class},
                InvocationHandler::invokeDefault);
    List<String> run = new ArrayList<>();

    calls.enter(replaced, () -> run.add("replaced"));
    calls.enter(STACK, () -> run.add("current"));
    runSteps();

    assertThat(run).containsExactly("current");
  }

  @Test
  void holdingLetsCallsInProgressFinishAndKeepsLaterOnesForTheNextInstance() {
    KringleFuture<String> running = ask();
    runSteps();

    calls.hold();
    KringleFuture<String> later = calls.read(stack -> "answered");
    entered.get(0).accept(Result.ok("finished"));
    runSteps();
    assertThat(valueOf(running)).isEqualTo("finished");
    assertThat(valueOf(later)).isEqualTo("incomplete");

    connect();
    runSteps();
    assertThat(valueOf(later)).isEqualTo("answered");
  }

  @Test
  void callsFailWithTheReasonOfTheClose() {
    KringleFuture<String> running = ask();
    runSteps();

    calls.close("disk full");

    assertThatThrownBy(() -> valueOf(running))
        .hasRootCauseMessage("the node was closed during the call: disk full");
    assertThatThrownBy(() -> valueOf(ask())).hasRootCauseMessage("the node is closed: disk full");
  }
}
