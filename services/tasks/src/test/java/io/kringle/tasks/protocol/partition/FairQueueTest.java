package io.kringle.tasks.protocol.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.service.CollectionView;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lines that are longer than the memory, and more than a new leader can look at. */
final class FairQueueTest {
  private static final int TENANTS = 2_000;
  private static final int EACH = 20;

  private final Shelf collection = new Shelf();

  /** Tasks that were all due long ago. */
  private static final class Shelf implements TenantQueue.Source {
    final TreeMap<String, TaskItem.OpenTask> tasks = new TreeMap<>();
    FairQueue lines = new FairQueue(this);
    int reads;
    int tasksRead;

    @Override
    public boolean isLoaded(String from, int max) {
      return true;
    }

    @Override
    public List<CollectionView.Found<TaskItem.OpenTask>> read(String from, int max) {
      reads++;
      List<CollectionView.Found<TaskItem.OpenTask>> found = new ArrayList<>();
      // A stream of a part of a TreeMap counts all of it first.
      for (Map.Entry<String, TaskItem.OpenTask> each : tasks.tailMap(from).entrySet()) {
        if (found.size() == max
            || !PartitionKeys.tenantQueue(each.getKey()).equals(PartitionKeys.tenantQueue(from))) {
          return found;
        }
        tasksRead++;
        found.add(new CollectionView.Found<>(each.getKey(), each.getValue()));
      }
      return found;
    }

    @Override
    public boolean isClaimed(String place) {
      return false;
    }

    @Override
    public long untilDue(String place) {
      return -1;
    }

    @Override
    public int queueCount() {
      return lines.size();
    }
  }

  private static TaskItem.OpenTask task(int tenant) {
    TaskMessage.NewTask task =
        new TaskMessage.NewTask(
            Bytes.utf8("task"),
            Optional.empty(),
            "tenant " + tenant,
            1,
            1,
            0,
            0,
            0,
            1,
            "",
            Optional.empty(),
            UnknownFields.NONE);
    return TaskItem.OpenTask.fresh("", task, 0, 0);
  }

  private void fill() {
    for (int i = 0; i < TENANTS * EACH; i++) {
      collection.lines.add(store(i % TENANTS, i), task(i % TENANTS));
    }
  }

  /** Returns the position of a new stored task. */
  private String store(int tenant, int due) {
    TaskItem.OpenTask task = task(tenant);
    String place = PartitionKeys.of(PartitionKeys.tenantQueue(task.task(), false, false), due, due);
    collection.tasks.put(place, task);
    return place;
  }

  @Test
  @Tag("integration")
  void tenantsShareMemoryLimitAndNoTaskIsLost() {
    fill();

    Set<String> begun = new HashSet<>();
    for (int i = 0; i < TENANTS * EACH; i++) {
      String place = collection.lines.next().orElseThrow().key();
      collection.tasks.remove(place);
      assertThat(begun.add(place)).isTrue();
    }
    assertThat(collection.lines.next()).isEmpty();
    // Whatever did not fit the memory had to be read.
    assertThat(collection.tasksRead).isGreaterThanOrEqualTo(TENANTS * EACH - TenantQueue.MAX_TASKS);
  }

  @Test
  void tasksAddedDuringADiscoveryStartAfterItAndAfterTheirTenantsStoredTasks() {
    FairQueue queue = collection.lines;
    List<String> stored = Stream.of(store(1, 1), store(2, 1)).sorted().toList();
    queue.beginDiscovery();
    queue.discovered(stored.get(0));

    for (int tenant = 1; tenant <= 2; tenant++) {
      queue.add(store(tenant, 2), task(tenant));
    }

    assertThat(queue.size()).isEqualTo(2);
    assertThat(queue.next()).isEmpty();
    assertThat(queue.isStalled()).isTrue();
    queue.discovered(stored.get(1));
    queue.endDiscovery();
    assertThat(Stream.generate(queue::next).takeWhile(Optional::isPresent))
        .extracting(next -> PartitionKeys.due(next.orElseThrow().key()))
        .containsExactly(1L, 1L, 2L, 2L);
  }

  @Test
  void newLeaderReadsOnlyTasksItDispatches() {
    fill();
    collection.lines.beginDiscovery();
    collection.tasks.keySet().stream()
        .map(PartitionKeys::tenantQueue)
        .distinct()
        .forEach(collection.lines::discovered);
    collection.lines.endDiscovery();
    assertThat(collection.lines.untilDue()).isPresent();
    for (int i = 0; i < 10; i++) {
      assertThat(collection.lines.next()).isPresent();
    }
    assertThat(collection.reads).isEqualTo(10);
  }
}
