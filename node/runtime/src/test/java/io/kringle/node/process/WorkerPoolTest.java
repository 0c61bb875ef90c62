package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** How many threads are woken for how many tasks. Threads and time are the test's. */
final class WorkerPoolTest {
  private static final Duration LONG = Duration.ofMillis(1);

  /** Workers that were sent for and have not come. */
  private final Deque<Runnable> coming = new ArrayDeque<>();

  private final Deque<Runnable> alarms = new ArrayDeque<>();
  private final AtomicInteger done = new AtomicInteger();

  /** How many workers were sent for in each millisecond. */
  private final List<Integer> sentFor = new ArrayList<>();

  private long now = 1_000_000_000;
  private final WorkerPool workers =
      new WorkerPool(coming::add, (delay, task) -> alarms.add(task), () -> now, () -> {});

  private void pass(Duration time) {
    now += time.toNanos();
    for (int due = alarms.size(); due > 0; due--) {
      alarms.remove().run();
    }
  }

  /** A task that blocks until those that come for the others are done. */
  private void block() {
    int before = coming.size();
    pass(LONG);
    sentFor.add(coming.size() - before);
    while (!coming.isEmpty()) {
      coming.remove().run();
    }
    done.incrementAndGet();
  }

  @Test
  void startsOneWorkerForManyShortTasks() {
    for (int i = 0; i < 100; i++) {
      workers.add(done::incrementAndGet);
    }
    assertThat(coming).hasSize(1);
    pass(LONG);
    assertThat(coming).as("it has not got a processor yet; another would not either").hasSize(1);
    coming.remove().run();
    assertThat(done).hasValue(100);
    assertThat(workers.count()).isZero();
    assertThat(workers.waiting()).isZero();
  }

  @Test
  void tasksOfOneEventLoopTurnShareOneDeferredWorker() {
    Deque<Runnable> afterTurn = new ArrayDeque<>();
    WorkerPool.Delayer loop =
        new WorkerPool.Delayer() {
          @Override
          public void set(Duration delay, Runnable task) {}

          @Override
          public void afterTurn(Runnable task) {
            afterTurn.add(task);
          }
        };
    WorkerPool pool = new WorkerPool(Runnable::run, loop, () -> now, () -> {});
    for (int i = 0; i < 100; i++) {
      pool.addAfterTurn(done::incrementAndGet);
    }
    assertThat(done).hasValue(0);
    assertThat(afterTurn).hasSize(1);
    afterTurn.remove().run();
    assertThat(done).hasValue(100);
    assertThat(pool.count()).isZero();
  }

  @Test
  void workerCountDoublesEachMillisecondWhileTasksBlock() {
    for (int i = 0; i < 20; i++) {
      workers.add(this::block);
    }
    assertThat(coming).hasSize(1);
    coming.remove().run();
    assertThat(sentFor).startsWith(1, 2, 4);
    assertThat(done).hasValue(20);
  }

  @Test
  void aTaskForWhichTheSystemRefusesAThreadRunsLater() {
    AtomicInteger starts = new AtomicInteger();
    WorkerPool one =
        new WorkerPool(
            worker -> {
              if (starts.getAndIncrement() == 0) {
                throw new OutOfMemoryError("no more threads");
              }
              coming.add(worker);
            },
            (delay, task) -> alarms.add(task),
            () -> now,
            () -> {});
    one.add(done::incrementAndGet);
    one.add(done::incrementAndGet);
    pass(LONG);
    assertThat(starts).as("the pool backs off").hasValue(1);
    assertThat(one.isIdle()).isFalse();

    pass(Duration.ofSeconds(1));
    coming.remove().run();
    assertThat(done).hasValue(2);
  }

  @Test
  void aTaskThatFindsAllWorkersBusyGetsOneAtOnce() {
    workers.add(() -> {
      now += LONG.toNanos();
      workers.add(done::incrementAndGet);
      assertThat(coming).hasSize(1);
    });
    coming.remove().run();
    assertThat(done).hasValue(1);
  }
}
