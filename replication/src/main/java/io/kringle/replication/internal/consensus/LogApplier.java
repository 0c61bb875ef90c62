package io.kringle.replication.internal.consensus;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.machine.LedgerMachine;
import io.kringle.replication.internal.machine.RecordMachine;
import io.kringle.replication.messages.ArcMeta;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.PastSplit;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Result;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What is committed becomes part of the records, entry by entry and in the order of the log; a
 * change of members or of range takes effect here.
 *
 * <p>Invariants: applied ≤ commit, and both only grow, except when a snapshot begins.
 */
public final class LogApplier {
  private final Replica replica;
  private final ReplicationContext node;
  private final RecordMachine machine;
  private final Listener listener;
  private final Compaction compaction;
  private final LogTrimmer trimmer;

  /** What is not applied any more, up to the split that takes it away; only while that is done. */
  private Optional<DamagedSplitHalf> lost = Optional.empty();

  /** What applied entries lead to, besides records. */
  public interface Listener {
    /** The records were changed, and these entries came to this. */
    void applied(Effects effects);

    /** All replicas are to be compared as of here. */
    void auditBegun(Entry.Audit audit);

    /** Another configuration is decided; this node is still a member. */
    void membersChanged(Configuration before);

    /** This node is no member any more. */
    void removed();

    /** The arc has been split, and the other half is stored under this number. */
    void split(long number, ArcMeta half);

    /** The arc ends by this entry of its log, and one of it and of the next arc begins. */
    void merged(long index, Entry.CommitMerge merge, Configuration before);

    /**
     * The log after this index is needed by members that are being filled.
     *
     * @param inherited what was needed as far as this node knew before
     */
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

  /** The log after this index is needed. */
  long needed() {
    return compaction.needed();
  }

  /** The log after {@code index} is to be kept. */
  void keep(long index) {
    compaction.keep(index);
  }

  /**
   * Truncates the log early if space is low.
   *
   * @param members present if this node leads the arc
   */
  public void trimLog(Optional<Quorum> members) {
    trimmer.run(members);
  }

  /** Everything up to {@code index} is committed: applies it. */
  public void commitTo(long index) {
    if (index > replica.commit()) {
      replica.committed(index);
      apply();
    }
  }

  /**
   * Applies the splits that the log of this replica contains.
   *
   * @param splits of this arc, all of them committed
   */
  public void applyKnown(List<PastSplit> splits) {
    splits.forEach(split -> applyKnown(split.index(), split.term()));
  }

  /** Applies everything up to an entry that is known to be committed, if it is in the log. */
  public void applyKnown(long index, long term) {
    boolean isInLog =
        !replica.isInstalling()
            && index > replica.log.base()
            && index <= replica.log.last()
            && replica.log.termAt(index) == term;
    if (isInLog) {
      commitTo(index);
    }
  }

  /** Goes on after it has stood still. */
  public void resume() {
    apply();
  }

  /** Goes on without what a split is to take away. */
  public void resumeWithout(DamagedSplitHalf half) {
    lost = Optional.of(half);
    apply();
    lost = Optional.empty();
  }

  private void apply() {
    Effects effects = new Effects();
    boolean isValid = true;
    while (isValid
        && replica.isAlive()
        && !replica.isRepairing()
        && replica.applied() < replica.commit()) {
      long index = replica.applied() + 1;
      Entry entry = replica.log.entry(index);
      isValid = apply(index, entry, effects);
      if (entry.isChange() || entry instanceof Entry.Audit) {
        drain(effects);
      }
      if (entry instanceof Entry.CommitMerge && isValid && replica.isAlive()) {
        // The callers that wait are told before the arc is over.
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

  /** What an entry does to records; whether those were sound. */
  private boolean apply(long index, Entry entry, Effects effects) {
    if (lost.filter(half -> index < half.split() && half.has(entry)).isPresent()) {
      return true;
    }
    Configuration configuration = replica.configurations.applied();
    if (entry instanceof Entry.Put put) {
      Optional<ClientMessage.Reply> reply = machine.apply(index, put, configuration);
      reply.ifPresentOrElse(
          each -> effects.outcomes().add(new Outcome(index, each)),
          () -> replica.damaged(Id.ofKey(put.write().key())));
      compaction.applied(put.write().value().map(Bytes::size).orElse(0));
      return reply.isPresent();
    }
    if (entry instanceof Entry.AddItems items) {
      return applyToLedger(index, items, configuration.arc(), effects);
    }
    if (entry instanceof Entry.KeepItems keep) {
      return applyToLedger(index, keep, configuration.arc(), effects);
    }
    if (entry instanceof Entry.ChangeCollection change) {
      effects.outcomes().add(new Outcome(index, machine.apply(index, change, configuration)));
      change.puts().forEach(item -> compaction.applied(item.value().size()));
      return true;
    }
    if (entry instanceof Entry.Expire expire && !machine.apply(index, expire, configuration)) {
      replica.damaged(Id.ofKey(expire.key()));
      return false;
    }
    if (entry instanceof Entry.Collect collect) {
      machine.apply(index, collect, configuration);
      collect.tombstones().forEach(each -> compaction.applied(each.key().length()));
      replica.metaChanged();
    }
    return true;
  }

  private boolean applyToLedger(long index, Entry.AddItems items, Arc arc, Effects effects) {
    Optional<List<ClientMessage.MutationReply>> replies =
        machine.ledgers().apply(index, items, arc);
    items.payloads().forEach(payload -> compaction.applied(payload.size()));
    replies.ifPresentOrElse(
        all -> all.forEach(each -> effects.outcomes().add(new Outcome(index, each))),
        () -> replica.damaged(items.ledger()));
    return replies.isPresent();
  }

  private boolean applyToLedger(long index, Entry.KeepItems keep, Arc arc, Effects effects) {
    Optional<ClientMessage.Reply> reply = machine.ledgers().apply(index, keep, arc);
    reply.ifPresentOrElse(
        each -> effects.outcomes().add(new Outcome(index, each)),
        () -> replica.damaged(keep.ledger()));
    return reply.isPresent();
  }

  /** Stores what was applied. If that fails, the replica is over: it would apply more over less. */
  private void drain(Effects effects) {
    if (machine.hasChanges()) {
      ArcStorage.Batch batch = node.storage.batch();
      effects.touched().addAll(machine.drain(batch));
      machine.ledgers().drain(effects.added(), effects.kept());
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
   * What entries came to, for the leader.
   *
   * @param touched records
   * @param added items of ledgers
   * @param kept ledgers with old items that may go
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

  /** What became of a write; the items of one entry have one each, in their order. */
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

  /** By what is committed, or will be if the newest entry is. */
  private boolean isMember() {
    return replica.configurations.applied().includes(node.self())
        || replica.configuration().includes(node.self());
  }

  /**
   * Both halves are stored in one batch: there is no moment at which two replicas overlap, or an id
   * has none.
   */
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
      batch.removeRecords(half.configuration().arc());
    }
    batch.putMeta(number, Bytes.of(node.codec.encode(half)));
    node.storage.commit(batch, saved);
    if (replica.isAlive()) {
      listener.split(number, half);
    }
  }
}
