package io.kringle.replication.transactions;

import io.kringle.common.BoundedMap;
import io.kringle.replication.Transactions;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Remembers which local keys probably hold the write of an unfinished transaction (an intent).
 * Followers keep them too, so that a new leader need not search for the intents of a coordinator
 * that died with the old one.
 *
 * <p>It holds the latest {@value #CAPACITY} keys, at most 16 MiB of them, and no values. Requests
 * and sweeps find the others again.
 */
public final class KnownIntents {
  private static final int CAPACITY = 16_384;

  private final World world;
  private final Map<String, Sighting> sightings = new BoundedMap<>(CAPACITY);

  /**
   * An intent that this node has seen.
   *
   * @param preparedAt the arc's time at the prepare
   * @param seenAt this node's time when it first saw the intent
   */
  private record Sighting(long preparedAt, long seenAt) {}

  KnownIntents(World world) {
    this.world = world;
  }

  /** Takes note of the current state of a record. */
  public void note(String key, StoredState state) {
    if (state.intent().isPresent()) {
      Intent intent = state.intent().get();
      Sighting known = sightings.get(key);
      if (known == null || known.preparedAt() < intent.time()) {
        sightings.put(key, new Sighting(intent.time(), world.now()));
      }
    } else if (!sightings.isEmpty()) {
      sightings.remove(key);
    }
  }

  /** Takes note of an applied change of an intent, at the arc's time. */
  void note(RowChange row, long time) {
    if (row.has(RowChange.UNLOCKED)) {
      sightings.remove(row.key());
    }
    if (row.has(RowChange.LOCKED) && !sightings.containsKey(row.key())) {
      sightings.put(row.key(), new Sighting(time, world.now()));
    }
  }

  public void forget(String key) {
    sightings.remove(key);
  }

  /** Returns a copy of the keys, oldest first. */
  public List<String> keys() {
    return List.copyOf(sightings.keySet());
  }

  /** Returns for how long this node has known the intent of a key. */
  public Duration age(String key) {
    Sighting known = sightings.get(key);
    return known == null ? Duration.ZERO : Duration.ofNanos(world.now() - known.seenAt());
  }

  /**
   * Whether the intent of a key has outlasted its timeout. Either clock suffices: a merge can set
   * the arc's clock back, and this node may have learned of the intent late.
   */
  public boolean isOverdue(String key, long arcTime) {
    Sighting known = sightings.get(key);
    return known != null
        && (arcTime - known.preparedAt() >= Transactions.INTENT_TIMEOUT.toMillis()
            || world.now() - known.seenAt() >= Transactions.INTENT_TIMEOUT.toNanos());
  }
}
