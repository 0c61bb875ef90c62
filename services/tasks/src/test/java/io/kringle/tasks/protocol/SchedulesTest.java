package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.QueueStatus;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tasks that are added again and again, or at a time of day; and what is told of queues. */
final class SchedulesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final Cluster cluster = new Cluster(3, 3);
  private final List<Run> runs = new ArrayList<>();

  /** Of what each task consists. */
  private String body = "all";

  private TaskOptions options = TaskOptions.DEFAULT;

  /** How long each task takes. */
  private Duration takes = Duration.ofMillis(1);

  private void work() {
    cluster.live().forEach(this::work);
  }

  private void work(Cluster.Node node) {
    node.work(
        4,
        new TaskPerformer() {
          @Override
          public void perform(Run run, Consumer<Outcome> done) {
            runs.add(run);
            node.world.after(takes, () -> done.accept(new Outcome.Done(Optional.empty())));
          }

          @Override
          public void revoked(Run run) {}
        });
  }

  private Cluster.Node node() {
    return cluster.live().get(0);
  }

  private Result<ScheduleStatus> tryPut(Schedule schedule) {
    Cluster.Answer<ScheduleStatus> answer =
        node()
            .call(done ->
                node()
                    .tasks
                    .schedules(Cluster.QUEUE)
                    .put("report", schedule, Bytes.utf8(body), options, done));
    cluster.run(answer::isThere, MINUTE);
    return answer.result();
  }

  private ScheduleStatus put(Schedule schedule) {
    return tryPut(schedule).fold(status -> status, failure -> fail(failure));
  }

  private static ScheduleStatus fail(Failure failure) {
    throw new AssertionError(failure);
  }

  private ScheduleStatus find() {
    return cluster
        .await(
            node()
                .<Optional<ScheduleStatus>>call(
                    done -> node().tasks.schedules(Cluster.QUEUE).find("report", done)))
        .orElseThrow();
  }

  private QueueStatus status() {
    return cluster.await(node().call(done -> node().tasks.status(Cluster.QUEUE, done)));
  }

  private void setClocks(Duration ahead) {
    cluster.nodes.forEach(node -> cluster.simulation.setTimeOfDay(node.peer.id(), ahead));
  }

  /** For which times of day tasks were run, in their order. */
  private List<String> times() {
    return runs.stream().map(run -> Instant.ofEpochMilli(run.time()).toString()).toList();
  }

  @Test
  void everyOccurrenceAddsTaskDespiteLeaderChanges() {
    work();
    put(Schedule.every("10s"));
    for (int i = 0; i < 30; i++) {
      cluster.run(Duration.ofSeconds(10));
      cluster.collections.moveSome();
    }
    assertThat(runs).hasSizeBetween(29, 30).extracting(Run::id).doesNotHaveDuplicates();
    ScheduleStatus status = find();
    assertThat(status.added()).isEqualTo(runs.size());
    assertThat(status.skipped()).isZero();
    assertThat(status.lastTask()).contains(runs.getLast().id());
  }

  @Test
  void oneOffScheduleFiresOnceDespiteResubmitAndClockSetBack() {
    work();
    Schedule once = Schedule.once(Simulation.BEGIN.plus(MINUTE));
    put(once);
    cluster.run(MINUTE.minusSeconds(1));
    assertThat(runs).isEmpty();
    cluster.run(MINUTE);
    assertThat(put(once).reason()).isEqualTo("the schedule has no further occurrences");

    setClocks(MINUTE.multipliedBy(-2));
    for (boolean pauses : List.of(true, false)) {
      cluster.await(
          node()
              .<Boolean>call(
                  done -> node().tasks.schedules(Cluster.QUEUE).pause("report", pauses, done)));
    }
    cluster.collections.moveSome();
    cluster.run(MINUTE.multipliedBy(3));

    assertThat(times()).containsExactly("2026-01-01T00:01:00Z");
  }

  @Test
  void oneOffScheduleIsNotSkippedBecauseOfEarlierPendingTask() {
    for (int minutes : List.of(1, 3)) {
      put(Schedule.once(Simulation.BEGIN.plus(Duration.ofMinutes(minutes))));
      cluster.run(MINUTE.multipliedBy(2));
    }

    assertThat(find().added()).isEqualTo(2);
  }

  @Test
  void rejectsOneOffScheduleInPastOrOutOfRange() {
    for (Instant time : List.of(Simulation.BEGIN.minus(HOUR), Instant.MIN, Instant.MAX)) {
      assertThat(tryPut(Schedule.once(time)).toString()).contains("INVALID", time.toString());
    }
  }

  @Test
  @Tag("integration")
  void cronOccurrencesFireOnceAndNeverEarly() {
    work();
    ScheduleStatus status = put(Schedule.cron("*/15 * * * *", "Europe/Berlin"));
    assertThat(status.next()).contains(Simulation.BEGIN.plus(Duration.ofMinutes(15)));
    cluster.run(Duration.ofMinutes(15).minusSeconds(1));
    assertThat(runs).isEmpty();
    cluster.run(HOUR);
    assertThat(times())
        .containsExactly(
            "2026-01-01T00:15:00Z",
            "2026-01-01T00:30:00Z",
            "2026-01-01T00:45:00Z",
            "2026-01-01T01:00:00Z");
  }

  @Test
  void missedOccurrencesAreCaughtUpAsConfigured() {
    work();
    put(Schedule.cron("0 * * * *", "UTC"));
    setClocks(Duration.ofHours(5).plusMinutes(30));
    cluster.run(MINUTE);
    assertThat(times()).containsExactly("2026-01-01T01:00:00Z");
    assertThat(find().next()).contains(Instant.parse("2026-01-01T06:00:00Z"));

    put(Schedule.cron("0 * * * *", "UTC").missed(3));
    setClocks(Duration.ofHours(50).plusMinutes(30));
    takes = Duration.ZERO;
    cluster.run(MINUTE);
    assertThat(times().subList(1, runs.size()))
        .containsExactly("2026-01-01T06:00:00Z", "2026-01-01T07:00:00Z", "2026-01-01T08:00:00Z");

    put(Schedule.cron("0 * * * *", "UTC").missed(3).overlapping());
    setClocks(Duration.ofHours(100).plusMinutes(30));
    cluster.run(MINUTE);
    assertThat(times().subList(4, runs.size()))
        .containsExactlyInAnyOrder(
            "2026-01-03T03:00:00Z", "2026-01-03T04:00:00Z", "2026-01-03T05:00:00Z");

    put(Schedule.cron("0 * * * *", "UTC").missed(0));
    setClocks(Duration.ofHours(150).plusMinutes(30));
    cluster.run(MINUTE);
    assertThat(runs).hasSize(7);
  }

  /** The minutes of the hour for which tasks were run, in their order. */
  private List<Long> minutes() {
    return runs.stream().map(run -> Duration.ofMillis(run.time()).toMinutes() % 60).toList();
  }

  @ParameterizedTest(name = "missed={0}, expire-after={1}")
  @CsvSource({
    "5, 1h, 1 2 3 4",
    "2, 1h, 1 2 4",
    "1, 1h, 1 4",
    "0, 1h, 4",
    "1, 90s, 3 4",
    "5, 90s, 3 4",
    "5, 30s, 4",
    "1, 150s, 2 4"
  })
  void missedOccurrencesRunInOrderBeforeCurrentOne(int missed, String within, String expected) {
    options = TaskOptions.DEFAULT.expireAfter(within);
    takes = Duration.ofSeconds(4);
    put(Schedule.cron("* * * * *", "UTC").missed(missed));
    setClocks(Duration.ofSeconds(250));
    work();

    for (int second = 1; second <= 30; second++) {
      cluster.run(Duration.ofSeconds(1));
      assertThat(runs).as("one after the other").hasSizeLessThanOrEqualTo(1 + second / 4);
    }

    assertThat(minutes()).map(String::valueOf).containsExactly(expected.split(" ", -1));
    assertThat(find().skipped()).isEqualTo(4 - runs.size());
  }

  @Test
  void missedOccurrencesWaitForEarlierTaskAcrossLeaderChanges() {
    put(Schedule.cron("* * * * *", "UTC").missed(5));
    cluster.run(Duration.ofSeconds(70));
    setClocks(Duration.ofMinutes(3));
    for (int i = 0; i < 5; i++) {
      cluster.run(Duration.ofSeconds(2));
      cluster.collections.moveSome();
    }
    assertThat(find().reason()).startsWith("the next occurrence is delayed until task ");

    work();
    cluster.run(Duration.ofSeconds(20));

    assertThat(minutes()).containsExactly(1L, 2L, 3L, 4L);
  }

  @ParameterizedTest(name = "first worker after {0} s")
  @CsvSource({"160, 2", "220, 3", "640, 10"})
  void expiredTaskDoesNotSuppressLaterOccurrence(int seconds, long minute) {
    options = TaskOptions.DEFAULT.expireAfter("90s");
    put(Schedule.cron("* * * * *", "UTC"));
    cluster.run(Duration.ofSeconds(seconds));
    assertThat(status().waiting()).isOne();

    work();
    cluster.run(Duration.ofSeconds(10));

    assertThat(minutes()).containsExactly(minute);
  }

  /** The tasks of one outage are more than a change has room for. */
  @Test
  void scheduleContinuesAfterLargeBacklogOfMissedOccurrences() {
    body = "x".repeat(20_000);
    put(Schedule.cron("* * * * *", "UTC").missed(100).overlapping());
    setClocks(Duration.ofHours(5));
    work();
    cluster.run(Duration.ofMinutes(2));
    assertThat(times()).hasSizeBetween(102, 104).doesNotHaveDuplicates();
    assertThat(find().skipped()).isBetween(195L, 201L);
  }

  /** Seed 315 of the services: the clock of the leader that took the task was ahead. */
  @Test
  void dueTaskRunsEvenIfClockIsSetBack() {
    setClocks(Duration.ofHours(5));
    cluster.await(
        node().enqueue("x", TaskOptions.DEFAULT.at(Simulation.BEGIN.plus(Duration.ofSeconds(30)))));
    setClocks(Duration.ZERO);
    work();
    cluster.run(MINUTE);
    assertThat(runs).hasSize(1);
  }

  @Test
  void rejectsCronWithoutFutureOccurrence() {
    assertThat(tryPut(Schedule.cron("0 3 31 2 *", "UTC")).fold(ok -> "", Failure::message))
        .contains("no future occurrence");
  }

  @Test
  void noOccurrenceFiresTwiceWhenClocksAreSetBackByTheSkewBetweenLeaders() {
    work();
    put(Schedule.cron("* * * * *", "UTC"));
    cluster.run(() -> runs.size() == 2, HOUR);
    setClocks(Duration.ofSeconds(-3));
    cluster.run(Duration.ofSeconds(150));
    assertThat(times()).doesNotHaveDuplicates().isSorted().hasSize(4);
  }

  @Test
  void aRunThatWasEarlyByLessThanAPeriodDoesNotSilenceTheSchedule() {
    work();
    put(Schedule.cron("* * * * *", "UTC"));
    setClocks(Duration.ofSeconds(55));
    cluster.run(Duration.ofSeconds(10));
    setClocks(Duration.ZERO);
    assertThat(runs).hasSize(1);
    cluster.run(MINUTE);
    assertThat(runs).hasSize(2);
  }

  @Test
  void theNextLeaderCatchesUpOnARunThatWasPlannedAfterACorrection() {
    work();
    setClocks(Duration.ofDays(30));
    put(Schedule.cron("0 3 * * *", "UTC"));
    setClocks(Duration.ZERO);
    cluster.run(Duration.ofSeconds(2));
    for (int i = 0; i < 20; i++) {
      cluster.collections.moveSome();
    }
    setClocks(Duration.ofHours(4));
    cluster.run(MINUTE);
    assertThat(times()).containsExactly("2026-01-01T03:00:00Z");
  }

  /** Without a worker, the task that was added during the jump is left waiting for its date. */
  @ParameterizedTest
  @CsvSource({
    "P30D, nothing",
    "P30D, new leader",
    "PT5M, nothing",
    "PT5M, new leader",
    "-P30D, nothing",
    "-P30D, new leader"
  })
  void cronResumesWithinOnePeriodAfterAClockJump(Duration jump, String event) {
    put(Schedule.cron("* * * * *", "UTC"));
    cluster.run(Duration.ofSeconds(1));
    setClocks(jump);
    cluster.run(Duration.ofSeconds(10));
    setClocks(Duration.ZERO);
    for (int i = 0; i < 20 && event.equals("new leader"); i++) {
      cluster.collections.moveSome();
    }
    work();
    cluster.run(MINUTE.multipliedBy(2));
    assertThat(times()).contains("2026-01-01T00:01:00Z", "2026-01-01T00:02:00Z");
  }

  @ParameterizedTest
  @CsvSource({"-P30D, false", "-P30D, true", "-PT1H, false", "-PT1H, true"})
  void aWaitingTaskSurvivesAClockThatIsBehind(Duration error, boolean overlaps) {
    Schedule schedule = Schedule.cron("* * * * *", "UTC");
    put(overlaps ? schedule.overlapping() : schedule);
    cluster.run(Duration.ofSeconds(70));
    String waiting = find().lastTask().orElseThrow();
    setClocks(error);
    cluster.run(MINUTE.multipliedBy(3));
    setClocks(Duration.ZERO);
    work();
    cluster.run(MINUTE);
    assertThat(runs).extracting(Run::id).containsOnlyOnce(waiting);
  }

  @Test
  void aTaskThatWasAddedEarlyRunsBeforeTheNextOccurrenceAndSkipsNone() {
    takes = Duration.ofSeconds(20);
    setClocks(Duration.ofDays(30));
    put(Schedule.cron("* * * * *", "UTC"));
    cluster.run(Duration.ofSeconds(70));
    setClocks(Duration.ZERO);
    work();
    cluster.run(MINUTE);
    assertThat(times()).containsExactly("2026-01-31T00:01:00Z");
    cluster.run(Duration.ofSeconds(65));
    assertThat(times())
        .containsExactly("2026-01-31T00:01:00Z", "2026-01-01T00:02:00Z", "2026-01-01T00:03:00Z");
  }

  @Test
  void puttingAScheduleAgainEndsItsWaitForAClockThatWasSetBack() {
    Schedule schedule = Schedule.cron("* * * * *", "UTC");
    put(schedule);
    setClocks(Duration.ofMinutes(-5));
    assertThat(put(schedule).next()).contains(Simulation.BEGIN.minus(Duration.ofMinutes(4)));
  }

  @Test
  void skipsOccurrenceWhilePreviousTaskIsUnfinished() {
    takes = Duration.ofSeconds(25);
    work();
    put(Schedule.every("10s"));
    cluster.run(Duration.ofSeconds(95));
    assertThat(runs).hasSize(3);
    assertThat(find().skipped()).isEqualTo(6);
  }

  @Test
  void aScheduleIsPausedResumedAndRemoved() {
    work();
    put(Schedule.every("10s"));
    assertThat(manage((queues, done) -> queues.pause("report", true, done))).isTrue();
    cluster.run(MINUTE);
    assertThat(runs).isEmpty();
    assertThat(find().isPaused()).isTrue();
    assertThat(manage((queues, done) -> queues.pause("report", false, done))).isTrue();
    cluster.run(Duration.ofSeconds(25));
    assertThat(runs).hasSize(2);
    assertThat(manage((queues, done) -> queues.remove("report", done))).isTrue();
    assertThat(manage((queues, done) -> queues.remove("report", done))).isFalse();
    cluster.run(MINUTE);
    assertThat(runs).hasSize(2);
    assertThat(
            cluster.await(
                node()
                    .<List<ScheduleStatus>>call(
                        done -> node().tasks.schedules(Cluster.QUEUE).list(done))))
        .isEmpty();
  }

  private boolean manage(BiConsumer<RingSchedules, Consumer<Result<Boolean>>> how) {
    return cluster.await(
        node().<Boolean>call(done -> how.accept(node().tasks.schedules(Cluster.QUEUE), done)));
  }

  @Test
  void aRemovalThatIsRepeatedAfterALeaderChangeStillFindsItsSchedule() {
    Cluster.Node node = cluster.nodes.get(0);
    RingSchedules schedules = node.tasks.schedules(Cluster.QUEUE);
    for (int round = 0; round < 40; round++) {
      cluster.await(
          node.<ScheduleStatus>call(
              done -> schedules.put("report", Schedule.every(HOUR), Bytes.EMPTY, options, done)));
      Cluster.Answer<Boolean> removed = node.call(done -> schedules.remove("report", done));
      // The removal is proposed, but not yet committed.
      cluster.run(Duration.ofMillis(2));
      cluster.collections.moveSome();

      assertThat(cluster.await(removed)).isTrue();
    }
  }

  @Test
  void rejectsInvalidCronOrTimeZone() {
    for (Schedule wrong :
        List.of(Schedule.cron("0 0 3 * * *", "UTC"), Schedule.cron("0 3 * * *", "Atlantis"))) {
      assertThat(tryPut(wrong).fold(ok -> Failure.Kind.REFUSED, Failure::kind))
          .isEqualTo(Failure.Kind.INVALID);
    }
  }

  @Test
  @Tag("integration")
  void aTaskBeginsAtItsTimeOfDay() {
    work();
    Instant time = Simulation.BEGIN.plus(HOUR);
    cluster.await(node().enqueue("later", TaskOptions.DEFAULT.at(time)));
    cluster.run(HOUR.minusSeconds(1));
    assertThat(runs).isEmpty();
    setClocks(Duration.ofSeconds(-30));
    cluster.run(Duration.ofSeconds(29));
    assertThat(runs).isEmpty();
    cluster.run(Duration.ofSeconds(3));
    assertThat(times()).containsExactly(time.toString());
  }

  @Test
  void aPausedQueueSaysWhyItsTasksWait() {
    for (int i = 0; i < 250; i++) {
      node().enqueue("task " + i, TaskOptions.DEFAULT);
    }
    cluster.run(MINUTE);
    assertThat(status())
        .returns(250L, QueueStatus::waiting)
        .returns("the queue has no workers", QueueStatus::reason);
    assertThat(status().oldest()).isGreaterThan(Duration.ofSeconds(50));
    pause(true);
    work();
    cluster.run(MINUTE);
    assertThat(runs).isEmpty();
    assertThat(status()).returns("the queue is paused", QueueStatus::reason);
    List<TaskStatus> listed = list(TaskFilter.OPEN);
    assertThat(listed)
        .hasSize(250)
        .allMatch(task -> task.reason().equals("the queue is paused"))
        .allMatch(task -> task.state() == TaskState.WAITING)
        .extracting(TaskStatus::id)
        .doesNotHaveDuplicates();
    pause(false);
    cluster.run(MINUTE);
    assertThat(runs).hasSize(250);
    assertThat(status()).returns(0L, QueueStatus::waiting).returns(3, QueueStatus::nodes);
    assertThat(list(TaskFilter.OPEN)).isEmpty();
    assertThat(list(TaskFilter.ENDED)).hasSize(250);
    assertThat(cluster.live().stream().flatMap(each -> each.tasks.led(any -> true).stream()))
        .contains(Cluster.QUEUE);
  }

  private void pause(boolean pauses) {
    cluster.await(node().<Boolean>call(done -> node().tasks.pause(Cluster.QUEUE, pauses, done)));
  }

  private List<TaskStatus> list(TaskFilter kind) {
    List<TaskStatus> all = new ArrayList<>();
    String after = "";
    int got = 60;
    while (got == 60) {
      String last = after;
      List<TaskStatus> page =
          cluster.await(
              node()
                  .<List<TaskStatus>>call(
                      done -> node().tasks.list(Cluster.QUEUE, kind, last, 60, done)));
      all.addAll(page);
      got = page.size();
      after = got == 0 ? "" : page.get(got - 1).id();
    }
    return all;
  }

  @Test
  void aScheduleSaysWhyItAddsNoTask() {
    assertThat(reason()).startsWith("due in ");
    cluster.run(MINUTE.multipliedBy(3));
    assertThat(reason())
        .startsWith("occurrences are skipped until task ")
        .endsWith("the queue has no workers");
  }

  private String reason() {
    return tryPut(Schedule.every("1m")).fold(ScheduleStatus::reason, Object::toString);
  }
}
