package io.kringle.replication.records;

import io.kringle.WriteCondition;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.ring.Id;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Proposes the writes of records at the leader, and holds those that must wait for a transaction. A
 * prepare fails instead of waiting, so transactions cannot deadlock. The exception is an
 * unconditional prepare of a primary, whose transaction has no intent yet.
 */
public final class RecordWriter {
  private final ArcLeader leader;
  private final Replica replica;
  private final Proposals proposals;
  private final HeldRequests held;
  private final List<RecordInterceptor> interceptors;

  RecordWriter(ArcLeader leader, HeldRequests held, List<RecordInterceptor> interceptors) {
    this.leader = leader;
    this.replica = leader.replica;
    this.proposals = leader.proposals;
    this.held = held;
    this.interceptors = interceptors;
  }

  /**
   * Appends a write, unless it is pending here or its record remembers it. No other duplicate is
   * possible, as no write is admitted before this term's first entry is applied.
   */
  private void append(Id id, WriteRequest request, Consumer<ClientMessage.Reply> done) {
    if (proposals.takeOver(request.op(), Entry.Put.class, id, done)) {
      return;
    }
    if (proposals.isTooLarge(FieldRanges.bytes(request.write()))) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    Optional<StoredState> known = RecordMachine.of(replica).readAhead(id, request.write().key());
    if (known.isEmpty()) {
      replica.damaged(id);
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    StoredState state = known.get();
    Optional<WriteOutcome> earlier = state.outcomeOf(request.op());
    if (earlier.isPresent()) {
      done.accept(new DataReply.WriteReply(earlier.get(), replica.known()));
    } else if (state.hasEnded(request.op()) || state.mayForget(request.born())) {
      done.accept(new ClientMessage.Forgotten(replica.known()));
    } else if (state.blocks(request.write())) {
      done.accept(new ClientMessage.Locked());
    } else {
      Entry entry =
          new Entry.Put(
              replica.term(),
              request.op(),
              request.write(),
              replica.clock.now(),
              request.endedBefore());
      proposals.propose(entry, request.token(), Collections.singletonMap(request.op(), done));
    }
  }

  void write(Id id, WriteRequest request, Consumer<ClientMessage.Reply> done) {
    new Pending(id, request, done).retry();
  }

  private final class Pending implements RecordInterceptor.Attempt, Consumer<ClientMessage.Reply> {
    private final Id id;
    private final WriteRequest request;
    private final Consumer<ClientMessage.Reply> done;
    private final long until = replica.node.world.now() + HeldRequests.MAX_HOLD_NANOS;
    private long proposedAt;

    Pending(Id id, WriteRequest request, Consumer<ClientMessage.Reply> done) {
      this.id = id;
      this.request = request;
      this.done = done;
    }

    @Override
    public void retry() {
      leader.admit(id, this::propose, done);
    }

    private void propose() {
      for (RecordInterceptor interceptor : interceptors) {
        if (interceptor.intercepts(this)) {
          return;
        }
      }
      if (request.write().is(Edit.Settle.class)) {
        append(id, request, done);
      } else {
        proposedAt = replica.node.world.now();
        append(id, request, this);
        for (RecordInterceptor interceptor : interceptors) {
          interceptor.proposed(request);
        }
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
      if (reply instanceof DataReply.WriteReply outcome) {
        for (RecordInterceptor interceptor : interceptors) {
          if (interceptor.decided(this, outcome)) {
            return;
          }
        }
      }
      if (!(reply instanceof ClientMessage.Locked)) {
        done.accept(reply);
        return;
      }
      Optional<StoredState> state = RecordMachine.of(replica).read(id, request.key());
      state.ifPresent(
          current -> interceptors.forEach(each -> each.blocked(request.key(), current)));
      if (!mayWait()) {
        contended();
      } else if (state.flatMap(StoredState::intent).isPresent()) {
        held.hold(request.key(), request.bytes(), until, this::retry, done);
      } else {
        // A later entry of the same batch has removed the intent.
        retry();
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
