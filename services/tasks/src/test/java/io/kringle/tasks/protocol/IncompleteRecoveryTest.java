package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueStatus;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.common.Bytes;
import io.kringle.ring.Id;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Whatever an incomplete replica has left of a queue runs, and so does every later task. */
final class IncompleteRecoveryTest {
  private static final Id PARTITION = Partitions.collection(Cluster.QUEUE, 0);
  private static final int TASKS = 12;

  private final QueueFixture original = new QueueFixture(1, 4);
  private final QueueFixture recovered = new QueueFixture(2, 4);
  private final NavigableMap<String, Bytes> older;
  private final NavigableMap<String, Bytes> newer;

  /** Between the two states, tasks are added, promoted, started, retried, finished and given up. */
  IncompleteRecoveryTest() {
    original.create(1);
    IntStream.range(0, TASKS).forEach(i -> original.enqueue("" + i, options(i)));
    older = original.cluster.collections.items(PARTITION);
    IntStream.range(TASKS, 2 * TASKS).forEach(i -> original.enqueue("" + i, options(i)));
    original.work(1, TASKS, IncompleteRecoveryTest::outcome);
    original.cluster.run(Duration.ofMillis(200));
    newer = original.cluster.collections.items(PARTITION);
    recovered.work(1, TASKS, QueueFixture::succeed);
  }

  private static TaskOptions options(int number) {
    TaskOptions options = TaskOptions.DEFAULT.unique("key " + number).maxAttempts(1 + number % 2);
    return number % 3 == 0 ? options : options.lane("lane " + number % 4);
  }

  private static Optional<Outcome> outcome(Run run) {
    return switch (Integer.parseInt(run.body().toUtf8()) % 7) {
      case 0, 3 -> QueueFixture.fail(run);
      case 6 -> Optional.empty();
      default -> QueueFixture.succeed(run);
    };
  }

  private Set<String> allKeys() {
    Set<String> keys = new TreeSet<>(older.keySet());
    keys.addAll(newer.keySet());
    return keys;
  }

  @Test
  void queueWorksWhereverTheCopyHasStopped() {
    assertThat(allKeys().stream().map(key -> key.substring(0, 1)))
        .contains("b", "c", "d", "e", "g", "l", "m", "n", "o", "t", "u", "w");
    for (String cut : allKeys()) {
      NavigableMap<String, Bytes> left = new TreeMap<>(newer.headMap(cut, true));
      expectWorkingQueue(left);
      left.putAll(older.tailMap(cut, false));
      expectWorkingQueue(left);
      older.forEach(left::putIfAbsent);
      expectWorkingQueue(left);
    }
  }

  @Test
  void tasksKeepTheirUniqueKeys() {
    NavigableMap<String, Bytes> left = new TreeMap<>(older);
    left.keySet().removeIf(key -> key.startsWith("u"));

    recovered.cluster.collections.recover(PARTITION, left);

    assertThat(IntStream.range(0, TASKS).mapToObj(i -> recovered.enqueue("" + i, options(i))))
        .noneMatch(EnqueuedTask::isNew);
  }

  @Test
  void keyOfEvictedOutcomeStaysReserved() {
    NavigableMap<String, Bytes> left = new TreeMap<>(newer);
    String outcome = left.ceilingKey("e");
    String key =
        ((TaskItem.TaskOutcome) recovered.cluster.codec.decode(left.remove(outcome).array()))
            .unique()
            .orElseThrow();
    Bytes expiry = Bytes.of(recovered.cluster.codec.encode(new TaskItem.KeyExpiry(1_000_000)));
    left.put("x" + key, expiry);
    left.put("xu-lost", expiry);

    recovered.cluster.collections.recover(PARTITION, left);

    assertThat(recovered.cluster.collections.items(PARTITION))
        .containsKeys(key, "x" + key)
        .doesNotContainKey("xu-lost");
  }

  @Test
  void queueWorksWhateverItemIsLost() {
    for (String lost : newer.keySet()) {
      NavigableMap<String, Bytes> left = new TreeMap<>(newer);
      left.remove(lost);
      expectWorkingQueue(left);
    }
  }

  private void expectWorkingQueue(Map<String, Bytes> left) {
    recovered.cluster.collections.recover(PARTITION, left);
    NavigableMap<String, Bytes> mended = recovered.cluster.collections.items(PARTITION);
    assertThat(mended.subMap("g", "h").keySet())
        .noneMatch(dead -> mended.containsKey("t" + dead.substring(1)));
    recovered.runs.clear();
    List<EnqueuedTask> added =
        IntStream.range(0, 2 * TASKS).mapToObj(i -> recovered.enqueue("" + i, options(i))).toList();

    assertThat(recovered.cluster.run(this::isDrained, QueueFixture.LONG)).as("%s", left).isTrue();
    assertThat(added)
        .allSatisfy(task ->
            assertThat(recovered.find(task.id()).state()).isIn(TaskState.DONE, TaskState.DEAD));
    assertThat(left.entrySet().stream().filter(item -> isOpenTask(item.getKey())))
        .map(item -> (TaskItem.OpenTask) recovered.cluster.codec.decode(item.getValue().array()))
        .allMatch(task -> recovered.lookUp(Partitions.externalId(0, task.id())).isPresent());
    assertThat(recovered.runs).map(Run::id).doesNotHaveDuplicates();
    QueueStatus status =
        recovered.cluster.await(
            recovered.node(0).call(done -> recovered.node(0).tasks.status(Cluster.QUEUE, done)));
    assertThat(status.waiting() + status.running()).isZero();
  }

  private boolean isDrained() {
    return recovered.cluster.collections.items(PARTITION).keySet().stream()
        .noneMatch(IncompleteRecoveryTest::isOpenTask);
  }

  private static boolean isOpenTask(String key) {
    return key.startsWith("t") || key.startsWith("w");
  }
}
