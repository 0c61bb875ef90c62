package io.kringle.replication.transactions;

import io.kringle.common.BoundedMap;
import io.kringle.common.Timer;
import io.kringle.replication.Transactions.TurnRequest;
import io.kringle.replication.context.Callers;
import io.kringle.replication.messages.ClientMessage.Reply;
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
 * Reserves a key for a short time (a turn) for a transaction or an update that has lost a conflict,
 * so that its retry can succeed. During the turn of a transaction, the prepares of others fail and
 * all other writes wait, so that small writers cannot starve a large one. During that of an update,
 * only the updates of other nodes wait.
 *
 * <p>An older transaction takes the turn from a younger holder, and a younger one waits, so there
 * is no deadlock (wound-wait; Rosenkrantz, Stearns, Lewis 1978). An update has only one key, and
 * always waits. Whenever a turn ends or is renewed, the waiting writes go first. Turns only delay
 * or reject requests, so correctness does not depend on them.
 */
final class KeyTurns {
  /** Limits the keys to 8 MiB. Beyond this number, a request proceeds without a turn. */
  private static final int MAX_TURNS = 8_192;

  /** Beyond this number, the write that has waited longest may have to wait for another turn. */
  private static final int MAX_DELAYED_WRITES = 8_192;

  /** The time that the nodes with further updates share before each has had a turn. */
  private static final long ROUND_NANOS = Duration.ofMillis(10).toNanos();

  private final World world;
  private final Consumer<Boolean> onChange;
  private final Map<String, Granted> turns = new LinkedHashMap<>();
  private final HeldRequests writes;
  private final HeldRequests contenders;

  /** While a turn is passed on: the requests that compete for the next one. */
  private final Map<String, List<Request>> contests = new HashMap<>();

  /** The number of the turn that each write has first met. It outlasts the write's attempts. */
  private final Map<OpId, Long> delayed = new BoundedMap<>(MAX_DELAYED_WRITES);

  private long grants;

  private record Granted(
      TurnRequest turn, boolean isUpdate, long number, long since, Timer timeout) {}

  /**
   * A request for a turn. Either {@code granted} runs, or {@code done} by the time {@code until}.
   *
   * @param bytes what the request keeps in memory while it waits
   */
  record Request(
      TurnRequest turn,
      boolean isUpdate,
      int bytes,
      long until,
      Runnable granted,
      Consumer<Reply> done) {}

  /** {@code onChange} learns whether any key has a turn. */
  KeyTurns(World world, Callers callers, Consumer<Boolean> onChange) {
    this.onChange = onChange;
    this.world = world;
    this.writes = new HeldRequests(world, callers);
    this.contenders = new HeldRequests(world, callers);
  }

  void acquire(String key, Request request) {
    List<Request> contest = contests.get(key);
    Granted current = turns.get(key);
    if (contest != null) {
      contest.add(request);
    } else if (current == null || current.turn().id() == request.turn().id()) {
      grant(key, request);
    } else if (!request.isUpdate() && request.turn().precedes(current.turn())) {
      // It is not held first, because younger requests may have filled the queue.
      passOn(key, List.of(request));
    } else {
      contenders.hold(
          key, request.bytes(), request.until(), () -> acquire(key, request), request.done());
    }
  }

  private void grant(String key, Request request) {
    remove(key);
    if (turns.size() < MAX_TURNS) {
      Timer timeout =
          world.after(Duration.ofMillis(request.turn().millis()), () -> passOn(key, List.of()));
      turns.put(
          key, new Granted(request.turn(), request.isUpdate(), ++grants, world.now(), timeout));
      onChange.accept(true);
    }
    writes.release(key);
    request.granted().run();
  }

  /** Whether a transaction other than that with this turn id has the turn at a key. */
  boolean isTakenByOther(String key, long turn) {
    Granted current = turns.isEmpty() ? null : turns.get(key);
    return current != null && !current.isUpdate() && current.turn().id() != turn;
  }

  /** Whether the turn at a key has this id. */
  boolean isHeldBy(String key, long turn) {
    Granted current = turns.get(key);
    return current != null && current.turn().id() == turn;
  }

  /** Whether the turn at a key has lasted for its share of a round. */
  boolean isUsedUp(String key) {
    Granted current = turns.get(key);
    return current == null
        || world.now() - current.since() >= ROUND_NANOS / (1 + contenders.size(key));
  }

  /** Returns the id of a write's turn; 0 if it has none. The updates of a node share one id. */
  static long idOf(WriteRequest write) {
    return write.update().isPresent() ? (write.op().session() >>> 1) | 1 : write.turn();
  }

  /**
   * Whether a write must wait for the turn at its key. It waits only for the first that it meets,
   * however often it is sent.
   */
  boolean delays(WriteRequest write) {
    Granted current = turns.isEmpty() ? null : turns.get(write.key());
    return current != null
        && (!current.isUpdate() || write.update().isPresent())
        && current.turn().id() != idOf(write)
        && delayed.computeIfAbsent(write.op(), first -> current.number()) == current.number();
  }

  /** Forgets a write that has been decided. */
  void forget(WriteRequest write) {
    if (!delayed.isEmpty()) {
      delayed.remove(write.op());
    }
  }

  /** Holds a write until the current turn ends. */
  void hold(String key, int bytes, long until, Runnable retry, Consumer<Reply> done) {
    writes.hold(key, bytes, until, retry, done);
  }

  /** Ends a turn, if it is the current one. */
  void release(String key, long turn) {
    if (turn != 0 && isHeldBy(key, turn)) {
      passOn(key, List.of());
    }
  }

  private void passOn(String key, List<Request> newcomers) {
    remove(key);
    List<Request> contest = new ArrayList<>(newcomers);
    contests.put(key, contest);
    contenders.release(key);
    writes.release(key);
    contests.remove(key);
    contest.sort(Comparator.comparing(Request::turn, TurnRequest.OLDEST_FIRST));
    contest.forEach(request -> acquire(key, request));
  }

  private void remove(String key) {
    Granted ended = turns.remove(key);
    if (ended != null) {
      ended.timeout().cancel();
      onChange.accept(!turns.isEmpty());
    }
  }

  /** Redirects all requests after a step-down. */
  void end() {
    List.copyOf(turns.keySet()).forEach(this::remove);
    writes.end();
    contenders.end();
  }
}
