package io.kringle.transport.tcp;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers connections that recently were refused for good or failed to authenticate. The ring
 * redials a lost peer repeatedly, and that peer would give, and log, the same refusal each time.
 *
 * <p>Bounds: an entry lasts for {@link #TTL}, and the last {@value #MAX_ENTRIES} are kept.
 */
final class RefusalCache {
  private static final Duration TTL = Duration.ofSeconds(2);
  private static final int MAX_ENTRIES = 1_024;

  private final Map<Destination, Refused> refused = new BoundedMap<>(MAX_ENTRIES);

  /** An address, and the member that was asked for if the dial could go elsewhere. */
  record Destination(Endpoint address, Optional<Id> member) {}

  private record Refused(ConnectionEnd end, long at) {}

  void note(Destination to, ConnectionEnd end, long now) {
    boolean isLasting =
        end instanceof ConnectionEnd.Refused || end instanceof ConnectionEnd.Untrusted;
    if (isLasting && !refused.containsKey(to)) {
      refused.put(to, new Refused(end, now));
    }
  }

  Optional<ConnectionEnd> recent(Destination to, long now) {
    Refused known = refused.get(to);
    if (known != null && now - known.at() > TTL.toNanos()) {
      refused.remove(to);
      return Optional.empty();
    }
    return Optional.ofNullable(known).map(Refused::end);
  }
}
