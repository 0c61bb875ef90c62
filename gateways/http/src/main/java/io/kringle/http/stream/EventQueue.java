package io.kringle.http.stream;

import io.kringle.http.model.EndedJson;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/** A bounded queue of the events that wait for the client of a stream. Thread-safe. */
public final class EventQueue {
  private final int max;

  /** Guarded by this, like the fields below. */
  private final Deque<QueuedEvent> waiting = new ArrayDeque<>();

  private Runnable ready = () -> {};
  private long bytes;
  private boolean isClosed;

  public EventQueue(int max) {
    this.max = max;
  }

  /** Sets the callback that runs, on any thread, after each new event and at the end. */
  synchronized void listen(Runnable listener) {
    ready = listener;
  }

  /** Adds an event; false if the queue is full or closed. */
  public boolean offer(QueuedEvent event) {
    Runnable notified;
    synchronized (this) {
      if (isClosed || waiting.size() == max) {
        return false;
      }
      waiting.add(event);
      bytes += event.size();
      notified = ready;
    }
    notified.run();
    return true;
  }

  /** Withdraws an event; false if it is not in the queue. */
  public synchronized boolean remove(QueuedEvent event) {
    boolean isRemoved = waiting.remove(event);
    bytes -= isRemoved ? event.size() : 0;
    return isRemoved;
  }

  public synchronized Optional<QueuedEvent> poll() {
    QueuedEvent next = waiting.poll();
    bytes -= next == null ? 0 : next.size();
    return Optional.ofNullable(next);
  }

  /** Closes the queue, whose last event says why. The queued events are still delivered. */
  public void end() {
    Runnable notified;
    synchronized (this) {
      isClosed = true;
      notified = ready;
    }
    notified.run();
  }

  /** Closes the queue after the event {@code ended}, unless it is closed already. */
  public void end(EndedJson reason) {
    endWith(QueuedEvent.of(QueuedEvent.json(EndedJson.TYPE, reason)));
  }

  /** Closes the queue after a last event, which is added even if the queue is full. */
  public void endWith(QueuedEvent last) {
    synchronized (this) {
      if (!isClosed) {
        waiting.add(last);
        bytes += last.size();
        isClosed = true;
      }
    }
    end();
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  /** Returns the size of the events that the connection has not begun to send. */
  public synchronized long bytes() {
    return bytes;
  }

  public synchronized boolean isOver() {
    return isClosed && waiting.isEmpty();
  }

  synchronized void forEach(Consumer<QueuedEvent> action) {
    waiting.forEach(action);
  }

  synchronized void discard() {
    isClosed = true;
    waiting.clear();
    bytes = 0;
  }
}
