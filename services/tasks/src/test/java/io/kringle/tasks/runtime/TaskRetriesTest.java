package io.kringle.tasks.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.NonRetryableException;
import io.kringle.QueueLimits;
import io.kringle.RetryAfterException;
import io.kringle.RetryPolicy;
import io.kringle.Schedule;
import io.kringle.TaskContext;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.node.spi.ApiFailures;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Retry policies, the exceptions that override them, and heartbeats, through the Java API. */
@Tag("long")
final class TaskRetriesTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(4).seed(1).start();
  private final List<Long> starts = new ArrayList<>();
  private final List<TaskContext> attempts = new ArrayList<>();

  private int leader;
  private int worker;
  private KringleQueue<String> queue;

  @BeforeEach
  void chooseWorkerThatDoesNotLead() {
    ring.run(Duration.ofSeconds(20));
    get(
        ring.node(0)
            .tasks()
            .queue("bake", String.class)
            .enqueue("much later", TaskOptions.in("1d")));
    String id =
        get(ring.node(0).members().list()).reports().stream()
            .filter(node -> node.resources("queues").contains("bake"))
            .findFirst()
            .orElseThrow()
            .id();
    leader =
        IntStream.range(0, 4).filter(i -> ring.node(i).id().equals(id)).findFirst().orElseThrow();
    worker = (leader + 1) % 4;
    queue = ring.node(worker).tasks().queue("bake", String.class);
  }

  @Test
  void theApiReportsAnInvalidNameInsteadOfThrowingInTheNode() {
    KringleQueue<String> unnamed = ring.node(0).tasks().queue("", String.class);
    List<CompletionStage<?>> calls =
        List.of(
            unnamed.enqueue("task"),
            unnamed.status(),
            unnamed.pause(),
            unnamed.limit(QueueLimits.NONE),
            unnamed.removeRetryPolicy(),
            unnamed.schedules().list(),
            queue.schedules().pause(""),
            queue.schedules().remove(""));
    for (CompletionStage<?> call : calls) {
      Throwable failure = get(call.handle((value, thrown) -> thrown));
      assertThat(ApiFailures.of(failure).kind()).isEqualTo(KringleException.Kind.INVALID);
    }
  }

  @AfterEach
  void close() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, HOUR);
  }

  private static RetryPolicy fixed(int seconds) {
    return RetryPolicy.fixed(Duration.ofSeconds(seconds));
  }

  private void work(Function<TaskContext, CompletionStage<Optional<?>>> handler) {
    queue.workAsync(
        (task, context) -> {
          starts.add(ring.now().toNanos());
          attempts.add(context);
          return handler.apply(context);
        },
        1);
  }

  private void failWith(RuntimeException thrown) {
    work(context -> {
      throw thrown;
    });
  }

  private String enqueue(TaskOptions options) {
    return get(queue.enqueue("rye", options)).id();
  }

  private TaskStatus awaitDeath(String id) {
    ring.await(() -> get(queue.find(id)).orElseThrow().state() == TaskState.DEAD, HOUR);
    return get(queue.find(id)).orElseThrow();
  }

  /** Runs a task until it is dead, and returns the whole seconds between its attempts. */
  private List<Long> delays(TaskOptions options) {
    starts.clear();
    awaitDeath(enqueue(options));
    return delays();
  }

  private List<Long> delays() {
    return IntStream.range(1, starts.size())
        .mapToObj(i -> Duration.ofNanos(starts.get(i) - starts.get(i - 1)).toSeconds())
        .toList();
  }

  @Test
  void delaysGrowByTheFactorUpToTheMaximum() {
    failWith(new IllegalStateException("no oven"));
    RetryPolicy policy = new RetryPolicy(Duration.ofSeconds(2), 3, Duration.ofSeconds(10), 0);
    assertThat(delays(TaskOptions.DEFAULT.maxAttempts(5).retryPolicy(policy)))
        .containsExactly(2L, 6L, 10L, 10L);
  }

  @Test
  void jitterShortensDelays() {
    failWith(new IllegalStateException("no oven"));
    List<Long> delays = delays(TaskOptions.DEFAULT.retryPolicy(fixed(8).withJitter(0.5)));
    assertThat(delays).allMatch(delay -> delay >= 4 && delay <= 8);
    assertThat(delays.stream().distinct()).hasSizeGreaterThan(2);
  }

  @Test
  void thePolicyOfATaskOverridesThatOfItsQueueWhichSurvivesItsLeader() {
    TaskOptions twice = TaskOptions.DEFAULT.maxAttempts(2);
    failWith(new IllegalStateException("no oven"));
    get(queue.retryPolicy(fixed(7)));
    ring.crash(leader);
    ring.run(Duration.ofSeconds(10));
    assertThat(get(queue.status()).retryPolicy()).contains(fixed(7));
    assertThat(delays(twice)).containsExactly(7L);
    assertThat(delays(twice.retryPolicy(fixed(3)))).containsExactly(3L);
    get(queue.removeRetryPolicy());
    assertThat(delays(twice)).singleElement().matches(delay -> delay <= 1);
  }

  @Test
  void deletingAQueueRemovesItsPolicy() {
    get(queue.retryPolicy(fixed(7)));
    get(queue.delete());
    assertThat(get(queue.status()).retryPolicy()).isEmpty();
  }

  @Test
  void scheduledTasksHaveThePolicyOfTheirSchedule() {
    failWith(new IllegalStateException("no oven"));
    get(
        queue
            .schedules()
            .put("rye", Schedule.every("20s"), "rye", TaskOptions.DEFAULT.retryPolicy(fixed(5))));
    ring.await(() -> starts.size() == 3, HOUR);
    assertThat(delays()).containsExactly(5L, 5L);
  }

  @Test
  void aNonRetryableFailureIsFinalHoweverItIsDelivered() {
    NonRetryableException stop = new NonRetryableException("no such bread");
    List<Function<TaskContext, CompletionStage<Optional<?>>>> handlers =
        List.of(
            context -> {
              throw stop;
            },
            context -> {
              throw new CompletionException(new ExecutionException(stop));
            },
            context ->
                CompletableFuture.<Optional<?>>failedFuture(stop).thenApply(result -> result));
    work(context -> handlers.get(attempts.size() - 1).apply(context));
    for (int i = 0; i < handlers.size(); i++) {
      assertThat(awaitDeath(enqueue(TaskOptions.DEFAULT)))
          .extracting(TaskStatus::attempt, TaskStatus::reason)
          .containsExactly(1, "no such bread");
    }
  }

  @Test
  void wrappedNonRetryableExceptionIsStillRetried() {
    failWith(new IllegalStateException(new NonRetryableException("no such bread")));
    assertThat(awaitDeath(enqueue(TaskOptions.DEFAULT.maxAttempts(2))).attempt()).isEqualTo(2);
  }

  @Test
  void retryAfterReplacesThePolicyAndUsesUpAttempts() {
    work(context ->
        CompletableFuture.failedFuture(
            new CompletionException(new RetryAfterException("busy", Duration.ofSeconds(9)))));
    assertThat(delays(TaskOptions.DEFAULT.maxAttempts(3).retryPolicy(fixed(1))))
        .containsExactly(9L, 9L);
  }

  private TaskContext startEndlessAttempt() {
    work(context -> new CompletableFuture<>());
    enqueue(TaskOptions.DEFAULT.maxAttempts(1).timeout("2s"));
    ring.await(() -> !attempts.isEmpty(), HOUR);
    return attempts.get(0);
  }

  /** Sends a heartbeat each second, and returns how many succeeded. */
  private int beat(TaskContext attempt, int max) {
    int count = 0;
    while (count < max && attempt.heartbeat()) {
      count++;
      ring.run(Duration.ofSeconds(1));
    }
    return count;
  }

  @Test
  void heartbeatsExtendTheTimeoutAcrossALeaderChangeUntilTheyStop() {
    TaskContext attempt = startEndlessAttempt();
    assertThat(beat(attempt, 5)).isEqualTo(5);
    ring.crash(leader);
    assertThat(beat(attempt, 60)).isEqualTo(60);
    assertThat(get(queue.find(attempt.key())).orElseThrow().state()).isEqualTo(TaskState.RUNNING);
    ring.run(Duration.ofMillis(1_100));
    assertThat(attempt.heartbeat()).isFalse();
    assertThat(awaitDeath(attempt.key()).reason()).contains("2000 ms without a heartbeat");
  }

  @Test
  void attemptThatEndsJustBeforeItsTimeoutIsCheckedDoesNotTimeOut() {
    CompletableFuture<Optional<?>> result = new CompletableFuture<>();
    work(context -> result);
    String id = enqueue(TaskOptions.DEFAULT.maxAttempts(1).timeout("2s"));
    ring.await(() -> !attempts.isEmpty(), HOUR);
    ring.run(Duration.ofMillis(1_800));
    assertThat(attempts.get(0).heartbeat()).isTrue();

    ring.pause(worker, Duration.ofMillis(400));
    ring.run(Duration.ofMillis(300));
    result.completeExceptionally(new NonRetryableException("burnt"));

    assertThat(awaitDeath(id).reason()).isEqualTo("burnt");
  }

  @Test
  void aHeartbeatReportsACancellation() {
    TaskContext attempt = startEndlessAttempt();
    get(queue.cancel(attempt.key()));
    assertThat(beat(attempt, 10)).isLessThan(4);
  }

  @Test
  void heartbeatsDoNotKeepADisconnectedAttemptAlive() {
    TaskContext attempt = startEndlessAttempt();
    ring.partition(
        List.of(worker), IntStream.range(0, 4).filter(i -> i != worker).boxed().toList());
    assertThat(beat(attempt, 60)).isBetween(28, 32);
  }

  @Test
  void policiesAndDelaysAreValidated() {
    RetryPolicy policy = RetryPolicy.DEFAULT;
    assertThatIllegalArgumentException().isThrownBy(() -> policy.withFactor(0.5));
    assertThatIllegalArgumentException().isThrownBy(() -> policy.withJitter(Double.NaN));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RetryPolicy.exponential(HOUR, Duration.ZERO));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new RetryAfterException("late", HOUR.negated()));
    assertThat(policy.withFactor(1_000).delayAfter(1_000)).isEqualTo(policy.maxDelay());
    assertThat(RetryPolicy.exponential(Duration.ZERO, HOUR).withFactor(1_000).delayAfter(1_000))
        .isZero();
  }

  @Test
  void callbackOfACancelledStageMayBlockAndKeepsTheSlot() {
    List<Long> cleanedUp = new ArrayList<>();
    work(context -> {
      CompletableFuture<Optional<?>> stage = new CompletableFuture<>();
      var _ =
          stage.whenComplete((result, failure) -> {
            ring.node(worker).clock().sleep(Duration.ofSeconds(20));
            cleanedUp.add(ring.now().toNanos());
          });
      return stage;
    });

    awaitDeath(enqueue(TaskOptions.DEFAULT.timeout("1s").maxAttempts(2).retryPolicy(fixed(1))));

    assertThat(starts).hasSize(2);
    assertThat(cleanedUp).isNotEmpty();
    assertThat(starts.get(1)).isGreaterThanOrEqualTo(cleanedUp.get(0));
  }

  @Test
  void exceptionWhoseMessageThrowsEndsTheAttempt() {
    failWith(new UnprintableException());

    assertThat(awaitDeath(enqueue(TaskOptions.DEFAULT.maxAttempts(1))).reason())
        .contains("UnprintableException");
  }

  private static final class UnprintableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("a field of the message is missing");
    }
  }
}
