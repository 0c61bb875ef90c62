package io.kringle.node;

import static io.kringle.testkit.Await.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.SagaState;
import io.kringle.TaskState;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageSpace;
import io.kringle.ring.Id;
import io.kringle.storage.memory.MemoryStorage;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The memory limit of a node without a data directory. */
@Isolated("it fills the memory limit that all nodes of the JVM share")
@Tag("long")
final class MemoryShareTest {
  private static final long LIMIT = (long) (Runtime.getRuntime().maxMemory() * 0.4);

  /** Stands for another node of the JVM. Its rows share one array, so they take little heap. */
  private final MemoryStorage neighbour = new MemoryStorage(task -> {}, LIMIT);

  private final Bytes value = Bytes.of(new byte[1 << 20]);
  private final Kringle node = Kringle.builder().startAndWait();
  private int rows;

  @AfterEach
  void stop() {
    neighbour.close();
    node.close();
  }

  private void fillTo(double share) {
    while (((StorageSpace.Memory) neighbour.space()).usedBytes() < share * LIMIT) {
      ArcStorage.Batch batch = neighbour.batch();
      batch.putRecord(Id.ZERO, "k" + rows++, value);
      neighbour.commit(batch, result -> {});
    }
  }

  private boolean warns() {
    return join(node.health()).actions().stream().anyMatch(line -> line.contains("memory limit"));
  }

  @Test
  void healthWarnsThenNewDataIsRejectedWhileReadsDeletesAndWorkersContinue() {
    KringleQueue<String> queue = node.tasks().queue("q", String.class);
    fillTo(0.78);
    String task = join(queue.enqueue("before")).id();
    assertThat(warns()).isFalse();

    fillTo(0.8);
    Await.await().until(this::warns);
    join(node.store().put("k", "before"));
    assertThat(join(node.health()).problems()).isEmpty();

    fillTo(1.01);
    Await.await().until(() -> !join(node.health()).problems().isEmpty());
    List<CompletionStage<?>> writes =
        List.of(
            node.store().put("other", "x"),
            node.topics().topic("t", String.class).publish("x"),
            queue.enqueue("x"));
    assertThat(join(node.store().get("k")).value()).isPresent();
    join(node.store().delete("k"));
    queue.work(body -> {});
    Await.await().until(() -> join(queue.find(task)).orElseThrow().state() == TaskState.DONE);
    for (CompletionStage<?> write : writes) {
      assertThatThrownBy(() -> join(write))
          .hasMessageContaining(
              "Write rejected: the replicas of this key have reached the memory limit of")
          .hasMessageContaining("(store.memory-share).");
    }

    neighbour.close();
    join(node.store().put("k", "after"));
    assertThat(warns()).isFalse();
  }

  @Test
  void startedSagasAreCompensatedAndSingletonsStartAtTheLimit() {
    KringleSaga<String> trips = node.sagas().saga("trip", String.class);
    trips.start("before", "x").await();
    fillTo(1.01);
    Await.await().until(() -> !node.health().await().problems().isEmpty());
    assertThatThrownBy(() -> trips.start("after", "x").await())
        .hasMessageContaining("memory-share");

    AtomicBoolean isRunning = new AtomicBoolean();
    node.singletons()
        .run(
            "job",
            1,
            slot -> {
              isRunning.set(true);
              return () -> {};
            });
    node.sagas()
        .define("trip", String.class)
        .step(
            "flight",
            (input, saga) -> {
              throw new NonRetryableException("sold out");
            })
        .compensate((input, saga) -> {})
        .register();

    assertThat(trips.outcome("before", Duration.ofMinutes(1)).await().state())
        .isEqualTo(SagaState.COMPENSATED);
    Await.await().until(isRunning::get);
  }
}
