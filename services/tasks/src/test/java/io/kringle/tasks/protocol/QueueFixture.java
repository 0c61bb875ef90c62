package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueLimits;
import io.kringle.TaskOptions;
import io.kringle.TaskStatus;
import io.kringle.common.Result;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.tasks.TasksConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** One queue of some nodes, and what they were given to run. */
final class QueueFixture {
  static final Duration LONG = Duration.ofSeconds(60);

  final Cluster cluster;
  final List<Run> runs = new ArrayList<>();
  final List<Run> revoked = new ArrayList<>();

  /** When each of the runs began. */
  final List<Long> begun = new ArrayList<>();

  QueueFixture(long seed, int nodes, TasksConfig config) {
    cluster = new Cluster(seed, nodes, config);
  }

  QueueFixture(Cluster cluster) {
    this.cluster = cluster;
  }

  QueueFixture(long seed, int nodes) {
    cluster = new Cluster(seed, nodes);
  }

  /** Writes down what it is to run, and how that ends, after a moment; empty: it does not. */
  TaskPerformer performer(Cluster.Node node, Function<Run, Optional<Outcome>> how) {
    return performer(node, how, Duration.ofMillis(1));
  }

  TaskPerformer performer(
      Cluster.Node node, Function<Run, Optional<Outcome>> how, Duration runTime) {
    return new TaskPerformer() {
      @Override
      public void perform(Run run, Consumer<Outcome> done) {
        runs.add(run);
        begun.add(cluster.simulation.now());
        how.apply(run).ifPresent(outcome -> node.world.after(runTime, () -> done.accept(outcome)));
      }

      @Override
      public void revoked(Run run) {
        revoked.add(run);
      }
    };
  }

  static Optional<Outcome> succeed(Run run) {
    return Optional.of(new Outcome.Done(Optional.of(run.body())));
  }

  static Optional<Outcome> fail(Run run) {
    return Optional.of(new Outcome.Failed("no paper"));
  }

  Cluster.Node node(int number) {
    return cluster.nodes.get(number);
  }

  /** Has a node of that number work. */
  void work(int number, int atOnce, Function<Run, Optional<Outcome>> how) {
    node(number).work(atOnce, performer(node(number), how));
  }

  /** Starts a worker whose tasks succeed after the given time. */
  void workSlowly(int number, int concurrency, Duration runTime) {
    node(number).work(concurrency, performer(node(number), QueueFixture::succeed, runTime));
  }

  List<String> bodies() {
    return runs.stream().map(run -> run.body().toUtf8()).toList();
  }

  Result<Boolean> create(int partitions) {
    Cluster.Answer<Boolean> answer =
        node(2).call(done -> node(2).tasks.create(Cluster.QUEUE, partitions, done));
    cluster.run(answer::isThere, LONG);
    return answer.result();
  }

  void limit(QueueLimits limits) {
    cluster.await(node(0).<Boolean>call(done -> node(0).tasks.limit(Cluster.QUEUE, limits, done)));
  }

  EnqueuedTask enqueue(String body, TaskOptions options) {
    return cluster.await(node(0).enqueue(body, options));
  }

  TaskStatus find(String id) {
    return lookUp(id).orElseThrow();
  }

  Optional<TaskStatus> lookUp(String id) {
    return cluster.await(
        node(0).<Optional<TaskStatus>>call(done -> node(0).tasks.find(Cluster.QUEUE, id, done)));
  }

  boolean cancel(String id) {
    return cluster.await(
        node(3).<Boolean>call(done -> node(3).tasks.cancel(Cluster.QUEUE, id, done)));
  }

  boolean retry(String id) {
    return cluster.await(
        node(3).<Boolean>call(done -> node(3).tasks.retry(Cluster.QUEUE, id, done)));
  }

  void awaitRuns(int count) {
    assertThat(cluster.run(() -> runs.size() >= count, LONG)).as("%s", runs).isTrue();
  }
}
