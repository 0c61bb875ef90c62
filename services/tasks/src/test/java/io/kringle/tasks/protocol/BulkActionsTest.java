package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueStatus;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskState;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.fixtures.FakeCollections;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.protocol.worker.QueueWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Retrying and removing dead tasks, purging and deleting, also while leaders change. */
@Tag("long")
class BulkActionsTest {
  private static final String QUEUE = Cluster.QUEUE;
  private static final TaskOptions ONCE = TaskOptions.DEFAULT.maxAttempts(1);

  private QueueFixture fixture = new QueueFixture(1, 4);

  /** Holds attempts until the test ends them. */
  private final class ManualWorker implements TaskPerformer {
    final List<Consumer<Outcome>> outcomes = new ArrayList<>();

    @Override
    public void perform(Run run, Consumer<Outcome> done) {
      fixture.runs.add(run);
      outcomes.add(done);
    }

    @Override
    public void revoked(Run run) {
      fixture.revoked.add(run);
    }
  }

  private <T> T call(Consumer<Consumer<Result<T>>> what) {
    return fixture.cluster.await(fixture.node(0).call(what));
  }

  private Tasks tasks() {
    return fixture.node(0).tasks;
  }

  private void create(int partitions) {
    this.<Boolean>call(done -> tasks().create(QUEUE, partitions, done));
  }

  private QueueStatus status() {
    return call(done -> tasks().status(QUEUE, done));
  }

  private List<EnqueuedTask> add(int count, IntFunction<TaskOptions> options) {
    List<TaskRequest<Bytes>> all =
        IntStream.range(0, count)
            .mapToObj(i -> new TaskRequest<>(Bytes.utf8("" + i), options.apply(i)))
            .toList();
    List<Result<EnqueuedTask>> results =
        call(done -> tasks().enqueueAll(QUEUE, all, Optional.empty(), done));
    return results.stream().map(each -> ((Result.Ok<EnqueuedTask>) each).value()).toList();
  }

  private Cluster.Answer<Long> start(BulkAction action) {
    return fixture.node(0).call(done -> tasks().bulk(QUEUE, action, done));
  }

  private long bulk(BulkAction action) {
    return fixture.cluster.await(start(action));
  }

  /** Runs an action while leaders change, requests are duplicated and changes are refused. */
  private long bulkUnderFaults(BulkAction action) {
    FakeCollections.Shared collections = fixture.cluster.collections;
    collections.duplicates = 0.5;
    collections.refusals = 0.1;
    Cluster.Answer<Long> answer = start(action);
    for (int i = 0; i < 100 && !fixture.cluster.run(answer::isThere, Duration.ofMillis(7)); i++) {
      if (i % 2 == 1) {
        collections.moveSome();
        fixture.cluster.run(answer::isThere, Duration.ofMillis(250));
      }
    }
    collections.refusals = 0;
    return fixture.cluster.await(answer);
  }

  private List<Class<?>> storedTypes() {
    return fixture.cluster.collections.everything().stream()
        .<Class<?>>map(item -> fixture.cluster.codec.decode(item.array()).getClass())
        .distinct()
        .toList();
  }

  private List<String> bodiesRun() {
    return fixture.runs.stream().map(run -> run.body().toUtf8()).toList();
  }

  /** Plain, delayed and unique tasks of several tenants, one long lane and many short ones. */
  private static TaskOptions mixed(int i) {
    TaskOptions options = TaskOptions.DEFAULT.priority(i % 4).tenant("t" + i % 7).unique("u" + i);
    return switch (i % 5) {
      case 0 -> options;
      case 1 -> TaskOptions.in("1h");
      case 2 -> options.lane("short " + i / 15);
      default -> options.lane("long");
    };
  }

  private void makeDead(int count, IntFunction<TaskOptions> options) {
    long before = status().dead();
    add(count, options);
    QueueWorker work =
        fixture.node(1).work(64, fixture.performer(fixture.node(1), QueueFixture::fail));
    while (status().dead() < before + count) {
      fixture.cluster.run(Duration.ofMillis(100));
    }
    work.stop();
    fixture.cluster.run(Duration.ofSeconds(3));
    fixture.runs.clear();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "3, 3", "4, 3"})
  void aPurgeRemovesEveryWaitingTaskAndNoLaterOne(long seed, int partitions) {
    fixture = new QueueFixture(seed, 4);
    create(partitions);
    add(2_500, BulkActionsTest::mixed);

    assertThat(bulkUnderFaults(BulkAction.PURGE)).isEqualTo(2_500);
    assertThat(storedTypes())
        .containsOnly(QueueItem.Metadata.class, QueueItem.Job.class, Receipt.class);

    assertThat(add(10, BulkActionsTest::mixed)).allMatch(EnqueuedTask::isNew);
    fixture.cluster.run(Duration.ofSeconds(1)); // Late duplicates of the purge arrive.
    assertThat(status().waiting()).isEqualTo(10);
    fixture.work(1, 1, QueueFixture::succeed);
    fixture.awaitRuns(8);
  }

  @Test
  void tasksAddedDuringAPurgeAreKeptAndRunningOnesContinue() {
    add(
        3_000,
        i ->
            TaskOptions.DEFAULT
                .lane(i == 1 ? "b" : i % 2 == 0 ? "a" : "c")
                .priority(i == 2 ? 0 : 1));
    ManualWorker worker = new ManualWorker();
    fixture.node(1).work(2, worker);
    fixture.awaitRuns(2);

    Cluster.Answer<Long> purge = start(BulkAction.PURGE);
    fixture.cluster.run(() -> storedTypes().contains(QueueItem.Job.class), QueueFixture.LONG);
    // The next task of its lane has priority 0, and so appears before the cursor.
    worker.outcomes.get(0).accept(new Outcome.Done(Optional.empty()));
    fixture.enqueue("new", TaskOptions.DEFAULT.lane("c"));
    assertThat(purge.isThere()).isFalse();

    assertThat(fixture.cluster.await(purge)).isEqualTo(2_998);
    fixture.awaitRuns(3);
    worker.outcomes.get(1).accept(new Outcome.Done(Optional.empty()));
    fixture.cluster.run(Duration.ofSeconds(2));
    assertThat(bodiesRun()).containsExactly("0", "1", "new");
    assertThat(fixture.find(fixture.runs.get(1).id()).state()).isEqualTo(TaskState.DONE);
    assertThat(fixture.revoked).isEmpty();
    assertThat(status().waiting()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void deadTasksAreRetriedOnceAndThenRemoved(int partitions) {
    create(partitions);
    makeDead(700, i -> ONCE.unique("u" + i));
    fixture.work(2, 64, QueueFixture::fail);

    assertThat(bulkUnderFaults(BulkAction.RETRY_DEAD)).isEqualTo(700);
    fixture.awaitRuns(700);
    fixture.cluster.run(Duration.ofSeconds(5));
    assertThat(bodiesRun()).hasSize(700).doesNotHaveDuplicates();

    String id = fixture.runs.get(0).id();
    assertThat(fixture.find(id).body().map(Bytes::of)).contains(fixture.runs.get(0).body());
    assertThat(this.<Boolean>call(done -> tasks().removeDead(QUEUE, id, done))).isTrue();
    assertThat(bulkUnderFaults(BulkAction.REMOVE_DEAD)).isEqualTo(699);
    assertThat(status().dead()).isZero();
    assertThat(storedTypes())
        .containsOnly(QueueItem.Metadata.class, QueueItem.Job.class, Receipt.class);
  }

  @Test
  void aBulkRetryKeepsLanesInOrderAndUniqueKeysUnique() {
    makeDead(5, i -> ONCE.lane("x").unique("u" + i));
    makeDead(1, i -> ONCE.lane("x").unique("u0"));

    assertThat(bulk(BulkAction.RETRY_DEAD)).isEqualTo(5);
    assertThat(status().dead()).isEqualTo(1);
    fixture.work(2, 8, QueueFixture::succeed);
    fixture.awaitRuns(5);
    assertThat(bodiesRun()).containsExactly("0", "1", "2", "3", "4");
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 4", "2, 4, 1", "3, 4, 2"})
  void aDeletedQueueLeavesOnlyTombstonesAndCanBeCreatedAgain(long seed, int before, int after) {
    fixture = new QueueFixture(seed, 4);
    create(before);
    makeDead(3, i -> ONCE);
    List<EnqueuedTask> old = add(2_500, BulkActionsTest::mixed);
    this.<ScheduleStatus>call(done ->
        tasks()
            .schedules(QUEUE)
            .put("s", Schedule.every("1s"), Bytes.utf8("scheduled"), TaskOptions.DEFAULT, done));
    ManualWorker worker = new ManualWorker();
    fixture.node(1).work(2, worker);
    fixture.awaitRuns(2);
    this.<Boolean>call(done -> tasks().pause(QUEUE, true, done));

    assertThat(bulkUnderFaults(BulkAction.DELETE)).isEqualTo(1);
    fixture.cluster.run(Duration.ofSeconds(5));
    assertThat(fixture.revoked).hasSize(2);
    assertThat(storedTypes())
        .containsOnly(QueueItem.Metadata.class, QueueItem.Job.class, Receipt.class);
    assertThat(fixture.cluster.nodes)
        .allSatisfy(node -> assertThat(node.tasks.led(any -> true)).isEmpty());
    assertThat(bulk(BulkAction.DELETE)).isZero();

    create(after);
    fixture.runs.clear();
    List<EnqueuedTask> fresh = add(40, i -> TaskOptions.DEFAULT.unique("u" + i));
    assertThat(fresh).allMatch(EnqueuedTask::isNew).doesNotContainAnyElementsOf(old);
    fixture.awaitRuns(2);
    worker.outcomes.subList(0, 2).forEach(late -> late.accept(new Outcome.Done(Optional.empty())));
    fixture.cluster.run(Duration.ofSeconds(2));
    QueueStatus status = status();
    assertThat(
            List.of((long) status.partitions(), status.waiting(), status.running(), status.dead()))
        .containsExactly((long) after, 38L, 2L, 0L);
  }

  @Test
  void theNextLeaderCompletesADeletionWhoseCallerIsGone() {
    create(3);
    add(3_000, BulkActionsTest::mixed);
    start(BulkAction.DELETE);
    fixture.cluster.run(() -> storedTypes().contains(QueueItem.Job.class), QueueFixture.LONG);
    fixture.cluster.nodes.forEach(Cluster.Node::kill);
    fixture.cluster.nodes.forEach(Cluster.Node::start);
    assertThat(storedTypes()).contains(TaskItem.OpenTask.class);

    for (int i = 0; i < 12; i++) {
      fixture.cluster.collections.findAll();
      fixture.cluster.run(Duration.ofMinutes(1));
      fixture.node(0).call((Consumer<Result<QueueStatus>> done) -> tasks().status(QUEUE, done));
    }
    fixture.cluster.collections.findAll();
    fixture.cluster.run(Duration.ofSeconds(1));

    assertThat(storedTypes()).containsOnly(QueueItem.Metadata.class, QueueItem.Job.class);
  }

  private Cluster.Answer<Long> purgeWhoseChangesAreRefused() {
    add(1_100, i -> TaskOptions.DEFAULT);
    Cluster.Answer<Long> purge = start(BulkAction.PURGE);
    fixture.cluster.run(() -> storedTypes().contains(QueueItem.Job.class), QueueFixture.LONG);
    fixture.cluster.collections.refusals = 1;
    return purge;
  }

  @Test
  void progressRestartsTheTimeUntilAJobIsStalled() {
    Cluster.Answer<Long> purge = purgeWhoseChangesAreRefused();
    FakeCollections.Shared collections = fixture.cluster.collections;
    fixture.cluster.run(Duration.ofSeconds(9));
    int stored = collections.everything().size();

    collections.refusals = 0;
    fixture.cluster.run(() -> collections.everything().size() < stored, QueueFixture.LONG);
    collections.refusals = 1;
    fixture.cluster.run(Duration.ofSeconds(9));

    assertThat(purge.isThere()).isFalse();
    collections.refusals = 0;
    assertThat(fixture.cluster.await(purge)).isEqualTo(1_100);
  }

  @Test
  void aJobWithoutProgressIsReportedAsStalledAfterTenSeconds() {
    Cluster.Answer<Long> purge = purgeWhoseChangesAreRefused();

    fixture.cluster.run(Duration.ofSeconds(9));
    assertThat(purge.isThere()).isFalse();
    fixture.cluster.run(Duration.ofSeconds(15));

    assertThat(purge.isThere()).isTrue();
    assertThat(purge.result())
        .isEqualTo(
            Result.failed(
                Failure.Kind.OUTCOME_UNKNOWN,
                "the operation on queue 'mail' may be incomplete, and can be repeated: not now"));
  }
}
