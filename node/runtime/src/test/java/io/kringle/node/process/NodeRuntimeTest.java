package io.kringle.node.process;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class NodeRuntimeTest {
  private static final int MAX_STEPS = 1_000;

  /** A purge on a lone node is such a chain: each of its batches commits without any I/O. */
  @Test
  void aChainOfStepsDoesNotStarveTimers() {
    NodeRuntime runtime = new NodeRuntime();
    AtomicInteger steps = new AtomicInteger();
    CompletableFuture<Integer> firedAfter = new CompletableFuture<>();
    try {
      ActorRef<ActorCommand> actor =
          runtime.spawn(
              Behaviors.receive((context, step) -> {
                if (steps.incrementAndGet() == 1) {
                  var _ =
                      runtime
                          .loop()
                          .schedule(() -> firedAfter.complete(steps.get()), 20, MILLISECONDS);
                }
                spinForAMillisecond();
                if (steps.get() < MAX_STEPS && !firedAfter.isDone()) {
                  context.getSelf().tell(step);
                }
                return Behaviors.same();
              }));
      actor.tell(new ActorCommand.Task(() -> {}));

      assertThat(firedAfter.join()).isLessThan(50);
    } finally {
      runtime.stop().toCompletableFuture().join();
    }
  }

  private static void spinForAMillisecond() {
    // Real time: a slow machine takes fewer steps until the timer fires, never more.
    long end = System.nanoTime() + MILLISECONDS.toNanos(1);
    while (System.nanoTime() - end < 0) {
      Thread.onSpinWait();
    }
  }
}
