package io.kringle.replication.internal.consensus;

import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * How far one member is, as its leader sees it.
 *
 * <p>Invariant: match &lt; next; while {@code probing}, at most one message with entries is under
 * way.
 */
public final class MemberProgress {
  /** Entries that a member may be behind and still count as up to date. */
  private static final long SMALL_LAG = 64;

  static final long MIN_TIMEOUT = Duration.ofMillis(300).toNanos();
  private static final long MAX_TIMEOUT = Duration.ofSeconds(2).toNanos();
  private static final int WINDOW = 16;

  /** So often, with growing pauses, that a node which has died is missed by then. */
  private static final int MAX_PROBES = 4;

  final Peer peer;

  /** Highest index that is known to be durable there. */
  public long match;

  /** Index that is sent next. */
  long next;

  /** What it knows, and what it was told, to be committed. */
  long knownCommit;

  long sentCommit;

  /** Latest round of confirming leadership that it answered, and that it was asked. */
  long ackedRound;

  long sentRound;

  /** Latest round with which it has granted the leader's lease. */
  long leasedRound;

  long heardAt;
  long sentAt;
  long timeout = MIN_TIMEOUT;

  /** How often it was asked for the end of its log since it was heard of. */
  private int probes;

  /** Whether its disk takes more values. */
  public boolean hasSpace = true;

  /** Whether its storage rejects even values that the leader has accepted. */
  boolean exhausted;

  /** Whether it can take part in a merge. */
  boolean mergeable;

  /** The next index is a guess. */
  boolean probing = true;

  /** Whether it knows of item collections; taken for granted until it says that it does not. */
  boolean knowsCollections = true;

  /** It was among the first to have what was committed last. */
  boolean prompt;

  /** {@link Log#written} when it had been sent everything. */
  long sentBytes;

  Optional<SnapshotTransfer> snapshot = Optional.empty();

  /** It has got its records, but not yet the log that goes with them. */
  boolean catchingUp;

  private final Deque<Long> inFlight = new ArrayDeque<>();

  MemberProgress(Peer peer, long next, long now) {
    this.peer = peer;
    this.next = next;
    this.heardAt = now;
    this.sentAt = now;
  }

  public Peer peer() {
    return peer;
  }

  /** Highest index that is known to be durable there. */
  public long match() {
    return match;
  }

  /** When it said something last. */
  public long heardAt() {
    return heardAt;
  }

  /** Whether its disk takes more values. */
  public boolean hasSpace() {
    return hasSpace;
  }

  /** Whether it has all of a log up to {@code index}, and knows that to be committed. */
  public boolean knowsCommitted(long index) {
    return match >= index && knownCommit >= index;
  }

  /** Whether it can take part in a merge. */
  public boolean isMergeable() {
    return mergeable;
  }

  /** Whether it gets a snapshot. */
  public boolean isInstallingSnapshot() {
    return snapshot.isPresent();
  }

  /** Something is sent to it now. */
  public void sending(long now) {
    sentAt = now;
  }

  /** Whether it has all of a log that ends at {@code last}, but for the last few entries. */
  public boolean isCloseTo(long last) {
    return match > 0 && match + SMALL_LAG >= last;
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

  /**
   * The log after this index is needed.
   *
   * @param inherited what is needed by members of which nothing is known
   */
  long needed(long inherited) {
    if (snapshot.isPresent()) {
      return snapshot.get().needed(inherited);
    }
    if (match == 0) {
      return inherited;
    }
    return catchingUp ? match : Long.MAX_VALUE;
  }

  /** Begins again from {@code index}, one message at a time, until one is accepted. */
  void probeFrom(long index) {
    probing = true;
    inFlight.clear();
    next = Math.max(match + 1, index);
  }

  /**
   * Begins again behind what it is known to have. If nothing is known, it is asked a few times how
   * far its log goes: it may lack only a little of what the leader's has. One that may promise
   * nothing never says, until it is offered everything.
   */
  void probeAgain(long last) {
    boolean isAsked = match == 0 && probes < MAX_PROBES;
    probes++;
    probeFrom(isAsked ? last + 1 : match + 1);
  }

  /** It cannot be asked at present. */
  void absent() {
    probes = 0;
  }

  /** Whatever it has said of its log is not so any more. */
  void forget(long last) {
    match = 0;
    probeFrom(last + 1);
  }

  void heard(long now) {
    heardAt = now;
    timeout = MIN_TIMEOUT;
    probes = 0;
  }

  /** Waits longer next time; whether it has waited for as long as it ever does. */
  boolean backOff() {
    timeout = Math.min(MAX_TIMEOUT, 2 * timeout);
    return timeout == MAX_TIMEOUT;
  }
}
