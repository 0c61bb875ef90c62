package io.kringle.replication.raft;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.WritePressure;
import io.kringle.replication.context.Prefetch;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The Raft leader's record of how much of the log one follower has, like etcd's Progress.
 *
 * <p>Invariant: match &lt; next; while {@code probing}, at most one message with entries is in
 * flight.
 */
public final class MemberProgress {
  /** The lag, in entries, up to which a member counts as caught up. */
  private static final long SMALL_LAG = 64;

  static final long MIN_TIMEOUT = Duration.ofMillis(300).toNanos();
  private static final long MAX_TIMEOUT = Duration.ofSeconds(2).toNanos();
  private static final int WINDOW = 16;

  /** With back-off, enough probes for the ring to detect a dead node. */
  private static final int MAX_PROBES = 4;

  final Peer peer;

  /** Loads the entries from {@code next} on. */
  final Prefetch prefetch;

  /** The highest index that is known to be durable at the member. */
  long match;

  /** The next index to send. */
  long next;

  /** The commit index that the member has acknowledged, and the one that it was sent. */
  long knownCommit;

  long sentCommit;

  /** The commit index that it was sent without a request for a reply. */
  long noticedCommit;

  /** The latest confirmation round that the member has acknowledged, and that it was sent. */
  long ackedRound;

  long sentRound;

  /** The latest round in which the member granted the lease. */
  long leasedRound;

  long heardAt;
  long sentAt;
  long timeout = MIN_TIMEOUT;

  /** The number of probes since the member's last message. */
  private int probes;

  /** As of the member's latest reply. */
  Integrity integrity = Integrity.INTACT;

  /** The loss of writes that the member has reported, until it is intact again. */
  @Nullable Doubt doubt;

  /** Whether its replies count for a majority. */
  boolean counts = true;

  boolean hasSpace = true;

  /** Whether its storage rejects even values that the leader has accepted. */
  boolean exhausted;

  WritePressure pressure = WritePressure.NONE;

  /** Whether the member gets entries only now and then, because its disk is slow. */
  boolean isPaced;

  long entriesSentAt;

  /** Whether the latest entries came soon after earlier ones, so that more are likely. */
  boolean expectsEntries;

  /** Whether it can take part in a merge. */
  boolean mergeable;

  /** Whether {@code next} is a guess. */
  boolean probing = true;

  /** Whether the member was in the majority that made the last commit, or saved a late round. */
  boolean prompt;

  /** The value of {@link Log#written} when the member had last been sent everything. */
  long sentBytes;

  Optional<SnapshotTransfer> snapshot = Optional.empty();

  /** Whether the member lacks much of the log, after a snapshot, an absence or a write stall. */
  boolean catchingUp;

  private final Deque<Long> inFlight = new ArrayDeque<>();

  /**
   * One loss of writes.
   *
   * @param round the first round after the member's report
   * @param index the end of the leader's log at that time
   */
  record Doubt(long bootId, long round, long index) {}

  MemberProgress(Peer peer, long next, long now, ArcStorage storage) {
    this.prefetch = new Prefetch(storage);
    this.peer = peer;
    this.next = next;
    this.heardAt = now;
    this.sentAt = now;
  }

  public Peer peer() {
    return peer;
  }

  public long match() {
    return match;
  }

  public long heardAt() {
    return heardAt;
  }

  /** Whether the member's disk is neither slow nor behind. */
  public boolean keepsUp() {
    return pressure == WritePressure.NONE;
  }

  public boolean hasSpace() {
    return hasSpace;
  }

  /** Whether the member has the log up to {@code index}, and knows that it is committed. */
  public boolean knowsCommitted(long index) {
    return match >= index && knownCommit >= index;
  }

  public boolean isMergeable() {
    return mergeable && integrity == Integrity.INTACT;
  }

  public boolean isInstallingSnapshot() {
    return snapshot.isPresent();
  }

  /** Tells an operator how far its snapshot is. */
  public Optional<String> snapshotProgress() {
    return snapshot.flatMap(SnapshotTransfer::describeProgress);
  }

  public void sending(long now) {
    sentAt = now;
  }

  /** Whether the member is intact, and lacks at most a few entries up to {@code last}. */
  public boolean isCloseTo(long last) {
    return integrity == Integrity.INTACT && match > 0 && match + SMALL_LAG >= last;
  }

  boolean hasWindow() {
    return inFlight.size() < (probing ? 1 : WINDOW);
  }

  void sent(long last) {
    inFlight.add(last);
    next = last + 1;
  }

  void accepted(long index) {
    match = Math.max(match, index);
    next = Math.max(next, match + 1);
    while (!inFlight.isEmpty() && inFlight.peekFirst() <= match) {
      inFlight.removeFirst();
    }
    if (probing) {
      probing = false;
      inFlight.clear();
      next = match + 1;
    }
  }

  void endSnapshot() {
    snapshot.ifPresent(SnapshotTransfer::end);
    snapshot = Optional.empty();
  }

  /** Returns the index after which the member needs the log, or else {@code inherited}. */
  long needed(long inherited) {
    if (snapshot.isPresent()) {
      return snapshot.get().needed(inherited);
    }
    if (match == 0) {
      return inherited;
    }
    return catchingUp ? match : Long.MAX_VALUE;
  }

  /** Resends from {@code index}, one message at a time, until one is accepted. */
  void probeFrom(long index) {
    probing = true;
    inFlight.clear();
    next = Math.max(match + 1, index);
  }

  /**
   * Resends from after {@code match}. Without a match, it first probes the end of the log a few
   * times, as the member may lack little. A member that may make no promises never replies, until
   * it is offered everything.
   */
  void probeAgain(long last) {
    boolean isAsked = match == 0 && probes < MAX_PROBES;
    probes++;
    probeFrom(isAsked ? last + 1 : match + 1);
  }

  /** Resets the probes, as the member is unreachable. */
  void absent() {
    probes = 0;
  }

  /** Discards what the member has reported about its log. */
  void forget(long last) {
    match = 0;
    probeFrom(last + 1);
  }

  void heard(long now) {
    heardAt = now;
    timeout = MIN_TIMEOUT;
    probes = 0;
  }

  /** Doubles the timeout; returns whether it has reached the maximum. */
  boolean backOff() {
    timeout = Math.min(MAX_TIMEOUT, 2 * timeout);
    return timeout == MAX_TIMEOUT;
  }
}
