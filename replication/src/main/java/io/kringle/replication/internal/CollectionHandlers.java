package io.kringle.replication.internal;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Holds this node's request handlers for replicated collections, at most one per kind. */
public final class CollectionHandlers {
  private final Map<ItemCollections.Kind, ItemCollections.Handler> byKind =
      new TreeMap<>(Comparator.comparingInt(ItemCollections.Kind::number));

  /** Registers the handler of a kind, as {@link ItemCollections#register} specifies. */
  public void register(ItemCollections.Kind kind, ItemCollections.Handler handler) {
    if (byKind.putIfAbsent(kind, handler) != null) {
      throw new IllegalStateException(kind + " already has a handler");
    }
  }

  /** Returns the handler of a collection; empty if its kind is not registered here. */
  public Optional<ItemCollections.Handler> of(Id collection) {
    return Optional.ofNullable(byKind.get(ItemCollections.Kind.of(collection)));
  }

  /** Whether an item collection in the range is waiting for its arc's clock. */
  public boolean hasDeadline(Arc range) {
    return byKind.values().stream().anyMatch(handler -> handler.hasDeadline(range));
  }

  void leadershipChanged() {
    byKind.values().forEach(ItemCollections.Handler::onLeadershipChanged);
  }
}
