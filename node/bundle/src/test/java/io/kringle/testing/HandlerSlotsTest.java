package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleSaga;
import io.kringle.SagaState;
import io.kringle.TaskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No work uses up its time, or its attempts, while it waits for a thread. */
final class HandlerSlotsTest {
  private static final TaskOptions ONCE = TaskOptions.DEFAULT.timeout("8s").maxAttempts(1);
  private static final Duration WORK = Duration.ofSeconds(5);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start();
  private final Kringle node = ring.node(0);
  private final KringleQueue<Integer> queue = node.tasks().queue("jobs", Integer.class);
  private final List<Integer> done = new ArrayList<>();

  @AfterEach
  void close() {
    ring.close();
  }

  @Test
  void aWorkerRunsAsManyTasksAtOnceAsItAsksFor() {
    queue.work(
        (number, task) -> {
          node.clock().sleep(WORK);
          done.add(number);
        },
        100);
    for (int i = 0; i < 100; i++) {
      queue.enqueue(i, ONCE).await();
    }

    ring.run(Duration.ofSeconds(7));

    assertThat(done).hasSize(100);
  }

  @Test
  void aHandlerThatIgnoresItsInterruptKeepsItsSlotAndCostsNoOtherTaskAnAttempt() {
    CompletableFuture<Void> release = new CompletableFuture<>();
    queue.work(
        (number, task) -> {
          if (number == 0) {
            node.describe().thenCompose(info -> release).toCompletableFuture().join();
          }
          done.add(number);
        },
        1);
    for (int i = 0; i < 3; i++) {
      queue.enqueue(i, ONCE).await();
    }

    ring.run(Duration.ofMinutes(1));
    assertThat(done).isEmpty();
    release.complete(null);
    ring.run(WORK);

    assertThat(done).containsExactly(0, 1, 2);
  }

  @Test
  void aGroupMessageDoesNotTimeOutBehindEarlierOnes() {
    GroupOptions options = GroupOptions.DEFAULT.ackTimeout(Duration.ofSeconds(8)).maxAttempts(1);
    node.topics()
        .join(
            "orders",
            "billing",
            message -> {
              node.clock().sleep(WORK);
              done.add(Integer.valueOf(message.text()));
            },
            options)
        .await();
    for (int i = 0; i < 10; i++) {
      node.topics().publish("orders", "" + i).await();
    }

    ring.run(Duration.ofSeconds(20));
    assertThat(node.topics().deadLetters("orders", "billing", 0).await()).isEmpty();
    ring.run(Duration.ofMinutes(1));
    assertThat(done).hasSize(10);
  }

  @Test
  void slowSagasDelayNoOtherSaga() {
    for (int i = 0; i < 5; i++) {
      KringleSaga<Integer> slow = node.sagas().saga("slow-" + i, Integer.class);
      node.sagas()
          .define("slow-" + i, Integer.class)
          .step("wait", (input, step) -> node.clock().sleep(Duration.ofSeconds(30)))
          .register();
      for (int run = 0; run < 16; run++) {
        slow.start("run-" + run, run).await();
      }
    }
    ring.run(WORK);
    KringleSaga<Integer> quick = node.sagas().saga("quick", Integer.class);
    node.sagas()
        .define("quick", Integer.class)
        .step("add", (input, step) -> done.add(input))
        .maxAttempts(1)
        .register();

    quick.start("only", 7).await();

    assertThat(quick.outcome("only", WORK).await().state()).isEqualTo(SagaState.COMPLETED);
  }
}
