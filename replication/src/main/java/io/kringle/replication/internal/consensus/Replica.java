package io.kringle.replication.internal.consensus;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.internal.Journal;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.machine.RecordMachine;
import io.kringle.replication.messages.ArcMeta;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.RecoveryFence;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.StoredState;
import io.kringle.replication.messages.TombstoneWatermark;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What this node has of one arc, and what it knows of its group: the state of a Raft server
 * (Ongaro, Ousterhout 2014, figure 2) and its records. It decides nothing: the parts of the group
 * decide, and change it.
 *
 * <p>Invariants: the term never falls; one vote in a term; applied ≤ commit ≤ last, and the first
 * two only grow, except when a snapshot begins; what is committed is never taken back.
 */
public final class Replica implements Journal.Writer {
  public final ReplicationContext node;
  public final long arc;
  public final Log log;
  public final Configurations configurations;
  public final PastSplits splits;
  public final ArcClock clock;
  final LeaseGrant lease;
  final RecordMachine machine;
  private final Owner owner;
  private final List<Runnable> whenSaved = new ArrayList<>();
  private long term;
  private Optional<Peer> vote;
  private Optional<Peer> leader = Optional.empty();
  private long commit;
  private long applied;
  private boolean installing;
  private Optional<String> cursor;
  private boolean repairing;
  private boolean metaChanged;
  private boolean alive = true;
  private boolean broken;

  /** Has to act when something happens to the storage of a replica. */
  public interface Owner {
    /** Something became durable. */
    void saved();

    /** All that was decided in this turn is on its way to the disk. */
    void turnEnded();

    /** The disk has failed: this replica says nothing any more. */
    void failed();

    /** The records of a part of the arc are not what was written. */
    void damaged(Arc part);
  }

  public Replica(ReplicationContext node, long arc, ArcMeta meta, Owner owner) {
    this.node = node;
    this.arc = arc;
    this.owner = owner;
    this.log = new Log(arc, node.storage, node.codec, meta.base(), meta.baseTerm());
    this.configurations = new Configurations(meta.applied(), meta.configuration());
    this.splits = new PastSplits(meta.splits());
    this.clock = new ArcClock(node.world, meta.time());
    this.lease = new LeaseGrant(node.world);
    this.machine = new RecordMachine(node.storage, node.codec, meta.watermark());
    this.term = RecoveryFence.termWithin(meta.configuration().generation(), meta.term());
    this.vote = meta.vote();
    this.commit = meta.applied();
    this.applied = meta.applied();
    this.installing = meta.installing();
    this.cursor = meta.cursor();
  }

  /** Reads the log back after a restart. */
  public void recover() {
    log.recover();
    for (long index = applied + 1; index <= log.last(); index++) {
      configurations.appended(index, log.entry(index));
    }
    if (configuration().voters().size() > 1) {
      lease.restarted();
    }
  }

  public ArcMeta meta() {
    return new ArcMeta(
        configurations.applied(),
        term,
        vote,
        log.base(),
        log.baseTerm(),
        applied,
        installing,
        cursor,
        splits.all(),
        machine.watermark(),
        clock.checkpoint());
  }

  /**
   * Where operations belong: as applied, so that every replica draws the line at the same entry.
   */
  public Arc range() {
    return configurations.applied().arc();
  }

  public Configuration configuration() {
    return configurations.latest();
  }

  public long generation() {
    return configurations.latest().generation();
  }

  // Terms.

  public long term() {
    return term;
  }

  public Optional<Peer> vote() {
    return vote;
  }

  /** The leader of this term, as far as it is known; maybe this node. */
  public Optional<Peer> leader() {
    return leader;
  }

  public boolean isLeader() {
    return leader.filter(node::isSelf).isPresent();
  }

  /** Follows this leader as of now, or none; this node, once it is elected. */
  public void follow(Optional<Peer> newLeader) {
    leader = newLeader;
  }

  /** Goes on to a later term, in which this node has not voted. */
  public void enterTerm(long newTerm) {
    term = newTerm;
    vote = Optional.empty();
    metaChanged();
  }

  public void voteFor(Peer candidate) {
    vote = Optional.of(candidate);
    metaChanged();
  }

  /** It is this late for the leader. */
  public void followTime(long time) {
    if (clock.follow(term, time)) {
      metaChanged();
    }
  }

  /** Persists the exact time before the node stops. */
  public void saveClock() {
    clock.stopping();
    metaChanged();
  }

  // The log.

  public void append(Entry entry, Bytes bytes) {
    log.add(entry, bytes);
    configurations.appended(log.last(), entry);
    touch();
  }

  public void append(Entry entry) {
    append(entry, Bytes.of(node.codec.encode(entry)));
  }

  void truncateFrom(long index) {
    if (index <= commit) {
      throw new IllegalStateException(this + " is asked to take back committed entry " + index);
    }
    log.truncateFrom(index);
    configurations.truncatedFrom(index);
    touch();
  }

  public long commit() {
    return commit;
  }

  public long applied() {
    return applied;
  }

  /** Everything up to {@code index} is committed. */
  void committed(long index) {
    commit = index;
  }

  /** The records contain everything up to {@code index}. */
  public void applied(long index) {
    applied = index;
    log.applied(index);
  }

  /**
   * Whether the arc is known to have gone on in a term after this one, without having been merged
   * before.
   */
  public boolean hasOutlived(long older) {
    boolean isMerged = false;
    for (long index = applied + 1; index <= commit; index++) {
      isMerged |= log.entry(index) instanceof Entry.CommitMerge;
    }
    return log.termAt(commit) > older && !isMerged;
  }

  /**
   * The index up to which callers may be told that they know the arc. One that waits to be merged
   * goes on by elections alone, and the whole begins behind its {@link Entry.PrepareMerge}: what
   * comes after that comes again.
   */
  public long known() {
    return configuration().merging().isPresent()
        ? Math.min(applied, configurations.latestIndex())
        : applied;
  }

  // The records.

  /** What is stored under a key, as far as it is applied; empty if it is damaged. */
  public Optional<StoredState> read(Id id, String key) {
    return machine.read(id, key);
  }

  /** As {@link #read}, for a write that this leader is about to propose. */
  public Optional<StoredState> readAhead(Id id, String key) {
    return machine.readAhead(id, key);
  }

  /** This node proposes no more writes. */
  public void forgetReadAhead() {
    machine.forgetReadAhead();
  }

  public TombstoneWatermark watermark() {
    return machine.watermark();
  }

  /** Whether the records are yet to come from another member. */
  public boolean isInstalling() {
    return installing;
  }

  /** While installing, the key of the last record that is there; empty if none is. */
  public Optional<String> cursor() {
    return cursor;
  }

  /** A snapshot takes the place of everything: its records are yet to come. */
  public void reset(SnapshotMessage.InstallSnapshot offer) {
    installing = true;
    cursor = Optional.empty();
    offer.splits().forEach(splits::add);
    log.reset(offer.index(), offer.indexTerm());
    configurations.reset(offer.index(), offer.configuration());
    applied = offer.index();
    commit = offer.index();
    machine.reset(offer.watermark());
  }

  /** The records of the snapshot are there up to this key. */
  public void installedTo(String key) {
    cursor = Optional.of(key);
  }

  /** All records of the snapshot are there. */
  public void installed() {
    installing = false;
    cursor = Optional.empty();
  }

  /** Whether some of the records are not to be trusted, so that nothing is applied. */
  public boolean isRepairing() {
    return repairing;
  }

  public void repairing(boolean isInFlight) {
    repairing = isInFlight;
  }

  /** The records of a part of the arc are not what was written. */
  public void damaged(Arc part) {
    owner.damaged(part);
  }

  /** What is stored under an id is not what was written. */
  public void damaged(Id id) {
    damaged(new Arc(id, id.next()));
  }

  // Storage.

  /** Whether it is still this node's, on a disk that works. */
  @Override
  public boolean isAlive() {
    return alive && !broken;
  }

  /** Whether its disk has failed: it says nothing any more. */
  public boolean isBroken() {
    return broken;
  }

  /** Whether this node has given it up. */
  public boolean isRetired() {
    return !alive;
  }

  /** This node gives the replica up. */
  public void retire() {
    alive = false;
  }

  void metaChanged() {
    metaChanged = true;
    touch();
  }

  /** Has the turn end with a look at this replica. */
  public void touch() {
    node.journal.touch(this);
  }

  /**
   * Runs {@code action} once all that was decided so far is durable, unless the replica is gone by
   * then.
   */
  public void whenSaved(Runnable action) {
    whenSaved.add(action);
    touch();
  }

  @Override
  public boolean hasUnsaved() {
    return metaChanged || !log.isSaved() || !whenSaved.isEmpty();
  }

  @Override
  public Consumer<Result<Void>> save(ArcStorage.Batch batch) {
    if (metaChanged) {
      batch.putMeta(arc, Bytes.of(node.codec.encode(meta())));
      metaChanged = false;
    }
    log.save(batch);
    Log.SavePoint mark = log.savePoint();
    List<Runnable> actions = List.copyOf(whenSaved);
    whenSaved.clear();
    return result -> saved(mark, actions, result);
  }

  /** Writes a batch together with whatever this replica has to write. */
  public void write(ArcStorage.Batch batch) {
    metaChanged = true;
    node.storage.commit(batch, save(batch));
  }

  private void saved(Log.SavePoint mark, List<Runnable> actions, Result<Void> result) {
    checked(result);
    if (isAlive()) {
      log.durable(mark);
      actions.forEach(Runnable::run);
      owner.saved();
    }
  }

  /** Once its disk has failed a replica keeps silent, as it might forget what it says. */
  public void checked(Result<Void> result) {
    if (result instanceof Result.Failed<Void> failed && !broken) {
      broken = true;
      node.world.report(event("replica-failed").with("reason", failed.failure().message()));
      owner.failed();
    }
  }

  @Override
  public void turnEnded() {
    owner.turnEnded();
  }

  /** An event of this arc. */
  public Event event(String name) {
    return Event.of(name).with("arc", "%016x".formatted(arc));
  }

  public void checkInvariants() {
    log.checkInvariants(applied, commit);
    configurations.latest().checkInvariants();
    if (isLeader() && installing) {
      throw new IllegalStateException(this + " leads without its records");
    }
  }

  @Override
  public String toString() {
    return String.format("arc %x %s at %s", arc, range(), node.self());
  }
}
