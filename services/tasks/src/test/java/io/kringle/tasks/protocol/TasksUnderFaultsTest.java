package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.ring.World;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random tasks and random misfortune, by seed; {@code -Dseed=N} runs one, {@code -Dseeds=N} that
 * many. Whatever happens, a task that was acknowledged gets one outcome.
 */
final class TasksUnderFaultsTest {
  @Test
  @Tag("integration")
  void anAcknowledgedTaskGetsOneOutcome() {
    Optional<Long> only = Optional.ofNullable(Long.getLong("seed"));
    long first = only.orElse(1L);
    long last = only.orElse((long) Integer.getInteger("seeds", 30));
    for (long seed = first; seed <= last; seed++) {
      try {
        new Story(seed).run();
      } catch (RuntimeException | AssertionError broken) {
        throw new AssertionError("-Dseed=" + seed + ": " + broken.getMessage(), broken);
      }
    }
  }

  private static final class Story {
    private static final int ATTEMPTS = 4;
    private final SplittableRandom random;
    private final Cluster cluster;
    private final Map<String, Cluster.Answer<EnqueuedTask>> enqueued = new LinkedHashMap<>();

    /** Attempts that have begun, by the ids of their tasks. */
    private final Map<String, List<Attempt>> begun = new HashMap<>();

    /** The ids under which tasks were run, by their bodies. */
    private final Map<String, String> ids = new HashMap<>();

    private boolean isHealed;
    private int tasks;

    Story(long seed) {
      random = new SplittableRandom(seed);
      cluster = new Cluster(seed, 3 + random.nextInt(3));
      cluster.collections.duplicates = random.nextInt(3) * 0.1;
      cluster.collections.refusals = random.nextInt(3) * 0.05;
    }

    void run() {
      cluster.nodes.forEach(this::work);
      for (int i = 0; i < 40; i++) {
        misfortune();
        for (int burst = random.nextInt(12); burst > 0; burst--) {
          enqueue();
        }
        cluster.run(Duration.ofMillis(random.nextInt(1_500)));
      }
      heal();
      cluster.run(Duration.ofMinutes(4));
      enqueued.forEach((body, answer) -> check(body, answer));
    }

    private void enqueue() {
      List<Cluster.Node> live = cluster.live();
      if (!live.isEmpty()) {
        String body = "task " + tasks++;
        TaskOptions options =
            TaskOptions.DEFAULT
                .maxAttempts(ATTEMPTS)
                .priority(random.nextInt(4))
                .tenant("tenant " + random.nextInt(3))
                .after(Duration.ofMillis(random.nextInt(3) * 700L));
        enqueued.put(body, live.get(random.nextInt(live.size())).enqueue(body, options));
      }
    }

    /** An attempt, at one life of a node. */
    private static final class Attempt {
      final Run run;
      final World at;
      Optional<Outcome> outcome = Optional.empty();
      boolean isRevoked;

      Attempt(Run run, World at) {
        this.run = run;
        this.at = at;
      }
    }

    /** Whether it may still be at work. */
    // Justification: an equal object would not do; it must be the same one.
    @SuppressWarnings("ReferenceEquality")
    private boolean isRunning(Attempt attempt) {
      return attempt.outcome.isEmpty()
          && !attempt.isRevoked
          && cluster.live().stream().anyMatch(node -> node.world == attempt.at);
    }

    private void work(Cluster.Node node) {
      node.work(
          1 + random.nextInt(8),
          new TaskPerformer() {
            @Override
            public void perform(Run run, Consumer<Outcome> done) {
              List<Attempt> before = begun.computeIfAbsent(run.id(), none -> new ArrayList<>());
              assertThat(before).as("%s overlaps", run).noneMatch(Story.this::isRunning);
              assertThat(before).as("begun again").noneMatch(each -> isSame(each.run, run));
              assertThat(ids.putIfAbsent(run.body().toUtf8(), run.id())).isIn(null, run.id());
              Attempt attempt = new Attempt(run, node.world);
              before.add(attempt);
              node.world.after(
                  Duration.ofMillis(random.nextInt(400)),
                  () -> {
                    attempt.outcome = Optional.of(outcome(run));
                    done.accept(attempt.outcome.get());
                  });
            }

            @Override
            public void revoked(Run run) {
              begun.get(run.id()).stream()
                  .filter(attempt -> attempt.run.token() == run.token())
                  .forEach(attempt -> attempt.isRevoked = true);
            }
          });
    }

    private static boolean isSame(Run one, Run other) {
      return one.token() == other.token();
    }

    private Outcome outcome(Run run) {
      int dice = isHealed ? 0 : random.nextInt(10);
      if (dice == 9) {
        return new Outcome.Returned();
      }
      return dice > 6 ? new Outcome.Failed("bad luck") : new Outcome.Done(Optional.of(run.body()));
    }

    private void misfortune() {
      List<Cluster.Node> live = cluster.live();
      switch (random.nextInt(6)) {
        case 0 -> {
          if (live.size() > 1) {
            live.get(random.nextInt(live.size())).kill();
          }
        }
        case 1 -> cluster.collections.moveSome();
        case 2, 3 ->
            cluster.nodes.stream().filter(node -> !node.isUp).findFirst().ifPresent(this::restart);
        default -> {}
      }
    }

    private void restart(Cluster.Node node) {
      node.start();
      work(node);
    }

    private void heal() {
      isHealed = true;
      cluster.collections.duplicates = 0;
      cluster.collections.refusals = 0;
      cluster.nodes.stream().filter(node -> !node.isUp).toList().forEach(this::restart);
    }

    private void check(String body, Cluster.Answer<EnqueuedTask> answer) {
      answer.ifOk().ifPresent(task -> check(body, task.id()));
    }

    private void check(String body, String id) {
      Cluster.Node node = cluster.nodes.get(0);
      TaskStatus status =
          cluster
              .await(
                  node.<Optional<TaskStatus>>call(done -> node.tasks.find(Cluster.QUEUE, id, done)))
              .orElseThrow(() -> new AssertionError(body + " is lost"));
      assertThat(status.state()).as("%s: %s", body, status).isIn(TaskState.DONE, TaskState.DEAD);
      List<Attempt> attempts = begun.getOrDefault(id, List.of());
      assertThat(status.attempt()).as("%s", status).isBetween(1, ATTEMPTS);
      assertThat(attempts).as("%s", status).allMatch(attempt -> attempt.run.attempt() <= ATTEMPTS);
      boolean isDone = status.state() == TaskState.DONE;
      if (isDone) {
        assertThat(attempts)
            .as("%s: %s", body, status)
            .anyMatch(attempt -> hasEnded(attempt, status.attempt()));
        assertThat(status.result().orElseThrow()).isEqualTo(body);
      } else {
        assertThat(status.attempt()).isEqualTo(ATTEMPTS);
      }
    }

    private static boolean hasEnded(Attempt attempt, int number) {
      return attempt.run.attempt() == number
          && attempt.outcome.filter(Outcome.Done.class::isInstance).isPresent();
    }
  }
}
