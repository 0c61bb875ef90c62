package io.kringle.replication.context;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.DiskReport;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.messages.stored.SpaceCharge;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Remembers how many write batches each Raft peer has stored, to detect a peer that restarts with
 * fewer. Updates take effect immediately, and are persisted within half a second.
 *
 * <p>Invariant: it holds only the members of this node's groups as of the last save.
 */
public final class MemberDisks {
  /** The metadata key of this table; no arc has this number. */
  static final long META_KEY = 0;

  private static final Comparator<Disk> ORDER =
      Comparator.comparing(Disk::id).thenComparingLong(Disk::incarnation);

  private final Codec codec;
  private final BiPredicate<Id, Long> isGroupMember;
  private final Map<Disk, Known> known = new TreeMap<>(ORDER);
  private final Map<Disk, Known> durable = new TreeMap<>(ORDER);
  private boolean changed;

  private List<SpaceCharge> charges = List.of();

  /** A node with one disk, at any address. */
  public record Disk(Id id, long incarnation) {
    public static Disk of(Peer peer) {
      return new Disk(peer.id(), peer.incarnation());
    }
  }

  /** A member's progress; first-hand if the member reported it since this node started. */
  private record Known(long bootId, long sequence, boolean firstHand) {}

  MemberDisks(Codec codec, BiPredicate<Id, Long> isGroupMember) {
    this.codec = codec;
    this.isGroupMember = isGroupMember;
  }

  /** Restores the persisted state. */
  public void restore(DiskReport.All stored) {
    for (DiskReport each : stored.members()) {
      Known before = new Known(each.bootId(), each.sequence(), false);
      known.put(new Disk(each.id(), each.incarnation()), before);
    }
    durable.putAll(known);

    charges = stored.charges();
  }

  /** Sets the tokens that have filled this node's own disk, which are saved with this table. */
  public void setCharges(List<SpaceCharge> current) {
    changed |= !current.equals(charges);
    charges = current;
  }

  /**
   * Records a member's disk state.
   *
   * @return its sequence number before its restart, if it restarted with less; its promises are
   *     then unreliable
   */
  public Optional<Long> checkForLoss(Peer from, DiskState state) {
    Disk disk = Disk.of(from);
    Known before = known.get(disk);
    boolean isSameBoot = before != null && before.bootId() == state.bootId();
    if (before != null && !isSameBoot && state.start() < before.sequence()) {
      return Optional.of(before.sequence());
    }
    boolean isNews =
        before == null
            ? isGroupMember.test(from.id(), from.incarnation())
            : !isSameBoot || state.sequence() > before.sequence();
    if (isNews) {
      put(disk, state);
    }
    return Optional.empty();
  }

  /** Whether a member's sequence number has jumped, as it does once the member knows of a loss. */
  public boolean hasJumped(Peer member, DiskState state) {
    if (state.start() < Doubts.JUMP) {
      return false;
    }
    Known before = known.get(Disk.of(member));
    return before != null && state.start() - before.sequence() >= Doubts.JUMP / 2;
  }

  /** Merges a second-hand report, if it is newer. */
  public void merge(DiskReport other) {
    Disk disk = new Disk(other.id(), other.incarnation());
    Known before = known.get(disk);
    if (before == null
        ? isGroupMember.test(disk.id(), disk.incarnation())
        : other.sequence() > before.sequence()) {
      known.put(disk, new Known(other.bootId(), other.sequence(), false));
      changed = true;
    }
  }

  /** Returns the first-hand reports of these members. */
  public List<DiskReport> of(List<Peer> members) {
    List<DiskReport> found = new ArrayList<>();
    for (Peer each : members) {
      Known of = known.get(Disk.of(each));
      if (of != null && of.firstHand()) {
        found.add(entry(Disk.of(each), of));
      }
    }
    return found;
  }

  private void put(Disk disk, DiskState state) {
    known.put(disk, new Known(state.bootId(), state.sequence(), true));
    changed = true;
  }

  /** Returns a member's highest sequence number that this node has persisted; 0 if unknown. */
  public long durableSequenceOf(Peer member) {
    Known found = durable.get(Disk.of(member));
    return found == null ? 0 : found.sequence();
  }

  /** Persists any changes, and drops former members. */
  public void save(ArcStorage storage) {
    if (!changed) {
      return;
    }
    changed = false;
    known.keySet().removeIf(disk -> !isGroupMember.test(disk.id(), disk.incarnation()));
    List<DiskReport> all =
        known.entrySet().stream().map(each -> entry(each.getKey(), each.getValue())).toList();
    ArcStorage.Batch batch = storage.batch();
    batch.putMeta(META_KEY, Bytes.of(codec.encode(new DiskReport.All(all, charges))));
    Map<Disk, Known> written = new TreeMap<>(ORDER);
    written.putAll(known);
    storage.commitAhead(
        batch,
        result -> {
          if (result.isOk()) {
            durable.clear();
            durable.putAll(written);
          }
        });
  }

  private static DiskReport entry(Disk disk, Known known) {
    return new DiskReport(disk.id(), disk.incarnation(), known.bootId(), known.sequence());
  }
}
