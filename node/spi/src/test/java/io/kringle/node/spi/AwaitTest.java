package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Blocking waits for a future, in which no real time passes. */
final class AwaitTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final List<Long> waits = new ArrayList<>();
  private final Waiter waiter =
      new Waiter() {
        @Override
        public void checkMayBlock() {}

        @Override
        public long waitInVirtualTime(CompletableFuture<?> awaited, long timeoutNanos)
            throws InterruptedException {
          waits.add(timeoutNanos);
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          if (timeoutNanos == FOREVER) {
            future.complete("done");
          }
          return 0;
        }
      };
  private final Demand demand = new Demand();
  private final NodeFuture<String> future = new NodeFuture<>(waiter, demand);

  @AfterEach
  void clearInterrupt() {
    Thread.interrupted();
  }

  private NodeFuture<String> failed(Throwable failure) {
    NodeFuture<String> failed = new NodeFuture<>(waiter);
    failed.completeExceptionally(failure);
    return failed;
  }

  private static void assertFails(Kind kind, ThrowingCallable wait) {
    assertThatThrownBy(wait)
        .hasMessageEndingWith("; the operation continues")
        .isInstanceOfSatisfying(
            KringleException.class, failure -> assertThat(failure.kind()).isEqualTo(kind));
  }

  @Test
  void onlyCheckedExceptionsAreWrapped() {
    Throwable unchecked = new IllegalStateException();
    Throwable error = new LinkageError();
    Throwable checked = new IOException();

    assertThatThrownBy(failed(unchecked)::await).isSameAs(unchecked);
    assertThatThrownBy(() -> failed(error).await(HOUR)).isSameAs(error);
    assertThatThrownBy(failed(checked)::await)
        .isInstanceOf(CompletionException.class)
        .hasCause(checked);
  }

  @Test
  void aFailureOfTheNodeShowsTheStackOfTheWaitingThread() {
    KringleException failure = new KringleException(Kind.FENCED, "fenced");
    failure.setStackTrace(new StackTraceElement[0]);

    assertThatThrownBy(failed(failure)::await)
        .hasMessage("fenced")
        .hasStackTraceContaining("AwaitTest");
  }

  @Test
  void aWaitThatTimesOutLeavesTheOperationRunning() {
    assertFails(Kind.TIMEOUT, () -> future.await(HOUR));

    assertThat(waits).containsExactly(HOUR.toNanos());
    assertThat(future.await()).isEqualTo("done");
  }

  @Test
  void anInterruptEndsAwaitAndStaysSet() {
    Thread.currentThread().interrupt();

    assertFails(Kind.OUTCOME_UNKNOWN, future::await);
    assertFails(Kind.OUTCOME_UNKNOWN, () -> future.await(HOUR));
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void anInterruptDoesNotEndJoinAndStaysSet() {
    Thread.currentThread().interrupt();

    assertThat(future.join()).isEqualTo("done");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void aThreadThatMustNotBlockMayOnlyJoinACompleteFuture() {
    NodeFuture<String> guarded =
        new NodeFuture<>(() -> {
          throw new IllegalStateException("event loop");
        });
    assertThatThrownBy(() -> guarded.get(0, TimeUnit.SECONDS)).hasMessage("event loop");

    guarded.complete("done");

    assertThat(guarded.join()).isEqualTo("done");
    assertThat(Thread.interrupted()).isFalse();
    assertThatThrownBy(guarded::await).hasMessage("event loop");
  }

  @Test
  void waitingForADependentFutureRaisesTheDemandOfItsSourceOnce() {
    List<String> raised = new ArrayList<>();
    demand.whenRaised(() -> raised.add("early"));
    NodeFuture<String> dependent = new NodeFuture<String>(waiter).follow(future);
    assertThat(raised).isEmpty();

    assertFails(Kind.TIMEOUT, () -> dependent.await(HOUR));
    assertThat(raised).containsExactly("early");
    assertFails(Kind.TIMEOUT, () -> future.await(HOUR));
    demand.whenRaised(() -> raised.add("late"));

    assertThat(raised).containsExactly("early", "late");
  }

  @Test
  void aSleepLastsItsDurationUnlessItIsInterrupted() {
    waiter.sleep(HOUR);
    assertThat(waits).containsExactly(HOUR.toNanos());
    assertThatIllegalArgumentException().isThrownBy(() -> waiter.sleep(HOUR.negated()));

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> waiter.sleep(HOUR)).isInstanceOf(CancellationException.class);
    assertThat(Thread.interrupted()).isTrue();
  }
}
