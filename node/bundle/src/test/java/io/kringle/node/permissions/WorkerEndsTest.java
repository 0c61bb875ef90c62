package io.kringle.node.permissions;

import static io.kringle.node.permissions.GuardedRing.grant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleQueue;
import io.kringle.TaskWorker;
import io.kringle.common.access.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The application hears of every end of a worker, for tasks and for the steps of a saga. */
class WorkerEndsTest {
  private static final Duration SOON = Duration.ofSeconds(5);

  private final GuardedRing ring = new GuardedRing();
  private final Kringle client = ring.client(grant(Role.WORK, ""));

  @AfterEach
  void stop() {
    ring.close();
  }

  private List<TaskWorker> startWorkers() {
    return List.of(
        client.tasks().queue("mail", String.class).work(mail -> {}),
        client.sagas().define("trip", String.class).step("flight", (trip, saga) -> {}).register());
  }

  private void assertEnd(List<TaskWorker> workers, Kind kind) {
    for (TaskWorker worker : workers) {
      Optional<Throwable> end =
          ring.get(worker.ended().handle((none, failure) -> Optional.ofNullable(failure)));
      assertThat(end)
          .get()
          .isInstanceOfSatisfying(
              KringleException.class, failure -> assertThat(failure.kind()).isEqualTo(kind));
    }
  }

  @Test
  void failsWhenTheTokenNoLongerPermitsTheWorkAndCanStartAgain() {
    List<TaskWorker> workers = startWorkers();
    ring.run(SOON);
    ring.setGrant(client, grant(Role.WORK, "own-"));
    assertEnd(workers, Kind.PERMISSION_DENIED);

    ring.setGrant(client, grant(Role.WORK, ""));
    ring.run(SOON);
    List<TaskWorker> again = startWorkers();
    ring.run(SOON);
    assertThat(again).noneMatch(worker -> worker.ended().toCompletableFuture().isDone());
  }

  @Test
  void failsWhenTheNodeStopsOrHasStopped() {
    List<TaskWorker> workers = startWorkers();
    ring.run(SOON);
    ring.get(client.stop());

    assertEnd(workers, Kind.CLOSED);
    assertEnd(startWorkers(), Kind.CLOSED);
  }

  @Test
  void completesAfterAllHandlersOfAClosedWorkerHaveReturned() {
    List<CompletableFuture<Optional<?>>> running = new ArrayList<>();
    KringleQueue<String> queue = client.tasks().queue("slow", String.class);
    TaskWorker busy =
        queue.workAsync(
            (task, context) -> {
              running.add(new CompletableFuture<>());
              return running.getLast();
            },
            1);
    List<TaskWorker> idle = startWorkers();
    ring.get(ring.member().tasks().queue("slow", String.class).enqueue("task"));
    ring.run(SOON);

    idle.forEach(TaskWorker::close);
    busy.close();
    idle.forEach(worker -> ring.get(worker.ended()));
    ring.run(SOON);
    assertThat(busy.ended().toCompletableFuture()).isNotDone();
    running.getFirst().complete(Optional.empty());
    ring.get(busy.ended());
  }

  @Test
  void refusesToStartOnAQueueWithAnInvalidName() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.tasks().queue("", String.class).work(mail -> {}))
        .withMessageContaining("the name of a queue");
  }
}
