package io.kringle.routing.table;

import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.SubnetCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Pastry's routing table, which holds shortcuts to distant ids. Row n holds, for each digit, a node
 * whose id shares n digits with this node's and continues with that digit. A {@link Preference}
 * chooses among candidates, by default by round-trip time.
 *
 * <p>Invariants: each entry is in the row of its shared prefix, and in the column of its next
 * digit; this node is not an entry; {@code subnets} counts the entries.
 */
public final class RoutingTable {
  private final Id self;
  private final Preference preference;
  private final SubnetCounter subnets;
  private final @Nullable Entry[] @Nullable [] rows = new Entry[Digits.COUNT][];
  private int size;

  /** The peer in a cell, and when it was last known to be alive. */
  public static final class Entry {
    private final Peer peer;
    private final long since;
    private long heardAt;

    private Entry(Peer peer, long since, long heardAt) {
      this.peer = peer;
      this.since = since;
      this.heardAt = heardAt;
    }

    public Peer peer() {
      return peer;
    }

    /** Returns when this node, or its source, last heard from the peer, on the world's clock. */
    long heardAt() {
      return heardAt;
    }

    /** Returns when the peer became an entry. */
    long since() {
      return since;
    }
  }

  /** Chooses between two peers for one cell. */
  public interface Preference {
    boolean isBetter(Id candidate, Id held);
  }

  public RoutingTable(Id self, RoundTrips trips) {
    this(self, trips::isNearer, SubnetCounter.UNLIMITED);
  }

  public RoutingTable(Id self, Preference preference, int maxPerSubnet) {
    this.self = self;
    this.preference = preference;
    this.subnets = new SubnetCounter(maxPerSubnet);
  }

  /**
   * Adds a peer that was alive at {@code heardAt}, if its cell is empty or holds a worse peer, and
   * its subnet is below the limit. Returns whether the peer is a new entry.
   */
  public boolean offer(Peer peer, long now, long heardAt) {
    int row = Digits.shared(self, peer.id());
    if (row == Digits.COUNT) {
      return false;
    }
    int column = Digits.at(peer.id(), row);
    @Nullable Entry[] cells = cells(row);
    Entry held = cells[column];
    if (held != null && held.peer.equals(peer)) {
      if (heardAt - held.heardAt > 0) {
        held.heardAt = heardAt;
      }
      return false;
    }
    boolean isWanted =
        held == null
            || held.peer.id().equals(peer.id())
            || preference.isBetter(peer.id(), held.peer.id());
    if (!isWanted || !replace(held, peer)) {
      return false;
    }
    size += held == null ? 1 : 0;
    cells[column] = new Entry(peer, now, heardAt);
    return true;
  }

  private boolean replace(@Nullable Entry held, Peer peer) {
    if (held != null) {
      subnets.remove(held.peer);
    }
    boolean hasCapacity = subnets.add(peer);
    if (held != null && !hasCapacity) {
      subnets.add(held.peer);
    }
    return hasCapacity;
  }

  /** Whether a peer would become an entry, ignoring the subnet limit. */
  public boolean wants(Id peer) {
    return !peer.equals(self)
        && rival(peer).filter(held -> !preference.isBetter(peer, held.peer.id())).isEmpty();
  }

  boolean isCellEmpty(Id peer) {
    return !peer.equals(self) && rival(peer).isEmpty();
  }

  /** Returns the entry in the peer's cell, which may be the peer itself. */
  public Optional<Entry> rival(Id peer) {
    int row = Digits.shared(self, peer);
    return row == Digits.COUNT
        ? Optional.empty()
        : Optional.ofNullable(entry(row, Digits.at(peer, row)));
  }

  public void remove(Id peer) {
    Optional<Entry> held = rival(peer).filter(entry -> entry.peer.id().equals(peer));
    if (held.isPresent()) {
      subnets.remove(held.get().peer);
      int row = Digits.shared(self, peer);
      cells(row)[Digits.at(peer, row)] = null;
      size--;
    }
  }

  /** The entry that shares one more digit with {@code key} than this node does. */
  public Optional<Peer> towards(Id key) {
    int row = Digits.shared(self, key);
    if (row == Digits.COUNT) {
      return Optional.empty();
    }
    Entry entry = entry(row, Digits.at(key, row));
    return entry == null ? Optional.empty() : Optional.of(entry.peer);
  }

  List<Entry> row(int row) {
    List<Entry> entries = new ArrayList<>();
    for (int column = 0; rows[row] != null && column < Digits.BASE; column++) {
      Entry entry = entry(row, column);
      if (entry != null) {
        entries.add(entry);
      }
    }
    return entries;
  }

  /** Returns the entries that share at least {@code from} digits with this node. */
  List<Entry> entriesFrom(int from) {
    List<Entry> entries = new ArrayList<>();
    for (int row = from; row < rows.length; row++) {
      entries.addAll(row(row));
    }
    return entries;
  }

  /** Returns the peers that share at least {@code from} digits with this node. */
  public List<Peer> peersFrom(int from) {
    return entriesFrom(from).stream().map(Entry::peer).toList();
  }

  public boolean contains(Peer peer) {
    return rival(peer.id()).filter(entry -> entry.peer.equals(peer)).isPresent();
  }

  public int size() {
    return size;
  }

  public @Nullable Entry entry(int row, int column) {
    @Nullable Entry[] cells = rows[row];
    return cells == null ? null : cells[column];
  }

  private @Nullable Entry[] cells(int row) {
    @Nullable Entry[] cells = rows[row];
    if (cells == null) {
      cells = new Entry[Digits.BASE];
      rows[row] = cells;
    }
    return cells;
  }

  public void checkInvariants() {
    int counted = 0;
    for (int row = 0; row < Digits.COUNT; row++) {
      @Nullable Entry[] cells = rows[row];
      for (int column = 0; cells != null && column < cells.length; column++) {
        Entry each = cells[column];
        if (each != null) {
          counted++;
          Id id = each.peer.id();
          Invariant.holds(
              Digits.shared(self, id) == row,
              "a node is in the wrong row of the routing table for its id");
          Invariant.holds(
              Digits.at(id, row) == column,
              "a node is in the wrong column of the routing table for its id");
        }
      }
    }
    Invariant.holds(
        counted == size, "the routing table's recorded size differs from its number of entries");
  }
}
