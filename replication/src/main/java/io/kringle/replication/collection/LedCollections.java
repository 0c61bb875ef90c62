package io.kringle.replication.collection;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Caches in-memory state for the replicated collections that this node leads, one object per
 * collection and Raft term. Every use of a state is {@linkplain ItemCollections#guard guarded}: an
 * exception suspends its collection, and drops the state.
 *
 * @param <T> the state of one collection
 */
public final class LedCollections<T extends LedCollections.Led> {
  /** Idle states are evicted above this size, as any client can request any name. */
  private static final int EVICTION_THRESHOLD = 4_096;

  private final CollectionContext node;
  private final Loader<T> loader;
  private final Map<Id, Loaded<T>> all = new LinkedHashMap<>();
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

  /** Builds the state of a collection for a term. */
  public interface Loader<T> {
    /**
     * Builds the state from the items.
     *
     * @param scope the state's access to the node, which guards its timers and callbacks. The state
     *     passes any other callback through {@link ItemCollections#guard} of this scope
     */
    T load(CollectionContext scope, Id collection, ItemCollections.LeaderTerm term);
  }

  private record Loaded<T>(T state, CollectionScope scope) {}

  /** Creates an empty cache. */
  public LedCollections(CollectionContext node, Loader<T> loader) {
    this.node = node;
    this.loader = loader;
  }

  /**
   * Runs an action on the state of a collection, which is built if necessary.
   *
   * @return false if this node does not lead the collection, or the collection is or gets suspended
   */
  public boolean with(Id collection, Consumer<T> action) {
    Optional<ItemCollections.LeaderTerm> term = node.collections().term(collection);
    return term.isPresent()
        && attempt(
                collection,
                () -> {
                  action.accept(of(collection, term.get()));
                  return true;
                })
            .isPresent();
  }

  /** Builds the state of a collection, if this node leads it and has not done so yet. */
  public void load(Id collection) {
    with(collection, state -> {});
  }

  /** Applies a function to each loaded state. The result omits those for which it throws. */
  public <R> List<R> map(Function<T, R> function) {
    List<R> results = new ArrayList<>();
    for (T state : all()) {
      attempt(state.collection(), () -> function.apply(state)).ifPresent(results::add);
    }
    return results;
  }

  private <R> Optional<R> attempt(Id collection, Supplier<R> action) {
    List<R> result = new ArrayList<>(1);
    node.collections().guard(collection, () -> result.add(action.get()));
    return result.isEmpty() ? Optional.empty() : Optional.of(result.get(0));
  }

  // Justification for the broad catch: the exception is rethrown.
  @SuppressWarnings("IllegalCatch")
  private T of(Id collection, ItemCollections.LeaderTerm term) {
    Loaded<T> known = all.get(collection);
    if (known != null && known.state().term().equals(term)) {
      return known.state();
    }
    if (all.size() >= threshold) {
      remove(T::isIdle);
      threshold = Math.max(EVICTION_THRESHOLD, 2 * all.size());
    }
    CollectionScope scope = new CollectionScope(node, collection);
    T begun;
    try {
      begun = loader.load(scope.context(), collection, term);
    } catch (RuntimeException fault) {
      scope.fail();
      throw fault;
    }
    Optional.ofNullable(all.put(collection, new Loaded<>(begun, scope))).ifPresent(this::end);
    return begun;
  }

  /** Drops the states of ended terms. Call it when the leadership has changed. */
  public void changed() {
    remove(led -> node.collections().term(led.collection()).filter(led.term()::equals).isEmpty());
  }

  /** Drops the state of an item collection; the next request rebuilds it from the items. */
  public void evict(T led) {
    Loaded<T> known = all.get(led.collection());
    if (known != null && known.state().equals(led)) {
      all.remove(led.collection());
      end(known);
    }
  }

  private void remove(Predicate<T> over) {
    for (T state : all()) {
      if (attempt(state.collection(), () -> over.test(state)).orElse(true)) {
        evict(state);
      }
    }
  }

  private void end(Loaded<T> loaded) {
    Id collection = loaded.state().collection();
    node.collections().guard(collection, loaded.state()::end);
    if (node.collections().suspended(ItemCollections.Kind.of(collection)).contains(collection)) {
      loaded.scope().fail();
    }
  }

  /** Whether an item collection in the range is waiting for its arc's clock. */
  public boolean hasDeadline(Arc range) {
    return all().stream()
        .filter(led -> range.contains(led.collection()))
        .anyMatch(led -> attempt(led.collection(), led::hasDeadline).orElse(true));
  }

  /** Returns the loaded states without a guard, for checks of invariants. */
  public List<T> all() {
    return all.values().stream().map(Loaded::state).toList();
  }
}
