package io.kringle.replication.raft;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.Epochs;
import io.kringle.replication.Integrity;
import io.kringle.replication.context.Journal;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.MemberMessage.Removed;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.AppliedEntries;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.ring.Arc;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of one Raft server (Ongaro, Ousterhout 2014, figure 2) and its records. It makes
 * no decisions; the other parts of the group change it.
 *
 * <p>Invariants: the term never decreases; one vote per term; applied ≤ commit ≤ last, and the
 * first two only grow, except when a snapshot begins; a committed entry is never truncated.
 */
public final class Replica implements Journal.Writer {
  /** The number of a new ring's arc, which covers the whole circle. */
  public static final long FIRST_ARC = 1;

  public final ReplicationContext node;
  public final long arc;
  public final Log log;
  public final Configurations configurations;
  public final PastSplits splits;
  public final ArcClock clock;
  final LeaseGrant lease;
  final WriteBackTracker writeBack;

  private final StorageListener owner;
  private final List<Runnable> whenSaved = new ArrayList<>();
  private long term;
  private Optional<Peer> vote;
  private Optional<Peer> leader = Optional.empty();
  private long commit;
  private long applied;
  private ArcMarks marks;
  private long copied;
  private ArcMeta.Age kept;
  private @Nullable Runnable draft;
  private boolean installing;
  private Optional<String> cursor;
  private boolean repairing;
  private boolean metaChanged;

  /** Whether the next batch has a term or a vote, which no power cut may take. */
  private boolean isSyncDue;

  /** The last entry whose rows were applied before the restart; 0 if unknown. */
  private long appliedBefore;

  private boolean hasDiverged;

  private boolean alive = true;
  private boolean broken;

  /** Receives the storage events of a replica. */
  public interface StorageListener {
    void saved();

    /** Called when this turn's changes have been submitted to the disk. */
    void turnEnded();

    /** Called when the disk has failed; the replica stays silent from then on. */
    void failed();

    /** Called when records in a part of the arc are corrupt. */
    void damaged(Arc part);
  }

  public Replica(ReplicationContext node, long arc, ArcMeta meta, StorageListener owner) {
    this.node = node;
    this.arc = arc;
    this.owner = owner;
    this.log = new Log(arc, node.storage, node.codec, meta.base(), meta.baseTerm());
    log.restoreTerms(meta.terms());
    this.configurations = new Configurations(meta.applied(), meta.configuration());
    this.splits = new PastSplits(meta.splits());
    this.clock = new ArcClock(node.world, meta.time());
    this.lease = new LeaseGrant(node.world);
    this.marks = meta.marks();
    this.copied = meta.copied();
    this.kept = meta.kept();
    this.writeBack = new WriteBackTracker(this);
    this.term = RecoveryFence.termWithin(meta.configuration().generation(), meta.term());
    this.vote = meta.vote();
    this.commit = meta.applied();
    this.applied = meta.applied();
    this.installing = meta.installing();
    this.cursor = meta.cursor();
  }

  public void recover() {
    log.recover(applied);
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
        log.termsUpTo(log.base()),
        writeBack.written(),
        installing,
        cursor,
        splits.all(),
        marks,
        clock.checkpoint(),
        copied,
        kept);
  }

  /** Returns the applied range, so that all replicas switch ranges at the same entry. */
  public Arc range() {
    return configurations.appliedRange();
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

  /** Returns the leader of this term, if known; possibly this node. */
  public Optional<Peer> leader() {
    return leader;
  }

  /**
   * Whether this is the undivided arc of a new ring, in which fewer nodes vote than are expected. A
   * write would then rest on fewer disks than the ring promises.
   */
  public boolean isFounding() {
    return arc == FIRST_ARC
        && configuration().voters().size() < Math.min(node.config.expect(), node.config.replicas())
        && range().equals(Arc.CIRCLE)
        && recoveries() == 0;
  }

  public boolean isLeader() {
    return leader.isPresent() && node.isSelf(leader.get());
  }

  /** Sets the leader, which is this node once it is elected. */
  public void follow(Optional<Peer> newLeader) {
    leader = newLeader;
  }

  public void enterTerm(long newTerm) {
    term = newTerm;
    vote = Optional.empty();
    isSyncDue = true;
    metaChanged();
  }

  public void voteFor(Peer candidate) {
    vote = Optional.of(candidate);
    isSyncDue = true;
    metaChanged();
  }

  /** Adopts the leader's time. */
  public void followTime(long time) {
    if (clock.follow(term, time)) {
      metaChanged();
    }
  }

  /** Persists the exact time before the node stops. */
  public void saveClock() {
    clock.stopping();
    writeBack.checkpoint();
  }

  // The log.

  /**
   * Sets the action that appends the entry which the leader is still filling. It runs before any
   * other entry is appended, and at the end of the turn.
   */
  public void draft(Runnable append) {
    draft = append;
    touch();
  }

  @Override
  public void appendDraft() {
    Runnable due = draft;
    draft = null;
    if (due != null) {
      due.run();
    }
  }

  public void append(Entry entry, Bytes bytes) {
    appendDraft();
    log.add(entry, bytes);
    configurations.appended(log.last(), entry);
    touch();
  }

  public void append(Entry entry) {
    append(entry, Bytes.of(node.codec.encode(entry)));
  }

  public void truncateFrom(long index) {
    if (index <= commit) {
      throw new IllegalStateException(
          this
              + " was asked to remove a committed entry from its Raft log, which Raft forbids; the"
              + " index is "
              + index);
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

  void committed(long index) {
    commit = index;
  }

  public void applied(long index) {
    applied = index;
    log.applied(index);
  }

  /** Whether the arc has committed an entry of a later term, without a merge before it. */
  public boolean hasOutlived(long older) {
    boolean isMerged = false;
    for (long index = applied + 1; index <= commit; index++) {
      isMerged |= log.entry(index) instanceof Entry.CommitMerge;
    }
    return log.termAt(commit) > older && !isMerged;
  }

  /**
   * Notifies a former member once its removal is committed; it then keeps only a {@link
   * RemovedReplica}. Each generation has one committed configuration, so a different one of the
   * same generation was never committed.
   */
  public void notifyRemoved(Peer peer, long itsGeneration) {
    Configuration committed = configurations.applied();
    if (committed.generation() >= itsGeneration
        && !committed.includes(peer)
        && !configuration().includes(peer)) {
      node.send(
          peer,
          new Removed(
              arc,
              committed.generation(),
              term(),
              splits.all(),
              Optional.empty(),
              history().stream().toList()));
    }
  }

  /**
   * Returns the index that callers may be given as their knowledge of the arc. An arc that waits
   * for a merge advances only by elections, and the merged arc starts after its {@link
   * Entry.PrepareMerge}, so later indexes are reused.
   */
  public long known() {
    return configuration().merging().isPresent()
        ? Math.min(applied, configurations.latestIndex())
        : applied;
  }

  // Lost writes.

  public Integrity integrity() {
    return hasDiverged ? Integrity.DIVERGED : node.doubts.of(range());
  }

  /**
   * Whether the arc may continue from this replica's log after a loss: see {@link Entry.Resume}.
   */
  boolean canResume() {
    return log.last() >= copied && RecoveryFence.mayFollow(generation());
  }

  /** Restores the position up to which the records may reflect the log. */
  public void appliedBefore(AppliedEntries.Position position) {
    appliedBefore = log.matches(position.index(), position.term()) ? position.index() : 0;
  }

  /** Returns the last entry that the records may reflect, which is known to be committed. */
  public AppliedEntries.Position lastApplied() {
    long index = Math.max(applied, appliedBefore);
    return new AppliedEntries.Position(arc, index, log.termAt(index));
  }

  /** Returns the last index that is known to be committed, also from before the restart. */
  long everCommitted() {
    return Math.max(commit, appliedBefore);
  }

  /**
   * Compares an entry of the leader's log with the committed ones, and returns whether this replica
   * has diverged, now or earlier. That happens only if a majority has lost writes. Terms never
   * decrease along a log, so a compacted entry has at most the term of the base.
   */
  boolean divergesAt(long index, long entryTerm) {
    if (!hasDiverged
        && !installing
        && index <= everCommitted()
        && (index < log.base() ? entryTerm > log.baseTerm() : log.termAt(index) != entryTerm)) {
      diverged();
      node.world.report(event("replica-diverged").with("index", index));
    }
    return hasDiverged;
  }

  /** Like {@link #divergesAt}, for the last committed entry that a snapshot would replace. */
  boolean divergesFrom(SnapshotMessage.InstallSnapshot offer) {
    return divergesFrom(offer.index(), offer.indexTerm(), offer.terms());
  }

  /** Like {@link #divergesAt}, for what other replicas have committed, of any arc or lineage. */
  public boolean divergesFrom(List<CommittedTerms> histories) {
    for (CommittedTerms other : histories) {
      TermStart.termAt(other.last(), other.starts())
          .filter(last -> other.arc() == arc && RecoveryFence.isSameLineage(last, term))
          .ifPresent(last -> divergesFrom(other.last(), last, other.starts()));
    }
    return hasDiverged;
  }

  /** Compares the last index that is committed both here and in a log with this end. */
  private boolean divergesFrom(long index, long indexTerm, List<TermStart> starts) {
    long last = everCommitted();
    if (index <= last) {
      return divergesAt(index, indexTerm);
    }
    return TermStart.termAt(last, starts).map(other -> divergesAt(last, other)).orElse(hasDiverged);
  }

  /** Whether a log that is committed up to an index is known to have all writes committed here. */
  public boolean isCoveredBy(long index, List<TermStart> starts) {
    if (installing && index < log.base()) {
      return index >= kept.index() && hasSameTermAt(index, starts);
    }
    long last = Math.min(index, everCommitted());
    // An arc that waits for a merge still commits the entries of its elections.
    return last >= log.base()
        && TermStart.termAt(last, starts).equals(Optional.of(log.termAt(last)))
        && !hasRowsAfter(last, everCommitted());
  }

  /**
   * Whether a snapshot is of a history that includes the records. A leader that has just restarted
   * may offer an earlier one than this replica was installing; its log has the rest.
   */
  public boolean isCoveredBy(SnapshotMessage.InstallSnapshot offer) {
    return installing && offer.index() < log.base()
        ? hasSameTermAt(offer.index(), offer.terms())
        : isCoveredBy(offer.index(), offer.terms());
  }

  /** Whether all entries of this log that a fence's log lacks, such as elections, write no rows. */
  public boolean writesOnlyWithin(RecoveryFence fence) {
    for (long index = log.last(); index >= log.base(); index--) {
      if (fence.includes(new AppliedEntries.Position(arc, index, log.termAt(index)))) {
        return true;
      } else if (index > log.base() && mayWrite(log.entry(index))) {
        return false;
      }
    }
    return false;
  }

  /** A merge brings the rows of another arc. */
  private static boolean mayWrite(Entry entry) {
    return entry instanceof Entry.Rows || entry instanceof Entry.CommitMerge;
  }

  private boolean hasSameTermAt(long index, List<TermStart> starts) {
    return TermStart.termAt(index, starts).equals(TermStart.termAt(index, log.termsUpTo(index)));
  }

  private boolean hasRowsAfter(long index, long last) {
    return LongStream.rangeClosed(index + 1, last)
        .anyMatch(each -> log.entry(each) instanceof Entry.Rows);
  }

  /** Returns the terms of the committed entries, unless those are unknown or not the arc's. */
  public Optional<CommittedTerms> history() {
    return hasDiverged || commit == 0
        ? Optional.empty()
        : Optional.of(new CommittedTerms(arc, commit, log.termsUpTo(commit)));
  }

  /** Keeps this replica from taking entries and from leading, until it is replaced. */
  public void diverged() {
    hasDiverged = true;
  }

  // The records.

  public ArcMarks marks() {
    return marks;
  }

  void mark(ArcMarks applied) {
    marks = applied;
    metaChanged();
  }

  /** Returns the last entry that records from another replica may reflect. */
  public long copied() {
    return copied;
  }

  public void copiedAt(long index) {
    copied = Math.max(copied, index);
  }

  /** Returns the age of the records and the log. A snapshot counts only once it is complete. */
  public ArcMeta.Age age() {
    return installing ? kept : new ArcMeta.Age(generation(), log.last());
  }

  /** Whether the replica has records, or an unapplied entry that may write one. */
  public boolean hasRows() {
    return !node.storage.scan(range(), Optional.empty(), 1).isEmpty()
        || hasRowsAfter(applied, log.last());
  }

  /** Whether the replica has rows that are more than the beginning of a snapshot, and a history. */
  public boolean hasOwnRows() {
    return hasOwnHistory() && hasRows();
  }

  /**
   * Whether the log accounts for the records. It also does for those that a snapshot is replacing,
   * because the snapshot's history was found to include them.
   */
  public boolean hasOwnHistory() {
    return !installing || (log.base() > 0 && kept.index() > 0);
  }

  /** Adds the rows of the unapplied entries within a range to a batch that ends this log. */
  public void writeUnapplied(Arc range, ArcStorage.Batch batch) {
    for (long index = applied + 1; index <= log.last(); index++) {
      if (log.entry(index) instanceof Entry.Rows rows) {
        node.write(rows, index, range, batch);
      }
    }
  }

  /** Whether no record follows a chunk of a scan. */
  public boolean isLastChunk(Arc scanned, List<StoredRecord> chunk) {
    return chunk.isEmpty()
        || node.storage.scan(scanned, Optional.of(StoredRecord.lastKey(chunk)), 1).isEmpty();
  }

  /** Returns how often the arc may have lost committed changes. */
  public int recoveries() {
    return marks().recoveries(RecoveryFence.recoveries(generation()));
  }

  /** Returns the highest epochs that this arc has reached, or that another has reserved. */
  public Epochs epochs() {
    return marks().epochs(RecoveryFence.recoveries(generation()));
  }

  /** Whether the replica is waiting for a snapshot, or for its rest. */
  public boolean isInstalling() {
    return installing;
  }

  /** Returns the key of the last installed record; empty if there is none yet. */
  public Optional<String> cursor() {
    return cursor;
  }

  /** Replaces all state with the header of a snapshot, whose records follow. */
  public void reset(SnapshotMessage.InstallSnapshot offer) {
    kept = new ArcMeta.Age(age().generation(), Math.min(age().index(), offer.index()));
    installing = true;
    cursor = Optional.empty();
    offer.splits().forEach(splits::add);
    log.reset(offer.index(), offer.indexTerm());
    log.restoreTerms(offer.terms());

    configurations.reset(offer.index(), offer.configuration());
    applied = offer.index();
    commit = offer.index();
    marks = offer.marks();
    copied = 0;
    appliedBefore = 0;
    writeBack.checkpoint();
  }

  public void installedTo(String key) {
    cursor = Optional.of(key);
  }

  public void installed() {
    installing = false;
    kept = ArcMeta.Age.NONE;
    cursor = Optional.empty();
  }

  /** Whether corrupt records are being repaired; nothing is applied meanwhile. */
  public boolean isRepairing() {
    return repairing;
  }

  /** Whether the replica neither installs a snapshot nor repairs its records. */
  public boolean hasAllRecords() {
    return !installing && !repairing;
  }

  public void repairing(boolean isInFlight) {
    repairing = isInFlight;
  }

  /** Reports corrupt records in a part of the arc. */
  public void damaged(Arc part) {
    owner.damaged(part);
  }

  public void damaged(Id id) {
    damaged(new Arc(id, id.next()));
  }

  // Storage.

  /** Whether the replica is neither removed nor broken. */
  @Override
  public boolean isAlive() {
    return alive && !broken;
  }

  /** Whether its disk has failed, so that it stays silent. */
  public boolean isBroken() {
    return broken;
  }

  public boolean isRetired() {
    return !alive;
  }

  public void retire() {
    alive = false;
  }

  void metaChanged() {
    metaChanged = true;
    touch();
  }

  /** Schedules this replica for the end of the turn. */
  public void touch() {
    node.journal.touch(this);
  }

  /** Runs {@code action} once all changes so far are durable, unless the replica ends first. */
  public void whenSaved(Runnable action) {
    whenSaved.add(action);
    touch();
  }

  @Override
  public boolean awaitsRows() {
    return writeBack.isCheckpointDue();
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
      writeBack.saved();
    }
    if (isSyncDue) {
      batch.requireSync();
      isSyncDue = false;
    }
    log.save(batch);
    Log.SavePoint mark = log.savePoint();
    List<Runnable> actions = whenSaved.isEmpty() ? List.of() : List.copyOf(whenSaved);
    whenSaved.clear();
    return result -> saved(mark, actions, result);
  }

  /** Commits a batch together with this replica's pending changes. */
  public void write(ArcStorage.Batch batch) {
    metaChanged = true;
    node.storage.commit(batch, save(batch));
  }

  private void saved(Log.SavePoint mark, List<Runnable> actions, Result<Void> result) {
    checked(result);
    if (isAlive()) {
      log.durable(mark);
      for (int i = 0; i < actions.size(); i++) {
        actions.get(i).run();
      }
      owner.saved();
    }
  }

  /** Stops the replica after a disk failure, as it might forget any further promise. */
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

  /** Creates an event that names this arc. */
  public Event event(String name) {
    return Event.of(name).with("arc", "%016x".formatted(arc));
  }

  public void checkInvariants() {
    log.checkInvariants(applied, commit);
    configurations.latest().checkInvariants();
    if (isLeader() && installing) {
      throw new IllegalStateException(
          this + " is the Raft leader while it installs a snapshot, which only a follower may do");
    }
  }

  @Override
  public String toString() {
    return String.format("arc %x %s at %s", arc, range(), node.self());
  }
}
