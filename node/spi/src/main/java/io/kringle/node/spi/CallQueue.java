package io.kringle.node.spi;

import io.kringle.KringleException;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import java.util.ArrayList;
import java.util.List;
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
import org.jspecify.annotations.Nullable;

/**
 * Brings calls from any thread into the node's event loop, and their answers back. Calls wait in a
 * queue, and a whole batch enters the node in one step. While the node starts again, they wait for
 * the next instance.
 *
 * <p>Each call completes exactly once: with the node's answer, or with a failure if the node breaks
 * or is closed first. The number of calls is bounded; one more fails at once.
 */
public final class CallQueue {
  private static final int BATCH = 256;

  /** How many calls there may be beyond the limit, for those that ask for the node's health. */
  private static final int RESERVE = 64;

  private final int limit;
  private final Executor loop;
  private final Executor callbacks;
  private final Runnable checkMayBlock;
  private final LongSupplier nanos;
  private final OperationTimes times;
  private final AtomicInteger waiting = new AtomicInteger();
  private final Queue<Entrant> arriving = new ConcurrentLinkedQueue<>();

  /**
   * The instance to which a step was sent that takes the waiting calls in; null if there is none.
   * If that instance ends first, the step never runs. So the next instance gets a step of its own.
   */
  private final AtomicReference<@Nullable Mailbox> expected = new AtomicReference<>();

  /**
   * Calls that the node has and has not answered. Used on the event loop only; each call knows its
   * index.
   */
  private final List<Call<?>> entered = new ArrayList<>();

  /** Calls of the application's setup. They wait here until the node has joined its ring. */
  private final Queue<Entrant> deferred = new ConcurrentLinkedQueue<>();

  /** The thread that runs the setup; null before and after. */
  private volatile @Nullable Thread deferring;

  private volatile @Nullable Mailbox node;
  private volatile boolean closed;

  /**
   * Makes a queue for a node that has not started.
   *
   * @param limit how many calls may be without an answer
   * @param loop runs tasks that must not run at the same time as a step of the node
   * @param callbacks completes the stages
   * @param checkMayBlock throws on a thread that must not wait for a stage
   * @param nanos the time
   * @param times takes the duration of each operation
   */
  public CallQueue(
      int limit,
      Executor loop,
      Executor callbacks,
      Runnable checkMayBlock,
      LongSupplier nanos,
      OperationTimes times) {
    this.limit = limit;
    this.loop = loop;
    this.callbacks = callbacks;
    this.checkMayBlock = checkMayBlock;
    this.nanos = nanos;
    this.times = times;
  }

  /** Sends calls to an instance of the node from now on. */
  public void connect(Mailbox mailbox) {
    node = mailbox;
    mailbox.tell(new Entering());
  }

  /** The step in which calls enter the node. */
  private final class Entering implements Step {
    @Override
    public void run(ProtocolStack stack) {
      enter(stack);
    }

    @Override
    public String what() {
      return "calls of the Java API";
    }
  }

  /** Returns an incomplete stage for a method of the Java API. */
  <T> NodeFuture<T> newFuture() {
    return new NodeFuture<>(this::checkMayBlock);
  }

  /** Throws {@link IllegalStateException} if the current thread must not wait for a stage. */
  public void checkMayBlock() {
    if (Thread.currentThread() == deferring) {
      throw new IllegalStateException(
          "cannot wait in beforeJoin, because the node joins its ring only after that has"
              + " returned");
    }
    checkMayBlock.run();
  }

  /** Runs the application's setup, and holds its calls back until {@link #releaseDeferred}. */
  public void defer(Runnable setup) {
    deferring = Thread.currentThread();
    try {
      setup.run();
    } finally {
      deferring = null;
    }
  }

  /** Lets the calls of the setup enter the node, in their order. */
  public void releaseDeferred() {
    for (Entrant next = deferred.poll(); next != null; next = deferred.poll()) {
      submit(next);
    }
  }

  private void submit(Entrant call) {
    arriving.add(call);
    expect();
    if (closed) {
      failArriving();
    }
  }

  /** Returns a stage for a method of the Java API, with the outcome of another stage. */
  public <T> CompletionStage<T> expose(CompletionStage<T> source) {
    return this.<T>newFuture().follow(source);
  }

  /** Asks the node, which answers by a callback. */
  public <T> CompletionStage<T> ask(BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return ask(request, limit, ApiFailures::of);
  }

  /**
   * Asks the node, and measures how long the answer takes.
   *
   * @param operation the name of the operation in the metrics
   */
  public <T> CompletionStage<T> ask(
      String operation, BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    return ask(operation, ApiFailures::of, request);
  }

  /** Asks and measures likewise; {@code exception} makes what the stage fails with. */
  public <T> CompletionStage<T> ask(
      String operation,
      Function<Failure, KringleException> exception,
      BiConsumer<ProtocolStack, Consumer<Result<T>>> request) {
    long begun = nanos.getAsLong();
    return ask(
        (stack, done) ->
            request.accept(
                stack,
                result -> {
                  times.over(operation, result, nanos.getAsLong() - begun);
                  done.accept(result);
                }),
        limit,
        exception);
  }

  private <T> CompletionStage<T> ask(
      BiConsumer<ProtocolStack, Consumer<Result<T>>> request,
      int max,
      Function<Failure, KringleException> exception) {
    Call<T> call = new Call<>(request, exception);
    if (waiting.incrementAndGet() > max) {
      call.fail(KringleException.Kind.OVERLOADED, max + " calls are waiting for an answer already");
      return call.future;
    }
    if (Thread.currentThread() == deferring) {
      deferred.add(call);
    } else {
      submit(call);
    }
    return call.future;
  }

  /** Reads from the node. */
  public <T> CompletionStage<T> read(Function<ProtocolStack, T> request) {
    return ask((stack, done) -> done.accept(Result.ok(request.apply(stack))));
  }

  /** Reads from the node for its health or metrics, also when the limit is reached. */
  public <T> CompletionStage<T> probe(Function<ProtocolStack, T> request) {
    return ask(
        (stack, done) -> done.accept(Result.ok(request.apply(stack))),
        limit + RESERVE,
        ApiFailures::of);
  }

  /**
   * Takes in a batch of the waiting calls. More go into another step, so that other steps get a
   * turn.
   */
  private void enter(ProtocolStack stack) {
    expected.set(null);
    for (int i = 0; i < BATCH; i++) {
      Entrant next = arriving.poll();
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

  /** Runs a task in a step of the node, unless the node has another stack by then. */
  public void enter(ProtocolStack asked, Runnable task) {
    arriving.add(new Task(asked, task));
    expect();
  }

  private void expect() {
    Mailbox target = node;
    if (target != null && expected.get() != target && expected.getAndSet(target) != target) {
      target.tell(new Entering());
    }
  }

  /** Returns the number of calls without an answer. */
  public int waiting() {
    return waiting.get();
  }

  /**
   * Fails the calls that the node has not answered, as its stack is gone. Further calls wait for
   * the next one.
   */
  public void disconnect() {
    node = null;
    loop.execute(
        () ->
            failEntered(
                KringleException.Kind.OUTCOME_UNKNOWN, "the node broke down and starts again"));
  }

  /** Fails all calls that wait, and all that follow. */
  public void close() {
    closed = true;
    releaseDeferred();
    failArriving();
    loop.execute(() -> failEntered(KringleException.Kind.CLOSED, "the node was closed meanwhile"));
  }

  private void failArriving() {
    for (Entrant next = arriving.poll(); next != null; next = arriving.poll()) {
      next.refuse();
    }
  }

  private void failEntered(KringleException.Kind kind, String message) {
    while (!entered.isEmpty()) {
      Call<?> call = entered.get(entered.size() - 1);
      call.leave();
      call.fail(kind, message);
    }
  }

  /** Something that waits to enter the node. */
  private interface Entrant {
    void enter(ProtocolStack stack);

    void refuse();
  }

  /** The answer of a handler, for the stack that has asked it. */
  private record Task(ProtocolStack asked, Runnable task) implements Entrant {
    @Override
    public void enter(ProtocolStack stack) {
      if (stack == asked) {
        task.run();
      }
    }

    @Override
    public void refuse() {
      // No stack waits for this answer any more.
    }
  }

  /** A call: first in the queue, then in the node, then complete. */
  private final class Call<T> implements Entrant {
    private static final int OVER = -1;

    private final BiConsumer<ProtocolStack, Consumer<Result<T>>> request;
    private final Function<Failure, KringleException> exception;
    private final CompletableFuture<T> future = newFuture();

    /** The place in {@code entered}. */
    private int index = OVER;

    Call(
        BiConsumer<ProtocolStack, Consumer<Result<T>>> request,
        Function<Failure, KringleException> exception) {
      this.request = request;
      this.exception = exception;
    }

    @Override
    public void enter(ProtocolStack stack) {
      index = entered.size();
      entered.add(this);
      request.accept(stack, this::answer);
    }

    @Override
    public void refuse() {
      fail(KringleException.Kind.CLOSED, "the node is closed");
    }

    /** Removes this call from {@code entered}; the last one takes its place. */
    void leave() {
      Call<?> last = entered.remove(entered.size() - 1);
      if (last != this) {
        entered.set(index, last);
        last.index = index;
      }
      index = OVER;
    }

    /** An answer that comes after the call has failed is ignored. */
    private void answer(Result<T> result) {
      if (index != OVER) {
        leave();
        waiting.decrementAndGet();
        callbacks.execute(() -> complete(result));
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
      callbacks.execute(() -> future.completeExceptionally(new KringleException(kind, message)));
    }
  }
}
