package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.spi.Demand;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Which thread completes a stage. Threads and time are the test's. */
final class ExecutorCompleterTest {
  private final Deque<Runnable> executor = new ArrayDeque<>();
  private final Deque<Runnable> threads = new ArrayDeque<>();
  private final Deque<Runnable> timers = new ArrayDeque<>();
  private final List<String> completed = new ArrayList<>();
  private boolean rejects;
  private long now;

  private final ExecutorCompleter completer =
      new ExecutorCompleter(this::submit, threads::add, (d, task) -> timers.add(task), () -> now);

  private void submit(Runnable task) {
    if (rejects) {
      throw new RejectedExecutionException();
    }
    executor.add(task);
  }

  private Demand complete(String name) {
    Demand demand = new Demand();
    completer.complete(() -> completed.add(name), demand);
    runAll(threads);
    return demand;
  }

  private void pass(Duration time) {
    now += time.toNanos();
    for (int due = timers.size(); due > 0; due--) {
      timers.remove().run();
    }
  }

  private static void runAll(Deque<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void anExecutorThatKeepsUpCompletesEvenAnAwaitedStage() {
    complete("awaited").raise();
    runAll(threads);
    assertThat(completed).isEmpty();

    runAll(executor);
    assertThat(completed).containsExactly("awaited");
  }

  @Test
  void onlyAnAwaitedStageOvertakesTheBacklogAndCompletesOnce() {
    complete("earlier");
    complete("awaited").raise();

    pass(ExecutorCompleter.PATIENCE);
    runAll(threads);
    assertThat(completed).containsExactly("awaited");

    runAll(executor);
    assertThat(completed).containsExactly("awaited", "earlier");
  }

  @Test
  void aSlowExecutorKeepsItsBacklog() {
    for (int i = 0; i < 10; i++) {
      complete("stage " + i);
    }
    while (!executor.isEmpty()) {
      pass(ExecutorCompleter.STALL.dividedBy(2));
      assertThat(threads).isEmpty();
      executor.remove().run();
    }
    assertThat(completed).hasSize(10);
  }

  @Test
  void aStalledExecutorIsReplacedUntilItRunsAgain() {
    complete("first");
    pass(ExecutorCompleter.STALL);
    runAll(threads);
    complete("second");
    assertThat(completed).containsExactly("first", "second");

    runAll(executor);
    complete("third");
    assertThat(completed).containsExactly("first", "second");
  }

  @Test
  void blockedSubstitutesAreLimited() {
    complete("stage");
    for (int i = 0; i < 2 * ExecutorCompleter.MAX_SUBSTITUTES; i++) {
      pass(ExecutorCompleter.STALL);
    }
    assertThat(threads).hasSize(ExecutorCompleter.MAX_SUBSTITUTES);
  }

  @Test
  void aRejectedStageCompletesAtOnce() {
    rejects = true;
    complete("rejected");
    assertThat(completed).containsExactly("rejected");
  }
}
