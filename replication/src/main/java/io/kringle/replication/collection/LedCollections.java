package io.kringle.replication.collection;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Caches in-memory state for the replicated collections that this node leads, one object per
 * collection and Raft term.
 *
 * @param <T> the state of one collection
 */
public final class LedCollections<T extends LedCollections.Led> {
  /** Idle states are evicted above this size, as any client can request any name. */
  private static final int EVICTION_THRESHOLD = 4_096;

  private final CollectionContext node;
  private final BiFunction<Id, ItemCollections.LeaderTerm, T> beginning;
  private final Map<Id, T> all = new LinkedHashMap<>();
  private int threshold = EVICTION_THRESHOLD;

  /** The state of one collection in one term. */
  public interface Led {
    Id collection();

    /** Returns the term in which this state is valid. */
    ItemCollections.LeaderTerm term();

    /** Whether the state has no pending work, and can be rebuilt from the items. */
    boolean isIdle();

    /** Whether anything on the collection is waiting for the arc's clock. */
    boolean hasDeadline();

    /** Called when the term ends, or the state is evicted. */
    void end();
  }

  /** Creates an empty cache; {@code beginning} builds the state of a collection for a term. */
  public LedCollections(
      CollectionContext node, BiFunction<Id, ItemCollections.LeaderTerm, T> beginning) {
    this.node = node;
    this.beginning = beginning;
  }

  /** Returns the state of a collection in the current term, and builds it if necessary. */
  public T of(Id collection, ItemCollections.LeaderTerm term) {
    T known = all.get(collection);
    if (known != null && known.term().equals(term)) {
      return known;
    }
    if (all.size() >= threshold) {
      remove(T::isIdle);
      threshold = Math.max(EVICTION_THRESHOLD, 2 * all.size());
    }
    T begun = beginning.apply(collection, term);
    Optional.ofNullable(all.put(collection, begun)).ifPresent(Led::end);
    return begun;
  }

  /** Drops the states of ended terms. Call it when the leadership has changed. */
  public void changed() {
    remove(led -> node.collections().term(led.collection()).filter(led.term()::equals).isEmpty());
  }

  /** Drops the state of an item collection; the next request rebuilds it from the items. */
  public void evict(T led) {
    if (all.remove(led.collection(), led)) {
      led.end();
    }
  }

  private void remove(Predicate<T> over) {
    all.values()
        .removeIf(
            led -> {
              boolean isOver = over.test(led);
              if (isOver) {
                led.end();
              }
              return isOver;
            });
  }

  /** Whether an item collection in the range is waiting for its arc's clock. */
  public boolean hasDeadline(Arc range) {
    return all.values().stream()
        .anyMatch(led -> range.contains(led.collection()) && led.hasDeadline());
  }

  /** Returns a live view of all states. */
  public Collection<T> all() {
    return Collections.unmodifiableCollection(all.values());
  }
}
