package io.kringle.replication.internal;

import io.kringle.common.BoundedMap;
import io.kringle.replication.messages.stored.StoredState;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The keys of the local replicas that probably have an intent. Followers keep them too, so that a
 * new leader need not search for the intents of a coordinator that died with the old one.
 *
 * <p>It holds the latest {@value #CAPACITY}. Requests and sweeps find the others again.
 */
public final class KnownIntents {
  private static final int CAPACITY = 16_384;

  /** The arc's time at each prepare. */
  private final Map<String, Long> preparedAt = new BoundedMap<>(CAPACITY);

  /** Takes note of the current state of a record. */
  public void note(String key, StoredState state) {
    if (state.intent().isPresent()) {
      preparedAt.put(key, state.intent().get().time());
    } else if (!preparedAt.isEmpty()) {
      preparedAt.remove(key);
    }
  }

  public void forget(String key) {
    preparedAt.remove(key);
  }

  /** Returns a copy of the keys, oldest first, each with the arc's time at its prepare. */
  public Map<String, Long> all() {
    return new LinkedHashMap<>(preparedAt);
  }
}
