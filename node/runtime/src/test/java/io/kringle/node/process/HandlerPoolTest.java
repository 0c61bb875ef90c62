package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.HandlerFailureLog;
import io.kringle.node.InlineHandlers;
import io.kringle.node.spi.Handlers;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Handlers on threads of their own. */
final class HandlerPoolTest {
  private static final Handlers NONE =
      new InlineHandlers((handler, call) -> call.run(), new HandlerFailureLog(System::nanoTime));
  private static final Duration LONG = Await.LIMIT;

  private static HandlerPool pool(int max) {
    return new HandlerPool(max, HandlerThreads.start(), HandlerPoolTest::later, NONE);
  }

  private static void later(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS).execute(task);
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  private static void join(CompletionStage<?> stage) {
    Await.join(stage);
  }

  @Test
  void limitsConcurrencyAndQueuesRemainingCalls() {
    HandlerPool pool = pool(3);
    CountDownLatch begun = new CountDownLatch(3);
    CountDownLatch end = new CountDownLatch(1);
    CountDownLatch all = new CountDownLatch(20);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger max = new AtomicInteger();
    Executor lane = pool.concurrent("a handler");
    for (int i = 0; i < 20; i++) {
      lane.execute(() -> {
        max.accumulateAndGet(running.incrementAndGet(), Math::max);
        begun.countDown();
        await(end);
        running.decrementAndGet();
        all.countDown();
      });
    }
    await(begun);
    end.countDown();
    await(all);
    assertThat(max).hasValue(3);
  }

  @Test
  void callsOfOneHandlerAreInOrderAndNeverAtTheSameTime() {
    HandlerPool pool = pool(8);
    List<Executor> lanes = IntStream.range(0, 5).mapToObj(i -> pool.inOrder("lane " + i)).toList();
    List<ConcurrentLinkedQueue<Integer>> seen = new ArrayList<>();
    lanes.forEach(lane -> seen.add(new ConcurrentLinkedQueue<>()));
    CountDownLatch all = new CountDownLatch(5 * 10_000);
    AtomicInteger[] inside = new AtomicInteger[5];
    AtomicInteger together = new AtomicInteger();
    for (int i = 0; i < 5; i++) {
      inside[i] = new AtomicInteger();
    }
    for (int number = 0; number < 10_000; number++) {
      int one = number;
      for (int i = 0; i < 5; i++) {
        int lane = i;
        lanes
            .get(i)
            .execute(() -> {
              together.addAndGet(inside[lane].getAndIncrement());
              seen.get(lane).add(one);
              inside[lane].decrementAndGet();
              all.countDown();
            });
      }
    }
    await(all);
    List<Integer> expected = IntStream.range(0, 10_000).boxed().toList();
    assertThat(seen).allSatisfy(each -> assertThat(each).containsExactlyElementsOf(expected));
    assertThat(together).hasValue(0);
  }

  @Test
  void blockedHandlerDelaysOnlyItsOwnCalls() {
    HandlerPool pool = pool(2);
    CountDownLatch end = new CountDownLatch(1);
    Executor blocked = pool.inOrder("blocked");
    for (int i = 0; i < 1_000; i++) {
      blocked.execute(() -> await(end));
    }
    CountDownLatch others = new CountDownLatch(1_000);
    Executor lively = pool.inOrder("lively");
    for (int i = 0; i < 1_000; i++) {
      lively.execute(others::countDown);
    }
    await(others);
    assertThat(end.getCount()).isEqualTo(1);
    end.countDown();
  }

  @Test
  void exceptionInCallDoesNotAffectLaterCalls() {
    HandlerPool pool = pool(1);
    CountDownLatch after = new CountDownLatch(2);
    Executor lane = pool.inOrder("lane");
    lane.execute(() -> {
      throw new AssertionError("thrown for a test");
    });
    lane.execute(after::countDown);
    pool.run(
        "a call",
        () -> {
          Thread.currentThread().interrupt();
          throw new IllegalStateException("thrown for a test");
        });
    pool.run("the next", () -> after.countDown());
    await(after);
  }

  @Test
  void quiesceWaitsForRunningCalls() {
    HandlerPool pool = pool(2);
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    pool.run(
        "a call",
        () -> {
          begun.countDown();
          await(end);
          ended.complete(true);
        });
    await(begun);
    CompletionStage<Void> quiet = pool.quiesce(LONG);
    assertThat(quiet.toCompletableFuture()).isNotDone();
    end.countDown();
    join(quiet);
    assertThat(ended).isCompletedWithValue(true);
  }

  @Test
  void quiesceInterruptsCallsAfterTimeout() {
    HandlerPool pool = pool(2);
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    pool.run(
        "a call",
        () -> {
          begun.countDown();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException expected) {
            interrupted.complete(true);
          }
        });
    await(begun);
    join(pool.quiesce(Duration.ofMillis(10)));
    join(interrupted);
  }

  @Test
  void oneHandlerThatBlocksLeavesThreadsToTheOthers() {
    HandlerPool pool = pool(4);
    CountDownLatch end = new CountDownLatch(1);
    AtomicInteger handled = new AtomicInteger();
    Executor blocking = pool.concurrent("a service that blocks");
    for (int i = 0; i < 100; i++) {
      blocking.execute(() -> {
        await(end);
        handled.incrementAndGet();
      });
    }
    CountDownLatch others = new CountDownLatch(20);
    Executor quick = pool.concurrent("a quick service");
    IntStream.range(0, 20).forEach(i -> quick.execute(others::countDown));
    await(others);
    assertThat(handled).hasValue(0);
    end.countDown();
    join(pool.quiesce(LONG));
    assertThat(handled).hasValue(100);
  }

  @Test
  void queuedCallsNeverStartAfterQuiesceTimeout() {
    HandlerPool pool = pool(1);
    CountDownLatch begun = new CountDownLatch(1);
    AtomicInteger later = new AtomicInteger();
    Executor lane = pool.concurrent("a handler");
    lane.execute(() -> {
      begun.countDown();
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException expected) {
        Thread.currentThread().interrupt();
      }
    });
    IntStream.range(0, 10).forEach(i -> lane.execute(later::incrementAndGet));
    await(begun);
    join(pool.quiesce(Duration.ofMillis(10)));
    Await.await().until(() -> pool.running() == 0);
    assertThat(later).hasValue(0);

    CountDownLatch single = new CountDownLatch(1);
    pool.run("a last callback", single::countDown);
    await(single);
  }

  @Test
  void everyRegistrationGetsThreadsUpToItsOwnLimit() {
    HandlerPool pool = pool(2);
    CountDownLatch begun = new CountDownLatch(5 * 30);
    CountDownLatch end = new CountDownLatch(1);
    for (int registration = 0; registration < 5; registration++) {
      Executor lane = pool.concurrent("a handler", 30);
      for (int i = 0; i < 30; i++) {
        lane.execute(() -> {
          begun.countDown();
          await(end);
        });
      }
    }

    await(begun);
    end.countDown();
  }

  @Test
  void computingHandlersDoNotStarveAnother() {
    int count = Runtime.getRuntime().availableProcessors();
    HandlerPool pool = pool(count);
    Executor computing = pool.concurrent("a computation", count);
    CountDownLatch begun = new CountDownLatch(count);
    CountDownLatch other = new CountDownLatch(1);
    for (int i = 0; i < count; i++) {
      computing.execute(() -> {
        begun.countDown();
        while (other.getCount() > 0) {
          Thread.onSpinWait();
        }
      });
    }
    await(begun);

    pool.run("the loss of a lease", other::countDown);

    try {
      await(other);
    } finally {
      other.countDown();
    }
  }

  @Test
  void idlePoolQuiescesImmediately() {
    join(pool(2).quiesce(LONG));
  }
}
