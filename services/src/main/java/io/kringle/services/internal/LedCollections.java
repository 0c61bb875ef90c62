package io.kringle.services.internal;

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
 * What this node has in memory of the shelves that it leads, one object for each shelf and term.
 *
 * @param <T> what it has of one of them
 */
public final class LedCollections<T extends LedCollections.Led> {
  /** With more than this, those that are idle go. Any client can ask about any name. */
  private static final int MANY = 4_096;

  private final ServicesContext node;
  private final BiFunction<Id, ItemCollections.Term, T> beginning;
  private final Map<Id, T> all = new LinkedHashMap<>();
  private int many = MANY;

  /** What is known of one shelf in one term. */
  public interface Led {
    /** Which shelf it is of. */
    Id shelf();

    /** The term for which this is good. */
    ItemCollections.Term term();

    /** Whether it can be made of the items again when it is needed, and has nothing to do. */
    boolean isIdle();

    /** Whether anything on the shelf is waiting for the arc's clock. */
    boolean hasDeadline();

    /** The term is over, or this is not kept any more. */
    void end();
  }

  /**
   * Nothing yet.
   *
   * @param beginning makes what there is to know of a shelf, for a term
   */
  public LedCollections(ServicesContext node, BiFunction<Id, ItemCollections.Term, T> beginning) {
    this.node = node;
    this.beginning = beginning;
  }

  /** What is known of a shelf in this term, which is the present one. */
  public T of(Id shelf, ItemCollections.Term term) {
    T known = all.get(shelf);
    if (known != null && known.term().equals(term)) {
      return known;
    }
    if (all.size() >= many) {
      remove(T::isIdle);
      many = Math.max(MANY, 2 * all.size());
    }
    T begun = beginning.apply(shelf, term);
    Optional.ofNullable(all.put(shelf, begun)).ifPresent(Led::end);
    return begun;
  }

  /** Some shelves are led here from now on, or no more. */
  public void changed() {
    remove(led -> node.shelves().term(led.shelf()).filter(led.term()::equals).isEmpty());
  }

  /** Drops the state of a shelf; the next request rebuilds it from the items. */
  public void evict(T led) {
    if (all.remove(led.shelf(), led)) {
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

  /** Whether a shelf in the range is waiting for its arc's clock. */
  public boolean hasDeadline(Arc range) {
    return all.values().stream().anyMatch(led -> range.contains(led.shelf()) && led.hasDeadline());
  }

  /** All of them. */
  public Collection<T> all() {
    return Collections.unmodifiableCollection(all.values());
  }
}
