package io.kringle.tasks.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.Registration;
import io.kringle.Schedule;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskStatus;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.LeaderMemory;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** New leaders work on tasks that are on disk, and no read blocks their nodes. */
@Tag("long")
final class ColdBacklogTest {

  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(3)
          .seed(1)
          .set("tasks.max-retained", "300")
          .set("tasks.retention", "2m")
          .inlineHandlers()
          .start();
  private final List<Integer> started = new ArrayList<>();
  private long readsAtStart;

  @BeforeEach
  void createQueue() {
    ring.run(Duration.ofSeconds(10));
    get(queue().create(1));
  }

  @AfterEach
  void checkThatNoReadHasBlocked() {
    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
    ring.close();
  }

  @Test
  void aBacklogRunsInOrder() {
    enqueue(1_500, 100, number -> TaskOptions.DEFAULT);
    restartCold();
    work(1_500);

    assertThat(started).isSorted();
  }

  @Test
  void largeTasksOfSeveralTenantsRun() {
    enqueue(120, 20_000, number -> TaskOptions.DEFAULT.tenant("tenant-" + number % 4));
    restartCold();
    work(120);

    assertThat(started).doesNotHaveDuplicates();
  }

  @Test
  void delayedLanesRunInOrder() {
    enqueue(200, 100, number -> TaskOptions.in("40s").lane("lane-" + number % 20));
    restartCold();
    work(200);

    assertThat(started.stream().filter(number -> number % 20 == 7)).hasSize(10).isSorted();
  }

  @Test
  void lateTasksExpire() {
    enqueue(200, 100, number -> TaskOptions.DEFAULT.expireAfter("1s").lane("lane-" + number % 50));
    restartCold();
    work(0);
    ring.run(Duration.ofSeconds(5));

    assertThat(started).isEmpty();
    assertThat(get(queue().status()).waiting()).isZero();
  }

  @Test
  void anEnqueueExpiresTheHoldersOfItsKeys() {
    IntFunction<TaskOptions> holder =
        number -> TaskOptions.DEFAULT.lane("lane-" + number).unique("key").expireAfter("20s");
    enqueue(20, 100, holder);
    enqueue(20, 100, number -> TaskOptions.DEFAULT.lane("lane-" + number));
    restartCold();

    enqueue(20, 100, holder);

    assertThat(get(queue().list(TaskFilter.ENDED, "", 100))).hasSize(20);
  }

  @Test
  void aScheduleExpiresTasksAfterTheIndexOfFinishedOnesWasDropped() {
    enqueue(300, 10, number -> TaskOptions.DEFAULT);
    Registration worker = work(300);
    ring.run(Duration.ofSeconds(1));
    worker.close();
    restartCold();
    TaskOptions brief = TaskOptions.DEFAULT.expireAfter("500ms");
    get(queue().schedules().put("digest", Schedule.every("1s"), "1 ", brief));
    dropIndexes();

    ring.run(Duration.ofSeconds(80));

    assertThat(get(queue().schedules().list()).get(0).added()).isGreaterThan(70);
  }

  @Test
  void oneStepEvictsAllOutcomesInMemoryAndThenExpiresAnotherTask() {
    enqueue(250, 10, number -> TaskOptions.DEFAULT);
    Registration worker = work(250);
    ring.run(Duration.ofSeconds(1));
    worker.close();
    ring.run(Duration.ofSeconds(30));
    IntFunction<TaskOptions> holder =
        number -> TaskOptions.DEFAULT.unique("key-" + number).expireAfter("20s");
    enqueue(20, 10, holder);
    restartCold();
    ring.run(Duration.ofMinutes(2));
    dropIndexes();

    enqueue(20, 10, holder);

    assertThat(get(queue().status()).waiting()).isEqualTo(20);
  }

  @Test
  void theQueuesOfManyTenantsAreDiscovered() {
    IntFunction<TaskOptions> tenant = number -> TaskOptions.DEFAULT.tenant("tenant-" + number);
    enqueue(4_000, 1_000, tenant);
    restartCold();
    unloadStates();

    // These arrive during the discovery, for old and new tenants on both sides of it.
    enqueue(200, 10, number -> tenant.apply(3_900 + number));
    work(4_200);
    ring.run(Duration.ofSeconds(1));

    assertThat(started).hasSize(4_200);
    assertThat(get(queue().status()).waiting()).isZero();
  }

  @Test
  void aBacklogIsPurged() {
    enqueue(600, 100, number -> TaskOptions.DEFAULT.lane("lane-" + number % 50));
    restartCold();

    assertThat(get(queue().purge())).isEqualTo(600);
  }

  @Test
  void aStateIsBuiltFromSeveralMegabytes() {
    enqueue(200, 20_000, number -> TaskOptions.DEFAULT);
    queue()
        .workAsync(
            (task, context) -> {
              started.add(started.size());
              return new CompletableFuture<>();
            },
            200);
    ring.await(() -> started.size() == 200, LIMIT);
    restartCold();

    assertThat(get(queue().status()).waiting()).isEqualTo(200);
  }

  @Test
  void tasksAreListed() {
    enqueue(40, 100, number -> TaskOptions.DEFAULT);
    work(40);
    enqueue(200, 100, number -> TaskOptions.in("1h").lane("lane-" + number % 50));
    restartCold();

    List<TaskStatus> first = get(queue().list(TaskFilter.OPEN, "", 100));

    assertThat(first).hasSize(100);
    assertThat(get(queue().list(TaskFilter.OPEN, first.get(99).id(), 100))).hasSize(100);
    assertThat(get(queue().list(TaskFilter.ENDED, "", 100))).hasSize(40);
  }

  @Test
  void schedulesAreListedAndReplaced() {
    get(queue().schedules().put("digest", Schedule.every("10s"), "1 "));
    ring.run(Duration.ofSeconds(15));
    get(queue().schedules().put("digest", Schedule.every("1h"), "1 "));
    restartCold();

    assertThat(get(queue().schedules().list())).hasSize(1);
    ring.run(Duration.ofSeconds(30));
    get(queue().schedules().put("digest", Schedule.every("2h"), "1 "));
  }

  @Test
  void aLargeTaskIsSentAgain() {
    enqueue(1, 20_000, number -> TaskOptions.DEFAULT);
    restartCold();
    assertThat(poll()).isPresent();
    ring.run(Duration.ofSeconds(4));

    assertThat(poll().orElseThrow().attempt()).isEqualTo(1);
  }

  @Test
  void deadTasksAreRemovedAfterTheirIndexWasDropped() {
    enqueue(300, 10, number -> TaskOptions.DEFAULT.maxAttempts(1));
    RuntimeException failure = new IllegalStateException("expected");
    failure.setStackTrace(new StackTraceElement[0]);
    Registration worker =
        queue().workAsync((task, context) -> CompletableFuture.failedFuture(failure), 64);
    ring.run(Duration.ofSeconds(2));
    worker.close();
    restartCold();
    List<TaskStatus> oldest = get(queue().list(TaskFilter.DEAD, "", 100));
    dropIndexes();
    oldest.forEach(task -> assertThat(get(queue().removeDead(task.id()))).isTrue());
    dropIndexes();

    assertThat(get(queue().removeDead())).isEqualTo(200);
  }

  /** Polls as a worker that has received no task. */
  private Optional<TaskMessage.Assignment> poll() {
    Id partition = Partitions.collection("mail", 0);
    TaskMessage.PollRequest poll =
        new TaskMessage.PollRequest("mail", partition, Optional.empty(), 7, 1, false, List.of());
    List<Result<TaskMessage.PollResponse>> responses = new ArrayList<>();
    SimulatedMisses.inStep(
        ring,
        0,
        services ->
            services
                .client(CollectionKind.of(partition))
                .orElseThrow()
                .poll(partition, poll, responses::add));
    ring.await(() -> !responses.isEmpty(), LIMIT);
    return responses
        .get(0)
        .fold(response -> response.assignments().stream().findFirst(), any -> Optional.empty());
  }

  /** Leaves the leaders too little memory for their caches, until their rows are on disk. */
  private void dropIndexes() {
    occupyMemory(limit -> new Ballast(1, limit));
  }

  /** Makes the leaders build their states again, later than the reads at the start of a term. */
  private void unloadStates() {
    occupyMemory(limit -> new Ballast(2 * limit, 0));
  }

  private void occupyMemory(LongFunction<Ballast> ofLimit) {
    List<LeaderMemory.Account> accounts = new ArrayList<>();
    for (int node = 0; node < ring.size(); node++) {
      SimulatedMisses.inStep(
          ring,
          node,
          services -> {
            LeaderMemory memory = services.memory();
            LeaderMemory.Account account = memory.open(ofLimit.apply(memory.limitBytes()));
            account.touch();
            accounts.add(account);
          });
    }
    ring.run(Duration.ofSeconds(4));
    accounts.forEach(LeaderMemory.Account::close);
  }

  private record Ballast(long requiredBytes, long cachedBytes) implements LeaderMemory.MemoryUser {

    @Override
    public void dropCached() {}

    @Override
    public boolean canUnload() {
      // Older states are unloaded only in favour of others that could be.
      return true;
    }

    @Override
    public void unload() {}
  }

  private void enqueue(int count, int bytes, IntFunction<TaskOptions> options) {
    String padding = " " + "x".repeat(bytes);
    queue()
        .enqueueAll(
            IntStream.range(0, count)
                .mapToObj(number -> new TaskRequest<>(number + padding, options.apply(number)))
                .toList())
        .forEach(this::get);
  }

  /** Waits until the rows that the leaders have loaded for their states are evicted again. */
  private void restartCold() {
    SimulatedMisses.restartCold(ring);
    readsAtStart = SimulatedMisses.blockingReads(ring);
    ring.run(Duration.ofSeconds(30));
  }

  private Registration work(int count) {
    Registration worker =
        queue()
            .work(
                (task, context) -> started.add(Integer.parseInt(task, 0, task.indexOf(' '), 10)),
                16);
    ring.await(() -> started.size() >= count, LIMIT);
    return worker;
  }

  private KringleQueue<String> queue() {
    return ring.node(0).tasks().queue("mail", String.class);
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, LIMIT);
  }
}
