package io.kringle.tasks.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.EnqueuedTask;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.NonRetryableException;
import io.kringle.Schedule;
import io.kringle.TaskOptions;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A queue with too many dead tasks refuses new ones, and says so beforehand. */
final class DeadTaskQuotaTest {
  private static final int QUOTA = 4;

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(1)
          .seed(1)
          .set("tasks.max-dead", QUOTA)
          .inlineHandlers()
          .start();
  private final KringleQueue<String> queue = ring.node(0).tasks().queue("mail", String.class);

  @BeforeEach
  void failAllTasks() {
    queue.work(task -> {
      throw new NonRetryableException("the mail server is down");
    });
  }

  @AfterEach
  void stop() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, Duration.ofSeconds(30));
  }

  private void kill(int count) {
    for (int i = 0; i < count; i++) {
      get(queue.enqueue("mail"));
    }
    ring.run(Duration.ofSeconds(2));
  }

  private List<String> findings() {
    return get(ring.node(0).health()).actions();
  }

  @Test
  void warnsAtHalfAndRefusesNewTasksUntilOneIsRemoved() {
    kill(1);
    assertThat(findings()).singleElement().asString().contains("has dead tasks", "[tasks-dead]");
    kill(1);
    assertThat(findings()).singleElement().asString().contains("half or more of its quota of 4");
    kill(2);
    assertThat(findings())
        .singleElement()
        .asString()
        .contains("refuses new tasks")
        .contains("reached");

    assertThatThrownBy(() -> get(queue.enqueue("refused")))
        .isInstanceOfSatisfying(
            KringleException.class,
            failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.OVERLOADED))
        .hasMessageContaining("tasks.max-dead");
    assertThat(get(queue.status()).waiting()).isZero();

    assertThat(get(queue.removeDead())).isEqualTo(QUOTA);
    assertThat(get(queue.enqueue("accepted")).isNew()).isTrue();
  }

  @Test
  void keepsAndRecognizesTasksThatWereAcceptedBeforeTheQuotaWasReached() {
    TaskOptions later = TaskOptions.in("1m").unique("report");
    EnqueuedTask accepted = get(queue.enqueue("report", later));
    kill(QUOTA);

    assertThat(get(queue.enqueue("report", later)))
        .isEqualTo(new EnqueuedTask(accepted.id(), false));
    ring.run(Duration.ofMinutes(1));
    assertThat(get(queue.status()).dead()).isEqualTo(QUOTA + 1);
  }

  @Test
  void aScheduleWaitsAtTheQuotaAndSaysWhy() {
    get(queue.schedules().put("digest", Schedule.every("1s"), "digest"));
    ring.run(Duration.ofSeconds(20));

    assertThat(get(queue.status()).dead()).isEqualTo(QUOTA);
    assertThat(get(queue.schedules().list()).getFirst().reason()).contains("tasks.max-dead");

    get(queue.removeDead());
    ring.run(Duration.ofSeconds(3));
    assertThat(get(queue.schedules().list()).getFirst().added()).isGreaterThan(QUOTA);
  }
}
