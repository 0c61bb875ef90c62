package io.kringle.node.spi.admission;

import io.kringle.common.Result;
import io.kringle.node.spi.ProtocolStack;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Names the window of a call; see {@link CallWindows}.
 *
 * @param subject what the call is addressed to, if that bounds the wait in a queue of its own. Such
 *     calls share one place in the window, so a busy subject delays no other
 * @param timeout bounds the wait; null for the timeout of the store
 * @param awaitsHandler whether the call waits for a handler of the application on another node
 */
public record Lane(
    String name, @Nullable Object subject, @Nullable Duration timeout, boolean awaitsHandler) {
  /** No window: the call begins at once, unless it is cancelled. */
  public static final Lane NONE = of("");

  /** The operations that ask every member. */
  public static final Lane LISTINGS = of("listing");

  /** Returns the lane of a kind of operation. */
  public static Lane of(String name) {
    return new Lane(name, null, null, false);
  }

  /** Returns the lane of a kind of operation that has its own timeout. */
  public static Lane of(String name, Duration timeout) {
    return new Lane(name, null, timeout, false);
  }

  /** Returns an operation that waits for its window, and does not begin once it is cancelled. */
  public <T> BiConsumer<ProtocolStack, Consumer<Result<T>>> pace(
      BiConsumer<ProtocolStack, Consumer<Result<T>>> operation, BooleanSupplier isCancelled) {
    return (stack, done) -> {
      if (isCancelled.getAsBoolean()) {
        done.accept(Result.failed(CallWindows.CANCELLED));
      } else if (name.isEmpty()) {
        operation.accept(stack, done);
      } else {
        stack.windows().enter(this, isCancelled, ended -> operation.accept(stack, ended), done);
      }
    };
  }
}
