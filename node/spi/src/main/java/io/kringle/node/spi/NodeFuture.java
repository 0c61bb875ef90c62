package io.kringle.node.spi;

import io.kringle.DurationText;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future behind an {@link ApiFuture}, whose callbacks run on the completing thread. It refuses
 * to block a thread that its completion may depend on, and so do all stages derived from it.
 * Reading a completed stage with {@code join} or {@code get} does not block, and is allowed on
 * every thread.
 *
 * <p>If the result must be closed, create the future with {@link #own}. {@link #cancel} succeeds
 * only if a {@link Cancellation} does.
 */
public final class NodeFuture<T> extends JoiningFuture<T> implements KringleFuture<T> {
  final Waiter waiter;

  /** Replaced only before the method that derives this stage returns it. */
  Demand demand;

  /** Null unless this stage may depend on a result that must be closed. */
  private volatile @Nullable Ownership ownership;

  /** The future whose outcome this one repeats, or else this future. */
  private NodeFuture<T> original = this;

  /** Creates an incomplete future. */
  public NodeFuture(Waiter waiter) {
    this(waiter, new Demand());
  }

  NodeFuture(Waiter waiter, Demand demand) {
    this.waiter = waiter;
    this.demand = demand;
  }

  /** Completes this future with the outcome of a stage, and returns it. */
  public NodeFuture<T> follow(CompletionStage<T> stage) {
    return follow(stage, this::settle);
  }

  /** Like {@link #follow}, for the stage of an operation that reports to this future's demand. */
  NodeFuture<T> followGuarded(CompletionStage<T> stage) {
    observe(stage, this::settle);
    return this;
  }

  /** Like {@link #follow}, and fails with the operation's own exception instead of a wrapper. */
  NodeFuture<T> followUnwrapped(CompletionStage<T> stage) {
    return follow(stage, (value, failure) -> settle(value, bare(failure)));
  }

  /** Removes the JDK's wrapper from a {@link KringleException}. */
  static Throwable bare(Throwable failure) {
    return failure instanceof CompletionException
            && failure.getCause() instanceof KringleException own
        ? own
        : failure;
  }

  private NodeFuture<T> follow(CompletionStage<T> stage, BiConsumer<T, Throwable> observer) {
    CompletionStage<T> source = ForwardingStage.unwrap(stage);
    ownership = ownershipOf(source);
    addReaders(source, 1);
    passDemand(source);
    observe(source, observer);
    return this;
  }

  /**
   * Like {@link #follow}, for a result that must be closed. The caller leaves if its wait for this
   * future or a derived stage is interrupted or times out, or if it cancels or completes one of
   * them. Neither action may block. A stage of another class must leave no effect behind once they
   * have run.
   *
   * @param release closes a result that arrives after the caller has left
   * @param withdraw ends the operation early, if the caller leaves before the result arrives
   */
  public NodeFuture<T> own(
      CompletionStage<T> stage, Consumer<? super T> release, Runnable withdraw) {
    CompletionStage<T> source = ForwardingStage.unwrap(stage);
    Ownership.Resource<T> resource = new Ownership.Resource<>(this, release);
    AtomicBoolean hasArrived = new AtomicBoolean();
    observe(
        this,
        (value, failure) -> {
          if (!hasArrived.get()) {
            withdraw.run();
          }
        });
    ownership = resource;
    if (source instanceof NodeFuture) {
      passDemand(source);
    }
    observe(
        source,
        (value, failure) -> {
          hasArrived.set(true);
          resource.arrived(value);
          if (failure == null && !demand.hold()) {
            resource.withdraw();
          }
          settle(value, failure);
        });
    return this;
  }

  /** Returns a twin of this future that a callback thread completes. */
  NodeFuture<T> relay(Completer callbacks) {
    NodeFuture<T> relay = twin();
    observe(
        this,
        (value, failure) -> callbacks.complete(() -> relay.settle(value, failure), relay.demand));
    return relay;
  }

  /**
   * Returns a future that stands for this one, and that the caller must {@link #settle} with its
   * outcome. Cancelling or completing the twin earlier does the same to this future.
   */
  NodeFuture<T> twin() {
    NodeFuture<T> twin = new NodeFuture<>(waiter);
    twin.original = this;
    twin.ownership = ownership;
    twin.passDemand(this);
    observe(twin, this::endEarly);
    return twin;
  }

  private void endEarly(T value, @Nullable Throwable failure) {
    if (isDone()) {
      return;
    }
    if (failure == null) {
      complete(value);
    } else {
      completeExceptionally(failure);
    }
  }

  @Override
  public KringleFuture<T> onLoop() {
    return this;
  }

  /** Returns the future through which the callbacks of this one depend on another stage. */
  private static <U> CompletionStage<U> dependency(CompletionStage<U> stage) {
    return stage instanceof ForwardingStage<U> ? stage.toCompletableFuture() : stage;
  }

  private void passDemand(CompletionStage<?> awaited) {
    if (passDemand(demand, awaited, true)) {
      demand.addEffect();
    }
  }

  /**
   * Passes a demand on to a stage, and returns whether that may have an effect which the demand
   * cannot reach. A stage of another class can stand for any operation.
   *
   * @param isOwn whether the stage is Kringle's, and so is a mere value if it is complete
   */
  static boolean passDemand(Demand from, CompletionStage<?> awaited, boolean isOwn) {
    if (!(awaited instanceof NodeFuture<?> future)) {
      return !(isOwn && awaited instanceof CompletableFuture<?> value && value.isDone());
    }
    if (future.isDone()) {
      return future.demand.mayHaveEffect();
    }
    from.passTo(future.demand);
    return false;
  }

  void settle(T value, @Nullable Throwable failure) {
    if (failure != null) {
      super.completeExceptionally(failure);
    } else if (!super.complete(value)) {
      leave().forEach(resource -> resource.discard(value));
    }
  }

  static <T> void observe(CompletionStage<T> stage, BiConsumer<T, Throwable> observer) {
    var _ =
        stage instanceof NodeFuture<T> own ? own.observed(observer) : stage.whenComplete(observer);
  }

  private CompletionStage<T> observed(BiConsumer<T, Throwable> observer) {
    CompletionStage<T> stage = super.whenComplete(observer);
    // The JDK has derived a stage, but an observer keeps the result from the application.
    addReaders(this, -1);
    return stage;
  }

  /** Returns the resource of an operation's own future; nothing for a derived stage. */
  private static Optional<Ownership.Resource<?>> resourceOf(CompletionStage<?> stage) {
    return stage instanceof NodeFuture<?> future
            && future.ownership instanceof Ownership.Resource<?> resource
            && resource.isResultOf(future.original)
        ? Optional.of(resource)
        : Optional.empty();
  }

  private static void addReaders(CompletionStage<?> stage, int count) {
    resourceOf(stage).ifPresent(resource -> resource.addReaders(count));
  }

  private static @Nullable Ownership ownershipOf(CompletionStage<?> stage) {
    return stage instanceof NodeFuture<?> future ? future.ownership : null;
  }

  private List<Ownership.Resource<?>> leave() {
    Ownership owned = ownership;
    return owned == null ? List.of() : owned.leave();
  }

  /** Withdraws the operations that this stage waits for, if the caller has just completed it. */
  private boolean withdrawIf(boolean hasLeft) {
    if (hasLeft) {
      leave().forEach(Ownership.Resource::withdraw);
    }
    return hasLeft;
  }

  /** Ends a wait without a result. Returns false if the caller must take the result after all. */
  private boolean abandon() {
    List<Ownership.Resource<?>> resources = leave();
    boolean isWithdrawn = false;
    for (Ownership.Resource<?> resource : resources) {
      isWithdrawn |= resource.withdraw();
    }
    if (!resources.isEmpty()) {
      if (!isWithdrawn && isDone()) {
        return false;
      }
      // A resource may be on its way through the stages before this one.
      observe(this, (value, failure) -> resources.forEach(resource -> resource.discard(value)));
    }
    return true;
  }

  @Override
  public boolean complete(T value) {
    return withdrawIf(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    // A TimeoutException comes from orTimeout.
    if (failure instanceof TimeoutException && !isDone()) {
      Cancellation cancellation = new Cancellation(demand);
      cancellation.stopCalls();
      cancellation.signal();
    }
    return withdrawIf(super.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    if (isDone()) {
      return isCancelled();
    }
    Cancellation cancellation = new Cancellation(demand);
    boolean closesResult = resourceOf(this).isPresent();
    boolean isCancelled = cancellation.tryStop(closesResult) && super.cancel(mayInterruptIfRunning);
    // Even if it is too late, no wait and no result that must be closed may be left behind.
    if (!isCancelled && closesResult) {
      super.completeExceptionally(Ownership.Resource.withdrawn());
    }
    cancellation.signal();
    leave().forEach(Ownership.Resource::withdraw);
    return isCancelled;
  }

  @Override
  public T await() {
    waiter.checkMayBlock();
    try {
      return get();
    } catch (InterruptedException interrupt) {
      throw interrupted(interrupt);
    } catch (ExecutionException failed) {
      throw unwrap(failed);
    }
  }

  @Override
  public T await(Duration timeout) {
    waiter.checkMayBlock();
    try {
      return get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupt) {
      throw interrupted(interrupt);
    } catch (ExecutionException failed) {
      throw unwrap(failed);
    } catch (TimeoutException expired) {
      throw new KringleException(
          KringleException.Kind.TIMEOUT,
          "no result within " + DurationText.of(timeout) + fate(),
          expired);
    }
  }

  private KringleException interrupted(InterruptedException interrupt) {
    Thread.currentThread().interrupt();
    return new KringleException(
        KringleException.Kind.OUTCOME_UNKNOWN,
        "interrupted while waiting for a result" + fate(),
        interrupt);
  }

  /** A derived stage can also fail with an exception of the application, which keeps its stack. */
  private static RuntimeException unwrap(ExecutionException failed) {
    Throwable cause = failed.getCause();
    if (cause instanceof KringleException known) {
      return known.withCurrentStack();
    }
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
  }

  @Override
  public T getNow(T valueIfAbsent) {
    addReaders(this, 1);
    return super.getNow(valueIfAbsent);
  }

  @Override
  public T join() {
    boolean interrupted = false;
    while (true) {
      try {
        beforeWaiting(Waiter.FOREVER);
        break;
      } catch (InterruptedException interrupt) {
        // An interrupt does not end a join, in virtual time either.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    try {
      beforeWaiting(Waiter.FOREVER);
      return super.get();
    } catch (InterruptedException interrupt) {
      return resultDespite(interrupt);
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return super.get(beforeWaiting(unit.toNanos(timeout)), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupt) {
      return resultDespite(interrupt);
    } catch (TimeoutException expired) {
      if (abandon()) {
        throw expired;
      }
      return super.get();
    }
  }

  private T resultDespite(InterruptedException interrupt)
      throws InterruptedException, ExecutionException {
    if (abandon()) {
      throw interrupt;
    }
    Thread.currentThread().interrupt();
    return super.get();
  }

  /** Returns the real time in nanoseconds for which the thread may block. */
  private long beforeWaiting(long timeoutNanos) throws InterruptedException {
    addReaders(this, 1);
    if (isDone()) {
      return 0;
    }
    waiter.checkMayBlock();
    demand.raise();
    return waiter.waitInVirtualTime(this, timeoutNanos);
  }

  /**
   * Returns the end of a message about an abandoned wait, which tells the fate of the operation.
   */
  private String fate() {
    return ownership instanceof Ownership.Resource<?> ? "" : "; the operation continues";
  }

  @Override
  public <U> NodeFuture<U> newIncompleteFuture() {
    addReaders(this, 1);
    NodeFuture<U> derived = new NodeFuture<>(waiter, demand);
    derived.ownership = ownership;
    return derived;
  }

  /** The JDK's minimal stage would lose the check in its {@code toCompletableFuture}. */
  @Override
  public CompletionStage<T> minimalCompletionStage() {
    return copy();
  }

  /**
   * Returns a derived stage to the caller. The JDK skips the function of a cancelled stage and
   * drops its result, so a stage that may receive a resource is hidden behind another one.
   */
  private <U> NodeFuture<U> derived(CompletableFuture<U> stage) {
    // The cast holds because the JDK creates each derived stage with newIncompleteFuture.
    NodeFuture<U> derived = (NodeFuture<U>) stage;
    return ownership instanceof Ownership.Resource<?> ? derived.hidden() : derived;
  }

  private NodeFuture<T> hidden() {
    return new NodeFuture<T>(waiter).follow(this);
  }

  /** Returns an executor that gives up this future's resource if it rejects a task. */
  private Executor guarded(Executor executor) {
    Objects.requireNonNull(executor, "the executor is null");
    return resourceOf(this).map(resource -> resource.guard(executor)).orElse(executor);
  }

  /** Derives a stage from two, whose function is skipped if one fails or the executor is full. */
  private <U, V> NodeFuture<V> combined(
      CompletionStage<? extends U> with,
      BiFunction<? super T, ? super U, ? extends V> function,
      Function<BiFunction<T, U, V>, CompletableFuture<V>> combine) {
    Objects.requireNonNull(function, "the function is null");
    CompletionStage<? extends U> other = dependency(with);
    AtomicBoolean isCalled = new AtomicBoolean();
    addReaders(other, 1);
    NodeFuture<V> stage =
        (NodeFuture<V>)
            combine.apply((first, second) -> {
              isCalled.set(true);
              return function.apply(first, second);
            });
    stage.waitForBoth(demand, other);
    Ownership otherOwnership = ownershipOf(other);
    if (ownership == null && otherOwnership == null) {
      return stage;
    }
    Ownership.Composed both = new Ownership.Composed(ownership, otherOwnership);
    stage.ownership = both;
    observe(
        stage,
        (value, failure) -> {
          both.prune();
          if (!isCalled.get()) {
            resourceOf(this).ifPresent(Ownership.Resource::missed);
            resourceOf(other).ifPresent(Ownership.Resource::missed);
          }
        });
    return ownership instanceof Ownership.Resource<?>
            || otherOwnership instanceof Ownership.Resource<?>
        ? stage.hidden()
        : stage;
  }

  @Override
  <U> CompletableFuture<U> joined(CompletableFuture<U> stage, CompletionStage<?> other) {
    // If only the other stage is complete, the JDK derives from that one.
    NodeFuture<U> own =
        stage instanceof NodeFuture<U> known ? known : new NodeFuture<U>(waiter).follow(stage);
    own.waitForBoth(demand, other);
    return own;
  }

  private void waitForBoth(Demand first, CompletionStage<?> second) {
    Junction junction =
        new Junction(
            first,
            ForwardingStage.unwrap(second) instanceof NodeFuture<?> known ? known.demand : null);
    demand = junction;
    observe(this, (value, failure) -> junction.prune());
  }

  /** Like {@link #thenCompose}, for the rest of an operation of the API. */
  <U> NodeFuture<U> continued(Function<? super T, ? extends CompletionStage<U>> rest) {
    return this.<T, U>composed(rest, true, super::thenCompose);
  }

  /** Returns the stage through which a composed stage depends on the result of its function. */
  static <U> CompletionStage<U> continueWith(CompletionStage<U> result, Ownership.Composed both) {
    CompletionStage<U> next = dependency(result);
    addReaders(next, 1);
    both.continueWith(ownershipOf(next));
    return next;
  }

  /** Derives a stage that also waits for the stage that a function returns. */
  private <A, U> NodeFuture<U> composed(
      Function<? super A, ? extends CompletionStage<U>> function,
      boolean isOwn,
      Function<Function<A, CompletionStage<U>>, CompletableFuture<U>> compose) {
    Objects.requireNonNull(function, "the function is null");
    Ownership.Composed both = new Ownership.Composed(ownership, null);
    Composition<A, U> composition = new Composition<>(demand, function, both, isOwn);
    NodeFuture<U> stage = (NodeFuture<U>) compose.apply(composition);
    stage.demand = composition;
    stage.ownership = both;
    return derived(stage);
  }

  @Override
  public NodeFuture<T> copy() {
    return derived(super.copy());
  }

  @Override
  public <U> NodeFuture<U> thenApply(Function<? super T, ? extends U> function) {
    return derived(super.<U>thenApply(function));
  }

  @Override
  public <U> NodeFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> function) {
    return this.<T, U>composed(function, false, super::thenCompose);
  }

  @Override
  public NodeFuture<Void> thenAccept(Consumer<? super T> action) {
    return derived(super.thenAccept(action));
  }

  @Override
  public NodeFuture<Void> thenRun(Runnable action) {
    return derived(super.thenRun(action));
  }

  @Override
  public <U, V> NodeFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> function) {
    return this.<U, V>combined(other, function, both -> super.thenCombine(other, both));
  }

  @Override
  public <U, V> NodeFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other,
      BiFunction<? super T, ? super U, ? extends V> function,
      Executor executor) {
    return this.<U, V>combined(
        other, function, both -> super.thenCombineAsync(other, both, executor));
  }

  @Override
  public <U> NodeFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
    return derived(super.<U>handle(function));
  }

  @Override
  public NodeFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    return derived(super.whenComplete(action));
  }

  @Override
  public NodeFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
    return derived(super.exceptionally(function));
  }

  @Override
  public NodeFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return this.<Throwable, T>composed(function, false, super::exceptionallyCompose);
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> function, Executor executor) {
    return this.<Throwable, T>composed(
        function, false, linked -> super.exceptionallyComposeAsync(linked, executor));
  }

  @Override
  public <U> NodeFuture<U> thenApplyAsync(
      Function<? super T, ? extends U> function, Executor executor) {
    return derived(super.<U>thenApplyAsync(function, guarded(executor)));
  }

  @Override
  public NodeFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
    return derived(super.thenAcceptAsync(action, guarded(executor)));
  }

  @Override
  public <U> NodeFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> function, Executor executor) {
    return this.<T, U>composed(
        function, false, linked -> super.thenComposeAsync(linked, guarded(executor)));
  }

  @Override
  public <U> NodeFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> function, Executor executor) {
    return derived(super.<U>handleAsync(function, guarded(executor)));
  }

  @Override
  public NodeFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> action, Executor executor) {
    return derived(super.whenCompleteAsync(action, guarded(executor)));
  }

  // The JDK implements each of the following variants separately, which would bypass the overrides
  // above. So each calls its general form.

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function) {
    return thenApplyAsync(function, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action) {
    return thenAcceptAsync(action, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> function) {
    return thenComposeAsync(function, defaultExecutor());
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return exceptionallyComposeAsync(function, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> function) {
    return handleAsync(function, defaultExecutor());
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
    return whenCompleteAsync(action, defaultExecutor());
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> function) {
    return thenCombineAsync(other, function, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBoth(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return thenCombine(other, withoutResult(action));
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return thenAcceptBothAsync(other, action, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other,
      BiConsumer<? super T, ? super U> action,
      Executor executor) {
    return thenCombineAsync(other, withoutResult(action), executor);
  }

  private static <A, B> BiFunction<A, B, @Nullable Void> withoutResult(BiConsumer<A, B> action) {
    Objects.requireNonNull(action, "the action is null");
    return (first, second) -> {
      action.accept(first, second);
      return null;
    };
  }
}
