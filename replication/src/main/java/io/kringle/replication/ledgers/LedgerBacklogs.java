package io.kringle.replication.ledgers;

import io.kringle.Names;
import io.kringle.Retention;
import io.kringle.common.BoundedMap;
import io.kringle.common.FairShare;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Ledgers.Backlog;
import io.kringle.replication.Ledgers.HoldResult;
import io.kringle.replication.Ledgers.HoldResult.Outcome;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerHead.Holds.Hold;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Changes the holds of the ledgers (append-only logs) of one key range at its leader, and limits
 * the backlog that they keep.
 *
 * <p>Invariant: within a generation a hold only advances, and a release is final.
 */
final class LedgerBacklogs {
  /** The time after which no copy of a request can still be in transit. */
  private static final long TOMBSTONE_MILLIS = Duration.ofMinutes(10).toMillis();

  private static final int MAX_STARTS = 1_024;
  private static final int MAX_NOTABLE = 100;

  /** An upper bound of the head, and of the row of holds without its name and its holds. */
  private static final int ROWS_BYTES = 1_024;

  private final ArcLeader leader;
  private final LedgerReader proposed;
  private final Map<Id, BacklogStart> starts = BoundedMap.lru(MAX_STARTS);
  private final Map<Id, Backlog> notable = new BoundedMap<>(MAX_NOTABLE);

  LedgerBacklogs(ArcLeader leader, LedgerReader proposed) {
    this.leader = leader;
    this.proposed = proposed;
  }

  /** Reads what {@link #measure} will read. */
  void dryRun(LedgerReader reader, Id id, LedgerHead head) {
    if (head.backlogFrom() <= head.last() && cached(id, head).isEmpty()) {
      var _ = BacklogStart.read(reader, id, head);
    }
  }

  private Optional<BacklogStart> cached(Id id, LedgerHead head) {
    return Optional.ofNullable(starts.get(id))
        .filter(start -> start.sequence() == head.backlogFrom());
  }

  /** Returns the backlog of a ledger, and notes whether it is worth reporting. */
  Optional<Backlog> measure(Id id, LedgerHead head) {
    if (head.backlogFrom() > head.last()) {
      notable.remove(id);
      return Optional.empty();
    }
    Optional<BacklogStart> start = cached(id, head).or(() -> BacklogStart.read(proposed, id, head));
    start.ifPresent(found -> starts.put(id, found));
    Optional<Backlog> backlog = start.map(found -> found.backlog(head, leader.replica.clock.now()));
    backlog
        .filter(found -> found.isLarge() || found.isAbandoned())
        .ifPresentOrElse(found -> notable.put(id, found), () -> notable.remove(id));
    return backlog;
  }

  Stream<Backlog> notable() {
    return notable.entrySet().stream()
        .filter(each -> leader.replica.range().contains(each.getKey()))
        .map(Map.Entry::getValue);
  }

  /** Returns the rejection of further items, if they would exceed the quota. */
  Optional<Reply> refusal(Id id, LedgerHead head, int items, long bytes) {
    Backlog backlog = measure(id, head).orElse(null);
    Retention limits = head.retention();
    if (backlog == null
        || limits.whenFull() != Retention.WhenFull.REJECT
        || backlog.usage(bytes + (long) items * Retention.MESSAGE_OVERHEAD) <= 1) {
      return Optional.empty();
    }
    String reason =
        "the backlog of topic %s is at its quota of %d bytes, with %d messages kept for %s; let"
            + " that consumer catch up, delete it ('kringle topic forget'), or raise the quota or"
            + " drop the oldest messages ('kringle topic retain')";
    return Optional.of(
        new ClientMessage.QuotaReached(
            reason.formatted(
                Names.abbreviate(backlog.ledger()),
                limits.backlogBytes(),
                backlog.items(),
                Names.abbreviate(backlog.holder()))));
  }

  /** Serves a request, and returns whether it has changed the first held item. */
  boolean change(LedgerMessage.ChangeHold request, Consumer<Reply> done) {
    Id id = request.ledger();
    LedgerHead head = proposed.head(id).orElse(null);
    LedgerHead.Holds holds = proposed.holds(id).orElse(null);
    if (head == null || holds == null) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return false;
    }
    Hold wanted = wanted(request.hold(), head);
    Hold current = holds.find(wanted.holder()).orElse(null);
    LedgerHead.Holds next = holds.with(wanted, wanted.time() - TOMBSTONE_MILLIS);
    if (current != null && !supersedes(wanted, current)) {
      Outcome outcome = isAlike(wanted, current) ? Outcome.APPLIED : Outcome.STALE;
      replyUnchanged(new HoldResult(outcome, current.generation(), holds.holds().size()), done);
      return false;
    }
    if (next.bytes() > LedgerHead.Holds.MAX_BYTES) {
      Outcome outcome = wanted.isReleased() ? Outcome.APPLIED : Outcome.FULL;
      replyUnchanged(new HoldResult(outcome, wanted.generation(), holds.holds().size()), done);
      return false;
    }
    return propose(request, head, next, done);
  }

  /** A position beyond the items that the ledger has kept would leave new ones unheld. */
  private Hold wanted(Ledgers.Hold hold, LedgerHead head) {
    long kept =
        Math.min(
            head.last(), head.epochsIn(CurrentEpoch.of(leader.replica)).lastKeptOf(hold.epoch()));
    long after = hold.after().map(position -> Math.min(position, kept)).orElse(Hold.RELEASED);
    return new Hold(hold.holder(), hold.generation(), after, leader.replica.clock.now());
  }

  private static boolean supersedes(Hold wanted, Hold current) {
    return wanted.generation() > current.generation()
        || (isAlike(wanted, current) && wanted.after() > current.after());
  }

  private static boolean isAlike(Hold one, Hold other) {
    return one.generation() == other.generation() && one.isReleased() == other.isReleased();
  }

  /** The result may rest on a change that is not committed yet. */
  private void replyUnchanged(HoldResult result, Consumer<Reply> done) {
    leader.readAfterLog(to -> to.accept(new LedgerMessage.HoldReply(result)), done);
  }

  private boolean propose(
      LedgerMessage.ChangeHold request,
      LedgerHead head,
      LedgerHead.Holds next,
      Consumer<Reply> done) {
    Proposals proposals = leader.proposals;
    Optional<Reply> refusal = proposals.refusal(Proposals.Demand.NONE, FairShare.ANONYMOUS, 1);
    if (refusal.isPresent()) {
      done.accept(refusal.get());
      return false;
    }
    Id id = request.ledger();
    int bytes = (int) (ROWS_BYTES + FieldRanges.bytes(request.text()) + next.bytes());
    long index = leader.overlay.take(bytes);
    leader.overlay.put(
        id, StorageKeys.ofHolds(id), new LedgerHead.Holds(index, request.text(), next.holds()), 0);
    leader.overlay.put(id, StorageKeys.ofLedger(id), head.holding(index, next.heldFrom()), 0);
    starts.remove(id);
    HoldResult result =
        new HoldResult(Outcome.APPLIED, request.hold().generation(), next.holds().size());
    String payer = proposals.charge(Proposals.Demand.NONE, FairShare.ANONYMOUS, 1, bytes);
    proposals.await(null, payer, bytes, () -> new LedgerMessage.HoldReply(result), done);
    return next.heldFrom() != head.heldFrom();
  }

  void reset() {
    starts.clear();
    notable.clear();
  }
}
