package io.kringle.replication.transactions;

import io.kringle.common.BackOff;
import io.kringle.replication.Edit.Prepare;
import io.kringle.replication.Transactions.TurnRequest;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply.ReadReply;
import io.kringle.replication.messages.DataReply.WriteReply;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.ReadQueue;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.HeldRequests;
import io.kringle.replication.records.RecordInterceptor;
import io.kringle.replication.records.RecordLeader;
import io.kringle.replication.records.RecordMessage;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves the reads of transactions at a Raft leader, and reserves keys for the retries of
 * transactions and updates.
 */
final class TransactionLeader implements LeaderDuty, RecordInterceptor {
  /** The time that an update gets for its function. Each further attempt gets more. */
  private static final Duration MIN_UPDATE_TURN = Duration.ofMillis(10);

  private static final Duration MAX_UPDATE_TURN = Duration.ofMillis(200);

  /** A turn allows for two attempts, each a round trip and a commit, which take about as long. */
  private static final int COMMITS_PER_TURN = 5;

  private final ArcLeader leader;
  private final Replica replica;
  private final RecordLeader records;
  private final KnownIntents intents;
  private final Tickets tickets;
  private final KeyTurns turns;
  final AtomicWriter writer;

  TransactionLeader(ArcLeader leader, KnownIntents intents, Tickets tickets) {
    this.records = leader.duty(RecordLeader.class);
    this.leader = leader;
    this.replica = leader.replica;
    this.intents = intents;
    this.tickets = tickets;
    this.turns = new KeyTurns(replica.node.world, replica.node.callers, records::interceptAll);
    this.writer = new AtomicWriter(leader, records, intents, turns);
    records.intercept(this);
  }

  void observe(TransactionMessage.Observe request, Consumer<Reply> done) {
    String key = request.key();
    Id id = Id.ofKey(key);
    long until = replica.node.world.now() + HeldRequests.MAX_HOLD_NANOS;
    boolean hasTurn = request.turn().isPresent();
    request.turn().ifPresent(turn -> tickets.requested(turn.ticket()));
    ReadQueue.Read read = leader.unlessClosed(reply -> read(id, key, until, hasTurn, reply));
    Runnable granted = () -> read.answer(done);
    Consumer<TurnRequest> acquire =
        turn ->
            turns.acquire(
                key, new KeyTurns.Request(turn, false, key.length(), until, granted, done));
    Runnable start =
        () -> request.turn().ifPresentOrElse(acquire, () -> leader.confirm(read, done));
    records.whenLoaded(id, key, start, done);
  }

  /** With a turn, the read sees all writes that were admitted before. */
  private void read(Id id, String key, long until, boolean hasTurn, Consumer<Reply> done) {
    Consumer<Reply> stamped =
        reply ->
            done.accept(
                reply instanceof ReadReply record
                    ? new TransactionMessage.Observed(record, replica.known(), tickets.last())
                    : reply);
    if (hasTurn) {
      records.reader.readAfterLog(id, key, until, stamped);
    } else {
      records.reader.read(id, key, until, stamped);
    }
  }

  void validate(TransactionMessage.Validate request, Consumer<Reply> done) {
    String key = request.key();
    Id id = Id.ofKey(key);
    ReadQueue.Read check = leader.unlessClosed(reply -> check(id, request, reply));
    Consumer<Reply> endTurn =
        reply -> {
          turns.release(key, request.turn());
          done.accept(reply);
        };
    records.whenLoaded(id, key, () -> leader.confirm(check, endTurn), done);
  }

  private void check(Id id, TransactionMessage.Validate request, Consumer<Reply> done) {
    records
        .reader
        .find(id, request.key(), done)
        .map(state -> request.holds(state, replica.clock.now()))
        .ifPresent(isUnchanged -> done.accept(new TransactionMessage.Validated(isUnchanged)));
  }

  @Override
  public boolean intercepts(Attempt write) {
    RecordMessage.WriteRequest request = write.request();

    if (request.write().is(Prepare.class) && turns.isTakenByOther(request.key(), request.turn())) {
      write.contended();
      return true;
    }
    boolean isDelayed = turns.delays(request);
    if (isDelayed) {
      turns.hold(request.key(), request.bytes(), write.until(), write::retry, write::reply);
    }
    return isDelayed;
  }

  @Override
  public void proposed(RecordMessage.WriteRequest write) {
    turns.release(write.key(), write.turn());
  }

  @Override
  public boolean decided(Attempt write, WriteReply reply) {
    RecordMessage.WriteRequest request = write.request();
    turns.forget(request);
    if (request.update().isEmpty()) {
      return false;
    }
    if (reply.outcome() instanceof WriteOutcome.Conflict) {
      onConflict(write, request.update().get(), reply);
      return true;
    }
    if (!request.update().get().moreFollow() || turns.isUsedUp(request.key())) {
      turns.release(request.key(), KeyTurns.idOf(request));
    }
    return false;
  }

  /**
   * Reports the conflict of an update when its turn begins. Otherwise the node with the shortest
   * round trip, the leader itself, would win every time.
   */
  private void onConflict(Attempt write, UpdateAttempt attempt, WriteReply conflict) {
    String key = write.request().key();
    long id = KeyTurns.idOf(write.request());
    Runnable report = () -> reportWithRecord(write, conflict);
    if (turns.isHeldBy(key, id)) {
      // The holder has lost to a write that ignores its turn, or was already in the log.
      report.run();
      return;
    }
    long commitNanos = replica.node.world.now() - write.proposedAt();
    Duration first = MIN_UPDATE_TURN.plusNanos(COMMITS_PER_TURN * commitNanos);
    long millis = BackOff.grow(first, attempt.number(), MAX_UPDATE_TURN).toMillis();
    // An update that has waited in vain, or lost its turn, goes before those that have not.
    TurnRequest turn = new TurnRequest(id, tickets.next(), millis, attempt.number() > 1);
    // The write is decided, so its sender gets the conflict even without a turn, before it resends.
    long until = write.until() + MAX_UPDATE_TURN.toNanos();
    int bytes = write.request().bytes();
    turns.acquire(
        key, new KeyTurns.Request(turn, true, bytes, until, report, refusal -> report.run()));
  }

  private void reportWithRecord(Attempt write, WriteReply conflict) {
    records.read(
        Id.ofKey(write.request().key()),
        new RecordMessage.Read(write.request().key()),
        read ->
            write.reply(
                read instanceof ReadReply current
                    ? new WriteReply(conflict.outcome(), replica.known(), Optional.of(current))
                    : conflict));
  }

  @Override
  public void blocked(String key, StoredState state) {
    intents.note(key, state);
  }

  @Override
  public void sweep(List<DecodedRow> rows) {
    rows.forEach(
        row -> LargeRecord.stateOf(row.value()).ifPresent(state -> intents.note(row.key(), state)));
  }

  @Override
  public void endWrites() {
    turns.end();
  }
}
