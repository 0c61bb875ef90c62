package io.kringle.http.server;

import io.kringle.common.io.ClientNetwork;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the open connections of the HTTP server, and limits their number. Thread-safe.
 *
 * <p>A fixed quota per address would lock out a probe that shares its address with an attacker, and
 * throttle the clients behind a proxy. So a new connection is always accepted, and displaces
 * another if the table is full. Connections are grouped by network and phase, and the largest group
 * loses its oldest member: a flood evicts its own kind first.
 *
 * <p>Connections that are {@link Phase#BUSY} and the {@value #GRACE} newest ones are never evicted.
 * The server admits no request while the table {@link #isSaturated}, so the table exceeds its
 * capacity by at most twice that number.
 *
 * @param <C> the type of the connections
 */
final class ConnectionTable<C> {
  /** A connection can send its first request undisturbed until this many others have arrived. */
  static final int GRACE = 64;

  /** The state of a connection. In all but the last, the server waits for the client. */
  enum Phase {
    /** No request has arrived yet; includes the TLS handshake. */
    NEW,
    /** Between two requests. */
    IDLE,
    /** A body or a response is in transit, or the connection is closing. */
    TRANSFER,
    /** A request is being processed, or an event stream is open. */
    BUSY
  }

  private record Group(ClientNetwork network, Phase phase) {}

  private record Entry(Group group, long serial) {}

  private final int capacity;

  /** Guarded by this, like all that follows. */
  private final Map<C, Entry> entries = new HashMap<>();

  /** All connections that are not busy, in the order in which they joined; no set is empty. */
  private final Map<Group, Set<C>> evictable = new LinkedHashMap<>();

  private long accepted;
  private long evicted;
  private int busy;

  ConnectionTable(int capacity) {
    this.capacity = capacity;
  }

  /** Adds a connection; returns the one that it displaces, which the caller must close. */
  synchronized Optional<C> add(C connection, ClientNetwork network) {
    Group group = new Group(network, Phase.NEW);
    put(connection, new Entry(group, ++accepted));
    Set<C> silent = evictable.getOrDefault(group, Set.of());
    Optional<C> victim = Optional.empty();
    if (silent.size() > capacity / 2) {
      victim = oldest(silent);
    }
    if (victim.isEmpty() && entries.size() > capacity) {
      victim = oldestOfLargestGroup();
    }
    if (victim.isPresent()) {
      remove(victim.get());
      evicted++;
    }
    return victim;
  }

  private Optional<C> oldestOfLargestGroup() {
    Optional<C> victim = Optional.empty();
    int largest = 0;
    for (Set<C> members : evictable.values()) {
      Optional<C> candidate = members.size() > largest ? oldest(members) : Optional.empty();
      if (candidate.isPresent()) {
        victim = candidate;
        largest = members.size();
      }
    }
    return victim;
  }

  private Optional<C> oldest(Set<C> members) {
    for (C member : members) {
      Entry entry = entries.get(member);
      if (entry != null && accepted - entry.serial() >= GRACE) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  /** Makes a connection the newest of a phase. Ignores one that was evicted or removed. */
  synchronized void move(C connection, Phase phase) {
    Entry entry = entries.get(connection);
    if (entry != null) {
      leaveGroup(connection, entry.group());
      put(connection, new Entry(new Group(entry.group().network(), phase), entry.serial()));
    }
  }

  synchronized void remove(C connection) {
    Entry entry = entries.remove(connection);
    if (entry != null) {
      leaveGroup(connection, entry.group());
    }
  }

  private void put(C connection, Entry entry) {
    entries.put(connection, entry);
    if (entry.group().phase() == Phase.BUSY) {
      busy++;
    } else {
      evictable.computeIfAbsent(entry.group(), group -> new LinkedHashSet<>()).add(connection);
    }
  }

  private void leaveGroup(C connection, Group group) {
    Set<C> members = evictable.get(group);
    if (members == null) {
      busy--;
    } else if (members.remove(connection) && members.isEmpty()) {
      evictable.remove(group);
    }
  }

  /** Returns whether busy connections alone fill the table. */
  synchronized boolean isSaturated() {
    return busy >= capacity;
  }

  synchronized List<C> all() {
    return List.copyOf(entries.keySet());
  }

  synchronized int size() {
    return entries.size();
  }

  synchronized long evicted() {
    return evicted;
  }
}
