package io.kringle.tasks.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.NonRetryableException;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.RetryAfterException;
import io.kringle.TaskWorker;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.node.spi.observe.HandlerCall;
import io.kringle.tasks.TaskPerformer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs the tasks that this node receives from one queue, each on a handler thread. */
final class LiveWorker implements TaskWorker {
  private static final Logger LOG = Logs.get(LiveWorker.class);

  private final NodeContext node;
  private final CallQueue calls;
  private final String queue;
  private final ApiOperation runs;
  private final int concurrency;
  private final TaskAdmission resources;
  private final WorkerRuntime.Source source;
  private final WorkerRuntime.Handler handler;
  private final Executor threads;
  private final Executor cancellations;
  private final WorkerRuntime owner;
  private final Consumer<LiveWorker> over;
  private final Map<Long, Attempt> running = new ConcurrentHashMap<>();

  /** The attempts that hold a slot. A revoked one keeps it until its handler has ended. */
  private final AtomicInteger busy = new AtomicInteger();

  /** Completes when the next attempt ends, for a task that waits for a slot. */
  private volatile CompletableFuture<Void> slotFreed = new CompletableFuture<>();

  /** Completes when the worker is closed, and no task is running. */
  private final CompletableFuture<Void> drained = new CompletableFuture<>();

  /** Like {@link #drained}, but fails if the application has not closed the worker. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile boolean isClosed;

  /** The worker in the current instance of the node; null before the first. */
  private volatile @Nullable Registration current;

  /** Used in steps of the node only. */
  private @Nullable ProtocolStack openedOn;

  LiveWorker(
      WorkerRuntime owner,
      String queue,
      int concurrency,
      List<ResourceRequest> needs,
      WorkerRuntime.Source source,
      WorkerRuntime.Handler handler,
      Consumer<LiveWorker> over) {
    NodeContext context = owner.context;
    this.node = context;
    this.calls = context.calls();
    this.source = source;
    this.queue = queue;
    this.runs = ApiOperation.send("task_run", queue);
    this.concurrency = concurrency;
    this.resources = new TaskAdmission(context, queue, needs);
    this.handler = handler;
    String name = "queue '" + queue + "'";
    this.threads = context.handlers().concurrent(name, concurrency);
    this.cancellations = call -> context.handlers().run(name, call);
    this.owner = owner;
    this.over = over;
  }

  /** Starts polling for tasks, also after a restart of the node. */
  void open() {
    if (!isClosed) {
      node.inStep(this::open);
    }
  }

  private void open(ProtocolStack stack) {
    if (stack.equals(openedOn)) {
      return;
    }
    openedOn = stack;
    Registration work = source.open(stack, concurrency, new Performer(stack));
    if (isClosed) {
      work.close();
    }
    current = work;
  }

  /** Interrupts the handlers: the node instance that would take their results is gone. */
  void abandon() {
    running.values().forEach(Attempt::interrupt);
  }

  @Override
  public void close() {
    isClosed = true;
    var _ =
        calls.read(stack -> {
          Registration work = current;
          if (work != null) {
            work.close();
          }
          return true;
        });
    endIfIdle();
  }

  @Override
  public KringleFuture<Void> ended() {
    return calls.expose(ended.copy());
  }

  /** Ends the worker with an error. Returns false if it was closed already. */
  boolean fail(KringleException reason) {
    boolean isNews = !isClosed && ended.completeExceptionally(reason);
    close();
    return isNews;
  }

  CompletableFuture<Void> drained() {
    return drained.copy();
  }

  String queue() {
    return queue;
  }

  private void endIfIdle() {
    if (isClosed && running.isEmpty()) {
      over.accept(this);
      ended.complete(null);
      drained.complete(null);
    }
  }

  /** Receives the tasks that are dispatched to one instance of the node. */
  private final class Performer implements TaskPerformer {
    private final ProtocolStack stack;

    /** Releases the resources reserved for the next attempt. */
    private Optional<Runnable> reserved = Optional.empty();

    Performer(ProtocolStack stack) {
      this.stack = stack;
    }

    @Override
    public boolean reserve(Runnable later) {
      if (busy.get() >= concurrency) {
        // Published before the count is read, so that an attempt that ends now is not missed.
        CompletableFuture<Void> freed = new CompletableFuture<>();
        slotFreed = freed;
        if (busy.get() >= concurrency) {
          var _ = freed.thenRun(() -> calls.enter(stack, later));
          return false;
        }
      }
      reserved = resources.take(() -> calls.enter(stack, later));
      return reserved.isPresent();
    }

    @Override
    public void perform(TaskPerformer.Run run, Consumer<TaskPerformer.Outcome> done) {
      Runnable giveBack = reserved.orElseThrow();
      Attempt attempt = new Attempt(run);
      running.put(run.token(), attempt);
      busy.incrementAndGet();
      long begun = calls.nanos();
      threads.execute(() ->
          attempt
              .make()
              .thenAccept(outcome -> {
                record(outcome, calls.nanos() - begun);
                attempt.context.end();
                giveBack.run();
                busy.decrementAndGet();
                calls.enter(stack, () -> done.accept(outcome));
                running.remove(run.token(), attempt);
                slotFreed.complete(null);
                endIfIdle();
              }));
    }

    private void record(TaskPerformer.Outcome outcome, long nanos) {
      if (outcome instanceof TaskPerformer.Outcome.Done) {
        calls.timers().record(runs, Optional.empty(), nanos);
      } else if (outcome instanceof TaskPerformer.Outcome.Failed) {
        calls.timers().record(runs, Optional.of(KringleException.Kind.SERVICE_ERROR), nanos);
      }
    }

    @Override
    public void denied(Failure denial) {
      LOG.error("the worker of queue '{}' has stopped: {}", queue, denial.message());
      fail(ApiFailures.of(denial));
    }

    @Override
    public void revoked(TaskPerformer.Run run) {
      Attempt attempt = running.get(run.token());
      if (attempt != null) {
        attempt.interrupt();
      }
    }

    @Override
    public Optional<Duration> sinceStart(TaskPerformer.Run run) {
      Attempt attempt = running.get(run.token());
      return Optional.of(attempt == null ? Duration.ZERO : attempt.context.sinceStart());
    }

    @Override
    public Optional<Duration> sinceHeartbeat(TaskPerformer.Run run) {
      return Optional.ofNullable(running.get(run.token()))
          .flatMap(attempt -> attempt.context.sinceHeartbeat());
    }
  }

  /** One attempt of a task. It can be interrupted only while it runs. */
  private final class Attempt {
    private final TaskPerformer.Run run;
    private final LiveTaskContext context;

    /** Guarded by this, like the fields below. */
    private @Nullable Thread thread;

    private boolean isRevoked;
    private CompletableFuture<?> later = CompletableFuture.completedFuture(null);

    /** Completes when the callbacks that the cancellation of {@link #later} runs have returned. */
    private CompletableFuture<?> cancelled = CompletableFuture.completedFuture(null);

    Attempt(TaskPerformer.Run run) {
      this.run = run;
      this.context = new LiveTaskContext(run, node.loopClock());
    }

    /** Runs the attempt on this thread, and completes with its outcome. */
    // Justification for the broad catch: whatever the handler throws is why the attempt failed.
    @SuppressWarnings("IllegalCatch")
    CompletionStage<TaskPerformer.Outcome> make() {
      if (isClosed || !begin()) {
        return CompletableFuture.completedFuture(new TaskPerformer.Outcome.Returned());
      }
      Envelope task = Envelope.open(run.body());
      HandlerCall call = owner.describe(run, task.headers());
      try {
        CompletionStage<Optional<?>> result =
            calls
                .tracing()
                .callAsync(
                    call,
                    () ->
                        Objects.requireNonNull(
                            handler.run(task.payload(), context), "it returned null"));
        goOn(result.toCompletableFuture());
        return result
            .thenApply(LiveWorker.this::done)
            .exceptionally(thrown -> failed(call, thrown))
            .thenCompose(this::afterCancellation);
      } catch (Throwable thrown) {
        return CompletableFuture.completedFuture(failed(call, thrown));
      } finally {
        end();
      }
    }

    /** Neither a revocation nor the stop of the node is a fault of the handler. */
    private TaskPerformer.Outcome failed(HandlerCall call, Throwable thrown) {
      boolean isOfStop =
          owner.isStopping() && (isRevoked() || ApiFailures.unfinished(thrown).isPresent());
      if (isOfStop || node.handlers().isInterrupted()) {
        return new TaskPerformer.Outcome.Returned();
      }
      if (!isRevoked() && !isExplained(ApiFailures.cause(thrown))) {
        node.handlers().failed("a task of queue '" + queue + "'", call.describe(), thrown);
      }
      return outcomeOf(thrown);
    }

    private synchronized boolean isRevoked() {
      return isRevoked;
    }

    private synchronized boolean begin() {
      if (!isRevoked) {
        thread = Thread.currentThread();
        context.start();
      }
      return !isRevoked;
    }

    private void goOn(CompletableFuture<?> result) {
      synchronized (this) {
        later = result;
      }
      cancelIfRevoked();
    }

    /** Cancels on a handler thread, because the stage runs the application's callbacks. */
    private void cancelIfRevoked() {
      CompletableFuture<Boolean> cancelling = new CompletableFuture<>();
      CompletableFuture<?> stage;
      synchronized (this) {
        stage = later;
        if (!isRevoked || stage.isDone() || !cancelled.isDone()) {
          return;
        }
        cancelled = cancelling;
      }
      var _ = cancelling.completeAsync(() -> abandon(stage), cancellations);
    }

    /** A stage of Kringle refuses a late cancellation, but must not keep the attempt's slot. */
    private static boolean abandon(CompletableFuture<?> stage) {
      return stage.cancel(true)
          || (stage instanceof KringleFuture
              && stage.completeExceptionally(new CancellationException()));
    }

    /** Keeps the slot while a callback blocks, which limits the number of such threads. */
    private synchronized CompletionStage<TaskPerformer.Outcome> afterCancellation(
        TaskPerformer.Outcome outcome) {
      return cancelled.handle((result, failure) -> outcome);
    }

    /** Prevents an interrupt from reaching the next call on this thread. */
    private synchronized void end() {
      thread = null;
      Thread.interrupted();
    }

    void interrupt() {
      synchronized (this) {
        isRevoked = true;
        context.end();
        if (thread != null) {
          thread.interrupt();
        }
      }
      cancelIfRevoked();
    }
  }

  /**
   * Fails the task for good if its result cannot be kept. A retry would repeat the handler's
   * effects, and most likely return the same.
   */
  private TaskPerformer.Outcome done(Optional<?> result) {
    if (result == null) {
      return unkept("it is null; return an empty Optional instead");
    }
    Optional<Bytes> bytes;
    try {
      bytes = result.map(node.payloadTypes()::writeForDisplay).map(Bytes::of);
    } catch (IllegalArgumentException unserializable) {
      return unkept(String.valueOf(unserializable.getMessage()));
    }
    int size = bytes.map(Bytes::size).orElse(0);
    return size <= KringleQueue.MAX_RESULT_BYTES
        ? new TaskPerformer.Outcome.Done(bytes)
        : unkept("it has " + size + " bytes, and the maximum is " + KringleQueue.MAX_RESULT_BYTES);
  }

  private TaskPerformer.Outcome unkept(String why) {
    String reason = "the handler has finished, but its result cannot be kept: " + why;
    LOG.warn("a task of queue '{}' is dead: {}", queue, reason);
    return new TaskPerformer.Outcome.Failed(reason, true, Optional.empty());
  }

  /** Returns whether the handler has decided on the retry, and its message says all there is. */
  private static boolean isExplained(Throwable cause) {
    return (cause instanceof NonRetryableException || cause instanceof RetryAfterException)
        && cause.getCause() == null;
  }

  private static TaskPerformer.Outcome outcomeOf(Throwable thrown) {
    Throwable cause = ApiFailures.cause(thrown);
    return ApiFailures.unfinished(thrown).filter(work -> !work.hasStarted()).isPresent()
        ? new TaskPerformer.Outcome.Returned()
        : new TaskPerformer.Outcome.Failed(
            isExplained(cause) ? String.valueOf(cause.getMessage()) : ApiFailures.reason(cause),
            cause instanceof NonRetryableException,
            cause instanceof RetryAfterException later
                ? Optional.of(later.delay())
                : Optional.empty(),
            ApiFailures.unfinished(thrown).isPresent());
  }
}
