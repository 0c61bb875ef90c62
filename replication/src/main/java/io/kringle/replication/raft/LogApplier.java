package io.kringle.replication.raft;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.ring.Arc;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores the rows of committed entries, in log order. Changes of members and range take effect
 * here.
 *
 * <p>Invariants: applied ≤ commit, and both only grow, except when a snapshot begins. An entry
 * reaches the storage before its rows, so a replay of the whole log makes them consistent.
 */
public final class LogApplier {
  private static final int BATCH_BYTES = 1 << 20;

  private final Replica replica;
  private final ReplicationContext node;

  private final Listener listener;
  final Compaction compaction;
  private final LogTrimmer trimmer;

  /** The half that its split leaves to a snapshot; set only during that catch-up. */
  private Optional<DamagedSplitHalf> lost = Optional.empty();

  /** Receives the effects of applied entries. */
  public interface Listener {
    void applied();

    /** Called when all replicas must be compared as of this entry. */
    void auditBegun(Entry.Audit audit);

    /** Called when a configuration that includes this node is applied. */
    void membersChanged(Configuration before);

    /** Called when this node is removed from the group. */
    void removed();

    /** Called after a split; the other half is stored under {@code number}. */
    void split(long number, ArcMeta half);

    /** Called when the entry at {@code index} merges this arc with the next one. */
    void merged(long index, Entry.CommitMerge merge, Configuration before);

    /** Called when an {@link Entry.Resume} ends the log. */
    void resumed(Entry.Resume entry);

    /** Returns the index after which members need the log, given the previous value. */
    long needed(long inherited);

    /** Returns {@link Leadership#oldestMatch} at the leader, and otherwise the maximum. */
    long oldestMatch();
  }

  public LogApplier(Replica replica, Listener listener) {
    this.replica = replica;
    this.node = replica.node;

    this.listener = listener;
    this.compaction = new Compaction(replica, listener);
    this.trimmer = new LogTrimmer(replica);
  }

  /**
   * Truncates the log that no member needs any longer, and more if space is low; {@code members} is
   * present at the leader.
   */
  public void trimLog(Optional<Quorum> members) {
    compaction.release();
    trimmer.run(members);
  }

  public void commitTo(long index) {
    if (index > replica.commit()) {
      if (index > replica.log.saved()) {
        replica.write(node.storage.batch());
      }
      replica.committed(index);
      applyCommitted();
    }
  }

  /** Applies those of the arc's committed splits that the local log contains. */
  public void applyKnown(List<PastSplit> splits) {
    splits.forEach(split -> applyKnown(split.index(), split.term()));
  }

  /** Applies the log up to an entry that is known to be committed, if the log has it. */
  public void applyKnown(long index, long term) {
    if (!replica.isInstalling() && index > replica.log.base() && replica.log.matches(index, term)) {
      commitTo(index);
    }
  }

  /** Applies the log up to the {@link Entry.Resume} that has set this fence, if the log has it. */
  public void applyKnown(RecoveryFence fence) {
    for (long index : replica.configurations.unappliedIndexes()) {
      if (replica.log.entry(index) instanceof Entry.Resume resume && resume.fence().equals(fence)) {
        commitTo(index);
        return;
      }
    }
  }

  /** Resumes applying, without repairing the half that a split will remove. */
  public void resumeWithout(DamagedSplitHalf half) {
    lost = Optional.of(half);
    applyCommitted();
    lost = Optional.empty();
  }

  /** Applies the committed entries; also resumes after a repair. */
  public void applyCommitted() {
    while (replica.isAlive() && !replica.isRepairing() && replica.applied() < replica.commit()) {
      Entry entry = replica.log.entry(replica.applied() + 1);
      if (entry instanceof Entry.Rows rows) {
        store(rows);
      } else {
        apply(entry);
      }
    }
    if (replica.isAlive()) {
      listener.applied();
      replica.log.shrink();
      compaction.run();
    }
  }

  /** Stores the rows of an entry and of those that follow it. A failure stops the replica. */
  private void store(Entry.Rows entry) {
    ArcStorage.Batch batch = node.storage.batch();
    long first = replica.applied() + 1;
    Arc range = replica.range();
    int bytes = 0;
    Entry next = entry;
    while (next instanceof Entry.Rows rows) {
      long index = advance(rows);
      int added = node.write(rows, index, range, batch);
      compaction.applied(added);
      bytes += added;
      if (rows.marks().isPresent()) {
        replica.mark(rows.marks().get());
      }
      node.rowsApplied(range, index, rows);
      next = index < replica.commit() && bytes < BATCH_BYTES ? replica.log.entry(index + 1) : null;
    }
    replica.writeBack.store(batch, first, replica.applied());
  }

  private void apply(Entry entry) {
    if (entry.endsLog()) {
      // Waiting callers get their replies before the arc ends.
      listener.applied();
    }
    if (replica.isAlive()) {
      long index = advance(entry);
      if (entry.isChange()) {
        changed(index, entry);
      } else if (entry instanceof Entry.Audit audit) {
        listener.auditBegun(audit);
      }
    }
  }

  private long advance(Entry entry) {
    long index = replica.applied() + 1;
    replica.applied(index);
    node.counters.applied++;
    replica.clock.applied(entry.time());
    trimmer.applied(index, entry);
    return index;
  }

  private void changed(long index, Entry entry) {
    Configuration before = replica.configurations.applied();
    replica.configurations.applied(index);
    replica.writeBack.checkpoint();
    if (entry instanceof Entry.Split split) {
      split(index, split, before);
    } else if (entry instanceof Entry.CommitMerge merge) {
      listener.merged(index, merge, before);
    } else if (entry instanceof Entry.Resume resume) {
      listener.resumed(resume);
    } else if (!isMember()) {
      listener.removed();
    } else {
      listener.membersChanged(before);
    }
  }

  /** Whether this node is in the applied or the newest configuration. */
  private boolean isMember() {
    return replica.configurations.applied().includes(node.self())
        || replica.configuration().includes(node.self());
  }

  /** Stores both halves in one batch, so that replicas never overlap or leave a gap. */
  private void split(long index, Entry.Split split, Configuration before) {

    boolean isLost = lost.filter(each -> each.split() == index).isPresent();
    Configuration other = before.splitOff(split.at());
    ArcMeta half =
        isLost
            ? ArcMeta.keepingRecords(
                other, split.term(), index, replica.marks(), replica.clock.now())
            : ArcMeta.startingAt(other, split.term(), index, replica.marks(), replica.clock.now());
    PastSplit past = new PastSplit(index, split.term(), half.configuration(), split.number());
    long number = past.numberOfHalf(replica.arc);
    replica.splits.add(past);
    ArcStorage.Batch batch = node.storage.batch();
    Consumer<Result<Void>> saved = replica.save(batch);

    batch.putMeta(number, Bytes.of(node.codec.encode(half)));
    node.storage.commit(batch, saved);
    if (replica.isAlive()) {
      listener.split(number, half);
    }
  }
}
