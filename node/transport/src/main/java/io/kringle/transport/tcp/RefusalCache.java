package io.kringle.transport.tcp;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers connections that recently were refused for good, failed to authenticate, or reached
 * another node. The ring redials a lost peer repeatedly, and each attempt would cost both sides a
 * handshake and a log line.
 *
 * <p>Bounds: an entry lasts for {@link #TTL}, and the last {@value #MAX_ENTRIES} are kept.
 */
final class RefusalCache {
  private static final Duration TTL = Duration.ofSeconds(2);
  private static final int MAX_ENTRIES = 1_024;

  private final Map<Dial, Refused> refused = new BoundedMap<>(MAX_ENTRIES);

  /**
   * The target of a dial.
   *
   * @param mayReroute whether the dial could reach the wanted member through a tunnel
   */
  record Dial(Endpoint address, Optional<Id> wanted, boolean mayReroute) {}

  private record Refused(ConnectionEnd end, long at) {}

  void note(Dial dial, ConnectionEnd end, long now) {
    if (end instanceof ConnectionEnd.Refused || end instanceof ConnectionEnd.Untrusted) {
      add(scopeOfRefusal(dial), end, now);
    } else if (end.isMisdirected() && dial.wanted().isPresent() && !dial.mayReroute()) {
      add(dial, end, now);
    }
  }

  private void add(Dial to, ConnectionEnd end, long now) {
    if (!refused.containsKey(to)) {
      refused.put(to, new Refused(end, now));
    }
  }

  /** A refusal holds for an address, but not for a tunnel to a member that advertises it. */
  private static Dial scopeOfRefusal(Dial dial) {
    return dial.mayReroute() ? dial : new Dial(dial.address(), Optional.empty(), false);
  }

  Optional<ConnectionEnd> recent(Dial dial, long now) {
    return find(scopeOfRefusal(dial), now).or(() -> find(dial, now));
  }

  private Optional<ConnectionEnd> find(Dial to, long now) {
    Refused known = refused.get(to);
    if (known != null && now - known.at() > TTL.toNanos()) {
      refused.remove(to);
      return Optional.empty();
    }
    return Optional.ofNullable(known).map(Refused::end);
  }
}
