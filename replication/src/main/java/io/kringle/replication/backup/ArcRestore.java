package io.kringle.replication.backup;

import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.RestoreMark;
import io.kringle.replication.messages.stored.RestoreMark.Step;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.service.collections.CollectionHandlers;
import io.kringle.ring.Arc;
import io.kringle.spi.RestorePlan;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Restores a backup into a key range (arc) at its Raft leader: closes the range to clients, writes
 * rows, and opens it again. It also takes the reports and dismissals of a possible loss.
 */
public final class ArcRestore {
  /** The maximum number of requests whose entries are not applied yet. */
  private static final int MAX_PENDING = 8;

  /** An arc with more access tokens and tombstones than this does not count as empty. */
  private static final int EMPTINESS_CHECK_BYTES = 1024 * 1024;

  /** Small, because the check reads this much of every disposable collection. */
  private static final int CHECK_CHUNK_BYTES = 4 * 1024;

  private static final String WAY_OUT =
      "; restore into a new ring, or merge only the records with a given key prefix into this one";

  private final ArcLeader leader;
  final RestoredRows rows;
  private final Replica replica;

  private final DisposablePurge purge;
  private int pending;

  /** The log index of the last row that this leader has restored. */
  private long lastRowAt;

  private Optional<LedgerVerifier> verifier = Optional.empty();

  ArcRestore(ArcLeader leader, CollectionHandlers handlers) {
    this.leader = leader;
    this.rows = new RestoredRows(leader, handlers);
    this.replica = leader.replica;
    purge = new DisposablePurge(replica, leader.overlay);
  }

  /** Reads what {@link #step} will read. */
  void dryRun(StorageReader reader, Step step) {
    if (step == Step.VERIFY || step == Step.FINISH) {
      currentVerifier().nextChunk(reader);
    } else if (step == Step.CLOSE) {
      purge.nextPage(reader);
    }
  }

  /** Takes one step of a restore, and replies once that is committed. */
  void step(BackupMessage.TakeStep request, Consumer<ClientMessage.Reply> done) {
    if (!isReady(done)) {
      return;
    }
    if (!replica.range().contains(request.at())) {
      // The arc was split while the request waited for the disk.
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    Step step = request.step();
    Optional<String> obstacle = obstacle(request.plan(), step);
    if (obstacle.isPresent()) {
      done.accept(new BackupMessage.Declined(Failure.Kind.REFUSED, obstacle.get()));
      return;
    }
    if ((step == Step.VERIFY || step == Step.FINISH) && hasMark(request.plan(), false)) {
      Optional<ClientMessage.Reply> unverified = verifyLedgers();
      if (unverified.isPresent()) {
        done.accept(unverified.get());
        return;
      }
    }
    ArcMarks next = replica.marks().after(request.plan(), step);
    if (!next.equals(replica.marks())) {
      if (!leader.overlay.changesOnly(id -> CollectionKind.of(id).isDisposable())) {
        // A pending entry may add data, or change the mark.
        done.accept(new ClientMessage.Busy());
        return;
      }
      leader.overlay.reserve(0);
      leader.overlay.mark(next);
      purge.restart();
    }
    boolean isPartial = step == Step.CLOSE && !purgeDisposable();
    replyWhenApplied(
        () ->
            new BackupMessage.StepTaken(replica.range(), hasMark(request.plan(), true), isPartial),
        done);
  }

  /** Dismisses the named loss if the arc has it, and replies once that is committed. */
  void dismissLoss(BackupMessage.DismissLoss request, Consumer<ClientMessage.Reply> done) {
    if (!isReady(done)) {
      return;
    }
    ArcMarks marks = leader.overlay.marks();
    if (request.loss() != 0 && request.loss() == marks.possibleLoss()) {
      leader.overlay.reserve(0);
      leader.overlay.mark(marks.withLossDismissed());
    }
    replyWhenApplied(this::remainingLoss, done);
  }

  /** Resumes the arc if that is due. The leader of the new lineage then answers the retry. */
  void reportLoss(BackupMessage.ReportLoss request, Consumer<ClientMessage.Reply> done) {
    if (!isReady(done)) {
      return;
    }
    if (RecoveryFence.isSameLineage(replica.generation(), request.generation())) {
      leader.leadership.resumeAbove(replica.generation());
      done.accept(new ClientMessage.Busy());
    } else {
      replyWhenApplied(this::remainingLoss, done);
    }
  }

  private ClientMessage.Reply remainingLoss() {
    return new BackupMessage.RemainingLoss(replica.range(), replica.marks().possibleLoss());
  }

  /**
   * Continues to remove the disposable items from before the restore, and returns whether that is
   * done. Rows are written only afterwards, so a late copy of the request leaves them alone.
   */
  private boolean purgeDisposable() {
    if (leader.isClosing()) {
      return false;
    }
    return !replica.marks().isClosed() || lastRowAt > 0 || purge.advance();
  }

  /** Continues the verification, and returns the reply unless all ledgers are known to be whole. */
  private Optional<ClientMessage.Reply> verifyLedgers() {
    if (lastRowAt > replica.applied()) {
      return Optional.of(new ClientMessage.Busy());
    }
    LedgerVerifier current = currentVerifier();
    verifier = Optional.of(current);
    if (!current.advance()) {
      return Optional.of(new BackupMessage.StepTaken(replica.range(), false, true));
    }
    String reason =
        "the restored messages of ledger %s are incomplete; repeat the restore, and if that fails"
            + " too, the backup is invalid: restore another one into a new ring";
    return current.broken().flatMap(id -> declined(Failure.Kind.INVALID, reason.formatted(id)));
  }

  private LedgerVerifier currentVerifier() {
    return verifier.filter(LedgerVerifier::isCurrent).orElseGet(() -> new LedgerVerifier(replica));
  }

  private boolean hasMark(RestorePlan plan, boolean isFinished) {
    return replica.marks().restore().filter(mark -> mark.is(plan, isFinished)).isPresent();
  }

  private Optional<String> obstacle(RestorePlan plan, Step step) {
    Optional<RestoreMark> mark = replica.marks().restore();
    if (step == Step.CANCEL
        || step == Step.RESERVE
        || mark.filter(each -> each.plan().backup() == plan.backup()).isPresent()) {
      return Optional.empty();
    }
    if (mark.isPresent()) {
      return Optional.of(
          mark.get().isFinished()
              ? "the ring is not empty: it was restored from another backup" + WAY_OUT
              : "an earlier restore with a different backup is unfinished;"
                  + " repeat that restore, or restore into a new ring");
    }
    return step == Step.FINISH || step == Step.VERIFY
        ? Optional.of("the restore has not begun")
        : data().map(found -> "the ring is not empty: it has " + found + WAY_OUT);
  }

  /** Describes some data of the arc, other than disposable items. */
  private Optional<String> data() {
    Optional<ArcStorage.RecordKey> after = Optional.empty();
    long bytes = 0;
    while (true) {
      List<ArcStorage.StoredRecord> chunk =
          replica.node.storage.scan(replica.range(), after, CHECK_CHUNK_BYTES);
      if (chunk.isEmpty()) {
        return Optional.empty();
      }
      for (ArcStorage.StoredRecord each : chunk) {
        if (!StorageKeys.isDisposable(each.id(), each.key())) {
          Optional<String> found = describe(each);
          if (found.isPresent()) {
            return found;
          }
          bytes += each.key().length() + each.record().size();
        }
      }
      if (bytes > EMPTINESS_CHECK_BYTES) {
        return Optional.of("many recently deleted keys");
      }
      after = Optional.of(StorageKeys.skippingDisposable(ArcStorage.StoredRecord.lastKey(chunk)));
    }
  }

  /** Access tokens do not count as data, as the operator may need one. */
  private Optional<String> describe(ArcStorage.StoredRecord stored) {
    if (isReceipt(stored.key()) || StorageKeys.isValue(stored.key())) {
      return Optional.empty();
    }
    StoredState state =
        RecordChecksum.open(replica.node.codec, stored.record())
            .flatMap(LargeRecord::stateOf)
            .orElse(null);
    if (state == null) {
      return Optional.of("topics, queues or other state of services");
    }
    return state.isIndexed() && !stored.key().startsWith(Names.INTERNAL)
        ? Optional.of("the key " + Names.abbreviate(stored.key()))
        : Optional.empty();
  }

  /** Even a command that changes nothing leaves a receipt. */
  private static boolean isReceipt(String key) {
    return StorageKeys.keyOnCollection(key)
        .filter(own -> own.startsWith(Receipt.KEY_PREFIX))
        .isPresent();
  }

  /** Writes the leading rows that lie in this arc, and replies once they are committed. */
  void write(BackupMessage.WriteRows request, Consumer<ClientMessage.Reply> done) {
    if (!isReady(done)) {
      return;
    }
    List<Row> leading =
        request.rows().stream()
            .limit(BackupMessage.WriteRows.MAX_ROWS)
            .takeWhile(row -> replica.range().contains(row.id()))
            .toList();
    Optional<ClientMessage.Reply> refusal = refusal(request, leading);
    if (refusal.isPresent()) {
      done.accept(refusal.get());
      return;
    }
    if (!leading.stream().allMatch(row -> rows.propose(row, request))) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    lastRowAt = leader.overlay.lastIndex();
    verifier = Optional.empty();
    replyWhenApplied(() -> new BackupMessage.RowsWritten(leading.size()), done);
  }

  private Optional<ClientMessage.Reply> refusal(BackupMessage.WriteRows request, List<Row> rows) {
    if (rows.isEmpty()
        || !rows.stream().allMatch(BackupRows::isValid)
        || (request.isMerge()
            && !rows.stream().allMatch(row -> row.value() instanceof StoredState))) {
      return declined(Failure.Kind.INVALID, "the rows of the backup are invalid");
    }
    if (request.isMerge() && leader.isClosed()) {
      return declined(Failure.Kind.REFUSED, "a restore is unfinished; repeat that restore first");
    }
    if (!request.isMerge() && !hasMark(request.plan(), false)) {
      return declined(Failure.Kind.REFUSED, "the restore has not begun, or is already finished");
    }
    Optional<ClientMessage.Reply> refusal =
        leader.proposals.refusal(Proposals.Demand.DATA, FairShare.ANONYMOUS, 1);
    return refusal.orElse(null) instanceof ClientMessage.OutOfSpace full
        ? declined(Failure.Kind.UNAVAILABLE, full.message())
        : refusal;
  }

  private static Optional<ClientMessage.Reply> declined(Failure.Kind kind, String reason) {
    return Optional.of(new BackupMessage.Declined(kind, reason));
  }

  /** Returns whether entries may be appended now; otherwise tells the caller to retry. */
  private boolean isReady(Consumer<ClientMessage.Reply> done) {
    if (!leader.leadership.mayPropose()) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return false;
    }
    if (pending >= MAX_PENDING || isChanging()) {
      done.accept(new ClientMessage.Busy());
      return false;
    }
    return true;
  }

  /** Whether a change of the range or the members is pending. */
  private boolean isChanging() {
    return replica.configurations.latestIndex() > replica.applied();
  }

  /** After a split, the entries have had no effect on the other half, so the caller must retry. */
  private void replyWhenApplied(
      Supplier<ClientMessage.Reply> reply, Consumer<ClientMessage.Reply> done) {
    Arc range = replica.range();
    pending++;
    leader.readAfterLog(
        to -> to.accept(replica.range().equals(range) ? reply.get() : new ClientMessage.Busy()),
        result -> {
          pending--;
          done.accept(result);
        });
  }
}
