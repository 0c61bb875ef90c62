package io.kringle.node.spi;

import io.kringle.common.Result;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.admission.Lane;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a thread is blocked on the future of an API call, or on one derived from it, or that
 * the caller has cancelled one of them. A call and its derived stages share one instance.
 * Thread-safe.
 */
public final class Demand {
  private volatile boolean isRaised;
  private volatile @Nullable Runnable listener;
  private volatile boolean isCancelled;
  private volatile @Nullable Runnable onCancel;

  /** The demand of the latest stage that this one was composed with, or that it follows. */
  private volatile @Nullable Demand next;

  /** Signals the demand here and in all stages that this one waits for. */
  public void raise() {
    for (Demand each = this; each != null && !each.isRaised; each = each.next) {
      each.isRaised = true;
      Runnable action = each.listener;
      if (action != null) {
        action.run();
      }
    }
  }

  /** Returns whether a thread waits, or has waited. */
  public boolean isRaised() {
    return isRaised;
  }

  /** Signals the cancellation here and in all stages that this one waits for. */
  void cancel() {
    for (Demand each = this; each != null && !each.isCancelled; each = each.next) {
      each.isCancelled = true;
      Runnable action = each.onCancel;
      if (action != null) {
        action.run();
      }
    }
  }

  /** Returns an operation that waits for its window, and does not begin once it is cancelled. */
  <T> BiConsumer<ProtocolStack, Consumer<Result<T>>> pace(
      Lane lane, BiConsumer<ProtocolStack, Consumer<Result<T>>> operation) {
    return (stack, done) -> {
      if (isCancelled) {
        done.accept(Result.failed(CallWindows.CANCELLED));
      } else if (lane.name().isEmpty()) {
        operation.accept(stack, done);
      } else {
        stack
            .windows()
            .enter(lane, () -> isCancelled, ended -> operation.accept(stack, ended), done);
      }
    };
  }

  void whenCancelled(Runnable action) {
    onCancel = action;
  }

  /** Passes the demand on to another stage, now or when it is raised. */
  void passTo(Demand other) {
    next = other;
    if (isRaised) {
      other.raise();
    }
  }

  /** Sets the only listener. It runs at least once if the demand is raised, and must not block. */
  public void whenRaised(Runnable action) {
    listener = action;
    if (isRaised) {
      action.run();
    }
  }
}
