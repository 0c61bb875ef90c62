package io.kringle.tasks.runtime;

import static io.kringle.testkit.Await.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.Registration;
import io.kringle.TaskContext;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Task queues of real nodes. */
@Tag("long")
final class TasksOnRealNodesTest {
  private static Kringle one;
  private static Kringle other;
  private final List<Registration> work = new ArrayList<>();

  private record Mail(String to, int size) {}

  @BeforeAll
  static void start() {
    one = Kringle.builder().startAndWait();
    other = Kringle.builder().seeds(one.endpoint()).startAndWait();
  }

  @AfterAll
  static void stop() {
    other.close();
    one.close();
  }

  @AfterEach
  void endWork() {
    work.forEach(Registration::close);
  }

  private static KringleQueue<Mail> mails(Kringle node, String name) {
    return node.tasks().queue(name, Mail.class);
  }

  private static TaskStatus await(KringleQueue<?> queue, String id, TaskState state) {
    Await.await()
        .until(() -> join(queue.find(id)).filter(task -> task.state() == state).isPresent());
    return join(queue.find(id)).orElseThrow();
  }

  @Test
  void tasksRunOnceOnNodesWithFreeCapacity() throws InterruptedException {
    BlockingQueue<Mail> sent = new LinkedBlockingQueue<>();
    work.add(mails(one, "mail").work(sent::add));
    work.add(mails(other, "mail").work(sent::add));
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      ids.add(join(mails(i % 2 == 0 ? one : other, "mail").enqueue(new Mail("m" + i, i))).id());
    }
    List<Mail> all = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      all.add(Await.next(sent));
    }
    assertThat(all).doesNotHaveDuplicates().hasSize(200);
    assertThat(await(mails(one, "mail"), ids.get(7), TaskState.DONE).attempt()).isEqualTo(1);
    assertThat(sent).isEmpty();
  }

  @Test
  void storesTaskResultsAndFailureReasons() throws InterruptedException {
    BlockingQueue<TaskContext> runs = new LinkedBlockingQueue<>();
    KringleQueue<Mail> queue = mails(one, "counted");
    work.add(
        queue.workWithResult(
            (mail, run) -> {
              runs.add(run);
              if (mail.size() < 0) {
                throw new IllegalArgumentException("a negative size");
              }
              return Optional.of(new Mail(mail.to(), mail.size() + 1));
            },
            2));
    EnqueuedTask good = join(queue.enqueue(new Mail("a", 1)));
    TaskStatus done = await(queue, good.id(), TaskState.DONE);
    assertThat(done.result()).hasValue("{\"to\":\"a\",\"size\":2}");
    assertThat(Await.next(runs))
        .extracting(
            TaskContext::queue,
            TaskContext::key,
            TaskContext::attempt,
            TaskContext::maxAttempts,
            TaskContext::time)
        .containsExactly("counted", good.id(), 1, 10, Optional.empty());

    EnqueuedTask bad = join(queue.enqueue(new Mail("a", -1), TaskOptions.DEFAULT.maxAttempts(1)));
    assertThat(await(queue, bad.id(), TaskState.DEAD).reason())
        .isEqualTo("java.lang.IllegalArgumentException: a negative size");
    assertThat(join(queue.find("7-no-such"))).isEmpty();
  }

  @Test
  void aResultThatIsTooLargeFailsItsTaskWithoutARetry() {
    KringleQueue<Mail> queue = mails(one, "large");
    work.add(queue.workWithResult((mail, run) -> Optional.of("x".repeat(mail.size())), 1));
    EnqueuedTask kept = join(queue.enqueue(new Mail("a", KringleQueue.MAX_RESULT_BYTES - 2)));
    EnqueuedTask large = join(queue.enqueue(new Mail("a", KringleQueue.MAX_RESULT_BYTES - 1)));
    assertThat(await(queue, kept.id(), TaskState.DONE).result()).isPresent();
    TaskStatus dead = await(queue, large.id(), TaskState.DEAD);
    assertThat(dead.attempt()).isEqualTo(1);
    assertThat(dead.reason()).contains("its result cannot be kept", "65537 bytes", "65536");
  }

  record Unserializable(int value) {
    @Override
    public int value() {
      throw new IllegalStateException("not now");
    }
  }

  @Test
  void aResultThatCannotBeSerializedFailsItsTaskWithoutARetry() {
    KringleQueue<Mail> queue = mails(one, "odd");
    work.add(queue.workWithResult((mail, run) -> Optional.of(new Unserializable(1)), 1));
    EnqueuedTask task = join(queue.enqueue(new Mail("a", 1), TaskOptions.DEFAULT.maxAttempts(2)));
    TaskStatus dead = await(queue, task.id(), TaskState.DEAD);
    assertThat(dead.attempt()).isEqualTo(1);
    assertThat(dead.reason()).contains("its result cannot be kept", "not now");
  }

  /** A handler is interrupted when its time is up, or its task cancelled. */
  @Test
  void interruptsHandlerOnTimeoutOrCancellation() throws InterruptedException {
    BlockingQueue<String> interrupted = new LinkedBlockingQueue<>();
    KringleQueue<Mail> queue = mails(other, "slow");
    CountDownLatch never = new CountDownLatch(1);
    work.add(
        queue.work(mail -> {
          try {
            never.await();
          } catch (InterruptedException expected) {
            interrupted.add(mail.to());
          }
        }));
    EnqueuedTask late =
        join(
            queue.enqueue(
                new Mail("late", 1), TaskOptions.DEFAULT.maxAttempts(1).timeout("1500ms")));
    assertThat(Await.next(interrupted)).isEqualTo("late");
    assertThat(await(queue, late.id(), TaskState.DEAD).reason())
        .contains("timed out after 1500 ms");

    EnqueuedTask cancelled = join(queue.enqueue(new Mail("cancelled", 1)));
    await(queue, cancelled.id(), TaskState.RUNNING);
    assertThat(join(queue.cancel(cancelled.id()))).isTrue();
    assertThat(Await.next(interrupted)).isEqualTo("cancelled");
  }
}
