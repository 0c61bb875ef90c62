package io.kringle.replication.internal.operations;

import io.kringle.common.BackOff;
import io.kringle.common.Timer;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.internal.Callers;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.RecordMessage.WriteReply;
import io.kringle.replication.messages.RecordMessage.WriteRequest;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Lets nodes whose updates of one key conflict take turns at the key's leader. Otherwise the node
 * with the shortest round trip, the leader itself, would win every time.
 *
 * <p>A node's turn starts with the response to its conflict, which carries the current record.
 * Until the turn ends, the updates of other nodes are held. Turns only delay messages, so
 * correctness does not depend on them: the log still evaluates every condition.
 */
final class UpdateTurns {
  /** The time that a first attempt gets for its function. Each further attempt gets more. */
  private static final Duration MIN_TURN = Duration.ofMillis(10);

  private static final Duration MAX_TURN = Duration.ofMillis(200);

  /** A turn allows for two attempts, each a round trip and a commit, which take about as long. */
  private static final int COMMITS_PER_TURN = 5;

  /** The time that the nodes with further updates share before each has had a turn. */
  private static final long ROUND_NANOS = Duration.ofMillis(10).toNanos();

  /** After this wait a conflict is reported without a turn, before its sender would resend. */
  private static final long MAX_WAIT_NANOS = Duration.ofMillis(400).toNanos();

  /** Requests beyond this total size do not wait. */
  private static final long MAX_BYTES = 16 << 20;

  private final World world;
  private final OperationServer server;
  private final Callers callers;
  private final Map<String, Turn> turns = new HashMap<>();
  private long waitingBytes;

  private record Call(WriteRequest request, UpdateAttempt attempt, Consumer<Reply> done) {}

  private record Held(Call call, Runnable propose) {}

  private record Conflict(Call call, WriteReply reply, long since, long commitNanos) {}

  /** One node's turn at a key, with the writes that wait for its end and the next nodes in line. */
  private record Turn(
      long session, long since, Timer timeout, List<Held> held, Queue<Conflict> next) {
    boolean isOf(Call call) {
      return call.request().op().session() == session;
    }
  }

  UpdateTurns(World world, OperationServer server, Callers callers) {
    this.callers = callers;
    this.world = world;
    this.server = server;
  }

  /** Serves a write. Only the writes of updates take turns. */
  void write(WriteRequest request, Consumer<Reply> done) {
    if (request.update().isEmpty()) {
      server.write(request, done);
      return;
    }
    Call call = new Call(request, request.update().get(), done);
    Turn turn = turns.get(request.key());
    if (turn != null && !turn.isOf(call) && reserve(call)) {
      turn.held().add(new Held(call, callers.bind(() -> propose(call))));
    } else {
      propose(call);
    }
  }

  private void propose(Call call) {
    long proposedAt = world.now();
    server.write(call.request(), reply -> onReply(call, proposedAt, reply));
  }

  private void onReply(Call call, long proposedAt, Reply reply) {
    Turn turn = turns.get(call.request().key());
    if (reply instanceof WriteReply decided && decided.outcome() instanceof WriteOutcome.Conflict) {
      Conflict conflict = new Conflict(call, decided, world.now(), world.now() - proposedAt);
      if (turn == null) {
        begin(conflict, new ArrayDeque<>());
      } else if (!turn.isOf(call) && reserve(call)) {
        turn.next().add(conflict);
      } else {
        // The holder keeps its turn: it lost to a write that was already in the log.
        report(conflict);
      }
      return;
    }
    if (turn != null
        && turn.isOf(call)
        && reply instanceof WriteReply
        && (!call.attempt().moreFollow()
            || world.now() - turn.since() >= ROUND_NANOS / (1 + turn.next().size()))) {
      end(call.request().key());
    }
    call.done().accept(reply);
  }

  private void begin(Conflict conflict, Queue<Conflict> next) {
    WriteRequest request = conflict.call().request();
    Duration first = MIN_TURN.plusNanos(COMMITS_PER_TURN * conflict.commitNanos());
    Duration length = BackOff.grow(first, conflict.call().attempt().number(), MAX_TURN);
    Timer timeout = world.after(length, () -> end(request.key()));
    turns.put(
        request.key(),
        new Turn(request.op().session(), world.now(), timeout, new ArrayList<>(), next));
    report(conflict);
  }

  /** Passes the turn on before it responds, because a local caller may write again at once. */
  private void end(String key) {
    Turn turn = Objects.requireNonNull(turns.remove(key));
    turn.timeout().cancel();
    List<Conflict> overdue = new ArrayList<>();
    while (!turn.next().isEmpty()) {
      Conflict first = turn.next().remove();
      release(first.call());
      if (world.now() - first.since() < MAX_WAIT_NANOS || turn.next().isEmpty()) {
        begin(first, turn.next());
        break;
      }
      overdue.add(first);
    }
    overdue.forEach(this::report);
    turn.held().forEach(held -> release(held.call()));
    turn.held().forEach(held -> held.propose().run());
  }

  private void report(Conflict conflict) {
    String key = conflict.call().request().key();
    server.serve(
        new RecordMessage.Read(key),
        read -> {
          WriteReply reply = conflict.reply();
          if (read instanceof RecordMessage.ReadReply current) {
            long applied = server.applied(Id.ofKey(key));
            reply = new WriteReply(reply.outcome(), applied, Optional.of(current));
          }
          conflict.call().done().accept(reply);
        });
  }

  private boolean reserve(Call call) {
    boolean fits = waitingBytes + call.request().bytes() <= MAX_BYTES;
    waitingBytes += fits ? call.request().bytes() : 0;
    return fits;
  }

  private void release(Call call) {
    waitingBytes -= call.request().bytes();
  }
}
