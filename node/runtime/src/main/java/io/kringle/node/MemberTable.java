package io.kringle.node;

import io.kringle.KringleMembers;
import io.kringle.RingMember;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The ready nodes of the ring that this node knows, ordered by id. Used in steps only. The table
 * outlives restarts of the node, so that departures during a restart are reported afterwards.
 *
 * <p>Invariant: every entry is serving, and there are at most {@link KringleMembers#MAX_MEMBERS}.
 */
final class MemberTable {

  private final NavigableMap<Id, Entry> entries = new TreeMap<>();
  private final Consumer<RingMember> changed;

  private record Entry(Peer peer, RingMember member) {}

  /** Creates an empty table; {@code changed} receives each added, changed and removed member. */
  MemberTable(Consumer<RingMember> changed) {
    this.changed = changed;
  }

  /** Adds or updates a serving member. A full table ignores a new member. */
  void put(Peer peer, RingMember member) {
    Entry before = entries.get(peer.id());
    if (before != null || !isFull()) {
      entries.put(peer.id(), new Entry(peer, member));
      if (before == null || !before.member().equals(member)) {
        changed.accept(member);
      }
    }
  }

  /** Removes a member, unless it is known under another address or incarnation. */
  void remove(Peer peer, RingMember.State state) {
    Entry entry = entries.get(peer.id());
    if (entry != null && entry.peer().equals(peer)) {
      entries.remove(peer.id());
      changed.accept(entry.member().withState(state));
    }
  }

  boolean contains(Peer peer) {
    return find(peer.id()).filter(peer::equals).isPresent();
  }

  Optional<Peer> find(Id id) {
    return Optional.ofNullable(entries.get(id)).map(Entry::peer);
  }

  /** Returns the next member clockwise; empty if the table is empty. */
  Optional<Peer> after(Id id) {
    return Optional.ofNullable(entries.higherEntry(id))
        .or(() -> Optional.ofNullable(entries.firstEntry()))
        .map(Map.Entry::getValue)
        .map(Entry::peer);
  }

  List<Peer> peers() {
    return entries.values().stream().map(Entry::peer).toList();
  }

  /** Returns the members clockwise between two ids, both excluded; none if the ids are equal. */
  List<Peer> between(Id from, Id to) {
    Stream<Entry> found =
        from.compareTo(to) <= 0
            ? entries.subMap(from, false, to, false).values().stream()
            : Stream.concat(
                entries.tailMap(from, false).values().stream(),
                entries.headMap(to, false).values().stream());
    return found.map(Entry::peer).toList();
  }

  int size() {
    return entries.size();
  }

  List<RingMember> members() {
    return entries.values().stream().map(Entry::member).toList();
  }

  boolean isFull() {
    return entries.size() >= KringleMembers.MAX_MEMBERS;
  }

  /** Forgets all members without reporting them. */
  void clear() {
    entries.clear();
  }
}
