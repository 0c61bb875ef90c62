package io.kringle.node.spi.observe;

import io.kringle.Headers;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.Names;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Observes the operations of the Java API and the calls of the application's handlers, in the
 * application's registry. Thread-safe. See docs/internals/tracing.md.
 *
 * <p>Invariants: each observation that starts also stops, and that of an operation not on an event
 * loop. A registry that throws costs an observation, and never an operation.
 */
// Justification for the broad catches: they contain a faulty registry, or rethrow.
@SuppressWarnings("IllegalCatch")
public final class Tracing {
  private final Executor offLoop;
  private final BooleanSupplier isOnLoop;
  private final UnaryOperator<Throwable> unwrap;
  private volatile @Nullable ObservationRegistry registry;
  private volatile Consumer<Throwable> log = fault -> {};

  /**
   * Creates an instance that observes nothing until it is enabled.
   *
   * @param offLoop runs a task on a thread that may block
   * @param isOnLoop tells whether the current thread is an event loop
   * @param unwrap removes the wrappers of stages from an exception
   */
  public Tracing(Executor offLoop, BooleanSupplier isOnLoop, UnaryOperator<Throwable> unwrap) {
    this.offLoop = offLoop;
    this.isOnLoop = isOnLoop;
    this.unwrap = unwrap;
  }

  /** Observes from now on; {@code faults} receives what the registry throws. */
  public void enable(ObservationRegistry target, Consumer<Throwable> faults) {
    log = faults;
    registry = target;
  }

  /** Returns the application's registry, or one that does nothing. */
  public ObservationRegistry registry() {
    ObservationRegistry target = registry;
    return target == null ? ObservationRegistry.NOOP : target;
  }

  public boolean isEnabled() {
    return registry != null;
  }

  /** Starts an operation that has no headers, and returns its future. */
  public <T> KringleFuture<T> observe(ApiOperation operation, Supplier<KringleFuture<T>> start) {
    return send(operation, Headers.NONE, ignored -> start.get());
  }

  /** Starts an operation, to which it passes the headers with the context of its span. */
  public <T> KringleFuture<T> send(
      ApiOperation operation, Headers headers, Function<Headers, KringleFuture<T>> start) {
    if (!isObserved(operation, headers)) {
      return start.apply(headers);
    }
    Map<String, String> context = new HashMap<>();
    Observation span = start(Conventions.sender(operation, context));
    KringleFuture<T> result;
    try {
      result =
          start.apply(
              operation.kind() == ApiOperation.Kind.DATABASE
                  ? headers
                  : headers.withTraceContext(context));
    } catch (RuntimeException invalid) {
      stopOperation(span, new KringleException(KringleException.Kind.INVALID, ""));
      throw invalid;
    }
    var _ =
        result
            .onLoop()
            .whenComplete((value, failure) -> offLoop.execute(() -> stopOperation(span, failure)));
    return result;
  }

  /** Returns the headers of a message that a handler creates now, and that is sent later. */
  public Headers create(String destination, Headers headers) {
    ObservationRegistry target = registry;
    if (target == null || target.getCurrentObservation() == null) {
      return headers;
    }
    Map<String, String> context = new HashMap<>();
    Observation span = start(Conventions.sender(ApiOperation.send("create", destination), context));
    guard(span::stop);
    return headers.withTraceContext(context);
  }

  /** Neither the node's own work nor a message that is only passed on starts a trace. */
  private boolean isObserved(ApiOperation operation, Headers headers) {
    ObservationRegistry target = registry;
    if (target == null || isInternal(operation)) {
      return false;
    }
    return target.getCurrentObservation() != null
        || (!isOnLoop.getAsBoolean() && headers.traceId().isEmpty());
  }

  private static boolean isInternal(ApiOperation operation) {
    return operation.resource().startsWith(Names.INTERNAL)
        || operation.key().startsWith(Names.INTERNAL);
  }

  /** Records only the kind of a failure, because its message may quote a key or a value. */
  private void stopOperation(Observation span, @Nullable Throwable failure) {
    if (failure != null) {
      KringleException.Kind kind =
          unwrap.apply(failure) instanceof KringleException known
              ? known.kind()
              : KringleException.Kind.OUTCOME_UNKNOWN;
      String type = kind.name().toLowerCase(Locale.ROOT);
      guard(() -> Conventions.failed(span, type, new KringleException(kind, type)));
    }
    guard(span::stop);
  }

  /** Calls a handler that returns its result, within its span and with its MDC. */
  public <T> T call(HandlerCall call, Supplier<T> handler) {
    return within(call, handler, (result, span) -> stopHandler(span, null));
  }

  /** Like {@link #call}, for a handler whose span lasts until its stage completes. */
  public <T> CompletionStage<T> callAsync(HandlerCall call, Supplier<CompletionStage<T>> handler) {
    return within(
        call,
        handler,
        (stage, span) -> {
          var _ = stage.whenComplete((value, failure) -> stopHandler(span, failure));
        });
  }

  private <T> T within(HandlerCall call, Supplier<T> handler, BiConsumer<T, Observation> returned) {
    call.enterMdc();
    try {
      if (registry == null || isInternal(call.operation)) {
        return handler.get();
      }
      Observation span = start(Conventions.receiver(call));
      try {
        T result = scoped(span, call, handler);
        returned.accept(result, span);
        return result;
      } catch (Throwable thrown) {
        stopHandler(span, thrown);
        throw thrown;
      }
    } finally {
      call.leaveMdc();
    }
  }

  private <T> T scoped(Observation span, HandlerCall call, Supplier<T> handler) {
    Observation.Scope scope = guard(span::openScope, Observation.Scope.NOOP);
    try {
      call.enteredSpan(span.getContextView());
      return handler.get();
    } finally {
      guard(scope::close);
    }
  }

  private void stopHandler(Observation span, @Nullable Throwable failure) {
    if (failure != null) {
      Throwable cause = unwrap.apply(failure);
      guard(() -> Conventions.failed(span, cause.getClass().getName(), cause));
    }
    guard(span::stop);
  }

  private Observation start(Observation.Context context) {
    String name = String.valueOf(context.getName());
    return guard(() -> Observation.start(name, () -> context, registry()), Observation.NOOP);
  }

  private <T> T guard(Supplier<T> step, T otherwise) {
    try {
      return step.get();
    } catch (RuntimeException fault) {
      log.accept(fault);
      return otherwise;
    }
  }

  private void guard(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException fault) {
      log.accept(fault);
    }
  }
}
