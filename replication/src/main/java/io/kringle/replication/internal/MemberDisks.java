package io.kringle.replication.internal;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.DiskReport;
import io.kringle.replication.messages.DiskState;
import io.kringle.ring.Bytes;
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
 * How far the storages of the other members have been, so that one that comes back with less is
 * told. Known at once, and on this node's disk half a second later.
 *
 * <p>Invariant: it holds members of this node's groups, as of when it was last saved, and no
 * others; so it is as small as those are.
 */
public final class MemberDisks {
  /** In place of an arc's number, which none has. */
  static final long META_KEY = 0;

  private static final Comparator<Disk> ORDER =
      Comparator.comparing(Disk::id).thenComparing(Disk::incarnation);

  private final Codec codec;
  private final BiPredicate<Id, Long> isGroupMember;
  private final Map<Disk, Known> known = new TreeMap<>(ORDER);
  private final Map<Disk, Known> durable = new TreeMap<>(ORDER);
  private boolean changed;

  /** Of this node's own disk, as {@link DiskReport.All} has it. */
  private Optional<DiskState> doubted = Optional.empty();

  private record Disk(Id id, long incarnation) {
    static Disk of(Peer peer) {
      return new Disk(peer.id(), peer.incarnation());
    }
  }

  /**
   * How far one is.
   *
   * @param firstHand whether the member has said so itself, to this life of this node
   */
  private record Known(long bootId, long sequence, boolean firstHand) {}

  /**
   * Nothing is known.
   *
   * @param isGroupMember whether a node of this id and incarnation is a member of one of this
   *     node's groups
   */
  MemberDisks(Codec codec, BiPredicate<Id, Long> isGroupMember) {
    this.codec = codec;
    this.isGroupMember = isGroupMember;
  }

  /** It was found on the disk. */
  public void restore(DiskReport.All stored) {
    for (DiskReport each : stored.members()) {
      Known before = new Known(each.bootId(), each.sequence(), false);
      known.put(new Disk(each.id(), each.incarnation()), before);
    }
    durable.putAll(known);
    doubted = stored.doubted();
  }

  /**
   * What this node's disk lacks it also lacks in its next life, however much is written until then.
   *
   * @param state as of which change the disk is, and how far others know it to have been; empty
   *     once that is settled
   */
  public void setOwnDoubt(Optional<DiskState> state, ArcStorage storage) {
    doubted = state;
    changed = true;
    save(storage);
  }

  /** What an earlier life has found of this node's disk, and has not settled. */
  public Optional<DiskState> ownDoubt() {
    return doubted;
  }

  /**
   * A member tells how far its storage is.
   *
   * @return how far it was in an earlier life, if that is more than this one has started with; then
   *     nothing that it says is to be relied on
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

  /** A member has lost something, and goes on without. */
  public void acceptLoss(Peer from, DiskState state) {
    if (known.containsKey(Disk.of(from))) {
      put(Disk.of(from), state);
    }
  }

  /** A fellow member has heard of another: what is more than is known here is taken over. */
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

  /** What these members have said themselves. */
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

  /** How far a member's storage has been, as this node knows it even if it ends now; 0: unknown. */
  public long durableSequenceOf(Peer member) {
    Known found = durable.get(Disk.of(member));
    return found == null ? 0 : found.sequence();
  }

  /** Writes down what is new, and forgets those that are fellow members no more. */
  public void save(ArcStorage storage) {
    if (!changed) {
      return;
    }
    changed = false;
    known.keySet().removeIf(disk -> !isGroupMember.test(disk.id(), disk.incarnation()));
    List<DiskReport> all =
        known.entrySet().stream().map(each -> entry(each.getKey(), each.getValue())).toList();
    ArcStorage.Batch batch = storage.batch();
    batch.putMeta(META_KEY, Bytes.of(codec.encode(new DiskReport.All(all, doubted))));
    Map<Disk, Known> written = new TreeMap<>(ORDER);
    written.putAll(known);
    storage.commit(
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
