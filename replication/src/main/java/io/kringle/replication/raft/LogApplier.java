package io.kringle.replication.raft;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.PastSplit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes committed entries to the state machines, in log order. Changes of members and range take
 * effect here.
 *
 * <p>Invariants: applied ≤ commit, and both only grow, except when a snapshot begins.
 */
public final class LogApplier {
  private final Replica replica;
  private final ReplicationContext node;
  private final AppliedState state;
  private final Listener listener;
  final Compaction compaction;
  private final LogTrimmer trimmer;

  /** The half whose entries are skipped up to its split; set only during that catch-up. */
  private Optional<DamagedSplitHalf> lost = Optional.empty();

  /** Receives the effects of applied entries. */
  public interface Listener {
    void applied(Effects effects);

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

    /** Returns the index after which members need the log, given the previous value. */
    long needed(long inherited);
  }

  public LogApplier(Replica replica, Listener listener) {
    this.replica = replica;
    this.node = replica.node;
    this.state = replica.state;
    this.listener = listener;
    this.compaction = new Compaction(replica, listener::needed);
    this.trimmer = new LogTrimmer(replica);
  }

  /** Truncates the log early if space is low; {@code members} is present at the leader. */
  public void trimLog(Optional<Quorum> members) {
    trimmer.run(members);
  }

  public void commitTo(long index) {
    if (index > replica.commit()) {
      replica.committed(index);
      applyCommitted();
    }
  }

  /**
   * Commits towards {@code index}, which the arc has committed, as far as the records of the
   * entries are in memory. The replica's owner hears when more of them are.
   */
  void commitLoaded(long index) {
    while (replica.isAlive() && !replica.isInstalling() && index > replica.commit()) {
      long loaded = Math.min(index, replica.loader.loadedUpTo());
      if (loaded <= replica.commit()) {
        return;
      }
      commitTo(loaded);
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

  /** Resumes applying, and skips the half that a split will remove. */
  public void resumeWithout(DamagedSplitHalf half) {
    lost = Optional.of(half);
    applyCommitted();
    lost = Optional.empty();
  }

  /** Applies the committed entries; also resumes after a repair. */
  public void applyCommitted() {
    Effects effects = new Effects(compaction::applied);
    boolean isValid = true;
    while (isValid
        && replica.isAlive()
        && !replica.isRepairing()
        && replica.applied() < replica.commit()) {
      long index = replica.applied() + 1;
      Entry entry = replica.log.entry(index);
      if (entry.startsBatch()) {
        drain(effects);
      }
      isValid = apply(index, entry, effects);
      if (entry.isChange() || entry instanceof Entry.Audit) {
        drain(effects);
      }
      if (entry instanceof Entry.CommitMerge && isValid && replica.isAlive()) {
        // Waiting callers get their replies before the arc ends.
        listener.applied(effects);
        effects = new Effects(compaction::applied);
      }
      if (isValid && replica.isAlive()) {
        replica.applied(index);
        node.counters.applied++;
        replica.clock.applied(entry.time());
        trimmer.applied(index, entry);
        applied(index, entry);
      }
    }
    if (replica.isAlive()) {
      drain(effects);
    }
    if (replica.isAlive()) {
      listener.applied(effects);
      compaction.run();
    }
  }

  /** Applies an entry to the records; returns false if one is corrupt. */
  private boolean apply(long index, Entry entry, Effects effects) {
    if (lost.filter(half -> index < half.split() && half.has(entry)).isPresent()) {
      return true;
    }
    boolean isIntact = state.apply(index, entry, replica.range(), effects);
    if (state.pollMarksChanged()) {
      replica.metaChanged();
    }
    if (!isIntact) {
      replica.damaged(entry.targetId().orElseThrow());
    }
    return isIntact;
  }

  /** Stores the applied changes. A failure stops the replica, as it would apply over a gap. */
  private void drain(Effects effects) {
    if (!state.rows.isEmpty()) {
      ArcStorage.Batch batch = node.storage.batch();
      state.drain(batch, replica.range(), effects);
      node.storage.commitReplayable(batch, replica::checked);
    }
  }

  private void applied(long index, Entry entry) {
    if (entry.isChange()) {
      changed(index, entry);
    } else if (entry instanceof Entry.Audit audit) {
      listener.auditBegun(audit);
    }
  }

  private void changed(long index, Entry entry) {
    Configuration before = replica.configurations.applied();
    replica.configurations.applied(index);
    replica.metaChanged();
    if (entry instanceof Entry.Split split) {
      split(index, split, before);
    } else if (entry instanceof Entry.CommitMerge merge) {
      listener.merged(index, merge, before);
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
    long number = PastSplit.numberOfHalf(replica.arc, index);
    boolean isLost = lost.filter(each -> each.split() == index).isPresent();
    Configuration other = before.splitOff(split.at());
    ArcMeta half =
        isLost
            ? ArcMeta.awaitingSnapshot(other, split.term())
            : ArcMeta.startingAt(other, split.term(), index, state.marks(), replica.clock.now());
    replica.splits.add(new PastSplit(index, split.term(), half.configuration()));
    ArcStorage.Batch batch = node.storage.batch();
    Consumer<Result<Void>> saved = replica.save(batch);
    if (isLost) {
      node.keyIndex.removeRecords(batch, half.configuration().arc());
    }
    batch.putMeta(number, Bytes.of(node.codec.encode(half)));
    node.storage.commit(batch, saved);
    if (replica.isAlive()) {
      listener.split(number, half);
    }
  }
}
