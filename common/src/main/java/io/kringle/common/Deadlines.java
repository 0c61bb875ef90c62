package io.kringle.common;

import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Schedules many deadlines on one timer, in a binary heap. Each deadline knows its index, so
 * cancellation, the common case, removes it immediately.
 *
 * <p>Invariants: no deadline is before its parent; each slot is the deadline's index; unless the
 * heap is empty, the timer is set for no later than the first deadline.
 */
public final class Deadlines {
  private static final int INITIAL_CAPACITY = 64;

  /** About 146 years. Longer delays are capped, so that differences do not overflow. */
  private static final long MAX_DELAY = Long.MAX_VALUE / 2;

  private final Scheduler scheduler;
  private @Nullable Deadline[] heap = new Deadline[INITIAL_CAPACITY];
  private int size;
  private long orders;
  private @Nullable Timer timer;
  private long timerDue;

  public Deadlines(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Schedules or reschedules a deadline {@code delay} nanoseconds from now. */
  public void set(Deadline deadline, long delay) {
    cancel(deadline);
    deadline.due = scheduler.now() + Math.min(delay, MAX_DELAY);
    deadline.order = orders++;
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, 2 * size);
    }
    siftUp(deadline, size++);
    arm();
  }

  public void cancel(Deadline deadline) {
    if (deadline.isSet()) {
      remove(deadline.slot);
    }
  }

  public int size() {
    return size;
  }

  private void arm() {
    if (size == 0) {
      return;
    }
    Deadline first = at(0);
    if (timer != null) {
      if (timerDue - first.due <= 0) {
        return;
      }
      timer.cancel();
    }
    timerDue = first.due;
    timer =
        scheduler.after(Duration.ofNanos(Math.max(0, first.due - scheduler.now())), this::expire);
  }

  private void expire() {
    timer = null;
    long now = scheduler.now();
    while (size > 0 && at(0).due - now <= 0) {
      Deadline first = at(0);
      remove(0);
      first.expire();
    }
    arm();
  }

  private void remove(int slot) {
    at(slot).slot = Deadline.NO_SLOT;
    size--;
    Deadline last = at(size);
    heap[size] = null;
    if (slot == size) {
      return;
    }
    if (slot > 0 && last.isBefore(at(parent(slot)))) {
      siftUp(last, slot);
    } else {
      siftDown(last, slot);
    }
  }

  private void siftUp(Deadline deadline, int from) {
    int slot = from;
    while (slot > 0 && deadline.isBefore(at(parent(slot)))) {
      put(at(parent(slot)), slot);
      slot = parent(slot);
    }
    put(deadline, slot);
  }

  private void siftDown(Deadline deadline, int from) {
    int slot = from;
    for (int child = earlierChild(slot);
        child < size && at(child).isBefore(deadline);
        child = earlierChild(slot)) {
      put(at(child), slot);
      slot = child;
    }
    put(deadline, slot);
  }

  private int earlierChild(int slot) {
    int left = 2 * slot + 1;
    return left + 1 < size && at(left + 1).isBefore(at(left)) ? left + 1 : left;
  }

  private static int parent(int slot) {
    return (slot - 1) / 2;
  }

  private void put(Deadline deadline, int slot) {
    heap[slot] = deadline;
    deadline.slot = slot;
  }

  private Deadline at(int slot) {
    Deadline deadline = heap[slot];
    if (deadline == null) {
      throw new IllegalStateException(
          "the heap of deadlines has an empty slot at index "
              + slot
              + ", although its size is "
              + size);
    }
    return deadline;
  }

  /** Throws if an invariant is violated. */
  public void checkInvariants() {
    for (int slot = 0; slot < size; slot++) {
      Invariant.holds(
          at(slot).slot == slot,
          "a deadline's recorded index differs from its actual position in the heap");
      Invariant.holds(
          slot == 0 || !at(slot).isBefore(at(parent(slot))),
          "the heap of deadlines is out of order");
    }
    Invariant.holds(
        size == 0 || timer != null && timerDue - at(0).due <= 0,
        "deadlines are pending, but no timer is set to fire by the earliest one");
  }
}
