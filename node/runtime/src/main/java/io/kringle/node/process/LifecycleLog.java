package io.kringle.node.process;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.Release;
import io.kringle.ring.Event;
import io.kringle.transport.identity.PeerAuthenticator;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Logs when a node starts and stops, outside simulations. Thread-safe. */
final class LifecycleLog {
  private final NodeConfig config;
  private final long startNanos = System.nanoTime();

  /** The id in the last start line; empty if the node never opened its ports. */
  private volatile Optional<String> id = Optional.empty();

  LifecycleLog(NodeConfig config) {
    this.config = config;
  }

  void started(Kringle node, PeerAuthenticator.Mode mode) {
    id = Optional.of(node.id());
    Event event =
        Event.of("node-started")
            .with("node", node.id())
            .with("version", Release.VERSION)
            .with("name", node.members().self().name())
            .with("at", node.endpoint())
            .with("security", mode.name().toLowerCase(Locale.ROOT))
            .with("http", node.httpEndpoint().orElse("-"))
            .with("data", config.data().map(Object::toString).orElse("-"))
            .with("durability", config.durability().name().toLowerCase(Locale.ROOT))
            .with("java", Runtime.version())
            .with("pid", ProcessHandle.current().pid());
    EventLog.TO_SLF4J.accept(EventLine.of(event));
  }

  void ended(Optional<KringleException> failure) {
    if (id.isPresent()) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
      Event event =
          Event.of(failure.isPresent() ? "node-failed" : "node-stopped")
              .with("node", id.get())
              .with("uptime", seconds + "s");
      if (failure.isPresent()) {
        event = event.with("reason", String.valueOf(failure.get().getMessage()));
      }
      EventLog.TO_SLF4J.accept(EventLine.of(event));
    }
  }
}
