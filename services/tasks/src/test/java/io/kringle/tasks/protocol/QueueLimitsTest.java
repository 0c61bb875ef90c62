package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.TaskOptions;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.tasks.messages.TaskItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The limits of a queue, which hold over all of its workers. */
final class QueueLimitsTest {
  private static final Duration TAKES = Duration.ofMillis(50);

  private final QueueFixture fixture = new QueueFixture(5, 4);
  private final Set<Long> running = new HashSet<>();
  private int maxRunning;

  private QueueStatus status() {
    return fixture.cluster.await(
        fixture.node(0).call(done -> fixture.node(0).tasks.status(Cluster.QUEUE, done)));
  }

  private List<Cluster.Answer<EnqueuedTask>> enqueue(int count) {
    List<Cluster.Answer<EnqueuedTask>> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tasks.add(fixture.node(i % 4).enqueue("task", TaskOptions.DEFAULT));
      fixture.cluster.run(Duration.ofMillis(i % 3));
    }
    return tasks;
  }

  private void work(Cluster.Node node) {
    node.work(
        16,
        new TaskPerformer() {
          @Override
          public void perform(Run run, Consumer<Outcome> done) {
            fixture.runs.add(run);
            fixture.begun.add(fixture.cluster.simulation.now());
            running.add(run.token());
            maxRunning = Math.max(maxRunning, running.size());
            node.world.after(
                TAKES,
                () -> {
                  running.remove(run.token());
                  done.accept(new Outcome.Done(Optional.empty()));
                });
          }

          @Override
          public void revoked(Run run) {
            running.remove(run.token());
          }
        });
  }

  @Test
  void enforcesConcurrencyLimit() {
    fixture.limit(QueueLimits.NONE.withMaxRunning(3));
    fixture.cluster.nodes.forEach(this::work);
    long begin = fixture.cluster.simulation.now();
    enqueue(200);
    assertThat(status().reason()).isEqualTo("the queue's concurrency or rate limit is reached");
    assertThat(status().limits().running()).contains(3);
    fixture.awaitRuns(200);
    assertThat(maxRunning).isEqualTo(3);
    long min = TAKES.toNanos() * 200 / 3;
    assertThat(fixture.cluster.simulation.now() - begin).isBetween(min, 2 * min);

    fixture.limit(QueueLimits.NONE);
    enqueue(200);
    fixture.awaitRuns(400);
    assertThat(maxRunning).isGreaterThan(20);
  }

  @Test
  void enforcesRateLimit() {
    fixture.limit(QueueLimits.NONE.withRate(20, Duration.ofSeconds(1)));
    fixture.cluster.nodes.forEach(this::work);
    // Only established workers share the tasks from the first one on.
    fixture.cluster.run(Duration.ofSeconds(1));
    enqueue(100);
    fixture.awaitRuns(100);
    for (int i = 20; i < 100; i++) {
      assertThat(fixture.begun.get(i) - fixture.begun.get(i - 20)).isGreaterThan(1_000_000_000L);
    }
    assertThat(fixture.begun.get(99) - fixture.begun.get(0)).isLessThan(5_000_000_000L);
  }

  private long count(Class<? extends TaskItem> type) {
    return fixture.cluster.collections.everything().stream()
        .filter(item -> type.isInstance(fixture.cluster.codec.decode(item.array())))
        .count();
  }

  /** Leaders come and go, nodes die, questions are lost and come twice. */
  @Test
  void concurrencyLimitHoldsUnderFaults() {
    fixture.limit(QueueLimits.NONE.withMaxRunning(2));
    SplittableRandom random = new SplittableRandom(1);
    fixture.cluster.nodes.forEach(this::work);
    fixture.cluster.collections.duplicates = 0.2;
    fixture.cluster.collections.refusals = 0.05;
    List<Cluster.Answer<EnqueuedTask>> tasks = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      if (random.nextInt(4) == 0) {
        fixture.cluster.collections.moveSome();
      }
      Cluster.Node victim = fixture.node(1 + random.nextInt(3));
      if (random.nextInt(10) == 0 && victim.isUp) {
        victim.kill();
      } else if (!victim.isUp) {
        victim.start();
        work(victim);
      }
      tasks.add(fixture.node(0).enqueue("task", TaskOptions.DEFAULT));
      for (int step = 0; step < 20; step++) {
        fixture.cluster.run(Duration.ofMillis(random.nextInt(40)));
        assertThat(count(TaskItem.Claim.class)).isLessThanOrEqualTo(2);
      }
    }
    fixture.cluster.collections.duplicates = 0;
    fixture.cluster.collections.refusals = 0;
    fixture.cluster.run(Duration.ofMinutes(2));
    assertThat(status().waiting() + status().running()).isZero();

    assertThat(tasks).filteredOn(task -> task.ifOk().isPresent()).hasSizeGreaterThan(50);
  }
}
