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
 * What this node has in memory of the item collections that it leads, one object for each
 * collection and term.
 *
 * @param <T> what it has of one of them
 */
public final class LedCollections<T extends LedCollections.Led> {
  /** With more than this, those that are idle go. Any client can ask about any name. */
  private static final int MANY = 4_096;

  private final CollectionContext node;
  private final BiFunction<Id, ItemCollections.LeaderTerm, T> beginning;
  private final Map<Id, T> all = new LinkedHashMap<>();
  private int many = MANY;

  /** What is known of one collection in one term. */
  public interface Led {
    /** Which collection it is of. */
    Id collection();

    /** The term for which this is good. */
    ItemCollections.LeaderTerm term();

    /** Whether it can be made of the items again when it is needed, and has nothing to do. */
    boolean isIdle();

    /** Whether anything on the collection is waiting for the arc's clock. */
    boolean hasDeadline();

    /** The term is over, or this is not kept any more. */
    void end();
  }

  /**
   * Nothing yet.
   *
   * @param beginning makes what there is to know of an item collection, for a term
   */
  public LedCollections(
      CollectionContext node, BiFunction<Id, ItemCollections.LeaderTerm, T> beginning) {
    this.node = node;
    this.beginning = beginning;
  }

  /** What is known of an item collection in this term, which is the present one. */
  public T of(Id collection, ItemCollections.LeaderTerm term) {
    T known = all.get(collection);
    if (known != null && known.term().equals(term)) {
      return known;
    }
    if (all.size() >= many) {
      remove(T::isIdle);
      many = Math.max(MANY, 2 * all.size());
    }
    T begun = beginning.apply(collection, term);
    Optional.ofNullable(all.put(collection, begun)).ifPresent(Led::end);
    return begun;
  }

  /** Some item collections are led here from now on, or no more. */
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

  /** All of them. */
  public Collection<T> all() {
    return Collections.unmodifiableCollection(all.values());
  }
}
