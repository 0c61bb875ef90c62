package io.kringle.node.process;

import io.kringle.common.io.Logs;
import io.kringle.ring.Event;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Logs the events of a node, at most one line a second for each kind of event. Up to {@value
 * #WAITING} further events of a kind are queued, and their lines state the delay. The rest are
 * counted, and the next line reports that count. Events about the same arc or node keep their
 * order. Used in steps of the node only.
 */
final class EventLog {
  /** The events that report a fault; all others are logged at INFO. */
  private static final Set<String> WARNINGS =
      Set.of(
          "node-dead",
          "node-failed",
          "clock-skew",
          "stop-at-risk",
          "second-ring-risk",
          "id-not-assigned",
          "arc-unavailable",
          "arc-recovered",
          "arc-resumed",
          "replica-diverged",
          "replica-failed",
          "replica-repaired",
          "replica-half-discarded",
          "fault-contained",
          "collection-suspended",
          "collection-deleted",
          "blob-unlisted",
          "blob-expired",
          "blobs-left-behind",
          "disk-full",
          "disk-slow",
          "storage-failed",
          "writes-delayed",
          "memory-full",
          "reservation-refused",
          "relay-refused",
          "connection-refused",
          "client-message-refused",
          "client-message-denied",
          "hosting-refused",
          "request-denied",
          "message-refused-by-peer");

  private static final Logger LOG = Logs.get(EventLine.LOGGER);

  /** Logs the lines of a real node, each of which starts with the name of its event. */
  static final Consumer<String> TO_SLF4J =
      line -> {
        if (WARNINGS.contains(line.split(" ", 2)[0])) {
          LOG.warn(line);
        } else {
          LOG.info(line);
        }
      };

  static final Duration PACE = Duration.ofSeconds(1);

  private static final int WAITING = 32;
  private static final double NANOS = 1e9;

  private final World world;
  private final Consumer<String> out;
  private final Map<String, Kind> kinds = new LinkedHashMap<>();

  /** In order of arrival. */
  private final List<Waiting> waiting = new ArrayList<>();

  private record Waiting(Event event, Kind kind, String about, long since) {}

  /** The events with one name. */
  private static final class Kind {
    private int waiting;
    private long suppressed;

    /** Whether a line was written within the last second. */
    private boolean resting;
  }

  EventLog(World world, Consumer<String> out) {
    this.world = world;
    this.out = out;
  }

  void add(Event event) {
    Kind kind = kinds.computeIfAbsent(event.name(), name -> new Kind());
    if (kind.waiting == WAITING) {
      kind.suppressed++;
      return;
    }
    kind.waiting++;
    waiting.add(new Waiting(event, kind, about(event), world.now()));
    if (!kind.resting) {
      writeDue();
    }
  }

  /** Returns the arc, node or address that an event is about. It is the first field. */
  private static String about(Event event) {
    return event.fields().isEmpty() ? event.name() : event.fields().get(0).value();
  }

  private void writeDue() {
    Set<String> held = new HashSet<>();
    for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
      Waiting next = all.next();
      if (next.kind().resting || held.contains(next.about())) {
        held.add(next.about());
      } else {
        all.remove();
        write(next);
        next.kind().resting = true;
        world.after(PACE, () -> rested(next.kind()));
      }
    }
  }

  private void rested(Kind kind) {
    kind.resting = false;
    writeDue();
  }

  private void write(Waiting next) {
    Event event = next.event();
    Kind kind = next.kind();
    kind.waiting--;
    double late = (world.now() - next.since()) / NANOS;
    if (late > 0) {
      event = event.with("late", String.format(Locale.ROOT, "%.1fs", late));
    }
    if (kind.suppressed > 0) {
      event = event.with("suppressed", kind.suppressed);
      kind.suppressed = 0;
    }
    out.accept(EventLine.of(event));
  }

  /** Writes all queued events immediately. */
  void flush() {
    waiting.forEach(this::write);
    waiting.clear();
  }
}
