package io.kringle.replication.records;

import io.kringle.WriteCondition;
import io.kringle.common.FairShare;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides the writes of records at the leader, and holds those that must wait for a transaction. A
 * prepare fails instead of waiting, so transactions cannot deadlock. The exception is an
 * unconditional prepare of a primary, whose transaction has no intent yet.
 */
public final class RecordWriter {
  private final ArcLeader leader;
  private final Replica replica;
  private final Proposals proposals;

  private final RecordLeader records;

  RecordWriter(ArcLeader leader, RecordLeader records) {
    this.leader = leader;
    this.replica = leader.replica;
    this.proposals = leader.proposals;
    this.records = records;
  }

  void write(Id id, WriteRequest request, Consumer<ClientMessage.Reply> done) {
    Pending write = new Pending(id, request, done);
    leader.inOrder(
        id,
        request.bytes(),
        RecordRows.reads(replica.node.codec, id, request.write()),
        write::retry,
        done);
  }

  /** An entity without a state must be able to empty its outbox, which it does for no token. */
  private static Proposals.Demand demand(Write write, String token) {
    return write.value().isPresent()
            || (write.is(Edit.Attach.class) && !token.equals(FairShare.ANONYMOUS))
            || !write.postings().isEmpty()
            || write.is(Edit.Increment.class)
            || write.is(Edit.RaiseFence.class)
        ? Proposals.Demand.DATA
        : Proposals.Demand.NONE;
  }

  private final class Pending implements RecordInterceptor.Attempt, Consumer<ClientMessage.Reply> {
    private final Id id;
    private final WriteRequest request;
    private final Consumer<ClientMessage.Reply> done;
    private long until;
    private long proposedAt;
    private boolean hasBegun;
    private boolean isIntercepted;

    Pending(Id id, WriteRequest request, Consumer<ClientMessage.Reply> done) {
      this.id = id;
      this.request = request;
      this.done = done;
    }

    @Override
    public void retry() {
      if (!hasBegun) {
        hasBegun = true;
        until = replica.node.world.now() + HeldRequests.MAX_HOLD_NANOS;
      }
      leader.admit(id, this::propose, done);
    }

    private void propose() {
      isIntercepted |= !request.write().isFinishing() && records.intercepts(request);
      if (isIntercepted && records.interceptor.intercepts(this)) {
        return;
      }
      proposedAt = replica.node.world.now();
      append();
      if (isIntercepted) {
        records.interceptor.proposed(request);
      }
    }

    /**
     * Decides the write, unless it is pending here or its record remembers it. No other duplicate
     * is possible, as no write is admitted before this term's first entry is applied.
     */
    private void append() {
      Proposals.Operation op = new Proposals.Operation(request.op(), WriteRequest.class, id);
      if (proposals.takeOver(op, this)) {
        return;
      }
      Write write = request.write();
      int bytes = FieldRanges.bytes(write);
      ProposedRecord record =
          proposals.isTooLarge(bytes)
              ? null
              : ProposedRecord.read(leader, id, write.key()).orElse(null);
      RowRead<Stored.WriteReceipt> receipt = records.receipts.find(id, write);
      if (record == null || receipt.isDamaged()) {
        done.accept(ClientMessage.NotLeader.UNKNOWN);
        return;
      }
      if (receipt.value().isPresent()) {
        replay(op, receipt.value().get());
        return;
      }
      Optional<ClientMessage.Reply> reply = record.replyToDuplicate(request);
      if (reply.isEmpty() && record.isLocked() && !write.isFinishing()) {
        onLocked(record);
        return;
      }
      reply =
          reply.isPresent()
              ? reply
              : proposals.refusal(demand(write, request.token()), request.token(), 1);
      if (reply.isEmpty() && !write.postings().isEmpty()) {
        reply = records.outboxes.refusal(record, write);
      }
      if (reply.isPresent()) {
        accept(reply.get());
      } else {
        decide(op, record, bytes);
      }
    }

    /** Stores the receipt again, so that the reply waits until the first one is committed. */
    private void replay(Proposals.Operation op, Stored.WriteReceipt receipt) {
      Optional<ClientMessage.Reply> refusal =
          proposals.refusal(Proposals.Demand.NONE, request.token(), 1);
      if (refusal.isPresent()) {
        done.accept(refusal.get());
        return;
      }
      int bytes = Stored.WriteReceipt.BYTES;
      long index = leader.overlay.reserve(bytes);
      records.receipts.store(
          id, request.write().once().orElseThrow(), receipt.fingerprint(), receipt.outcome());
      WriteOutcome outcome = WriteReceipts.replay(receipt, request.write());
      String payer = proposals.charge(Proposals.Demand.NONE, request.token(), 1, bytes);
      proposals.await(op, payer, bytes, () -> new DataReply.WriteReply(outcome, index), this);
    }

    private void decide(Proposals.Operation op, ProposedRecord record, int bytes) {
      Write write = request.write();
      Overlay overlay = leader.overlay;
      long index = overlay.reserve(record.maxBytes(bytes));
      long now = replica.clock.now();
      WriteOutcome outcome = record.evaluate(write, now);
      int repeated = record.write(request, write, outcome, now);
      records.receipts.note(record, write, outcome);
      String payer = proposals.charge(demand(write, request.token()), request.token(), 1, bytes);
      proposals.await(
          op, payer, bytes + repeated, () -> new DataReply.WriteReply(outcome, index), this);
    }

    private void onLocked(ProposedRecord record) {
      records.interceptor.blocked(request.key(), record.applied());
      if (mayWait()) {
        records.held.hold(request.key(), request.bytes(), until, this::retry, done);
      } else {
        contended();
      }
    }

    @Override
    public WriteRequest request() {
      return request;
    }

    @Override
    public long until() {
      return until;
    }

    @Override
    public long proposedAt() {
      return proposedAt;
    }

    @Override
    public void reply(ClientMessage.Reply reply) {
      done.accept(reply);
    }

    @Override
    public void accept(ClientMessage.Reply reply) {
      if (!(isIntercepted
          && reply instanceof DataReply.WriteReply outcome
          && records.interceptor.decided(this, outcome))) {
        done.accept(reply);
      }
    }

    private boolean mayWait() {
      Write write = request.write();
      return !(write.edit().orElse(null) instanceof Edit.Prepare prepare)
          || (prepare.primary().equals(write.key())
              && write.condition().equals(WriteCondition.NONE));
    }

    @Override
    public void contended() {
      done.accept(new DataReply.WriteReply(new WriteOutcome.Contended(), replica.known()));
    }
  }
}
