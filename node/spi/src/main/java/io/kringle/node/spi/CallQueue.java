package io.kringle.node.spi;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.node.spi.observe.OperationTimers;
import io.kringle.node.spi.observe.Tracing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes calls from any thread to the node's event loop, and their results back. Calls are queued,
 * and a whole batch enters the node in one step. During a restart they wait for the next instance.
 *
 * <p>Each call completes exactly once: with the node's result, or with a failure if the node fails
 * or is closed first. That failure is {@code CLOSED} only if the call has not entered the node, and
 * otherwise {@code OUTCOME_UNKNOWN}. Calls beyond the limit fail immediately. A result that waits
 * for a callback thread counts as a call.
 */
public final class CallQueue {
  private static final int BATCH = 256;

  /** Extra capacity beyond the limit, for health and metrics calls. */
  private static final int RESERVE = 64;

  private final int limit;
  private final Executor loop;
  private final CountingCompleter callbacks;
  private final SetupGuard waiter;
  private final LongSupplier nanos;
  private final OperationTimers times;
  private final Tracing tracing;
  private final AtomicInteger waiting = new AtomicInteger();
  private final Queue<Pending> arriving = new ConcurrentLinkedQueue<>();
  private final Step entering = new Entering();

  /**
   * The instance for which a draining step is scheduled, or null. The step never runs if that
   * instance ends first, so the next instance needs its own.
   */
  private final AtomicReference<@Nullable Mailbox> expected = new AtomicReference<>();

  /** Calls in progress in the node. Event loop only; each call knows its index. */
  private final List<QueuedCall<?>> entered = new ArrayList<>();

  /** Calls made by the application's setup, held until the node has joined its ring. */
  private final Queue<Pending> deferred = new ConcurrentLinkedQueue<>();

  private volatile @Nullable Mailbox node;
  private volatile boolean closed;

  /** The end of the message with which calls fail after the close. */
  private volatile String closeReason = "";

  /**
   * Creates a queue for a node that has not started.
   *
   * @param limit the maximum number of calls in flight
   * @param loop runs tasks between the steps of the node
   * @param callbacks chooses the threads of the callbacks
   * @param waiter decides whether and how a thread waits for a stage
   */
  public CallQueue(
      int limit,
      Executor loop,
      Completer callbacks,
      Waiter waiter,
      LongSupplier nanos,
      OperationTimers times) {
    this.limit = limit;
    this.loop = loop;
    this.callbacks = new CountingCompleter(callbacks);
    this.waiter = new SetupGuard(waiter);
    this.nanos = nanos;
    this.times = times;
    tracing =
        new Tracing(
            task -> this.callbacks.complete(task, new Demand()),
            this.callbacks::isOnLoop,
            ApiFailures::cause);
  }

  /** Sends all further calls to the given instance of the node. */
  public void connect(Mailbox mailbox) {
    node = mailbox;
    mailbox.tell(entering);
  }

  private final class Entering implements Step {
    @Override
    public void run(ProtocolStack stack) {
      enter(stack);
    }

    @Override
    public String description() {
      return "calls of the Java API";
    }
  }

  /** Throws {@link IllegalStateException} if the current thread must not wait for a stage. */
  public void checkMayBlock() {
    waiter.checkMayBlock();
  }

  /**
   * Runs the application's setup. Calls that the given thread makes meanwhile are held back until
   * {@link #releaseDeferred}.
   *
   * @param onWait runs before that thread waits for a call, and must throw or end the setup
   */
  public void defer(Thread caller, Runnable onWait, Runnable setup) {
    waiter.run(caller, onWait, setup);
  }

  /** Submits the calls of the setup, in order. */
  public void releaseDeferred() {
    for (Pending next = deferred.poll(); next != null; next = deferred.poll()) {
      submit(next);
    }
  }

  /** Returns the thread that runs the application's setup, while it does. */
  public Optional<Thread> setupThread() {
    return waiter.thread();
  }

  /** Fails the calls that wait for the end of the setup, except those that nobody would repeat. */
  public void failHeld(String reason) {
    for (Queue<Pending> held : List.of(deferred, arriving)) {
      for (Pending each : List.copyOf(held)) {
        if (each instanceof QueuedCall<?> call && !call.isKept && held.remove(call)) {
          call.fail(KringleException.Kind.UNAVAILABLE, reason);
        }
      }
    }
  }

  private void submit(Pending call) {
    arriving.add(call);
    expect();
    if (closed) {
      failArriving();
    }
  }

  /**
   * Runs an operation in a step of the node. The operation reports its result to a callback. It
   * passes no window, so it must be local, or mostly wait, or have admission control of its own.
   */
  public <T> KringleFuture<T> ask(BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return ask(null, Lane.NONE, ApiFailures::of, request);
  }

  /** Runs an operation when its window has room; see {@link CallWindows}. */
  public <T> KringleFuture<T> ask(
      Lane lane, BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return ask(null, lane, ApiFailures::of, request);
  }

  /** Runs an operation in the window of its name, and records its duration under that name. */
  public <T> KringleFuture<T> ask(
      String operation, BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return ask(ApiOperation.of(operation), request);
  }

  /** Like {@link #ask(String, BiConsumer)}, for an operation on a resource or a key. */
  public <T> KringleFuture<T> ask(
      ApiOperation operation, BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return ask(operation, Lane.of(operation.name()), ApiFailures::of, request);
  }

  /**
   * Runs an operation; {@code exception} translates its failure. One that is described is timed,
   * and observed unless it has headers, for which the caller uses {@link Tracing#send}.
   */
  public <T> KringleFuture<T> ask(
      @Nullable ApiOperation operation,
      Lane lane,
      Function<Failure, KringleException> exception,
      BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return ask(operation, lane, exception, Demand.ofCall(), request);
  }

  /** Runs an operation whose demand the caller has created, such as a deferred one. */
  public <T> KringleFuture<T> ask(
      @Nullable ApiOperation operation,
      Lane lane,
      Function<Failure, KringleException> exception,
      Demand demand,
      BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    BiConsumer<ProtocolStack, Consumer<Result<T>>> paced = demand.pace(lane, request);
    return operation == null
        ? ask(paced, limit, exception, demand)
        : measure(operation, paced, limit, exception, demand);
  }

  /** Runs and times the renewal or release of a lease, for which other calls leave room. */
  public <T> KringleFuture<T> urgent(
      String operation, BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    int max = (int) Math.min(Integer.MAX_VALUE, 2L * limit);
    return measure(ApiOperation.of(operation), request, max, ApiFailures::of, Demand.unstoppable());
  }

  private <T> KringleFuture<T> measure(
      ApiOperation operation,
      BiConsumer<ProtocolStack, Consumer<Result<T>>> request,
      int max,
      Function<Failure, KringleException> exception,
      Demand demand) {
    BiConsumer<ProtocolStack, Consumer<Result<T>>> timed = times.timed(operation, request);
    return tracing.isEnabled() && operation.kind() == ApiOperation.Kind.DATABASE
        ? tracing.observe(operation, () -> ask(timed, max, exception, demand))
        : ask(timed, max, exception, demand);
  }

  /** Returns the source of spans. */
  public Tracing tracing() {
    return tracing;
  }

  /** Returns the timers of the operations. */
  public OperationTimers timers() {
    return times;
  }

  private <T> KringleFuture<T> ask(
      BiConsumer<ProtocolStack, Consumer<Result<T>>> request,
      int max,
      Function<Failure, KringleException> exception,
      Demand demand) {
    QueuedCall<T> call = new QueuedCall<>(request, exception, demand);
    call.isKept = max == Integer.MAX_VALUE;
    // Slow callbacks must not take the room of leases, probes and clean-ups.
    int undelivered = max == limit ? callbacks.waiting() : 0;
    if (waiting.incrementAndGet() > max - undelivered) {
      call.fail(
          KringleException.Kind.OVERLOADED,
          max
              + " calls are already in flight (kringle.max-calls)"
              + (undelivered == 0 ? "" : "; " + undelivered + " wait for a callback thread"));
      return forApi(call.future);
    }
    if (waiter.isInSetup()) {
      deferred.add(call);
    } else {
      submit(call);
    }
    return forApi(call.future);
  }

  /** Evaluates a function in a step of the node. */
  public <T> KringleFuture<T> read(Function<ProtocolStack, T> request) {
    return read(request, limit);
  }

  /** Like {@link #read}, but admitted above the limit. For health and metrics. */
  public <T> KringleFuture<T> probe(Function<ProtocolStack, T> request) {
    return read(request, limit + RESERVE);
  }

  private <T> KringleFuture<T> read(Function<ProtocolStack, T> request, int max) {
    return ask(
        (stack, done) -> done.accept(Result.ok(request.apply(stack))),
        max,
        ApiFailures::of,
        Demand.unstoppable());
  }

  /**
   * Like {@link #ask}, for an operation that registers or frees a resource. The limit does not
   * apply, since nobody would try again; the caller must make at most a few such calls for each
   * resource.
   */
  public <T> KringleFuture<T> cleanUp(BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return ask(request, Integer.MAX_VALUE, ApiFailures::of, Demand.unstoppable());
  }

  /** Runs and times an operation that frees a resource. */
  public <T> KringleFuture<T> cleanUp(
      String operation, BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return measure(
        ApiOperation.of(operation),
        request,
        Integer.MAX_VALUE,
        ApiFailures::of,
        Demand.unstoppable());
  }

  /** Returns a stage for a method of the Java API, with the outcome of another stage. */
  public <T> KringleFuture<T> expose(CompletionStage<T> source) {
    return forApi(new NodeFuture<T>(waiter).follow(source));
  }

  /** Like {@link #expose(CompletionStage)}, for an operation that reports to the given demand. */
  public <T> KringleFuture<T> expose(CompletionStage<T> source, Demand demand) {
    return forApi(new NodeFuture<T>(waiter, demand).followGuarded(source));
  }

  /**
   * Declares that an operation leaves no effect behind, like a read or a wait, and returns its
   * future. Any other operation cannot be cancelled once it has begun.
   */
  public static <T> KringleFuture<T> harmless(KringleFuture<T> call) {
    ((NodeFuture<?>) ForwardingStage.unwrap(call)).demand.setHarmless();
    return call;
  }

  /**
   * Like {@code thenCompose}, for a part of an operation that runs the application's code, such as
   * its codec. That part never runs on an event loop; see {@link Continuation}.
   */
  public <T, U> KringleFuture<U> composeOffLoop(
      CompletionStage<T> source, Function<? super T, ? extends CompletionStage<U>> rest) {
    return new Continuation<>(new NodeFuture<T>(waiter).follow(source), callbacks, this::nanos)
        .continueWith(rest);
  }

  /** Like {@link #composeOffLoop}, for a function that returns the result itself. */
  public <T, U> KringleFuture<U> applyOffLoop(
      CompletionStage<T> source, Function<? super T, ? extends U> function) {
    return composeOffLoop(
        source, value -> CompletableFuture.<U>completedFuture(function.apply(value)));
  }

  /** Like {@link #applyOffLoop}, for a function that reads values of a type with its codec. */
  public <T, U> KringleFuture<U> decode(
      KringleFuture<T> source, PayloadType<?> type, Function<? super T, ? extends U> read) {
    return type.isRaw()
        ? forApi(new NodeFuture<U>(waiter).followUnwrapped(source.onLoop().thenApply(read)))
        : applyOffLoop(source, read);
  }

  /** Like {@link #expose}, for a result that must be closed; see {@link NodeFuture#own}. */
  public <T> KringleFuture<T> own(CompletionStage<T> source, Consumer<? super T> release) {
    return own(source, release, () -> {});
  }

  /** Like {@link #own(CompletionStage, Consumer)}, for an operation that can end early. */
  public <T> KringleFuture<T> own(
      CompletionStage<T> source, Consumer<? super T> release, Runnable withdraw) {
    return forApi(new NodeFuture<T>(waiter).own(source, release, withdraw));
  }

  /**
   * Runs a method of the Java API that validates its arguments on the caller's thread. An {@link
   * IllegalArgumentException} becomes a future that fails with {@code INVALID}, as {@link
   * KringleFuture} promises.
   */
  public <T> KringleFuture<T> validating(Supplier<KringleFuture<T>> method) {
    try {
      return method.get();
    } catch (IllegalArgumentException invalid) {
      return failed(ApiFailures.invalid(invalid));
    }
  }

  /**
   * Sets the only listener for the cancellation of a call that the application does not hold yet.
   * It runs on the thread that cancels, and must not block. It also runs if {@code cancel} comes
   * too late and returns false; the call must then still complete with its true outcome.
   */
  public void whenCancelled(KringleFuture<?> call, Runnable action) {
    ((NodeFuture<?>) ForwardingStage.unwrap(call)).demand.whenCancelled(action);
  }

  /** Returns a failed future for a method of the Java API. */
  public <T> KringleFuture<T> failed(KringleException failure) {
    return expose(CompletableFuture.failedFuture(failure));
  }

  private <T> KringleFuture<T> forApi(NodeFuture<T> future) {
    return new ApiFuture<>(future, callbacks, null);
  }

  /** Runs one batch of queued calls. The rest go into a later step, so other steps get a turn. */
  private void enter(ProtocolStack stack) {
    expected.set(null);
    for (int i = 0; i < BATCH; i++) {
      Pending next = arriving.poll();
      if (next == null) {
        return;
      }
      if (closed) {
        next.refuse();
      } else {
        next.enter(stack);
      }
    }
    expect();
  }

  /** Runs a task in a step of the node, unless the given stack has been replaced by then. */
  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  public void enter(ProtocolStack asked, Runnable task) {
    prepare(stack -> {
      if (stack == asked) {
        task.run();
      }
    });
  }

  /** Runs a step before all later calls, even if the setup holds those back. */
  public void prepare(Step step) {
    arriving.add(new Task(step));
    expect();
  }

  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  private void expect() {
    Mailbox target = node;
    if (target != null && expected.get() != target && expected.getAndSet(target) != target) {
      target.tell(entering);
    }
  }

  /** Returns the node's monotonic time in nanoseconds. */
  public long nanos() {
    return nanos.getAsLong();
  }

  /** Returns what remains of a timeout that began at the given time, but at least 1 ms. */
  public Duration timeLeft(long begunNanos, Duration timeout) {
    Duration left = timeout.minusMillis((nanos() - begunNanos) / 1_000_000);
    return left.toMillis() < 1 ? Duration.ofMillis(1) : left;
  }

  /** Returns the maximum number of calls in flight. */
  public int limit() {
    return limit;
  }

  /** Returns the number of calls in flight. */
  public int waiting() {
    return waiting.get();
  }

  /**
   * Fails the calls in progress because the stack is gone. Further calls wait for the next stack.
   */
  public void disconnect() {
    node = null;
    loop.execute(() -> failEntered("the node failed and is restarting"));
  }

  /** Whether calls enter the current stack, and do not wait for the next. */
  public boolean isConnected() {
    return node != null;
  }

  /** Makes further calls wait for the next stack, and lets the calls in progress finish. */
  public void hold() {
    node = null;
  }

  /** Fails all pending and future calls, with a message that gives the reason. */
  public void close(String reason) {
    closeReason = ": " + reason;
    close();
  }

  /** Fails all pending and future calls. */
  public void close() {
    closed = true;
    releaseDeferred();
    failArriving();
    loop.execute(() -> failEntered("the node was closed during the call" + closeReason));
  }

  private void failArriving() {
    for (Pending next = arriving.poll(); next != null; next = arriving.poll()) {
      next.refuse();
    }
  }

  private void failEntered(String message) {
    while (!entered.isEmpty()) {
      QueuedCall<?> call = entered.getLast();
      call.leave();
      call.fail(KringleException.Kind.OUTCOME_UNKNOWN, message);
    }
  }

  private interface Pending {
    void enter(ProtocolStack stack);

    void refuse();
  }

  /** A step whose end nobody waits for. */
  private record Task(Step step) implements Pending {
    @Override
    public void enter(ProtocolStack stack) {
      step.run(stack);
    }

    @Override
    public void refuse() {
      // There is no caller to tell.
    }
  }

  private final class QueuedCall<T> implements Pending {
    private static final int OVER = -1;
    private static final int ANSWERED = -2;

    private final BiConsumer<ProtocolStack, Consumer<Result<T>>> request;
    private final Function<Failure, KringleException> exception;
    private final NodeFuture<T> future;

    /** The index in {@code entered}. */
    private int index = OVER;

    /** Whether nobody would repeat this call if it failed. */
    private boolean isKept;

    QueuedCall(
        BiConsumer<ProtocolStack, Consumer<Result<T>>> request,
        Function<Failure, KringleException> exception,
        Demand demand) {
      future = new NodeFuture<>(waiter, demand);
      this.request = request;
      this.exception = exception;
    }

    @Override
    public void enter(ProtocolStack stack) {
      index = entered.size();
      entered.add(this);
      long token = stack.tokenVersion();
      request.accept(stack, result -> answer(stack.reported(result, token)));
    }

    @Override
    public void refuse() {
      fail(KringleException.Kind.CLOSED, "the node is closed" + closeReason);
    }

    /** Removes this call from {@code entered} by moving the last call to its index. */
    void leave() {
      QueuedCall<?> last = entered.remove(entered.size() - 1);
      if (last != this) {
        entered.set(index, last);
        last.index = index;
      }
      index = OVER;
    }

    /** Ignores a result that arrives after the call has failed. */
    private void answer(Result<T> result) {
      if (index == ANSWERED) {
        times.repeatedResult();
      } else if (index != OVER) {
        leave();
        index = ANSWERED;
        waiting.decrementAndGet();
        callbacks.completeHere(() -> complete(result));
      }
    }

    private void complete(Result<T> result) {
      if (result instanceof Result.Ok<T> ok) {
        future.complete(ok.value());
      } else if (result instanceof Result.Failed<T> failed) {
        future.completeExceptionally(exception.apply(failed.failure()));
      }
    }

    private void fail(KringleException.Kind kind, String message) {
      waiting.decrementAndGet();
      callbacks.completeHere(
          () -> future.completeExceptionally(new KringleException(kind, message)));
    }
  }
}
