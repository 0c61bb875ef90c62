package io.kringle.node;

import io.kringle.Registration;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the application's listeners when a node's state, such as its member list, changes. Each
 * listener first receives the current state. Updates that wait for a slow listener are merged, so
 * they take bounded memory and the listener always ends up with the latest state.
 *
 * @param <U> an update of the state
 * @param <C> a change, as a listener receives it
 */
final class ChangeListeners<U, C> {

  static final int MAX_LISTENERS = 256;

  /** The updates that one listener has not received yet. Called under a lock. */
  interface Backlog<U, C> {
    void add(U update);

    Optional<C> poll();
  }

  private final String name;
  private final CallQueue calls;
  private final Handlers handlers;
  private final Supplier<Backlog<U, C>> backlogs;
  private final Supplier<List<U>> current;
  private final BiConsumer<ProtocolStack, Boolean> demand;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private volatile @Nullable ProtocolStack stack;

  /**
   * Creates an empty set.
   *
   * @param name such as "arc listener"; appears in logs and errors
   * @param current returns the updates that lead from nothing to the current state, in a step
   * @param demand learns whether there are listeners, in a step: after a change of them, and for
   *     each new instance of the node
   */
  ChangeListeners(
      String name,
      NodeContext context,
      Supplier<Backlog<U, C>> backlogs,
      Supplier<List<U>> current,
      BiConsumer<ProtocolStack, Boolean> demand) {
    this.name = name;
    this.calls = context.calls();
    this.handlers = context.handlers();
    this.backlogs = backlogs;
    this.current = current;
    this.demand = demand;
  }

  /** Adds a listener. Thread-safe. */
  Registration add(Consumer<C> handler) {
    Listener listener = new Listener(Objects.requireNonNull(handler, "the listener is null"));
    synchronized (this) {
      if (listeners.size() == MAX_LISTENERS) {
        throw new IllegalStateException(
            "this node has %d %ss, which is the maximum: close those that are no longer needed"
                .formatted(MAX_LISTENERS, name));
      }
      listeners.add(listener);
    }
    scheduleUpdate();
    return () -> {
      if (listeners.remove(listener)) {
        scheduleUpdate();
      }
    };
  }

  /** If the stack is missing or gets replaced, {@link #attach} sees the listeners instead. */
  private void scheduleUpdate() {
    ProtocolStack present = stack;
    if (present != null) {
      calls.enter(present, () -> update(present));
    }
  }

  /** Connects to a new instance of the node. Called in a step. */
  void attach(ProtocolStack started) {
    stack = started;
    update(started);
  }

  private void update(ProtocolStack present) {
    for (Listener listener : listeners) {
      if (!listener.started) {
        listener.started = true;
        current.get().forEach(listener::offer);
      }
    }
    demand.accept(present, !listeners.isEmpty());
  }

  /** Passes an update to all listeners. Called in a step. */
  void publish(U update) {
    for (Listener listener : listeners) {
      if (listener.started) {
        listener.offer(update);
      }
    }
  }

  private final class Listener {
    private final Consumer<C> handler;
    private final Executor lane = handlers.inOrder(name);
    private final Backlog<U, C> backlog = backlogs.get();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Whether the listener was offered the current state. Event loop only. */
    private boolean started;

    Listener(Consumer<C> handler) {
      this.handler = handler;
    }

    void offer(U update) {
      synchronized (this) {
        backlog.add(update);
      }
      if (!scheduled.getAndSet(true)) {
        lane.execute(this::deliver);
      }
    }

    private synchronized Optional<C> poll() {
      return listeners.contains(this) ? backlog.poll() : Optional.empty();
    }

    // Justification for the broad catch: a failed call must not hold back the later changes.
    @SuppressWarnings("IllegalCatch")
    private void deliver() {
      scheduled.set(false);
      for (Optional<C> change = poll(); change.isPresent(); change = poll()) {
        try {
          handler.accept(change.get());
        } catch (RuntimeException thrown) {
          handlers.failed(name, thrown);
        }
      }
    }
  }
}
