package io.kringle.workloads.store;

import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.Update;
import io.kringle.UpdateResult;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.common.Bytes;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.workload.Padding;
import io.kringle.testkit.history.Operation;
import io.kringle.testkit.history.Operation.Always;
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
import io.kringle.testkit.history.Operation.Invocation;
import io.kringle.testkit.history.Operation.Nothing;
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
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Issues and records the single-key operations of one simulated client. Each written value is
 * unique, and shows whether it has a time to live.
 */
final class StoreCalls {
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
    return values++ + " of client " + client;
  }

  private static KringleStore store(Application at) {
    return at.kringle().store();
  }

  Request get(Application at, String key) {
    return read(at, key, new Get(), store(at).get(key), this::remember);
  }

  Request getStale(Application at, String key) {
    return read(at, key, new GetStale(), store(at).getStale(key), StoreCalls::seen);
  }

  private Request read(
      Application at,
      String key,
      Invocation call,
      KringleFuture<StoreEntry> result,
      Function<StoreEntry, Read> meaning) {
    return history
        .begin(client, at, List.of(new Observation(key, call, new Unknown())))
        .follow(
            result,
            entry -> Answer.OK,
            entry -> List.of(new Observation(key, call, meaning.apply(entry))),
            failure -> List.of(new Observation(key, call, new Failed())));
  }

  private Read remember(StoreEntry entry) {
    versions.put(entry.key(), entry.version());
    return seen(entry);
  }

  private static Read seen(StoreEntry entry) {
    return new Read(entry.version(), entry.text().map(Padding::remove));
  }

  Request put(Application at, String key, Condition condition) {
    return put(at, key, newValue(), condition, Optional.empty());
  }

  Request put(Application at, String key, Duration timeToLive) {
    return put(
        at,
        key,
        newValue() + LIMITED + timeToLive.toMillis() + " ms",
        new Always(),
        Optional.of(timeToLive));
  }

  private Request put(
      Application at,
      String key,
      String value,
      Condition condition,
      Optional<Duration> timeToLive) {
    WriteCondition sent =
        condition instanceof IfVersion known
            ? WriteCondition.version(known.version())
            : condition instanceof IfAbsent ? WriteCondition.ABSENT : WriteCondition.NONE;
    return write(
        at,
        key,
        new Write(Optional.of(value), condition),
        timeToLive,
        store(at).put(key, Bytes.utf8(Padding.add(value)).array(), sent, timeToLive),
        StoreCalls::outcome);
  }

  /** A delete of an absent key writes nothing, and so counts as a read. */
  Request delete(Application at, String key) {
    Write delete = new Write(Optional.empty(), new Always());
    return history
        .begin(client, at, List.of(new Observation(key, delete, new Unknown())))
        .follow(
            store(at).delete(key),
            result -> Answer.OK,
            result ->
                List.of(
                    result.written()
                        ? new Observation(key, delete, outcome(result))
                        : new Observation(key, new Get(), new Nothing())),
            failure -> List.of(new Observation(key, delete, failure)));
  }

  Request delete(Application at, String key, long version) {
    return write(
        at,
        key,
        new Write(Optional.empty(), new IfVersion(version)),
        Optional.empty(),
        store(at).deleteIfVersion(key, version),
        StoreCalls::outcome);
  }

  Request increment(Application at, String key, long delta) {
    return write(
        at,
        key,
        new Increment(delta),
        Optional.empty(),
        store(at).increment(key, delta),
        sum -> history.incremented(key, sum));
  }

  Request increment(Application at, String key, long delta, Duration timeToLive) {
    return write(
        at,
        key,
        new Increment(delta, Optional.of(newValue())),
        Optional.of(timeToLive),
        store(at).increment(key, delta, timeToLive),
        sum -> history.incremented(key, sum));
  }

  Request setExpiry(Application at, String key, Optional<Duration> timeToLive) {
    return write(
        at,
        key,
        new SetExpiry(newValue()),
        timeToLive,
        store(at).setExpiry(key, WriteCondition.NONE, timeToLive),
        StoreCalls::outcome);
  }

  private <T> Request write(
      Application at,
      String key,
      Invocation call,
      Optional<Duration> timeToLive,
      KringleFuture<T> result,
      Function<T, Outcome> meaning) {
    Function<Outcome, List<Observation>> notes = outcome -> notes(key, call, outcome, timeToLive);
    return history
        .begin(client, at, notes.apply(new Unknown()))
        .follow(
            result,
            meaning.andThen(outcome -> outcome instanceof Conflict ? Answer.CONFLICT : Answer.OK),
            meaning.andThen(notes),
            notes);
  }

  /** Returns the observations of a write, including the later expiry of its value. */
  private static List<Observation> notes(
      String key, Invocation call, Outcome outcome, Optional<Duration> timeToLive) {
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

  private static String expiryLabel(Invocation call) {
    if (call instanceof Increment increment) {
      return increment.label().orElseThrow();
    }
    return call instanceof SetExpiry set ? set.label() : ((Write) call).value().orElseThrow();
  }

  private static Outcome outcome(WriteResult result) {
    return result.written() ? new Written(result.version()) : new Conflict();
  }

  Request update(Application at, String key) {
    return update(at, key, () -> {});
  }

  /**
   * Starts updates that queue up at one node. Those that write nothing would expose a stale value,
   * and one of them arrives while the queue is already running.
   */
  Request updateConcurrently(Application at, String key) {
    update(at, key, () -> inspect(at, key));
    inspect(at, key);
    return update(at, key);
  }

  private void inspect(Application at, String key) {
    List<Observation> inputs = new ArrayList<>();
    history
        .begin(client, at, inputs)
        .follow(
            store(at)
                .updateText(
                    key,
                    current -> {
                      inputs.add(input(key, current));
                      return Update.none();
                    }),
            result -> Answer.OK,
            result -> with(inputs, new Observation(key, new Get(), remember(result.entry()))),
            failure -> with(inputs, new Observation(key, new Get(), new Failed())));
  }

  private static Observation input(String key, Optional<String> value) {
    return new Observation(
        key,
        new Get(),
        value.map(Padding::remove).<Outcome>map(Operation.Found::new).orElse(new Nothing()));
  }

  private static List<Observation> with(List<Observation> inputs, Observation last) {
    return Stream.concat(inputs.stream(), Stream.of(last)).toList();
  }

  /**
   * Records an update as a read of each input of its function, and a write on the condition that
   * the key still has the last one. The API shows no version of an input, but a present value has
   * the one before that of the result.
   */
  private Request update(Application at, String key, Runnable then) {
    Optional<String> value = Optional.of(newValue());
    List<Observation> inputs = new ArrayList<>();
    KringleFuture<UpdateResult<StoreEntry>> call =
        store(at)
            .updateText(
                key,
                current -> {
                  inputs.add(input(key, current));
                  return Update.set(Padding.add(value.orElseThrow())).withoutExpiry();
                });
    Write blind = new Write(value, new Always());
    Function<UpdateResult<StoreEntry>, List<Observation>> written =
        result -> {
          long version = remember(result.entry()).version();
          Condition condition = new IfAbsent();
          if (inputs.getLast().outcome() instanceof Operation.Found last) {
            condition = new IfVersion(version - 1);
            inputs.set(
                inputs.size() - 1,
                new Observation(key, new Get(), new Read(version - 1, Optional.of(last.value()))));
          }
          return with(
              inputs, new Observation(key, new Write(value, condition), new Written(version)));
        };
    return history
        .begin(client, at, List.of(new Observation(key, blind, new Unknown())))
        .follow(
            call.whenComplete((result, failure) -> then.run()),
            result -> Answer.OK,
            written,
            failure -> with(inputs, new Observation(key, blind, failure)));
  }
}
