package io.kringle.node.spi.observe;

import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ContextSnapshot;
import io.micrometer.context.ContextSnapshotFactory;
import io.micrometer.context.ThreadLocalAccessor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The MDC of a caller, and its thread-locals that are registered with Micrometer's context
 * propagation, such as the current observation. Immutable.
 *
 * <p>Invariant: a wrapped function sees this context and no other, and its thread has its former
 * context afterwards.
 */
public final class CallerContext {
  /** Wraps nothing, so a function sees the context of the thread that runs it. */
  public static final CallerContext IGNORED = new CallerContext(null, null);

  private static final CallerContext EMPTY = new CallerContext(null, null);

  /** Like the map, null if empty, which is the common case and must cost almost nothing. */
  private final @Nullable ContextSnapshot locals;

  private final @Nullable Map<String, String> mdc;

  /** Loaded on first use, since that searches the class path. */
  private static final class Locals {
    static final List<ThreadLocalAccessor<?>> ACCESSORS =
        ContextRegistry.getInstance().getThreadLocalAccessors();
    static final ContextSnapshotFactory SNAPSHOTS =
        ContextSnapshotFactory.builder().clearMissing(true).build();
    static final ContextSnapshot NONE = SNAPSHOTS.captureFrom();

    static boolean areSet() {
      for (ThreadLocalAccessor<?> accessor : ACCESSORS) {
        if (accessor.getValue() != null) {
          return true;
        }
      }
      return false;
    }

    static void reset() {
      for (ThreadLocalAccessor<?> accessor : ACCESSORS) {
        if (accessor.getValue() != null) {
          accessor.restore();
        }
      }
    }
  }

  private CallerContext(@Nullable ContextSnapshot locals, @Nullable Map<String, String> mdc) {
    this.locals = locals;
    this.mdc = mdc;
  }

  /** Returns the context of the current thread. */
  public static CallerContext capture() {
    ContextSnapshot locals = Locals.areSet() ? Locals.SNAPSHOTS.captureAll() : null;
    Map<String, String> mdc = copyMdc();
    return locals == null && mdc == null ? EMPTY : new CallerContext(locals, mdc);
  }

  /** Removes what the application's code has left on a thread of the node. */
  public static void clear() {
    MDC.clear();
    Locals.reset();
  }

  private static @Nullable Map<String, String> copyMdc() {
    Map<String, String> copy = MDC.getCopyOfContextMap();
    return copy == null || copy.isEmpty() ? null : copy;
  }

  private static void setMdc(@Nullable Map<String, String> values) {
    if (values == null) {
      MDC.clear();
    } else {
      MDC.setContextMap(values);
    }
  }

  private <R> R call(Supplier<R> code) {
    Map<String, String> outer = copyMdc();
    ContextSnapshot.Scope scope =
        locals != null
            ? locals.setThreadLocals()
            : Locals.areSet() ? Locals.NONE.setThreadLocals() : Locals::reset;
    try (scope) {
      setMdc(mdc);
      return code.get();
    } finally {
      setMdc(outer);
    }
  }

  private void run(Runnable code) {
    call(() -> {
      code.run();
      return true;
    });
  }

  private boolean wraps(Object code) {
    Objects.requireNonNull(code, "the function is null");
    return this != IGNORED;
  }

  public Runnable runnable(Runnable code) {
    return wraps(code) ? () -> run(code) : code;
  }

  public <R> Supplier<R> supplier(Supplier<R> code) {
    return wraps(code) ? () -> call(code) : code;
  }

  public <A> Consumer<A> consumer(Consumer<A> code) {
    return wraps(code) ? value -> run(() -> code.accept(value)) : code;
  }

  public <A, B> BiConsumer<A, B> biConsumer(BiConsumer<A, B> code) {
    return wraps(code) ? (first, second) -> run(() -> code.accept(first, second)) : code;
  }

  public <A, R> Function<A, R> function(Function<A, R> code) {
    return wraps(code) ? value -> call(() -> code.apply(value)) : code;
  }

  public <A, B, R> BiFunction<A, B, R> biFunction(BiFunction<A, B, R> code) {
    return wraps(code) ? (first, second) -> call(() -> code.apply(first, second)) : code;
  }

  /** Returns whether the thread had no context. */
  public boolean isEmpty() {
    return locals == null && mdc == null;
  }
}
