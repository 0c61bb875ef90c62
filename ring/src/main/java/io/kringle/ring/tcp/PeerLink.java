package io.kringle.ring.tcp;

import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The send queue and the connections for one peer.
 *
 * <p>Messages use the current connection. When another replaces it, the old one is retired, and new
 * messages wait until the peer has read it to the end. So messages are neither reordered nor lost.
 */
final class PeerLink {
  /** A client with a longer queue cannot use the part of the budget that is kept for the others. */
  private static final int CLIENT_BACKLOG_BYTES = 64 * 1024;

  private final FrameQueue queue;
  private final List<Connection> retired = new ArrayList<>();
  private final SendBudget budget;
  private final int maxQueuedBytes;
  private Peer peer;
  private @Nullable Connection current;
  private @Nullable Connection dialling;
  private long inFlight;
  private boolean dirty;

  PeerLink(Peer peer, SendBudget budget, int maxQueuedBytes) {
    this.peer = peer;
    this.budget = peer.isClient() ? budget.ofClients() : budget;
    this.queue = new FrameQueue(this.budget);
    this.maxQueuedBytes = maxQueuedBytes;
  }

  Peer peer() {
    return peer;
  }

  /** Whether a frame with {@code length} bytes of payload fits. */
  boolean hasCapacity(int length, boolean isUnpinned) {
    long bytes = FrameQueue.HEADER + (long) length;
    boolean getsHalf = peer.isClient() ? queuedBytes() > CLIENT_BACKLOG_BYTES : isUnpinned;
    return queuedBytes() + bytes <= maxQueuedBytes && budget.hasCapacity(bytes, getsHalf);
  }

  long queuedBytes() {
    return queue.bytes() + inFlight;
  }

  boolean isIdle() {
    return queuedBytes() == 0;
  }

  /** Adds a frame; returns whether the caller must schedule a flush. */
  boolean add(byte[] message, int length) {
    queue.add(message, length);
    return markDirty();
  }

  /** Adds all frames of a contact, or drops them all if they do not fit. */
  void takeAll(FrameQueue other) {
    if (queuedBytes() + other.bytes() <= maxQueuedBytes) {
      queue.takeAll(other);
    } else {
      other.clear();
    }
  }

  private boolean markDirty() {
    boolean first = !dirty;
    dirty = true;
    return first;
  }

  void flush() {
    dirty = false;
    if (current != null && current.isOpen() && retired.isEmpty()) {
      writeTo(current);
    }
  }

  void writeTo(Connection connection) {
    if (!queue.isEmpty()) {
      long bytes = queue.bytes();
      inFlight += bytes;
      connection.write(queue, () -> inFlight -= bytes);
    }
  }

  @Nullable Connection current() {
    return current;
  }

  void setCurrent(Connection connection) {
    current = connection;
    peer = connection.peer();
  }

  void clearCurrent() {
    current = null;
  }

  /** Closes a connection gracefully, and holds back new messages until the peer has read it. */
  void retire(Connection connection) {
    retired.add(connection);
    connection.retire();
  }

  /** Removes a closed connection; returns whether it was the current one. */
  boolean remove(Connection connection) {
    retired.remove(connection);
    boolean wasCurrent = current == connection;
    if (wasCurrent) {
      current = null;
    }
    return wasCurrent;
  }

  @Nullable Connection dialling() {
    return dialling;
  }

  void setDialling(@Nullable Connection connection) {
    dialling = connection;
  }

  boolean isUnconnected() {
    return current == null && dialling == null && retired.isEmpty();
  }

  boolean hasNothingToSend() {
    return queue.isEmpty();
  }

  void dropQueue() {
    queue.clear();
  }
}
