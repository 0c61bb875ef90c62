package io.kringle.replication.records;

import io.kringle.common.BackOff;
import io.kringle.common.Timer;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.context.Callers;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.DataReply.WriteReply;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.replication.requests.OperationServer;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Lets nodes whose updates of one key conflict take turns at the key's leader. Otherwise the node
 * with the shortest round trip, the leader itself, would win every time.
 *
 * <p>A node's turn starts with the response to its conflict, which carries the current record.
 * Until the turn ends, the updates of other nodes are held. Turns only delay messages, so
 * correctness does not depend on them: the log still evaluates every condition.
 */
public final class UpdateTurns {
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
  private final BiConsumer<WriteRequest, Consumer<Reply>> writer;
  private final Map<String, Holder> turns = new HashMap<>();
  private long waitingBytes;

  private record Update(WriteRequest request, UpdateAttempt attempt, Consumer<Reply> done) {}

  private record Held(Update update, Runnable propose) {}

  private record Conflict(Update update, WriteReply reply, long since, long commitNanos) {}

  /** One node's turn at a key, with the writes that wait for its end and the next nodes in line. */
  private record Holder(
      long session, long since, Timer timeout, List<Held> held, Queue<Conflict> next) {
    boolean isOf(Update update) {
      return update.request().op().session() == session;
    }
  }

  UpdateTurns(OperationServer server, BiConsumer<WriteRequest, Consumer<Reply>> writer) {
    this.callers = server.node.callers;
    this.world = server.node.world;
    this.writer = writer;
    this.server = server;
  }

  /** Serves a write. Only the writes of updates take turns. */
  void write(WriteRequest request, Consumer<Reply> done) {
    if (request.update().isEmpty()) {
      writer.accept(request, done);
      return;
    }
    Update update = new Update(request, request.update().get(), done);
    Holder turn = turns.get(request.key());
    if (turn != null && !turn.isOf(update) && reserve(update)) {
      turn.held().add(new Held(update, callers.bind(() -> propose(update))));
    } else {
      propose(update);
    }
  }

  private void propose(Update update) {
    long proposedAt = world.now();
    writer.accept(update.request(), reply -> onReply(update, proposedAt, reply));
  }

  private void onReply(Update update, long proposedAt, Reply reply) {
    Holder turn = turns.get(update.request().key());
    if (reply instanceof WriteReply decided && decided.outcome() instanceof WriteOutcome.Conflict) {
      Conflict conflict = new Conflict(update, decided, world.now(), world.now() - proposedAt);
      if (turn == null) {
        begin(conflict, new ArrayDeque<>());
      } else if (!turn.isOf(update) && reserve(update)) {
        turn.next().add(conflict);
      } else {
        // The holder keeps its turn: it lost to a write that was already in the log.
        report(conflict);
      }
      return;
    }
    if (turn != null
        && turn.isOf(update)
        && reply instanceof WriteReply
        && (!update.attempt().moreFollow()
            || world.now() - turn.since() >= ROUND_NANOS / (1 + turn.next().size()))) {
      end(update.request().key());
    }
    update.done().accept(reply);
  }

  private void begin(Conflict conflict, Queue<Conflict> next) {
    WriteRequest request = conflict.update().request();
    Duration first = MIN_TURN.plusNanos(COMMITS_PER_TURN * conflict.commitNanos());
    Duration length = BackOff.grow(first, conflict.update().attempt().number(), MAX_TURN);
    Timer timeout = world.after(length, () -> end(request.key()));
    turns.put(
        request.key(),
        new Holder(request.op().session(), world.now(), timeout, new ArrayList<>(), next));
    report(conflict);
  }

  /** Passes the turn on before it responds, because a local caller may write again at once. */
  private void end(String key) {
    Holder turn = Objects.requireNonNull(turns.remove(key));
    turn.timeout().cancel();
    List<Conflict> overdue = new ArrayList<>();
    while (!turn.next().isEmpty()) {
      Conflict first = turn.next().remove();
      release(first.update());
      if (world.now() - first.since() < MAX_WAIT_NANOS || turn.next().isEmpty()) {
        begin(first, turn.next());
        break;
      }
      overdue.add(first);
    }
    overdue.forEach(this::report);
    turn.held().forEach(held -> release(held.update()));
    turn.held().forEach(held -> held.propose().run());
  }

  private void report(Conflict conflict) {
    String key = conflict.update().request().key();
    server.serve(
        new RecordMessage.Read(key),
        read -> {
          WriteReply reply = conflict.reply();
          if (read instanceof DataReply.ReadReply current) {
            long applied = server.applied(Id.ofKey(key));
            reply = new WriteReply(reply.outcome(), applied, Optional.of(current));
          }
          conflict.update().done().accept(reply);
        });
  }

  private boolean reserve(Update update) {
    boolean fits = waitingBytes + update.request().bytes() <= MAX_BYTES;
    waitingBytes += fits ? update.request().bytes() : 0;
    return fits;
  }

  private void release(Update update) {
    waitingBytes -= update.request().bytes();
  }
}
