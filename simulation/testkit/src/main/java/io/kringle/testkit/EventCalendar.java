package io.kringle.testkit;

import io.kringle.common.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The event queue of a simulation, ordered by time and then by insertion.
 *
 * <p>A single heap would exceed the processor's caches. Only the events of the current {@linkplain
 * #SLOT_BITS time slot} are in a heap. The next {@value #SLOTS} slots have one list each, as in a
 * calendar queue (Brown 1988), and later events are in a second heap.
 *
 * <p>Most timers are cancelled, and removal would take linear time. A cancelled event therefore
 * stays and is skipped. Cancelled events are swept out when they are half of all events.
 *
 * <p>Invariants: {@code present} holds the events before the end of {@code slot}. {@code soon}
 * holds those of the following {@value #SLOTS} slots, indexed by slot number modulo that count.
 * {@code later} holds the rest. The first event, if any, is in {@code present} and is not
 * cancelled. {@code cancelled} counts the cancelled events that are still stored.
 */
final class EventCalendar {
  private static final int WORTH_SWEEPING = 1_024;

  /** The binary logarithm of the slot length in nanoseconds: about one millisecond. */
  private static final int SLOT_BITS = 20;

  /** A power of two that covers about four seconds. */
  private static final int SLOTS = 4_096;

  private final PriorityQueue<Event> present = new PriorityQueue<>();
  private final List<List<Event>> soon = new ArrayList<>();
  private final PriorityQueue<Event> later = new PriorityQueue<>();
  private long slot;
  private int size;
  private int inSoon;
  private long added;
  private int cancelled;

  EventCalendar() {
    for (int i = 0; i < SLOTS; i++) {
      soon.add(new ArrayList<>(0));
    }
  }

  /** A task that runs on a node, unless the node is down by then. */
  static final class Event implements Comparable<Event>, Timer {
    private long at;
    private long order;
    private final SimulatedNode node;
    private final Runnable task;
    private State state = State.WAITING;

    private enum State {
      WAITING,
      CANCELLED,
      TAKEN
    }

    private Event(long at, long order, SimulatedNode node, Runnable task) {
      this.at = at;
      this.order = order;
      this.node = node;
      this.task = task;
    }

    long at() {
      return at;
    }

    SimulatedNode node() {
      return node;
    }

    Runnable task() {
      return task;
    }

    @Override
    public void cancel() {
      node.cancel(this);
    }

    private boolean isCancelled() {
      return state == State.CANCELLED;
    }

    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(order);
    }
  }

  Event add(long at, SimulatedNode node, Runnable task) {
    Event event = new Event(at, added++, node, task);
    put(event);
    return event;
  }

  /** Requeues an event that was taken. It can still be cancelled. */
  void postpone(Event event, long at) {
    event.at = at;
    event.order = added++;
    event.state = Event.State.WAITING;
    put(event);
  }

  private void put(Event event) {
    size++;
    file(event);
    passOver();
  }

  private void file(Event event) {
    long its = slotOf(event);
    if (its <= slot) {
      present.add(event);
    } else if (its <= slot + SLOTS) {
      listOf(its).add(event);
      inSoon++;
    } else {
      later.add(event);
    }
  }

  private static long slotOf(Event event) {
    return event.at >> SLOT_BITS;
  }

  private List<Event> listOf(long number) {
    return soon.get((int) (number & (SLOTS - 1)));
  }

  /** Cancels an event. Has no effect if it has run. */
  void cancel(Event event) {
    if (event.state == Event.State.WAITING) {
      event.state = Event.State.CANCELLED;
      cancelled++;
      sweep();
      passOver();
    }
  }

  private void sweep() {
    if (cancelled >= WORTH_SWEEPING && cancelled > size / 2) {
      present.removeIf(Event::isCancelled);
      later.removeIf(Event::isCancelled);
      inSoon = 0;
      for (List<Event> list : soon) {
        list.removeIf(Event::isCancelled);
        inSoon += list.size();
      }
      size -= cancelled;
      cancelled = 0;
    }
  }

  /** Restores the invariant on the first event. */
  private void passOver() {
    while (size > 0) {
      Event first = present.peek();
      if (first == null) {
        nextSlot();
      } else if (first.isCancelled()) {
        present.remove();
        size--;
        cancelled--;
      } else {
        return;
      }
    }
  }

  /** Advances to the next slot that may have events. */
  private void nextSlot() {
    Event far = later.peek();
    slot = inSoon == 0 && far != null ? slotOf(far) : slot + 1;
    List<Event> list = listOf(slot);
    for (int i = 0; i < list.size(); i++) {
      Event event = list.get(i);
      if (event.isCancelled()) {
        size--;
        cancelled--;
      } else {
        present.add(event);
      }
    }
    inSoon -= list.size();
    list.clear();
    while (far != null && slotOf(far) <= slot + SLOTS) {
      file(later.remove());
      far = later.peek();
    }
  }

  /** Returns the time of the next event, or {@link Long#MAX_VALUE}. */
  long nextAt() {
    Event first = present.peek();
    return first == null ? Long.MAX_VALUE : first.at();
  }

  /** Removes the next event. The queue must not be empty. */
  Event take() {
    Event first = present.remove();
    size--;
    first.state = Event.State.TAKEN;
    passOver();
    return first;
  }

  /** Returns the number of stored events, including cancelled ones. */
  int size() {
    return size;
  }
}
