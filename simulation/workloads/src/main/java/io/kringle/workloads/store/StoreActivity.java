package io.kringle.workloads.store;

import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.testkit.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Uses the store in a lifecycle simulation. It writes records once and expects them at the end,
 * checks a few registers for linearizability, and checks that the versions of one key only rise,
 * even across a restore.
 */
public final class StoreActivity implements Driver {
  private static final Figure FIGURE = Figure.total("records", "acknowledged records");
  private static final String KEPT = "kept/";
  private static final String STAMP = "stamp";
  private static final int REGISTERS = 3;
  private static final int MISTAKES = 5;
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);

  private static final Duration INTERVAL = Duration.ofMillis(300);

  public static final Provider PROVIDER = new Provider(FIGURE, StoreActivity::new);

  private final RingContext context;
  private final Acknowledged records;

  /** The keys whose values were seen to have expired. A merge must not delete their next values. */
  private final Acknowledged expired;

  private final List<Operation> history = new ArrayList<>();
  private final Set<Long> stamps = new HashSet<>();
  private long highestStamp;
  private int operations;

  /** Part of the names of the registers, because a restore takes them back in time. */
  private int restores;

  private StoreActivity(RingContext context) {
    this.context = context;
    records = new Acknowledged(context, "records cannot be read");
    expired = new Acknowledged(context, "records have expired");
  }

  @Override
  public void act(Application node) {
    KringleStore store = node.kringle().store();
    String key = KEPT + ++operations;
    switch (context.random().between(0, 5)) {
      case 0, 1 -> keep(store, key);
      case 2 -> letExpire(node, key);
      case 3 -> stamp(store);
      case 4 -> write(store, register());
      default -> read(store, register());
    }
  }

  private void keep(KringleStore store, String key) {
    context.onSuccess(
        store.put(key, key),
        written -> {
          records.add(key);
          context.count(FIGURE);
        });
  }

  private void letExpire(Application node, String key) {
    KringleStore store = node.kringle().store();
    Runnable look =
        () ->
            context.onSuccess(
                store.get(key),
                entry -> {
                  if (!entry.isPresent()) {
                    expired.add(key);
                  }
                });
    context.onSuccess(
        store.put(key, "passing", TIME_TO_LIVE),
        written -> node.kringle().clock().after(TIME_TO_LIVE.plusSeconds(1), look));
  }

  private void stamp(KringleStore store) {
    long floor = highestStamp;
    context.onSuccess(
        store.put(STAMP, "stamp " + operations),
        written -> {
          if (!stamps.add(written.version()) || written.version() <= floor) {
            context.fail(
                "the key '%s' got the version %d, although it has had the version %d"
                    .formatted(STAMP, written.version(), Math.max(floor, written.version())));
          }
          highestStamp = Math.max(highestStamp, written.version());
        });
  }

  private String register() {
    return "register/%d/%d".formatted(restores, context.random().between(1, REGISTERS));
  }

  private void write(KringleStore store, String key) {
    String value = "value " + operations;
    int index = begin(key, new Operation.Write(Optional.of(value), new Operation.Always()));
    context.onOutcome(
        store.put(key, value),
        written -> end(index, new Operation.Written(written.version())),
        failure -> {
          if (failure.kind() == KringleException.Kind.UNAVAILABLE) {
            end(index, new Operation.Failed());
          }
        });
  }

  private void read(KringleStore store, String key) {
    int index = begin(key, new Operation.Get());
    context.onSuccess(
        store.get(key), entry -> end(index, new Operation.Read(entry.version(), entry.text())));
  }

  /** Records an operation with an unknown outcome, and returns its index. */
  private int begin(String key, Operation.Call call) {
    long now = context.now();
    history.add(new Operation(history.size(), key, call, new Operation.Unknown(), now, now));
    return history.size() - 1;
  }

  private void end(int index, Operation.Outcome outcome) {
    Operation open = history.get(index);
    history.set(
        index,
        new Operation(index, open.key(), open.call(), outcome, open.invoked(), context.now()));
  }

  @Override
  public Optional<String> deleteByMistake(Application node, long backupNanos) {
    KringleStore store = node.kringle().store();
    long asked = context.now();
    for (String key : context.random().some(records.before(backupNanos), MISTAKES)) {
      // The condition and the deadline keep a delayed deletion from following the merge.
      context.onSuccess(
          store.get(key),
          entry -> {
            if (context.now() - asked < Duration.ofSeconds(1).toNanos()) {
              context.onSuccess(store.deleteIfVersion(key, entry.version()), deleted -> {});
            }
          });
    }
    for (String key : expired.before(backupNanos)) {
      expired.remove(key);
      keep(store, key);
    }
    return Optional.of(KEPT);
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    records.keepUntil(backupNanos);
    expired.keepUntil(backupNanos);
    restores++;
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void audit() {
    context.complete(this::unaudited);
  }

  private Optional<String> unaudited(Application node) {
    KringleStore store = node.kringle().store();
    records.unconfirmed().forEach(key -> context.onSuccess(store.get(key), this::found));
    read(store, register());
    if (records.pending().isEmpty()) {
      StoreChecker.contradiction(history).ifPresent(context::fail);
    }
    return records.pending();
  }

  private void found(StoreEntry entry) {
    if (entry.text().equals(Optional.of(entry.key()))) {
      records.confirm(entry.key());
    } else {
      context.fail(
          "the acknowledged record '%s' is %s".formatted(entry.key(), entry.text().orElse("lost")));
    }
  }
}
