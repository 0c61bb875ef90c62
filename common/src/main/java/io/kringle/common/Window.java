package io.kringle.common;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits how many operations run at a time. The others wait, in the order of their submission. The
 * caller bounds how many it submits. Not thread-safe.
 *
 * <p>Invariants: the weights of the running operations add up to at most the capacity, unless only
 * one runs. An operation waits only while the first that waits does not fit.
 */
public final class Window {
  private final long capacity;
  private final Map<Object, Task> waiting = new LinkedHashMap<>();
  private int running;
  private long runningWeight;
  private boolean isStarting;
  private boolean isClosed;

  /** Work that occupies a part of a window. */
  @FunctionalInterface
  public interface Operation {

    /**
     * Starts the work, possibly within the call that submits it.
     *
     * @param release frees its part, and starts what then fits. Only the first call has an effect
     */
    void start(Runnable release);
  }

  private final class Task {
    final long weight;
    final Operation operation;
    boolean isReleased;

    Task(long weight, Operation operation) {
      this.weight = weight;
      this.operation = operation;
    }

    void release() {
      if (!isReleased) {
        isReleased = true;
        running--;
        runningWeight -= weight;
        startWaiting();
      }
    }
  }

  /** Creates a window for a total weight, such as a number of requests or of bytes. */
  public Window(long capacity) {
    this.capacity = capacity;
  }

  /** Submits an operation of weight 1. */
  public void submit(Operation operation) {
    submit(1, operation);
  }

  /** Submits an operation. If it is heavier than the capacity, it runs alone. */
  public void submit(long weight, Operation operation) {
    Task task = new Task(weight, operation);
    add(task, task);
  }

  /** Submits an operation of weight 1, unless one with an equal key is still waiting. */
  public void submitIfAbsent(Object key, Operation operation) {
    add(key, new Task(1, operation));
  }

  private void add(Object key, Task task) {
    if (!isClosed) {
      waiting.putIfAbsent(key, task);
      startWaiting();
    }
  }

  /** Drops the operation that waits with a key, and returns whether there was one. */
  public boolean withdraw(Object key) {
    return waiting.remove(key) != null;
  }

  /** Drops the operations that wait, and all later ones. Returns whether the window was open. */
  public boolean close() {
    boolean wasOpen = !isClosed;
    isClosed = true;
    waiting.clear();
    return wasOpen;
  }

  public boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Returns whether no operation runs or waits. */
  public boolean isIdle() {
    return running == 0 && waiting.isEmpty();
  }

  private void startWaiting() {
    // An operation that ends at once returns to the loop below, so the stack does not grow.
    if (isStarting) {
      return;
    }

    isStarting = true;
    try {
      while (!waiting.isEmpty()) {
        Map.Entry<Object, Task> first = waiting.entrySet().iterator().next();
        Task next = first.getValue();
        if (running > 0 && runningWeight + next.weight > capacity) {
          break;
        }
        waiting.remove(first.getKey());
        running++;
        runningWeight += next.weight;
        next.operation.start(next::release);
      }
    } finally {
      isStarting = false;
    }
  }
}
