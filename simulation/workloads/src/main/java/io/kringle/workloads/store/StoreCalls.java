package io.kringle.workloads.store;

import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.WriteOutcome;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.store.protocol.KeyValues;
import io.kringle.store.protocol.Store;
import io.kringle.store.protocol.UpdateOptions;
import io.kringle.store.runtime.StoreLayer;
import io.kringle.testkit.history.Operation.Always;
import io.kringle.testkit.history.Operation.Call;
import io.kringle.testkit.history.Operation.Condition;
import io.kringle.testkit.history.Operation.Conflict;
import io.kringle.testkit.history.Operation.Expire;
import io.kringle.testkit.history.Operation.Failed;
import io.kringle.testkit.history.Operation.Get;
import io.kringle.testkit.history.Operation.GetStale;
import io.kringle.testkit.history.Operation.IfAbsent;
import io.kringle.testkit.history.Operation.IfVersion;
import io.kringle.testkit.history.Operation.Increment;
import io.kringle.testkit.history.Operation.Incremented;
import io.kringle.testkit.history.Operation.Outcome;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.testkit.history.Operation.SetExpiry;
import io.kringle.testkit.history.Operation.Unknown;
import io.kringle.testkit.history.Operation.Write;
import io.kringle.testkit.history.Operation.Written;
import io.kringle.workloads.store.StoreHistory.Answer;
import io.kringle.workloads.store.StoreHistory.Observation;
import io.kringle.workloads.store.StoreHistory.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Issues and records the single-key operations of one simulated client. Each written value is
 * unique, and shows whether it has a time to live.
 */
final class StoreCalls {
  private static final UpdateOptions UPDATE = UpdateOptions.DEFAULT.withAttempts(5);

  /** The minimum rate of a clock relative to real time. */
  private static final double SLOWEST_CLOCK = 0.9;

  private static final String LIMITED = " for ";

  private final int client;
  private final StoreHistory history;
  private final Map<String, Long> versions = new HashMap<>();
  private long values;

  StoreCalls(int client, StoreHistory history) {
    this.client = client;
    this.history = history;
  }

  long lastVersion(String key) {
    return versions.getOrDefault(key, 0L);
  }

  static boolean isLimited(String value) {
    return value.contains(LIMITED);
  }

  private String newValue() {
    return "%d of client %d".formatted(values++, client);
  }

  private static Store store(SimulatedProcess<StackNode> at) {
    return at.runningNode().layer(StoreLayer.class).store();
  }

  Request get(SimulatedProcess<StackNode> at, String key) {
    Request request = request(at, key, new Get());
    store(at).get(key, result -> complete(request, key, new Get(), result.map(this::read)));
    return request;
  }

  Request getStale(SimulatedProcess<StackNode> at, String key) {
    Request request = request(at, key, new GetStale());
    store(at)
        .getStale(
            key, result -> complete(request, key, new GetStale(), result.map(StoreCalls::seen)));
    return request;
  }

  private Request request(SimulatedProcess<StackNode> at, String key, Call call) {
    return history.begin(client, at, List.of(new Observation(key, call, new Unknown())));
  }

  private static void complete(Request request, String key, Call call, Result<Read> result) {
    request.complete(
        result.isOk() ? Answer.OK : Answer.UNAVAILABLE,
        List.of(
            new Observation(
                key, call, result.<Outcome>fold(read -> read, failure -> new Failed()))));
  }

  private Read read(KeyValues.Entry entry) {
    versions.put(entry.key(), entry.version());
    return seen(entry);
  }

  private static Read seen(KeyValues.Entry entry) {
    return new Read(entry.version(), entry.value().map(Bytes::toUtf8));
  }

  Request put(SimulatedProcess<StackNode> at, String key, Condition condition) {
    return write(at, key, new Write(Optional.of(newValue()), condition), Optional.empty());
  }

  Request put(SimulatedProcess<StackNode> at, String key, Duration timeToLive) {
    String value = newValue() + LIMITED + timeToLive.toMillis() + " ms";
    return write(at, key, new Write(Optional.of(value), new Always()), Optional.of(timeToLive));
  }

  Request delete(SimulatedProcess<StackNode> at, String key, Condition condition) {
    return write(at, key, new Write(Optional.empty(), condition), Optional.empty());
  }

  private Request write(
      SimulatedProcess<StackNode> at, String key, Write write, Optional<Duration> timeToLive) {
    Optional<Bytes> value = write.value().map(Bytes::utf8);
    return send(
        at,
        write,
        new io.kringle.replication.Write(key, wire(write.condition()), value, timeToLive));
  }

  Request increment(SimulatedProcess<StackNode> at, String key, long delta) {
    return send(at, new Increment(delta), io.kringle.replication.Write.increment(key, delta));
  }

  Request increment(SimulatedProcess<StackNode> at, String key, long delta, Duration timeToLive) {
    return send(
        at,
        new Increment(delta, Optional.of(newValue())),
        io.kringle.replication.Write.increment(key, delta, Optional.of(timeToLive)));
  }

  Request setExpiry(SimulatedProcess<StackNode> at, String key, Optional<Duration> timeToLive) {
    return send(
        at,
        new SetExpiry(newValue()),
        io.kringle.replication.Write.expiry(key, WriteCondition.NONE, timeToLive));
  }

  private Request send(
      SimulatedProcess<StackNode> at, Call call, io.kringle.replication.Write write) {
    String key = write.key();
    Request request =
        history.begin(client, at, notes(key, call, new Unknown(), write.timeToLive()));
    Consumer<Result<WriteOutcome>> done =
        result ->
            request.complete(
                result.fold(StoreCalls::answer, StoreCalls::answer),
                notes(
                    key,
                    call,
                    result.fold(StoreCalls::outcome, StoreCalls::outcome),
                    write.timeToLive()));
    if (write.value().isEmpty() && write.edit().isEmpty()) {
      store(at).delete(key, write.condition(), done);
    } else {
      store(at).put(write, done);
    }
    return request;
  }

  /** Returns the observations of a write, including the later expiry of its value. */
  private static List<Observation> notes(
      String key, Call call, Outcome outcome, Optional<Duration> timeToLive) {
    List<Observation> notes = new ArrayList<>();
    notes.add(new Observation(key, call, outcome));
    boolean isThere =
        outcome instanceof Written || outcome instanceof Incremented || outcome instanceof Unknown;
    if (isThere && timeToLive.isPresent()) {
      Duration min = Duration.ofNanos((long) (SLOWEST_CLOCK * timeToLive.get().toNanos()));
      notes.add(new Observation(key, new Expire(expiryLabel(call)), new Unknown(), min));
    }
    return notes;
  }

  private static String expiryLabel(Call call) {
    if (call instanceof Increment increment) {
      return increment.label().orElseThrow();
    }
    return call instanceof SetExpiry set ? set.label() : ((Write) call).value().orElseThrow();
  }

  private static WriteCondition wire(Condition condition) {
    if (condition instanceof IfVersion at) {
      return WriteCondition.version(at.version());
    }
    return condition instanceof IfAbsent ? WriteCondition.ABSENT : WriteCondition.NONE;
  }

  private static Answer answer(WriteOutcome outcome) {
    return outcome(outcome) instanceof Conflict ? Answer.CONFLICT : Answer.OK;
  }

  private static Outcome outcome(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Incremented sum) {
      return new Incremented(sum.version(), sum.value());
    }
    return outcome instanceof WriteOutcome.Written written
        ? new Written(written.version())
        : new Conflict();
  }

  private static Answer answer(Failure failure) {
    return switch (failure.kind()) {
      case OUTCOME_UNKNOWN -> Answer.UNKNOWN;
      case RETRIES_EXHAUSTED -> Answer.CONFLICT;
      default -> Answer.UNAVAILABLE;
    };
  }

  private static Outcome outcome(Failure failure) {
    return failure.kind() == Failure.Kind.OUTCOME_UNKNOWN ? new Unknown() : new Failed();
  }

  Request update(SimulatedProcess<StackNode> at, String key) {
    return new Updating(key, true).begin(at, () -> {});
  }

  /**
   * Starts updates that queue up at one node. Those that write nothing would expose a stale value,
   * and one of them arrives while the queue is already running.
   */
  Request updateConcurrently(SimulatedProcess<StackNode> at, String key) {
    new Updating(key, true).begin(at, () -> new Updating(key, false).begin(at, () -> {}));
    new Updating(key, false).begin(at, () -> {});
    return update(at, key);
  }

  /**
   * Records an update as a read of the resolver's input, followed by a conditional write of its
   * output. All attempts but the last ended in a conflict.
   */
  private final class Updating {
    private final String key;
    private final boolean writes;
    private final List<Observation> noticed = new ArrayList<>();
    private Optional<Write> latest = Optional.empty();

    Updating(String key, boolean writes) {
      this.key = key;
      this.writes = writes;
    }

    Request begin(SimulatedProcess<StackNode> at, Runnable then) {
      String value = newValue();
      Request request =
          request(at, key, writes ? new Write(Optional.of(value), new Always()) : new Get());
      store(at)
          .update(
              key,
              entry -> resolve(entry, value),
              UPDATE,
              result -> {
                complete(request, result);
                then.run();
              });
      return request;
    }

    private Update<Bytes> resolve(KeyValues.Entry current, String value) {
      latest.ifPresent(write -> noticed.add(new Observation(key, write, new Conflict())));
      noticed.add(new Observation(key, new Get(), read(current)));
      if (!writes) {
        return Update.none();
      }
      latest = Optional.of(new Write(Optional.of(value), new IfVersion(current.version())));
      return Update.set(Bytes.utf8(value)).withoutExpiry();
    }

    private void complete(Request request, Result<KeyValues.Updated> result) {
      Outcome outcome =
          result.fold(updated -> new Written(updated.entry().version()), StoreCalls::outcome);
      latest.ifPresent(write -> noticed.add(new Observation(key, write, outcome)));
      request.complete(result.fold(updated -> Answer.OK, StoreCalls::answer), noticed);
    }
  }
}
