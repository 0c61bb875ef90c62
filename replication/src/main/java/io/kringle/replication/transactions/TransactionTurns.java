package io.kringle.replication.transactions;

import io.kringle.common.BoundedMap;
import io.kringle.common.Timer;
import io.kringle.replication.Transactions.TurnRequest;
import io.kringle.replication.context.Callers;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.records.HeldRequests;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reserves keys for a short time (a turn) for a transaction that has lost a conflict, so that its
 * retry can succeed. During a turn, the prepares of other transactions fail and plain writes wait,
 * so that small writers cannot starve a large one.
 *
 * <p>An older transaction takes the turn from a younger one, and a younger one waits, so there is
 * no deadlock (wound-wait; Rosenkrantz, Stearns, Lewis 1978). Whenever a turn ends or is renewed,
 * the plain writes go first. Turns only delay or reject requests, so correctness does not depend on
 * them.
 */
public final class TransactionTurns {
  /** Limits the keys to 8 MiB. Beyond this number, a transaction proceeds without a turn. */
  private static final int MAX_TURNS = 8_192;

  /** Beyond this number, the write that has waited longest may have to wait for another turn. */
  private static final int MAX_DELAYED_WRITES = 8_192;

  private final World world;
  private final Map<String, Granted> turns = new LinkedHashMap<>();
  private final HeldRequests writes;
  private final HeldRequests transactions;

  /** While a turn is passed on: the requests that compete for the next one. */
  private final Map<String, List<Request>> contests = new HashMap<>();

  /** The number of the turn that each write has first met. It outlasts the write's attempts. */
  private final Map<OpId, Long> delayed = new BoundedMap<>(MAX_DELAYED_WRITES);

  private long grants;

  private record Granted(TurnRequest turn, long number, Timer timeout) {}

  private record Request(
      TurnRequest turn, long until, Runnable granted, Consumer<ClientMessage.Reply> done) {}

  TransactionTurns(World world, Callers callers) {
    this.world = world;
    this.writes = new HeldRequests(world, callers);
    this.transactions = new HeldRequests(world, callers);
  }

  /** Runs {@code granted} when the turn begins, or else replies by the time {@code until}. */
  void acquire(
      String key,
      TurnRequest turn,
      long until,
      Runnable granted,
      Consumer<ClientMessage.Reply> done) {
    acquire(key, new Request(turn, until, granted, done));
  }

  private void acquire(String key, Request request) {
    List<Request> contest = contests.get(key);
    Granted current = turns.get(key);
    if (contest != null) {
      contest.add(request);
    } else if (current == null || current.turn().id() == request.turn().id()) {
      grant(key, request);
    } else if (request.turn().precedes(current.turn())) {
      // It is not held first, because younger requests may have filled the queue.
      passOn(key, List.of(request));
    } else {
      transactions.hold(
          key, key.length(), request.until(), () -> acquire(key, request), request.done());
    }
  }

  private void grant(String key, Request request) {
    remove(key);
    if (turns.size() < MAX_TURNS) {
      Timer timeout = world.after(Duration.ofMillis(request.turn().millis()), () -> passOn(key));
      turns.put(key, new Granted(request.turn(), ++grants, timeout));
    }
    writes.release(key);
    request.granted().run();
  }

  /** Whether a transaction other than that with this turn id has the turn at a key. */
  boolean isTakenByOther(String key, long turn) {
    Granted current = turns.isEmpty() ? null : turns.get(key);
    return current != null && current.turn().id() != turn;
  }

  /**
   * Whether a plain write must wait for the turn at its key. It waits only for the first that it
   * meets, however often it is sent.
   */
  boolean delays(WriteRequest write) {
    Granted current = turns.isEmpty() ? null : turns.get(write.key());
    return current != null
        && current.turn().id() != write.turn()
        && delayed.computeIfAbsent(write.op(), first -> current.number()) == current.number();
  }

  /** Forgets a write that has been decided. */
  void forget(WriteRequest write) {
    if (!delayed.isEmpty()) {
      delayed.remove(write.op());
    }
  }

  /** Holds a plain write until the current turn ends. */
  void hold(String key, int bytes, long until, Runnable retry, Consumer<ClientMessage.Reply> done) {
    writes.hold(key, bytes, until, retry, done);
  }

  /** Ends a turn, if it is the current one. */
  void release(String key, long turn) {
    Granted current = turn == 0 ? null : turns.get(key);
    if (current != null && current.turn().id() == turn) {
      passOn(key);
    }
  }

  private void passOn(String key) {
    passOn(key, List.of());
  }

  private void passOn(String key, List<Request> newcomers) {
    remove(key);
    List<Request> contest = new ArrayList<>(newcomers);
    contests.put(key, contest);
    transactions.release(key);
    writes.release(key);
    contests.remove(key);
    contest.sort(Comparator.comparing(Request::turn, TurnRequest.OLDEST_FIRST));
    contest.forEach(request -> acquire(key, request));
  }

  private void remove(String key) {
    Granted ended = turns.remove(key);
    if (ended != null) {
      ended.timeout().cancel();
    }
  }

  /** Redirects all requests after a step-down. */
  void end() {
    List.copyOf(turns.keySet()).forEach(this::remove);
    writes.end();
    transactions.end();
  }
}
