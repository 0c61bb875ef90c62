package io.kringle.transport.tcp;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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

  private static final int MAX_ALIASES = 4;

  /**
   * The addresses at which a dial has reached the connected process. Without them, each contact at
   * an address of a seed name would replace the connection to a peer that advertises another.
   */
  private final Set<Endpoint> aliases = BoundedMap.newSet(MAX_ALIASES);

  private final FrameQueue queue;

  /** The frames that wait for a connection on which the peer has proved its id. */
  private final FrameQueue secure;

  private final List<Connection> retired = new ArrayList<>();
  private final SendBudget budget;
  private final int maxQueuedBytes;
  private Peer peer;
  private @Nullable Connection current;
  private @Nullable Connection dialling;
  private long inFlight;
  private boolean dirty;
  private boolean searching;

  /** Whether the next connection is optional, so that the peer may decline it. */
  private boolean optional;

  private int searches;

  PeerLink(Peer peer, SendBudget budget, int maxQueuedBytes) {
    this.peer = peer;
    this.budget = peer.isClient() ? budget.ofClients() : budget;
    this.queue = new FrameQueue(this.budget);
    this.secure = new FrameQueue(this.budget);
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
    return queue.bytes() + secure.bytes() + inFlight;
  }

  boolean isOpen() {
    return current != null && current.isOpen();
  }

  boolean isIdle() {
    return queuedBytes() == 0;
  }

  /** Whether messages wait behind a large frame, or for a retired connection to drain. */
  boolean isHeldUp() {
    return !retired.isEmpty() || (current != null && current.activity.isReceiving());
  }

  /** Adds a frame; returns whether the caller must schedule a flush. */
  boolean add(byte[] message, int length, boolean isSecure) {
    (isSecure ? secure : queue).add(message, length);
    boolean isFirst = !dirty;
    dirty = true;
    return isFirst;
  }

  /** Adds all frames of a contact, or drops them all if they do not fit. */
  void takeAll(FrameQueue other) {
    if (queuedBytes() + other.bytes() <= maxQueuedBytes) {
      queue.takeAll(other);
    } else {
      other.clear();
    }
  }

  void flush() {
    dirty = false;
    if (current != null && current.isOpen() && retired.isEmpty()) {
      writeTo(current);
    }
  }

  void writeTo(Connection connection) {
    write(queue, connection);
    if (needsEncryption() && connection.isSecure()) {
      write(secure, connection);
    } else if (needsEncryption() && Encryption.isOn(connection.channel())) {
      secure.clear();
    }
  }

  private void write(FrameQueue frames, Connection connection) {
    if (!frames.isEmpty()) {
      long bytes = frames.bytes();
      inFlight += bytes;
      connection.write(frames, () -> inFlight -= bytes);
    }
  }

  boolean needsEncryption() {
    return !secure.isEmpty();
  }

  /** Whether a second connection must be opened, because the current one is not encrypted. */
  boolean needsUpgrade() {
    return needsEncryption()
        && !isConnecting()
        && current != null
        && !Encryption.isOn(current.channel());
  }

  /** Notes that a path is being searched, and returns the number of the search. */
  int beginSearch() {
    searching = true;
    return ++searches;
  }

  boolean isSearching(int search) {
    return searching && searches == search;
  }

  boolean isConnecting() {
    return dialling != null || searching;
  }

  /** Ends the dial or search, which has failed. */
  void connectFailed() {
    dialling = null;
    searching = false;
    secure.clear();
  }

  @Nullable Connection current() {
    return current;
  }

  /** Whether the connected peer advertises this endpoint, or was dialled at it. */
  boolean isAt(Endpoint endpoint) {
    return current != null && (peer.endpoint().equals(endpoint) || aliases.contains(endpoint));
  }

  /** Chooses between the current connection and a new one; returns the one that a restart broke. */
  Optional<Connection> settle(Connection connection) {
    Connection before = current;
    if (before == null || before.session() != connection.session()) {
      aliases.clear();
    }
    connection.dialledEndpoint().ifPresent(aliases::add);
    if (before != null) {
      // The peer may have dialled because the old path is dead.
      before.path.suspect();
    }
    if (before == null) {
      setCurrent(connection);
    } else if (before.session() != connection.session()) {
      setCurrent(connection);
      before.fail("restarted");
      return Optional.of(before);
    } else if (connection.isPreferredTo(before)) {
      setCurrent(connection);
      writeTo(before);
      retire(before);
    } else {
      connection.retire();
    }
    return Optional.empty();
  }

  private void setCurrent(Connection connection) {
    current = connection;
    peer = connection.peer();
    optional = false;
    searching = false;
  }

  void retireCurrent() {
    Connection before = current;
    current = null;
    if (before != null) {
      retire(before);
    }
  }

  /** Closes a connection gracefully, and holds back new messages until the peer has read it. */
  private void retire(Connection connection) {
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
    return current == null && !isConnecting() && retired.isEmpty();
  }

  boolean hasNothingToSend() {
    return queue.isEmpty() && secure.isEmpty();
  }

  void makeOptional() {
    optional = true;
  }

  boolean isOptional() {
    return optional;
  }

  /** Ends an optional dial that the peer has declined, and returns the queued frames. */
  List<byte[]> declined() {
    optional = false;
    List<byte[]> frames = new ArrayList<>(queue.drain());
    frames.addAll(secure.drain());
    connectFailed();
    return frames;
  }

  void dropQueue() {
    queue.clear();
    secure.clear();
  }
}
