package io.kringle.replication.raft;

import io.kringle.common.io.Logs;
import io.kringle.replication.Integrity;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WritePressure;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.ring.Arc;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;

/** Handles AppendEntries as a Raft follower (Ongaro, Ousterhout 2014, figure 2). */
public final class Follower {
  private static final Logger LOG = Logs.get(Follower.class);

  /** A leader repeats its offer of a snapshot until the request for its log has arrived. */
  private static final long LOG_REQUEST_NANOS = Duration.ofSeconds(5).toNanos();

  private final Replica replica;
  private final RoleTransitions roles;
  private final LogApplier applier;
  private final RecordConsistency consistency;

  /** The log matches the leader's up to this index, in this term. */
  private long verified;

  /** The leader has committed the verified entries up to this index. */
  private long committed;

  /** The leader's commit index, which may be beyond the end of this log. */
  private long leaderCommit;

  /** The commit index in the leader's first message of this term. */
  private OptionalLong firstCommit = OptionalLong.empty();

  /** Outlasts a term, because a leader that waits for this voter soon steps down. */
  private OptionalLong askedForLogAt = OptionalLong.empty();

  private long round;
  private boolean replyDue;

  /** The pressure in the last reply. */
  private WritePressure reported = WritePressure.NONE;

  public Follower(
      Replica replica, RoleTransitions roles, LogApplier applier, RecordConsistency consistency) {
    this.replica = replica;
    this.roles = roles;
    this.applier = applier;
    this.consistency = consistency;
  }

  public void listen(MessageDispatcher inbox) {
    inbox.on(LogMessage.Append.class, this::append);
    inbox.on(LogMessage.CommitNotice.class, this::onCommit);
  }

  /** Resets the state of the previous term, as the new leader may have another log. */
  public void forgetTerm() {
    verified = 0;
    committed = 0;
    leaderCommit = 0;
    firstCommit = OptionalLong.empty();
    round = 0;
    replica.lease.termEnded();
    replyDue = false;
  }

  /** Whether this replica lacks entries that were committed when its leader first reached it. */
  public boolean isCatchingUp() {
    return replica.commit() < firstCommit.orElse(0);
  }

  /** Whether it has those entries. Until the leader has reached it, that is unknown. */
  public boolean hasCaughtUp() {
    return firstCommit.isPresent() && !isCatchingUp();
  }

  /**
   * Answers the first offers of a snapshot with the end of the log, if that log has just begun, and
   * returns whether it did. A member that applies a split late had no replica of the new half when
   * the leader asked, but now lacks only the entries after the split.
   */
  public boolean asksForLog(Peer leader) {
    long now = replica.node.world.now();
    if (now - askedForLogAt.orElse(now) >= LOG_REQUEST_NANOS
        || replica.log.last() > replica.log.base()
        || !replica.hasAllRecords()
        || replica.integrity() != Integrity.INTACT) {
      return false;
    }
    askedForLogAt = OptionalLong.of(askedForLogAt.orElse(now));
    reply(leader, false, replica.log.last(), 0);
    return true;
  }

  private void append(Peer from, LogMessage.Append append) {
    List<Entry> entries = read(append);
    if (entries.size() < append.entries().size()) {
      LOG.warn("Ignoring Raft log entries from {} for {}: they cannot be decoded", from, replica);
      return;
    }
    if (!acceptsLeader(from, append)) {
      return;
    }
    if (diverges(append, entries)) {
      reply(from, false, 0, 0);
      return;
    }
    replica.followTime(append.time());
    if (firstCommit.isEmpty()) {
      firstCommit = OptionalLong.of(append.commit());
    }
    replica.lease.grant(from, append.round(), append.lease());
    applier.compaction.keep(append.needed() == 0 ? Long.MAX_VALUE : append.needed());
    if (replica.isInstalling()) {
      reply(from, false, LogMessage.AppendReply.NOTHING, append.round());
      return;
    }
    Optional<Long> misfit = findConflict(append);
    if (misfit.isPresent()) {
      reply(from, false, misfit.get(), append.round());
      return;
    }
    if (!arePossible(append.previous(), entries)) {
      LOG.warn(
          "Ignoring Raft log entries from {} for {}: they are not a valid continuation of this"
              + " replica's log",
          from,
          replica);
      return;
    }
    askedForLogAt = OptionalLong.empty();
    List<Entry> taken = acceptable(entries);
    take(append, taken);
    verified = Math.max(verified, append.previous() + taken.size());
    round = Math.max(round, append.round());
    replyDue = true;
    commit(append.commit());
  }

  private void onCommit(Peer from, LogMessage.CommitNotice notice) {
    if (notice.term() == replica.term()
        && from.equals(replica.leader().orElse(null))
        && !replica.isInstalling()) {
      commit(notice.commit());
    }
  }

  private void commit(long index) {
    consistency.committed(index);
    leaderCommit = Math.max(leaderCommit, index);
    committed = Math.max(committed, Math.min(index, verified));
    saved();
  }

  /** Follows a leader of this term or a later one; otherwise replies with this term. */
  public boolean acceptsLeader(Peer from, ReplicationMessage message) {
    boolean leadsItself = message.term() == replica.term() && replica.isLeader();
    if (leadsItself) {
      LOG.warn(
          "Ignoring a message from {}: it claims to lead {} in Raft term {}, but this node is the"
              + " leader of that term",
          from,
          replica,
          replica.term());
    }
    if (leadsItself || message.term() < replica.term()) {
      reply(from, false, replica.log.last(), 0);
      return false;
    }
    roles.follow(
        message.term(),
        from.equals(replica.leader().orElse(null)) ? replica.leader() : Optional.of(from));
    return true;
  }

  /**
   * Tells the leader if its snapshot contradicts a committed entry, and returns whether it does.
   */
  public boolean reportsDivergence(Peer leader, SnapshotMessage.InstallSnapshot offer) {
    boolean diverges = replica.divergesFrom(offer);
    if (diverges) {
      reply(leader, false, 0, 0);
    }
    return diverges;
  }

  /** Whether the leader's log contradicts a committed entry, so that nothing may be taken. */
  private boolean diverges(LogMessage.Append append, List<Entry> entries) {
    boolean diverges = replica.divergesAt(append.previous(), append.previousTerm());
    for (int i = 0; i < entries.size() && append.previous() + i < replica.everCommitted(); i++) {
      diverges = replica.divergesAt(append.previous() + 1 + i, entries.get(i).term());
    }
    return diverges;
  }

  /** On a mismatch, returns the index before the conflicting term (Raft, section 5.3). */
  private Optional<Long> findConflict(LogMessage.Append append) {
    Log log = replica.log;
    long previous = append.previous();
    if (previous > log.last()) {
      return Optional.of(log.last());
    }
    if (previous <= replica.commit() || log.termAt(previous) == append.previousTerm()) {
      return Optional.empty();
    }
    long conflictingTerm = log.termAt(previous);
    long hint = previous - 1;
    while (hint > replica.everCommitted() && log.termAt(hint) == conflictingTerm) {
      hint--;
    }
    return Optional.of(hint);
  }

  /** Decodes all entries or none: input from a newer or faulty peer must not be half accepted. */
  private List<Entry> read(LogMessage.Append append) {
    List<Entry> entries = new ArrayList<>(append.entries().size());
    for (int i = 0; i < append.entries().size(); i++) {
      try {
        if (!(replica.node.codec.decode(append.entries().get(i).array()) instanceof Entry entry)
            || !isValid(entry, append.term())) {
          return new ArrayList<>();
        }
        entries.add(entry);
      } catch (MalformedMessageException malformed) {
        return new ArrayList<>();
      }
    }
    return entries;
  }

  /**
   * Whether the uncommitted entries are valid successors of {@code previous}. The log must match
   * the leader's up to there.
   */
  private boolean arePossible(long previous, List<Entry> entries) {
    Configuration configuration = replica.configurations.asOf(Math.max(previous, replica.commit()));
    for (int i = 0; i < entries.size(); i++) {
      if (previous + 1 + i > replica.commit() && entries.get(i).isChange()) {
        if (!isPossible(entries.get(i), configuration)) {
          return false;
        }
        configuration = configuration.after(entries.get(i));
      }
    }
    return true;
  }

  /** Whether a change can follow this configuration. */
  private static boolean isPossible(Entry entry, Configuration configuration) {
    Arc arc = configuration.arc();
    if (entry instanceof Entry.CommitMerge merge) {
      return new Arc(arc.from(), merge.to()).covers(arc)
          && merge.generation() > configuration.generation()
          && RecoveryFence.isSameLineage(merge.generation(), configuration.generation());
    }
    if (entry instanceof Entry.Resume resume) {
      return resume.fence().range().equals(arc)
          && RecoveryFence.recoveries(resume.fence().generation())
              > RecoveryFence.recoveries(configuration.generation());
    }
    return !(entry instanceof Entry.Split split) || arc.canSplit(split.at());
  }

  /** Whether a leader of this term can have the entry in its log. */
  private static boolean isValid(Entry entry, long term) {
    boolean isOfMembers =
        !(entry instanceof Entry.ChangeMembers change)
            || Configuration.isValid(change.voters(), change.learners());
    return entry.term() >= 0 && entry.term() <= term && isOfMembers;
  }

  /** Returns the entries before the first one that a full or stalled storage cannot take. */
  private List<Entry> acceptable(List<Entry> entries) {
    boolean isFull = replica.node.spaceLevel() == SpaceLevel.FULL;
    boolean isStalled = replica.node.pressure.level() == WritePressure.STALLED;
    int count = 0;
    while (count < entries.size()
        && !(isFull && entries.get(count).hasValue())
        && !(isStalled && entries.get(count).changesRecords())) {
      count++;
    }
    return count == entries.size() ? entries : entries.subList(0, count);
  }

  private void take(LogMessage.Append append, List<Entry> entries) {
    Log log = replica.log;
    for (int i = 0; i < entries.size(); i++) {
      long index = append.previous() + 1 + i;
      Entry entry = entries.get(i);
      if (index <= replica.commit() || log.matches(index, entry.term())) {
        continue;
      }
      if (index <= log.last()) {
        replica.truncateFrom(index);
      }
      replica.append(entry, append.entries().get(i));
    }
  }

  /** Applies the committed entries that have become durable, and sends one reply for all. */
  public void saved() {
    if (!mayRejoin()) {
      applier.commitTo(Math.min(committed, replica.log.durable()));
    }
    if (replyDue
        && replica.isAlive()
        && verified <= replica.log.durable()
        && replica.leader().isPresent()) {
      replyDue = false;
      reply(replica.leader().get(), true, verified, round);
    }
  }

  /**
   * Whether the log has this node's removal, but not yet the later entries, one of which may add it
   * again. Applying the removal would discard the records. If it is final, the leader says so.
   */
  private boolean mayRejoin() {
    return replica.log.last() < leaderCommit
        && !replica.configuration().includes(replica.node.self());
  }

  /** Tells a leader that knows of a higher pressure. It learns of a rise with the next reply. */
  public void pressureFell() {
    if (replica.node.pressure.level().isBelow(reported)) {
      spaceChanged();
    }
  }

  /** Tells the leader that the space level has changed. */
  public void spaceChanged() {
    if (replica.leader().isEmpty() || replica.isLeader()) {
      return;
    }
    if (replica.isInstalling()) {
      reply(replica.leader().get(), false, LogMessage.AppendReply.NOTHING, 0);
    } else {
      replyDue = true;
      saved();
    }
  }

  private void reply(Peer to, boolean accepted, long index, long ofRound) {
    reported = replica.node.pressure.level();
    replica.node.send(
        to,
        new LogMessage.AppendReply(
            replica.arc,
            replica.generation(),
            replica.term(),
            accepted,
            index,
            replica.commit(),
            ofRound,
            replica.node.spaceLevel() == SpaceLevel.OK,
            replica.node.disk(),
            replica.lease.covers(ofRound),
            replica.hasAllRecords(),
            replica.node.spaceLevel() == SpaceLevel.FULL,
            reported));
  }
}
