package io.kringle.replication.internal.consensus;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.hints.Hints;
import io.kringle.replication.internal.machine.LedgerMachine;
import io.kringle.replication.internal.machine.RecordMachine;
import io.kringle.replication.messages.BackupMessage;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies committed entries to the records, in log order. Changes of members and range take effect
 * here.
 *
 * <p>Invariants: applied ≤ commit, and both only grow, except when a snapshot begins.
 */
public final class LogApplier {
  private final Replica replica;
  private final ReplicationContext node;
  private final RecordMachine machine;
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
    this.machine = replica.machine;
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
    Effects effects = new Effects();
    boolean isValid = true;
    while (isValid
        && replica.isAlive()
        && !replica.isRepairing()
        && replica.applied() < replica.commit()) {
      long index = replica.applied() + 1;
      Entry entry = replica.log.entry(index);
      if (entry instanceof Entry.Collect) {
        // Watchers must hear of a deletion even if its tombstone goes in the same batch.
        drain(effects);
      }
      isValid = apply(index, entry, effects);
      if (entry.isChange() || entry instanceof Entry.Audit) {
        drain(effects);
      }
      if (entry instanceof Entry.CommitMerge && isValid && replica.isAlive()) {
        // Waiting callers get their replies before the arc ends.
        listener.applied(effects);
        effects = new Effects();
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
    Configuration configuration = replica.configurations.applied();
    Consumer<ClientMessage.Reply> outcomes =
        reply -> effects.outcomes().add(new Outcome(index, reply));
    boolean isIntact = true;
    if (entry instanceof Entry.Put put) {
      boolean hadTransactions = machine.watermark().hasTransactions();
      Optional<ClientMessage.Reply> reply = machine.apply(index, put, configuration);
      if (machine.watermark().hasTransactions() != hadTransactions) {
        replica.metaChanged();
      }
      reply.ifPresent(outcomes);
      isIntact = reply.isPresent();
      compaction.applied(
          put.write().edit().isPresent()
              ? FieldRanges.bytes(put.write())
              : put.write().value().map(Bytes::size).orElse(0));
    } else if (entry instanceof Entry.AddItems items) {
      Optional<List<ClientMessage.MutationReply>> replies =
          machine.ledgers.apply(index, items, configuration.arc());
      replies.ifPresent(all -> all.forEach(outcomes));
      isIntact = replies.isPresent();
      items.payloads().forEach(payload -> compaction.applied(payload.size()));
    } else if (entry instanceof Entry.KeepItems keep) {
      Optional<ClientMessage.Reply> reply = machine.ledgers.apply(index, keep, configuration.arc());
      reply.ifPresent(outcomes);
      isIntact = reply.isPresent();
    } else if (entry instanceof Entry.ChangeCollection change) {
      outcomes.accept(machine.apply(index, change, configuration));
      change.puts().forEach(item -> compaction.applied(item.value().size()));
    } else if (entry instanceof Entry.RestoreRow restore) {
      compaction.applied(restore.value().size());
      isIntact =
          RecordChecksum.open(node.codec, restore.value())
              .map(value -> new BackupMessage.Row(restore.key(), value))
              .map(row -> machine.apply(index, row, restore.mergedFrom(), configuration))
              .orElse(true);
    } else if (entry instanceof Entry.MarkRestore mark) {
      machine.apply(mark);
      replica.metaChanged();
    } else if (entry instanceof Entry.Expire expire) {
      isIntact = machine.apply(index, expire, configuration);
    } else if (entry instanceof Entry.Collect collect) {
      machine.apply(index, collect, configuration);
      collect.tombstones().forEach(each -> compaction.applied(each.key().length()));
      replica.metaChanged();
    }
    if (!isIntact) {
      replica.damaged(entry.targetId().orElseThrow());
    }
    return isIntact;
  }

  /** Stores the applied changes. A failure stops the replica, as it would apply over a gap. */
  private void drain(Effects effects) {
    if (machine.hasChanges()) {
      ArcStorage.Batch batch = node.storage.batch();
      List<RecordMachine.Touched> touched = machine.drain(batch);
      Arc arc = replica.range();
      node.history.add(
          arc,
          touched.stream().map(it -> Hints.of(it.key(), arc, it.state().announced())).toList());
      touched.forEach(it -> node.intents.note(it.key(), it.state()));
      effects.touched().addAll(touched);
      machine.ledgers.drain(effects.added(), effects.kept());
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

  /**
   * The results of applied entries, for the leader.
   *
   * @param touched changed records
   * @param added appended ledger items
   * @param kept ledgers that may need trimming
   */
  public record Effects(
      List<Outcome> outcomes,
      List<RecordMachine.Touched> touched,
      List<LedgerMachine.Added> added,
      Set<Id> kept) {
    Effects() {
      this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new LinkedHashSet<>());
    }
  }

  /** The reply to a write. An entry with several items has one outcome per item, in order. */
  public record Outcome(long index, ClientMessage.Reply reply) {}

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
            : ArcMeta.startingAt(
                other, split.term(), index, machine.watermark(), replica.clock.now());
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
