package io.kringle.workloads.store;

import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Writes records in a simulation, and checks that they survive, even a restore from a backup.
 * Checks that the versions of one key only rise.
 */
final class KeptRecords {
  static final Figure FIGURE = Figure.total("records", "acknowledged records");
  private static final String KEPT = "kept/";
  private static final String STAMP = "stamp";
  private static final int MISTAKES = 5;
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);

  private final RingContext context;
  private final Acknowledged records;

  /** The keys whose values were seen to have expired. A merge must not delete their next values. */
  private final Acknowledged expired;

  private final Set<Long> stamps = new HashSet<>();
  private long highestStamp;
  private int operations;

  KeptRecords(RingContext context) {
    this.context = context;
    records = new Acknowledged(context, "records cannot be read");
    expired = new Acknowledged(context, "records have expired");
  }

  void act(Application node) {
    KringleStore store = node.kringle().store();
    String key = KEPT + ++operations;
    switch (context.random().between(0, 3)) {
      case 0, 1 -> keep(store, key);
      case 2 -> letExpire(node, key);
      default -> stamp(store);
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

  Optional<String> deleteByMistake(Application node, long backupNanos) {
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

  void ringDestroyed(long backupNanos) {
    records.keepUntil(backupNanos);
    expired.keepUntil(backupNanos);
  }

  Optional<String> unaudited(Application node) {
    KringleStore store = node.kringle().store();
    records.unconfirmed().forEach(key -> context.onSuccess(store.get(key), this::found));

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
