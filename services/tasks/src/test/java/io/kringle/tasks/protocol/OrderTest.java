package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.QueueLimits;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskStatus;
import io.kringle.common.settings.SettingsReader;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.protocol.worker.QueueWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Order, fairness and rate over a whole queue, with a backlog and slow workers. */
final class OrderTest {
  private static final Duration SLOW = Duration.ofMillis(200);

  private final QueueFixture fixture = new QueueFixture(5, 4);

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  private void enqueue(int count) {
    for (String body : numbers(count)) {
      fixture.cluster.await(
          fixture.node(Integer.parseInt(body) % 4).enqueue(body, TaskOptions.DEFAULT));
    }
  }

  private void enqueue(int count, String body, TaskOptions options) {
    for (int i = 0; i < count; i++) {
      fixture.enqueue(body, options);
    }
  }

  @Test
  void oneSlowWorkerRunsTasksInTheOrderOfTheirAcknowledgements() {
    enqueue(24);
    fixture.workSlowly(1, 1, SLOW);
    fixture.awaitRuns(24);
    assertThat(fixture.bodies()).isEqualTo(numbers(24));
  }

  @Test
  void theOrderSurvivesLeaderChangesAndRepeatedRequests() {
    fixture.cluster.collections.duplicates = 0.3;
    fixture.workSlowly(1, 1, SLOW);
    for (String body : numbers(100)) {
      fixture.enqueue(body, TaskOptions.DEFAULT);
      fixture.cluster.collections.moveSome();
    }
    fixture.awaitRuns(100);
    assertThat(fixture.bodies()).isEqualTo(numbers(100));
  }

  @Test
  void aWorkerOfQuickTasksHoldsNoMoreThanItRuns() {
    numbers(300).forEach(body -> fixture.node(0).enqueue(body, TaskOptions.DEFAULT));
    fixture.work(1, 2, run -> QueueFixture.succeed(run).filter(any -> fixture.runs.size() <= 200));
    fixture.awaitRuns(202);
    fixture.work(2, 1, QueueFixture::succeed);
    fixture.awaitRuns(300);
    assertThat(fixture.bodies()).isEqualTo(numbers(300));
  }

  @Test
  void prioritiesGetTheirWeights() {
    for (int priority = 3; priority >= 0; priority--) {
      enqueue(24, Integer.toString(priority), TaskOptions.DEFAULT.priority(priority));
    }
    fixture.workSlowly(1, 1, SLOW);
    fixture.awaitRuns(45);
    assertThat(String.join("", fixture.bodies())).isEqualTo("000000001111223".repeat(3));
  }

  @Test
  void eachOfManyTenantsHasItsOwnTurn() {
    List<String> tenants = numbers(300);
    tenants.forEach(tenant -> enqueue(2, tenant, TaskOptions.DEFAULT.tenant(tenant)));
    fixture.work(1, 1, QueueFixture::succeed);
    fixture.awaitRuns(600);
    assertThat(fixture.bodies().subList(0, 300)).isEqualTo(tenants);
  }

  @Test
  void theWholeRateIsAvailableAtOnceAndAgainAfterItsPeriod() {
    fixture.limit(QueueLimits.NONE.withRate(40, Duration.ofMinutes(5)));
    enqueue(100);
    fixture.workSlowly(1, 64, SLOW);
    fixture.cluster.run(Duration.ofSeconds(1));
    assertThat(fixture.runs).hasSize(40);
    fixture.cluster.collections.moveSome();
    fixture.cluster.run(Duration.ofSeconds(298));
    assertThat(fixture.runs).hasSize(40);
    fixture.cluster.run(Duration.ofSeconds(2));
    assertThat(fixture.bodies()).isEqualTo(numbers(80));
  }

  @Test
  void returnedTasksKeepTheirOrderAndDoNotConsumeRateLimit() {
    fixture.limit(QueueLimits.NONE.withRate(6, Duration.ofMinutes(5)));
    for (String body : List.of("a1", "a2", "a3", "b1", "b2", "b3", "c1", "c2", "c3")) {
      fixture.node(0).enqueue(body, TaskOptions.DEFAULT.tenant(body.substring(0, 1)));
    }
    QueueWorker starved = fixture.node(1).work(2, withoutCapacity());
    fixture.cluster.run(Duration.ofSeconds(5));
    starved.stop();
    fixture.cluster.run(Duration.ofSeconds(1));

    fixture.workSlowly(2, 1, SLOW);
    fixture.cluster.run(Duration.ofSeconds(10));
    assertThat(fixture.bodies()).containsExactly("a1", "b1", "c1", "a2", "b2", "c2");
  }

  private TaskPerformer withoutCapacity() {
    return new TaskPerformer() {
      @Override
      public boolean reserve(Runnable later) {
        fixture.node(1).world.after(Duration.ofSeconds(1), later);
        return false;
      }

      @Override
      public void perform(Run run, Consumer<Outcome> done) {
        throw new AssertionError("ran without capacity");
      }

      @Override
      public void revoked(Run run) {}
    };
  }

  @Test
  void aWorkerThatMovesToAnotherNodeContinuesWithItsNextTask() {
    enqueue(3);
    List<Consumer<Outcome>> unanswered = new ArrayList<>();
    QueueWorker former =
        fixture
            .node(1)
            .work(
                1,
                new TaskPerformer() {
                  @Override
                  public void perform(Run run, Consumer<Outcome> done) {
                    unanswered.add(done);
                  }

                  @Override
                  public void revoked(Run run) {}
                });
    fixture.cluster.run(Duration.ofSeconds(1));

    // The leader hears of the new worker before the former node has noticed the loss.
    fixture.workSlowly(2, 1, SLOW);
    fixture.cluster.run(Duration.ofMillis(100));
    former.stop();
    unanswered.get(0).accept(new Outcome.Failed("disconnected", false, Optional.empty(), true));

    fixture.awaitRuns(3);
    assertThat(fixture.bodies()).isEqualTo(numbers(3));
  }

  @Test
  void taskOfDeadWorkerKeepsItsQueuePosition() {
    numbers(3).forEach(body -> fixture.node(0).enqueue(body, TaskOptions.DEFAULT));
    fixture.work(1, 1, run -> Optional.empty());
    fixture.awaitRuns(1);
    fixture.node(1).kill();
    fixture.cluster.run(Duration.ofSeconds(10));
    fixture.workSlowly(2, 1, SLOW);
    fixture.awaitRuns(4);
    assertThat(fixture.bodies()).containsExactly("0", "0", "1", "2");
  }

  @Test
  void listsExactlyTheLastOutcomesUpToTheLimit() {
    TasksConfig defaults = SettingsReader.defaults("tasks.", TasksConfig.class);
    QueueFixture queue =
        new QueueFixture(
            5,
            4,
            new TasksConfig(
                defaults.workerLease(),
                defaults.retention(),
                1_000,
                defaults.maxDead(),
                defaults.backoff()));
    var tasks =
        numbers(1_002).stream()
            .map(body -> queue.node(0).enqueue(body, TaskOptions.DEFAULT))
            .toList();
    queue.work(1, 512, QueueFixture::succeed);
    queue.awaitRuns(1_002);
    queue.cluster.run(Duration.ofSeconds(1));
    Cluster.Node node = queue.node(0);
    List<TaskStatus> listed =
        queue.cluster.await(
            node.<List<TaskStatus>>call(
                done -> node.tasks.list(Cluster.QUEUE, TaskFilter.ENDED, "", 1, done)));
    assertThat(listed.getFirst().id()).isEqualTo(tasks.get(2).value().id());
    assertThat(queue.lookUp(tasks.get(0).value().id())).isPresent();
  }
}
