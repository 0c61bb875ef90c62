package io.kringle.replication.internal.leading;

import io.kringle.WriteCondition;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.RecordMessage.WriteRequest;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Proposes the writes of records at the leader, and holds those that must wait for a transaction. A
 * prepare fails instead of waiting, so transactions cannot deadlock. The exception is an
 * unconditional prepare of a primary, whose transaction has no intent yet.
 */
final class RecordWriter {
  private final Replica replica;
  private final Proposals proposals;
  private final Admission admission;
  private final HeldRequests held;
  private final TransactionTurns turns;
  private final DecisionPause pause;

  /** Runs a write once the leader may propose it, or else replies. */
  interface Admission {
    void admit(Id id, Runnable write, Consumer<ClientMessage.Reply> done);
  }

  RecordWriter(
      Replica replica,
      Proposals proposals,
      Admission admission,
      HeldRequests held,
      TransactionTurns turns,
      DecisionPause pause) {
    this.replica = replica;
    this.proposals = proposals;
    this.admission = admission;
    this.held = held;
    this.turns = turns;
    this.pause = pause;
  }

  void write(Id id, WriteRequest request, Consumer<ClientMessage.Reply> done) {
    new Pending(id, request, done).start();
  }

  private final class Pending implements Consumer<ClientMessage.Reply> {
    private final Id id;
    private final WriteRequest request;
    private final Consumer<ClientMessage.Reply> done;
    private final long until = replica.node.world.now() + HeldRequests.MAX_HOLD_NANOS;

    Pending(Id id, WriteRequest request, Consumer<ClientMessage.Reply> done) {
      this.id = id;
      this.request = request;
      this.done = done;
    }

    void start() {
      admission.admit(id, this::propose, done);
    }

    private void propose() {
      String key = request.key();
      if (request.write().edit().orElse(null) instanceof Edit.Settle settle) {
        if (settle.step() != Edit.Settle.Step.ABORT && pause.isActive()) {
          done.accept(new ClientMessage.Locked());
        } else {
          proposals.write(id, request, done);
        }
      } else if (request.write().is(Edit.Attach.class) && pause.isActive()) {
        done.accept(new ClientMessage.Locked());
      } else if (request.write().is(Edit.Prepare.class)
          && turns.isTakenByOther(key, request.turn())) {
        contended();
      } else if (turns.delays(request)) {
        turns.hold(key, request.bytes(), until, this::start, done);
      } else {
        proposals.write(id, request, this);
        turns.release(key, request.turn());
      }
    }

    @Override
    public void accept(ClientMessage.Reply reply) {
      if (reply instanceof RecordMessage.WriteReply) {
        turns.forget(request);
      }
      if (!(reply instanceof ClientMessage.Locked)) {
        done.accept(reply);
        return;
      }
      Optional<StoredState> state = replica.read(id, request.key());
      state.ifPresent(current -> replica.node.intents.note(request.key(), current));
      if (!mayWait()) {
        contended();
      } else if (state.flatMap(StoredState::intent).isPresent()) {
        held.hold(request.key(), request.bytes(), until, this::start, done);
      } else {
        // A later entry of the same batch has removed the intent.
        start();
      }
    }

    private boolean mayWait() {
      Write write = request.write();
      return !(write.edit().orElse(null) instanceof Edit.Prepare prepare)
          || (prepare.primary().equals(write.key())
              && write.condition().equals(WriteCondition.NONE));
    }

    private void contended() {
      done.accept(new RecordMessage.WriteReply(new WriteOutcome.Contended(), replica.known()));
    }
  }
}
