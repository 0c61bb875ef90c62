package io.kringle.node.spi;

import io.kringle.common.Result;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.admission.Lane;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the future of an API call, and those derived from it, with the operation. It signals
 * that a thread is blocked on one of them, and decides the race between a {@link Cancellation} and
 * the operation's effect. A call and the stages that depend on it alone share one instance.
 * Thread-safe.
 *
 * <p>Invariant: no effect begins once {@link #STOPPED} is set.
 */
public class Demand {
  /** An operation or a function is still to begin, and asks {@link #beginEffect} before it does. */
  static final int GUARDED = 1;

  /** The call has no effect when it begins, and asks {@link #beginEffect} itself. */
  private static final int DEFERRED = 2;

  /** Something has begun that may have an effect. */
  static final int EFFECT = 4;

  /** A result that must be closed has arrived, and is on its way to the application. */
  static final int HELD = 8;

  static final int STOPPED = 16;

  /** Bounds the work of {@link #mayHaveEffect}, which can run on an event loop. */
  private static final int MAX_DEPTH = 16;

  private static final AtomicIntegerFieldUpdater<Demand> STATE =
      AtomicIntegerFieldUpdater.newUpdater(Demand.class, "state");

  private volatile int state;
  private volatile boolean isRaised;
  private volatile @Nullable Runnable listener;
  private volatile @Nullable Runnable onCancel;

  /** Whether neither this stage nor those that it waits for leave an effect behind. */
  private volatile boolean isHarmless;

  /** The demand of the stage that this one waits for. */
  private volatile @Nullable Demand next;

  /** Creates the demand of a stage that does nothing by itself. */
  public Demand() {}

  Demand(int state) {
    this.state = state;
  }

  /** Returns the demand of a call that can be cancelled until it begins. */
  public static Demand ofCall() {
    return new Demand(GUARDED);
  }

  /** Returns the demand of an operation that can be cancelled until its {@link #beginEffect}. */
  public static Demand deferred() {
    return new Demand(GUARDED | DEFERRED);
  }

  /** Returns the demand of a call that runs whatever its caller does. */
  static Demand unstoppable() {
    return new Demand(EFFECT);
  }

  /** Signals the demand here and in all stages that this one waits for. */
  public final void raise() {
    for (Demand each = this; each != null && !each.isRaised; each = each.next) {
      each.isRaised = true;
      Runnable action = each.listener;
      if (action != null) {
        action.run();
      }
    }
  }

  /** Returns whether a thread waits, or has waited. */
  public final boolean isRaised() {
    return isRaised;
  }

  /** Returns whether the operation may take effect. If so, it can no longer be cancelled. */
  public final boolean beginEffect() {
    return setUnlessStopped(EFFECT);
  }

  /** Makes the operation cancellable again, because its attempt is known to have had no effect. */
  public final void retractEffect() {
    STATE.updateAndGet(this, seen -> seen & ~EFFECT);
  }

  /** Returns whether the caller has left, so that {@link #beginEffect} would refuse. */
  public final boolean isStopped() {
    return (state & STOPPED) != 0;
  }

  /** Returns whether a result that must be closed may be passed on to the application. */
  final boolean hold() {
    return setUnlessStopped(HELD);
  }

  private boolean setUnlessStopped(int flag) {
    for (int seen = state; (seen & STOPPED) == 0; seen = state) {
      if (STATE.compareAndSet(this, seen, seen | flag)) {
        return true;
      }
    }
    return false;
  }

  /** Returns an operation that waits for its window, and does not begin once it is cancelled. */
  final <T> BiConsumer<ProtocolStack, Consumer<Result<T>>> pace(
      Lane lane, BiConsumer<ProtocolStack, Consumer<Result<T>>> operation) {
    return (stack, done) -> {
      if (isStopped() || lane.name().isEmpty()) {
        begin(operation, stack, done);
      } else {
        stack.windows().enter(lane, this::isStopped, ended -> begin(operation, stack, ended), done);
      }
    };
  }

  private <T> void begin(
      BiConsumer<ProtocolStack, Consumer<Result<T>>> operation,
      ProtocolStack stack,
      Consumer<Result<T>> done) {
    if ((state & DEFERRED) == 0 ? beginEffect() : !isStopped()) {
      operation.accept(stack, done);
    } else {
      done.accept(Result.failed(CallWindows.CANCELLED));
    }
  }

  final int state() {
    return state;
  }

  final void setState(int newState) {
    state = newState;
  }

  /** Stops the operation, unless its state has changed since it was seen. */
  final boolean stopIfStill(int seen) {
    return STATE.compareAndSet(this, seen, seen | STOPPED);
  }

  /** Keeps the operation from beginning any further effect. */
  final void stop() {
    STATE.updateAndGet(this, seen -> seen | STOPPED);
  }

  /** Records an effect that nothing can stop. */
  final void addEffect() {
    STATE.updateAndGet(this, seen -> seen | EFFECT);
  }

  /** Returns whether this is the demand of an operation, and not that of a derived stage. */
  boolean isOperation() {
    return (state & GUARDED) != 0;
  }

  final void setHarmless() {
    isHarmless = true;
  }

  final boolean isHarmless() {
    return isHarmless;
  }

  /** Returns false only if this stage and all before it have had no effect, and never will. */
  final boolean mayHaveEffect() {
    return mayHaveEffect(this, MAX_DEPTH);
  }

  private static boolean mayHaveEffect(@Nullable Demand demand, int depth) {
    if (demand == null || demand.isHarmless) {
      return false;
    }
    // The links come first, because a stage takes over their effects before it drops them.
    Demand first = demand.next;
    Demand second = demand.other();
    int seen = demand.state;
    return depth == 0
        || (seen & (EFFECT | HELD)) != 0
        || (seen & (GUARDED | STOPPED)) == GUARDED
        || mayHaveEffect(first, depth - 1)
        || mayHaveEffect(second, depth - 1);
  }

  final void whenCancelled(Runnable action) {
    onCancel = action;
  }

  /** Tells an operation that can end early that its caller no longer wants the result. */
  final void signalCancel() {
    Runnable action = onCancel;
    if (action != null) {
      onCancel = null;
      action.run();
    }
  }

  final @Nullable Demand next() {
    return next;
  }

  /** Returns the demand of the second stage that this one waits for. */
  @Nullable Demand other() {
    return null;
  }

  /** Passes the demand on to another stage, now or when it is raised. */
  final void passTo(@Nullable Demand awaited) {
    next = awaited;
    if (isRaised && awaited != null) {
      awaited.raise();
    }
  }

  /** Sets the only listener. It runs at least once if the demand is raised, and must not block. */
  public final void whenRaised(Runnable action) {
    listener = action;
    if (isRaised) {
      action.run();
    }
  }
}
