package io.kringle.http;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The events that wait for the client of a stream. One that is closed takes no more. Thread-safe.
 */
final class EventQueue {
  private final int max;

  /** Guarded by this, as all that follows. */
  private final Deque<QueuedEvent> waiting = new ArrayDeque<>();

  private Runnable ready = () -> {};
  private boolean isClosed;

  /** An empty queue in which so many events may wait. */
  EventQueue(int max) {
    this.max = max;
  }

  /** Calls this, on any thread, whenever there is an event again, or the end. */
  synchronized void listen(Runnable listener) {
    ready = listener;
  }

  /** Adds an event; false if the queue is full or closed. */
  boolean offer(QueuedEvent event) {
    Runnable told;
    synchronized (this) {
      if (isClosed || waiting.size() == max) {
        return false;
      }
      waiting.add(event);
      told = ready;
    }
    told.run();
    return true;
  }

  /** Takes an event back; false if it has been taken, or never was in the queue. */
  synchronized boolean remove(QueuedEvent event) {
    return waiting.remove(event);
  }

  /** Takes the first event. */
  synchronized Optional<QueuedEvent> poll() {
    return Optional.ofNullable(waiting.poll());
  }

  /** Closes the queue after the events that are in it. */
  void end() {
    Runnable told;
    synchronized (this) {
      isClosed = true;
      told = ready;
    }
    told.run();
  }

  /** Whether it is closed and empty. */
  synchronized boolean isOver() {
    return isClosed && waiting.isEmpty();
  }

  /** Closes the queue, and forgets what is in it. */
  synchronized void discard() {
    isClosed = true;
    waiting.clear();
  }
}
