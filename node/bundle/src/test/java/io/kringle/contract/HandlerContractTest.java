package io.kringle.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Finding;
import io.kringle.common.LostWork;
import io.kringle.contract.Stage.Action;
import io.kringle.contract.Stage.App;
import io.kringle.contract.Stage.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The rules of {@code docs/guides/handlers.md}, for each kind of work and each place of a handler.
 */
@Tag("long")
final class HandlerContractTest {
  private static final Limits LONG = new Limits(Duration.ofSeconds(60), 16);
  private static final Limits ONCE = new Limits(LONG.timeout(), 1);
  private static final Limits SHORT = new Limits(Duration.ofSeconds(3), 16);

  /** The jobs that healthy processes have begun. */
  private final List<String> handled = new CopyOnWriteArrayList<>();

  private static Stage stage(Place place) {
    return place == Place.HTTP ? new HttpStage() : new SimulatedStage(place);
  }

  /** Saga steps over HTTP do not exist: a saga is defined by Java code. */
  static Stream<Arguments> cells() {
    return Stream.of(Place.values())
        .flatMap(place ->
            Stream.of(WorkKind.values())
                .filter(kind -> kind != WorkKind.SAGA_STEP || place != Place.HTTP)
                .map(kind -> Arguments.of(kind, place)));
  }

  private Action succeed(String job) {
    handled.add(job);
    return Action.SUCCEED;
  }

  /**
   * Gives a job to a process that hangs, and then does something to it. Returns the time to
   * recover.
   */
  private Duration recover(WorkKind kind, Place place, Limits limits, Consumer<App> fault) {
    try (Stage stage = stage(place)) {
      AtomicBoolean hasBegun = new AtomicBoolean();
      App first =
          stage.start(
              kind,
              limits,
              job -> {
                hasBegun.set(true);
                return Action.HANG;
              });
      CompletableFuture<?> result =
          kind.submit(stage.caller(), "job", limits).toCompletableFuture();
      stage.await(hasBegun::get);
      stage.start(kind, limits, this::succeed);

      Duration began = stage.now();
      fault.accept(first);
      stage.await(
          () -> result.isCompletedExceptionally() || (result.isDone() && !handled.isEmpty()));

      assertThat(result).isCompleted();
      assertThat(handled).hasSize(1);
      return stage.now().minus(began);
    }
  }

  @ParameterizedTest
  @MethodSource("cells")
  void aProcessThatDiesLosesItsWorkWithinTenSeconds(WorkKind kind, Place place) {
    assertThat(recover(kind, place, LONG, App::kill)).isLessThanOrEqualTo(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @MethodSource("cells")
  void aProcessThatFreezesLosesItsWorkWithinTenSeconds(WorkKind kind, Place place) {
    assertThat(recover(kind, place, LONG, App::freeze)).isLessThanOrEqualTo(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @MethodSource("cells")
  void workThatAStopInterruptsGoesToAnotherProcessAndKeepsItsAttempt(WorkKind kind, Place place) {
    assertThat(recover(kind, place, ONCE, App::stop))
        .as("no timeout has moved it")
        .isLessThan(Duration.ofSeconds(20));
  }

  @ParameterizedTest
  @MethodSource("cells")
  void workThatWaitsInAStoppingProcessKeepsItsAttempt(WorkKind kind, Place place) {
    try (Stage stage = stage(place)) {
      AtomicBoolean hasBegun = new AtomicBoolean();
      App first =
          stage.start(
              kind,
              ONCE,
              job -> {
                hasBegun.set(true);
                return Action.HANG;
              });
      List<String> jobs =
          IntStream.range(0, 3 * WorkKind.CONCURRENCY).mapToObj(i -> "job" + i).toList();
      jobs.forEach(job -> {
        var _ = kind.submit(stage.caller(), job, ONCE);
      });
      stage.await(hasBegun::get);
      stage.start(kind, ONCE, this::succeed);

      first.stop();

      stage.await(() -> handled.containsAll(jobs));
      assertThat(handled).containsExactlyInAnyOrderElementsOf(jobs);
    }
  }

  @ParameterizedTest
  @MethodSource("cells")
  void aProcessThatFinishesNothingIsNamedAndGetsNoMoreWork(WorkKind kind, Place place) {
    try (Stage stage = stage(place)) {
      List<String> stuck = new CopyOnWriteArrayList<>();
      stage.start(
          kind,
          SHORT,
          job -> {
            stuck.add(job);
            return Action.HANG;
          });
      var _ = kind.submit(stage.caller(), "first", SHORT);
      stage.await(() -> !stuck.isEmpty());
      stage.start(kind, SHORT, this::succeed);

      // Over HTTP, the node ends the stream of a consumer that is stuck, and tells it why.
      boolean isDisconnected = kind == WorkKind.MESSAGE && place == Place.HTTP;
      stage.await(() ->
          isDisconnected
              ? !handled.isEmpty()
              : !findings(stage, Finding.HANDLER_STALLED).isEmpty());
      Duration named = stage.now();
      stage.await(() -> stage.now().minus(named).toSeconds() >= 2);
      List<String> jobs = IntStream.range(0, 12).mapToObj(i -> "later" + i).toList();
      jobs.forEach(job -> kind.submit(stage.caller(), job, LONG));
      stage.await(
          () -> jobs.stream().allMatch(job -> handled.contains(job) || stuck.contains(job)));

      assertThat(stuck).doesNotContainAnyElementsOf(jobs);
    }
  }

  private static List<String> findings(Stage stage, Finding kind) {
    return stage.findings().stream()
        .filter(line -> Finding.of(line).equals(Optional.of(kind)))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("cells")
  void workThatEndsItsProcessIsStoppedOrNamed(WorkKind kind, Place place) {
    try (Stage stage = stage(place)) {
      List<AtomicBoolean> poisoned = new ArrayList<>();
      List<App> apps = new ArrayList<>();
      Runnable start =
          () -> {
            AtomicBoolean isPoisoned = new AtomicBoolean();
            poisoned.add(isPoisoned);
            apps.add(
                stage.start(
                    kind,
                    LONG,
                    job -> {
                      isPoisoned.set(true);
                      return Action.HANG;
                    }));
          };
      start.run();
      CompletableFuture<?> result =
          kind.submit(stage.caller(), "poison", LONG).toCompletableFuture();

      int losses = kind.isStored() ? LostWork.SUSPECT_AFTER + 1 : LostWork.SUSPECT_AFTER;
      // A member may die together with the dispatcher of its group, which counts the losses.
      int uncounted = kind == WorkKind.MESSAGE && place == Place.MEMBER ? 1 : 0;
      for (int i = 0; i < losses + uncounted; i++) {
        stage.await(poisoned.get(i)::get);
        if (i < losses) {
          assertThat(findings(stage, Finding.WORK_LOSES_PROCESSES))
              .as("it may only have shared its process")
              .isEmpty();
        }
        start.run();
        apps.get(i).kill();
      }

      if (kind.isStored()) {
        stage.await(() -> !findings(stage, Finding.WORK_LOSES_PROCESSES).isEmpty());
      } else {
        stage.await(() -> result.isDone() || poisoned.get(losses).get());
        assertThat(result)
            .failsWithin(Duration.ZERO)
            .withThrowableThat()
            .withMessageContaining("lost two hosts");
      }
    }
  }

  /** Nothing retries a call or command: its caller gets the failure, and decides. */
  @ParameterizedTest
  @MethodSource("cells")
  void aHandlerFailsWithOrWithoutARetry(WorkKind kind, Place place) {
    try (Stage stage = stage(place)) {
      stage.start(
          kind,
          LONG,
          job -> {
            handled.add(job);
            return job.startsWith("final") && kind.isStored() ? Action.FAIL_FOR_GOOD : Action.FAIL;
          });
      String last = "final";
      String retried = "retried";

      CompletableFuture<?> result = kind.submit(stage.caller(), last, LONG).toCompletableFuture();
      stage.await(() -> result.isDone() && handled.contains(last));
      if (kind.isStored()) {
        var _ = kind.submit(stage.caller(), retried, LONG);
        stage.await(() -> Collections.frequency(handled, retried) >= 3);
      }

      assertThat(result.isCompletedExceptionally()).isEqualTo(!kind.isStored());
      assertThat(handled).containsOnlyOnce(last);
    }
  }

  /** Nobody can cancel a message or a saga, and the effect of a command is committed or dropped. */
  static Stream<Arguments> cancellableCells() {
    return cells().filter(cell -> List.of(WorkKind.TASK, WorkKind.CALL).contains(cell.get()[0]));
  }

  @ParameterizedTest
  @MethodSource("cancellableCells")
  void aHandlerLearnsThatItsWorkWasCancelled(WorkKind kind, Place place) {
    try (Stage stage = stage(place)) {
      App app =
          stage.start(
              kind,
              LONG,
              job -> {
                handled.add(job);
                return Action.HANG;
              });
      CompletableFuture<?> result = kind.submit(stage.caller(), "job", LONG).toCompletableFuture();
      stage.await(() -> !handled.isEmpty());
      assertThat(app.knowsOfCancellation()).isFalse();

      Duration began = stage.now();
      kind.cancel(stage.caller(), result);
      stage.await(app::knowsOfCancellation);

      assertThat(stage.now().minus(began))
          .as("no timeout has told it")
          .isLessThan(Duration.ofSeconds(20));
    }
  }
}
