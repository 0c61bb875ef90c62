package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.TaskOptions;
import io.kringle.tasks.TaskQueues;
import io.kringle.tasks.TaskQueues.Outcome;
import io.kringle.tasks.TaskQueues.Run;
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
final class QueueLimitsConverterTest {
  private static final Duration TAKES = Duration.ofMillis(50);

  private final QueueFixture story = new QueueFixture(5, 4);
  private final Set<Long> running = new HashSet<>();
  private int maxRunning;

  private QueueStatus status() {
    return story.cluster.await(
        story.node(0).call(done -> story.node(0).tasks.status(Cluster.QUEUE, done)));
  }

  private List<Cluster.Answer<EnqueuedTask>> enqueue(int count) {
    List<Cluster.Answer<EnqueuedTask>> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tasks.add(story.node(i % 4).enqueue("task", TaskOptions.DEFAULT));
      story.cluster.run(Duration.ofMillis(i % 3));
    }
    return tasks;
  }

  private void work(Cluster.Node node) {
    node.work(
        16,
        new TaskQueues.Performer() {
          @Override
          public void perform(Run run, Consumer<Outcome> done) {
            story.runs.add(run);
            story.begun.add(story.cluster.simulation.now());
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
  void noMoreRunThanTheLimitSays() {
    story.limit(QueueLimits.NONE.withMaxRunning(3));
    story.cluster.nodes.forEach(this::work);
    long begin = story.cluster.simulation.now();
    enqueue(200);
    assertThat(status().reason()).isEqualTo("as many have begun as the limits of the queue allow");
    assertThat(status().limits().running()).contains(3);
    story.awaitRuns(200);
    assertThat(maxRunning).isEqualTo(3);
    long min = TAKES.toNanos() * 200 / 3;
    assertThat(story.cluster.simulation.now() - begin).isBetween(min, 2 * min);

    story.limit(QueueLimits.NONE);
    enqueue(200);
    story.awaitRuns(400);
    assertThat(maxRunning).isGreaterThan(20);
  }

  @Test
  void noMoreBeginThanTheRateSays() {
    story.limit(QueueLimits.NONE.withRate(20, Duration.ofSeconds(1)));
    story.cluster.nodes.forEach(this::work);
    enqueue(100);
    story.awaitRuns(100);
    for (int i = 20; i < 100; i++) {
      assertThat(story.begun.get(i) - story.begun.get(i - 20)).isGreaterThan(1_000_000_000L);
    }
    assertThat(story.begun.get(99) - story.begun.get(0)).isLessThan(5_000_000_000L);
  }

  private long count(Class<? extends TaskItem> type) {
    return story.cluster.collections.everything().stream()
        .filter(item -> type.isInstance(Cluster.CODEC.decode(item.array())))
        .count();
  }

  /** Leaders come and go, nodes die, questions are lost and come twice. */
  @Test
  void theLimitHoldsWhateverHappens() {
    story.limit(QueueLimits.NONE.withMaxRunning(2));
    SplittableRandom random = new SplittableRandom(1);
    story.cluster.nodes.forEach(this::work);
    story.cluster.collections.duplicates = 0.2;
    story.cluster.collections.refusals = 0.05;
    List<Cluster.Answer<EnqueuedTask>> tasks = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      if (random.nextInt(4) == 0) {
        story.cluster.collections.moveSome();
      }
      Cluster.Node victim = story.node(1 + random.nextInt(3));
      if (random.nextInt(10) == 0 && victim.isUp) {
        victim.kill();
      } else if (!victim.isUp) {
        victim.start();
        work(victim);
      }
      tasks.add(story.node(0).enqueue("task", TaskOptions.DEFAULT));
      for (int step = 0; step < 20; step++) {
        story.cluster.run(Duration.ofMillis(random.nextInt(40)));
        assertThat(count(TaskItem.Claim.class)).isLessThanOrEqualTo(2);
      }
    }
    story.cluster.collections.duplicates = 0;
    story.cluster.collections.refusals = 0;
    story.cluster.run(Duration.ofMinutes(2));
    assertThat(status().waiting() + status().running()).isZero();

    assertThat(tasks).filteredOn(task -> task.ifOk().isPresent()).hasSizeGreaterThan(50);
  }
}
