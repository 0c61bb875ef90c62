package io.kringle.replication.internal;

import io.kringle.replication.Shelves;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The shelf handlers of one node, at most one for each {@link Shelves.Kind}. */
public final class ShelfHandlers {
  private final Map<Shelves.Kind, Shelves.Handler> byKind =
      new TreeMap<>(Comparator.comparingInt(Shelves.Kind::number));

  /** Registers the handler of a kind, as {@link Shelves#register} specifies. */
  public void register(Shelves.Kind kind, Shelves.Handler handler) {
    if (byKind.putIfAbsent(kind, handler) != null) {
      throw new IllegalStateException(kind + " already has a handler");
    }
  }

  /** Returns the handler of a shelf; empty if its kind is not registered on this node. */
  public Optional<Shelves.Handler> of(Id shelf) {
    return Optional.ofNullable(byKind.get(Shelves.Kind.of(shelf)));
  }

  /** Whether a shelf in the range is waiting for its arc's clock. */
  public boolean hasDeadline(Arc range) {
    return byKind.values().stream().anyMatch(handler -> handler.hasDeadline(range));
  }

  void leadershipChanged() {
    byKind.values().forEach(Shelves.Handler::changed);
  }
}
