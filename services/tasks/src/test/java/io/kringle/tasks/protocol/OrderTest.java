package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.QueueLimits;
import io.kringle.TaskOptions;
import io.kringle.tasks.TaskQueues;
import io.kringle.tasks.TaskQueues.Outcome;
import io.kringle.tasks.TaskQueues.Run;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Order, fairness and rate over a whole queue, with a backlog and slow workers. */
final class OrderTest {
  private static final Duration SLOW = Duration.ofMillis(200);

  private final QueueFixture story = new QueueFixture(5, 4);

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  private void enqueue(int count) {
    for (String body : numbers(count)) {
      story.cluster.await(
          story.node(Integer.parseInt(body) % 4).enqueue(body, TaskOptions.DEFAULT));
    }
  }

  private void enqueue(int count, String body, TaskOptions options) {
    for (int i = 0; i < count; i++) {
      story.enqueue(body, options);
    }
  }

  @Test
  void oneSlowWorkerRunsTasksInTheOrderOfTheirAcknowledgements() {
    enqueue(24);
    story.workSlowly(1, 1, SLOW);
    story.awaitRuns(24);
    assertThat(story.bodies()).isEqualTo(numbers(24));
  }

  @Test
  void theOrderSurvivesLeaderChangesAndRepeatedRequests() {
    story.cluster.collections.duplicates = 0.3;
    story.workSlowly(1, 1, SLOW);
    for (String body : numbers(100)) {
      story.enqueue(body, TaskOptions.DEFAULT);
      story.cluster.collections.moveSome();
    }
    story.awaitRuns(100);
    assertThat(story.bodies()).isEqualTo(numbers(100));
  }

  @Test
  void aWorkerOfQuickTasksHoldsNoMoreThanItRuns() {
    numbers(300).forEach(body -> story.node(0).enqueue(body, TaskOptions.DEFAULT));
    story.work(1, 2, run -> QueueFixture.succeed(run).filter(any -> story.runs.size() <= 200));
    story.awaitRuns(202);
    story.work(2, 1, QueueFixture::succeed);
    story.awaitRuns(300);
    assertThat(story.bodies()).isEqualTo(numbers(300));
  }

  @Test
  void prioritiesGetTheirWeights() {
    for (int priority = 3; priority >= 0; priority--) {
      enqueue(24, Integer.toString(priority), TaskOptions.DEFAULT.priority(priority));
    }
    story.workSlowly(1, 1, SLOW);
    story.awaitRuns(45);
    assertThat(String.join("", story.bodies())).isEqualTo("000000001111223".repeat(3));
  }

  @Test
  void eachOfManyTenantsHasItsOwnTurn() {
    List<String> tenants = numbers(300);
    tenants.forEach(tenant -> enqueue(2, tenant, TaskOptions.DEFAULT.tenant(tenant)));
    story.work(1, 1, QueueFixture::succeed);
    story.awaitRuns(600);
    assertThat(story.bodies().subList(0, 300)).isEqualTo(tenants);
  }

  @Test
  void theWholeRateIsAvailableAtOnceAndAgainAfterItsPeriod() {
    story.limit(QueueLimits.NONE.withRate(40, Duration.ofMinutes(5)));
    enqueue(100);
    story.workSlowly(1, 64, SLOW);
    story.cluster.run(Duration.ofSeconds(1));
    assertThat(story.runs).hasSize(40);
    story.cluster.collections.moveSome();
    story.cluster.run(Duration.ofSeconds(298));
    assertThat(story.runs).hasSize(40);
    story.cluster.run(Duration.ofSeconds(2));
    assertThat(story.bodies()).isEqualTo(numbers(80));
  }

  @Test
  void returnedTasksKeepTheirPlaceAndTheirTurnAndUseNoRate() {
    story.limit(QueueLimits.NONE.withRate(6, Duration.ofMinutes(5)));
    for (String body : List.of("a1", "a2", "a3", "b1", "b2", "b3", "c1", "c2", "c3")) {
      story.node(0).enqueue(body, TaskOptions.DEFAULT.tenant(body.substring(0, 1)));
    }
    TaskQueues.Work starved = story.node(1).work(2, withoutCapacity());
    story.cluster.run(Duration.ofSeconds(5));
    starved.stop();
    story.cluster.run(Duration.ofSeconds(1));

    story.workSlowly(2, 1, SLOW);
    story.cluster.run(Duration.ofSeconds(10));
    assertThat(story.bodies()).containsExactly("a1", "b1", "c1", "a2", "b2", "c2");
  }

  private TaskQueues.Performer withoutCapacity() {
    return new TaskQueues.Performer() {
      @Override
      public boolean reserve(Runnable later) {
        story.node(1).world.after(Duration.ofSeconds(1), later);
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
  void theTaskOfADeadWorkerKeepsItsPlace() {
    numbers(3).forEach(body -> story.node(0).enqueue(body, TaskOptions.DEFAULT));
    story.work(1, 1, run -> Optional.empty());
    story.awaitRuns(1);
    story.node(1).kill();
    story.cluster.run(Duration.ofSeconds(10));
    story.workSlowly(2, 1, SLOW);
    story.awaitRuns(4);
    assertThat(story.bodies()).containsExactly("0", "0", "1", "2");
  }

  @Test
  void exactlyTheLastTenThousandOutcomesAreKept() {
    var tasks =
        numbers(10_002).stream()
            .map(body -> story.node(0).enqueue(body, TaskOptions.DEFAULT))
            .toList();
    story.work(1, 512, QueueFixture::succeed);
    story.awaitRuns(10_002);
    story.cluster.run(Duration.ofSeconds(1));
    assertThat(story.lookUp(tasks.get(1).value().id())).isEmpty();
    assertThat(story.lookUp(tasks.get(2).value().id())).isPresent();
  }
}
