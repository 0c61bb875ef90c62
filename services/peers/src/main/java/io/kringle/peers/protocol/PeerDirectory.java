package io.kringle.peers.protocol;

import io.kringle.peers.PeersConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The peers that a node remembers, with their last addresses. When it is full, a new peer replaces
 * the least recently used one that is not pinned. Used in steps of the node only.
 */
public final class PeerDirectory {
  /** The time of use is stored this coarsely, so that traffic rarely causes a write. */
  private static final Duration USE_RESOLUTION = Duration.ofHours(1);

  private final PeersConfig config;
  private final Supplier<Instant> clock;
  private final Consumer<List<Entry>> store;
  private final Map<Id, Entry> entries = new TreeMap<>();

  /**
   * A remembered peer.
   *
   * @param peer the peer as it last identified itself; empty if it was never reached
   * @param pinned whether the application asked to remember it, which exempts it from ageing
   */
  public record Entry(
      Id id, Optional<Peer> peer, List<Endpoint> addresses, boolean pinned, Instant used) {}

  /** Creates a directory that passes all entries to {@code store} after each change. */
  public PeerDirectory(
      PeersConfig config,
      Supplier<Instant> clock,
      List<Entry> stored,
      Consumer<List<Entry>> store) {
    this.config = config;
    this.clock = clock;
    this.store = store;
    stored.stream()
        .sorted(Comparator.comparing(Entry::pinned).thenComparing(Entry::used).reversed())
        .limit(config.maxRemembered())
        .forEach(entry -> entries.put(entry.id(), entry));
  }

  /** Returns the entries, after dropping those that are too old. */
  List<Entry> entries() {
    Instant oldest = clock.get().minus(config.forgetAfter());
    if (entries.values().removeIf(entry -> !entry.pinned() && entry.used().isBefore(oldest))) {
      save();
    }
    return List.copyOf(entries.values());
  }

  Optional<Entry> find(Id id) {
    return Optional.ofNullable(entries.get(id));
  }

  /** Adds a peer or notes its use. Returns false if only pinned peers could make room. */
  boolean use(Id id, boolean pin) {
    Instant now = clock.get();
    Entry old = entries.get(id);
    if (old == null) {
      if (!makeRoom()) {
        return false;
      }
      put(new Entry(id, Optional.empty(), List.of(), pin, now));
    } else if ((pin && !old.pinned()) || isStale(old.used(), now)) {
      put(new Entry(id, old.peer(), old.addresses(), pin || old.pinned(), now));
    }
    return true;
  }

  private boolean isStale(Instant used, Instant now) {
    Duration age = Duration.between(used, now).abs();
    return age.compareTo(USE_RESOLUTION) > 0
        || age.multipliedBy(2).compareTo(config.forgetAfter()) > 0;
  }

  private boolean makeRoom() {
    if (entries.size() >= config.maxRemembered()) {
      entries.values().stream()
          .filter(entry -> !entry.pinned())
          .min(Comparator.comparing(Entry::used))
          .ifPresent(entry -> entries.remove(entry.id()));
    }
    return entries.size() < config.maxRemembered();
  }

  /** Records where a peer was seen, if it is remembered. */
  void locate(Peer peer, List<Endpoint> addresses) {
    Entry old = entries.get(peer.id());
    if (old != null) {
      List<Endpoint> known = addresses.isEmpty() ? old.addresses() : addresses;
      put(new Entry(peer.id(), Optional.of(peer), known, old.pinned(), old.used()));
    }
  }

  boolean forget(Id id) {
    boolean wasKnown = entries.remove(id) != null;
    if (wasKnown) {
      save();
    }
    return wasKnown;
  }

  private void put(Entry entry) {
    if (!entry.equals(entries.put(entry.id(), entry))) {
      save();
    }
  }

  private void save() {
    store.accept(List.copyOf(entries.values()));
  }
}
