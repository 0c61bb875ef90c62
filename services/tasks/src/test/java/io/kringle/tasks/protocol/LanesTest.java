package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueStatus;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The order of tasks in lanes. */
final class LanesTest {
  private static final TaskOptions ONCE_IN_LANE = TaskOptions.DEFAULT.lane("a").maxAttempts(1);

  private final QueueFixture fixture = new QueueFixture(4, 4);

  private String enqueue(String body, String lane) {
    return fixture.enqueue(body, TaskOptions.DEFAULT.lane(lane)).id();
  }

  private List<String> list(String after) {
    return fixture
        .cluster
        .await(
            fixture
                .node(2)
                .<List<TaskStatus>>call(done ->
                    fixture.node(2).tasks.list(Cluster.QUEUE, TaskFilter.OPEN, after, 5, done)))
        .stream()
        .map(TaskStatus::id)
        .toList();
  }

  /** One fails at first, one is cancelled, one loses its node: those behind them wait. */
  @Test
  void theTasksOfALaneRunOneAfterTheOther() {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      ids.add(enqueue("task " + i, "invoice 7"));
    }
    assertThat(fixture.find(ids.get(3)).reason())
        .isEqualTo("waiting in lane 'invoice 7' behind task " + ids.get(0));
    assertThat(list("")).isEqualTo(ids.subList(0, 5));
    assertThat(list(ids.get(4))).isEqualTo(ids.subList(5, 10));
    assertThat(fixture.cancel(ids.get(4))).isTrue();
    String aside = enqueue("aside", "invoice 8");
    fixture.work(1, 8, run -> Optional.empty());
    fixture.awaitRuns(2);
    fixture.node(1).kill();
    Function<Run, Optional<Outcome>> outcome =
        run ->
            run.id().equals(ids.get(2)) && run.attempt() < 3
                ? QueueFixture.fail(run)
                : QueueFixture.succeed(run);
    fixture.work(2, 8, outcome);
    fixture.work(3, 8, outcome);
    fixture.awaitRuns(16);
    fixture.cluster.run(QueueFixture.LONG);
    assertThat(fixture.runs.subList(2, fixture.runs.size()))
        .filteredOn(run -> !run.id().equals(aside))
        .extracting(run -> run.body().toUtf8().substring(5) + "/" + run.attempt())
        .containsExactly(
            "0/2", "1/1", "2/1", "2/2", "2/3", "3/1", "5/1", "6/1", "7/1", "8/1", "9/1", "10/1",
            "11/1");
    assertThat(
            fixture
                .cluster
                .await(
                    fixture
                        .node(0)
                        .<QueueStatus>call(
                            done -> fixture.node(0).tasks.status(Cluster.QUEUE, done)))
                .waiting())
        .isZero();
    enqueue("again", "invoice 7");
    fixture.awaitRuns(17);
  }

  /** The next one has its turn when a task is dead, and that one may come back. */
  @Test
  void aDeadTaskComesLastWhenItIsRetried() {
    TaskOptions unique = TaskOptions.DEFAULT.unique("x").maxAttempts(1);
    EnqueuedTask bad = fixture.enqueue("bad", unique.lane("a"));
    assertThat(fixture.enqueue("bad", unique.lane("a")).isNew()).isFalse();
    assertThat(fixture.enqueue("another", unique.lane("b")).isNew()).isTrue();
    String good = enqueue("good", "a");
    fixture.work(
        1, 8, run -> run.id().equals(bad.id()) ? QueueFixture.fail(run) : Optional.empty());
    fixture.awaitRuns(3);
    fixture.cluster.run(Duration.ofSeconds(1));
    assertThat(fixture.find(bad.id()).state()).isEqualTo(TaskState.DEAD);
    assertThat(fixture.retry(bad.id())).isTrue();
    assertThat(fixture.find(bad.id()).reason())
        .startsWith("waiting in lane 'a' behind task " + good);
    assertThat(fixture.cancel(good)).isTrue();
    fixture.awaitRuns(4);
    assertThat(fixture.runs.get(3).id()).isEqualTo(bad.id());
  }

  @Test
  void pausedWorkerDoesNotStartTaskThatItsLaneHasPassed() {
    fixture.work(1, 1, QueueFixture::succeed);
    fixture.cluster.run(Duration.ofSeconds(1));

    pauseWorker(Duration.ofSeconds(8));
    String first = fixture.enqueue("first", ONCE_IN_LANE).id();

    assertOnlyNextTaskRuns(first);
  }

  @Test
  void pausedWorkerDoesNotStartTaskThatWaitedForCapacity() {
    ScarceCapacity performer = new ScarceCapacity();
    fixture.node(1).work(1, performer);
    fixture.cluster.run(Duration.ofSeconds(1));
    String first = fixture.enqueue("first", ONCE_IN_LANE).id();
    assertThat(fixture.cluster.run(() -> performer.isAsked, QueueFixture.LONG)).isTrue();

    pauseWorker(Duration.ofSeconds(8));

    assertOnlyNextTaskRuns(first);
  }

  @Test
  void taskThatArrivesLateWithinTheLeaseKeepsItsAttempt() {
    fixture.work(1, 1, QueueFixture::succeed);
    fixture.cluster.run(Duration.ofMillis(100));

    pauseWorker(Duration.ofMillis(3_500));
    String first = fixture.enqueue("first", ONCE_IN_LANE).id();
    fixture.cluster.run(QueueFixture.LONG);

    assertThat(fixture.bodies()).containsExactly("first");
    assertThat(fixture.find(first).state()).isEqualTo(TaskState.DONE);
  }

  private void pauseWorker(Duration duration) {
    fixture.cluster.simulation.pause(fixture.node(1).peer.id(), duration);
  }

  private void assertOnlyNextTaskRuns(String lost) {
    fixture.enqueue("next", ONCE_IN_LANE);
    fixture.work(2, 1, QueueFixture::succeed);
    fixture.cluster.run(QueueFixture.LONG);

    assertThat(fixture.find(lost).state()).isEqualTo(TaskState.DEAD);
    assertThat(fixture.bodies()).containsExactly("next");
  }

  /** Has no capacity for its first task until 50 ms later. */
  private final class ScarceCapacity implements TaskPerformer {
    private final TaskPerformer handler = fixture.performer(fixture.node(1), QueueFixture::succeed);
    boolean isAsked;

    @Override
    public boolean reserve(Runnable later) {
      if (isAsked) {
        return true;
      }
      isAsked = true;
      fixture.node(1).world.after(Duration.ofMillis(50), later);
      return false;
    }

    @Override
    public void perform(Run run, Consumer<Outcome> done) {
      handler.perform(run, done);
    }

    @Override
    public void revoked(Run run) {
      handler.revoked(run);
    }
  }

  /** The order survives leaders that come and go. */
  @Test
  void laneOrderSurvivesLeaderChanges() {
    fixture.work(1, 8, QueueFixture::succeed);
    Map<String, List<String>> added = new TreeMap<>();
    for (int i = 0; i < 80; i++) {
      String lane = i % 2 == 0 ? "even" : "odd";
      added.computeIfAbsent(lane, none -> new ArrayList<>()).add(enqueue("task", lane));
      fixture.cluster.collections.moveSome();
    }
    fixture.awaitRuns(80);
    added.forEach((lane, ids) ->
        assertThat(fixture.runs)
            .extracting(Run::id)
            .filteredOn(ids::contains)
            .as(lane)
            .isEqualTo(ids));
  }
}
