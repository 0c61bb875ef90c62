package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.messages.BlobId;
import io.kringle.common.Invariant;
import io.kringle.common.Ranges;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Remembers which nodes hold or download each blob, and gives each of them a random sample of the
 * others. Not thread-safe.
 *
 * <p>The table is soft state: an entry expires unless its node announces itself again, so a new
 * tracker can start empty. A full table drops the entry that was announced longest ago. The tracker
 * needs no timer, and an announcement takes amortized constant time.
 */
public final class Tracker {
  /** The maximum number of peers in a response. */
  public static final int SAMPLE_SIZE = 40;

  /** The mean time between the announcements of a node that needs no further peers. */
  public static final Duration ANNOUNCE_INTERVAL = Duration.ofSeconds(30);

  /** The time to live of an entry, which survives one lost announcement. */
  public static final Duration LIFETIME = Duration.ofSeconds(100);

  private final int maxEntries;

  /** All entries, from the oldest announcement to the newest. */
  private final Map<Key, Entry> entries = new LinkedHashMap<>();

  /** The same entries in lists, for sampling. No list is empty. */
  private final Map<Group, List<Entry>> groups = new LinkedHashMap<>();

  private record Key(BlobId blob, Id node) {}

  private record Group(BlobId blob, boolean complete) {}

  private static final class Entry {
    final Peer peer;
    final Group group;
    final long announcedNanos;

    /** The position in the list of the group. */
    int index;

    Entry(Peer peer, Group group, long announcedNanos) {
      this.peer = peer;
      this.group = group;
      this.announcedNanos = announcedNanos;
    }
  }

  /** Creates an empty table for at most this many pairs of blob and node. */
  public Tracker(int maxEntries) {
    Ranges.atLeast("maxEntries", 1, maxEntries);
    this.maxEntries = maxEntries;
  }

  /**
   * Records an announcement, and returns up to {@link #SAMPLE_SIZE} other peers in random order. A
   * complete peer gets only incomplete ones. For an incomplete peer, the last of the sample is
   * complete if any peer is, so that a starving node can find a source in a crowd.
   *
   * @param complete whether the peer has all pieces
   * @param dialable false if the peer accepts no connections, which keeps it out of all samples
   * @param nowNanos monotonic time
   */
  public List<Peer> announce(
      BlobId blob,
      Peer peer,
      boolean complete,
      boolean dialable,
      long nowNanos,
      RandomGenerator random) {
    withdraw(blob, peer.id());
    expire(nowNanos);
    List<Peer> sample =
        sample(members(blob, false), complete ? List.of() : members(blob, true), random);
    if (dialable) {
      if (entries.size() == maxEntries) {
        remove(oldest());
      }
      Entry entry = new Entry(peer, new Group(blob, complete), nowNanos);
      List<Entry> members = groups.computeIfAbsent(entry.group, none -> new ArrayList<>());
      entry.index = members.size();
      members.add(entry);
      entries.put(new Key(blob, peer.id()), entry);
    }
    return sample;
  }

  private void withdraw(BlobId blob, Id node) {
    Entry entry = entries.remove(new Key(blob, node));
    if (entry != null) {
      List<Entry> members = members(blob, entry.group.complete());
      swap(members, entry.index, members.size() - 1);
      members.remove(members.size() - 1);
      if (members.isEmpty()) {
        groups.remove(entry.group);
      }
    }
  }

  /** Returns the dialable peers of a blob that have all pieces, or those that do not. */
  public List<Peer> peers(BlobId blob, boolean complete, long nowNanos) {
    expire(nowNanos);
    return members(blob, complete).stream().map(entry -> entry.peer).toList();
  }

  /** Returns the number of entries, including expired ones that are not yet removed. */
  public int size() {
    return entries.size();
  }

  /** Throws {@link IllegalStateException} if the table is inconsistent. */
  public void checkInvariants() {
    Invariant.holds(entries.size() <= maxEntries, "the tracker has too many entries");
    Invariant.holds(
        groups.values().stream().mapToInt(List::size).sum() == entries.size(),
        "the tracker's lists and entries differ in number");
    for (Entry entry : entries.values()) {
      Invariant.holds(
          members(entry.group.blob(), entry.group.complete()).get(entry.index).equals(entry),
          "a tracker entry is not at its index");
    }
  }

  /** Draws without replacement, by a partial Fisher-Yates shuffle of both lists. */
  private static List<Peer> sample(
      List<Entry> incomplete, List<Entry> complete, RandomGenerator random) {
    int size = Math.min(SAMPLE_SIZE, incomplete.size() + complete.size());
    List<Peer> sample = new ArrayList<>(size);
    int incompleteLeft = incomplete.size();
    int completeLeft = complete.size();
    while (sample.size() < size) {
      boolean needsSource = sample.isEmpty() && completeLeft > 0;
      int drawn = random.nextInt(completeLeft + (needsSource ? 0 : incompleteLeft));
      sample.add(
          drawn < completeLeft
              ? swap(complete, drawn, --completeLeft).peer
              : swap(incomplete, drawn - completeLeft, --incompleteLeft).peer);
    }
    Collections.reverse(sample);
    return sample;
  }

  /** Exchanges two entries, and returns the one that was at {@code from}. */
  private static Entry swap(List<Entry> members, int from, int to) {
    Collections.swap(members, from, to);
    members.get(from).index = from;
    members.get(to).index = to;
    return members.get(to);
  }

  private void expire(long nowNanos) {
    while (!entries.isEmpty() && nowNanos - oldest().announcedNanos > LIFETIME.toNanos()) {
      remove(oldest());
    }
  }

  private Entry oldest() {
    return entries.values().iterator().next();
  }

  private void remove(Entry entry) {
    withdraw(entry.group.blob(), entry.peer.id());
  }

  private List<Entry> members(BlobId blob, boolean complete) {
    return groups.getOrDefault(new Group(blob, complete), List.of());
  }
}
