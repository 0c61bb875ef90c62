package io.kringle.ring.tcp;

import io.kringle.ring.BoundedMap;
import io.kringle.ring.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes that have refused this one for good lately, or failed to authenticate. The ring looks
 * for a lost peer again and again, and such a node would give the same answer each time, and write
 * it into its log.
 *
 * <p>Bounds: a refusal counts for {@link #FRESH}, and the latest {@value #MAX_SIZE} are remembered.
 */
final class RefusalCache {
  private static final Duration FRESH = Duration.ofSeconds(2);
  private static final int MAX_SIZE = 1_024;

  private final Map<Endpoint, Refused> refused = new BoundedMap<>(MAX_SIZE);

  private record Refused(ConnectionEnd end, long at) {}

  /** Takes note of how a dial has ended. */
  void note(Endpoint to, ConnectionEnd end, long now) {
    boolean isLasting =
        end instanceof ConnectionEnd.Refused || end instanceof ConnectionEnd.Untrusted;
    if (isLasting && !refused.containsKey(to)) {
      refused.put(to, new Refused(end, now));
    }
  }

  /** What a node would answer, if it has refused this one lately. */
  Optional<ConnectionEnd> recent(Endpoint to, long now) {
    Refused known = refused.get(to);
    if (known != null && now - known.at() > FRESH.toNanos()) {
      refused.remove(to);
      return Optional.empty();
    }
    return Optional.ofNullable(known).map(Refused::end);
  }
}
