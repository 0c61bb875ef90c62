package io.kringle.replication.service;

import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LeaderTerm;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Caches in-memory state for the replicated collections that this node leads, one object per
 * collection and Raft term. Every use of a state is {@linkplain ItemCollections#guard guarded}: an
 * exception suspends its collection, and drops the state. The states share the node's {@link
 * LeaderMemory}.
 *
 * @param <T> the state of one collection
 */
public final class LedCollections<T extends LedCollections.Led> {
  /** The assumed heap of a state without items. */
  private static final int BASE_BYTES = 1_024;

  /** Further unloaded collections are loaded when a request or the sweep of their arc comes. */
  private static final int MAX_UNLOADED = 16_384;

  private static final Duration TURN_INTERVAL = Duration.ofSeconds(1);

  /** A turn loads this fraction of the budget, so a state stays for several turns. */
  private static final int TURN_DIVISOR = 8;

  private final CollectionContext node;
  private final Loader<T> loader;
  private final Map<Id, Loaded<T>> all = new LinkedHashMap<>();

  /** The collections with work that did not fit in memory, in the order of their next turn. */
  private final Set<Id> unloaded = new LinkedHashSet<>();

  private boolean isTurnScheduled;
  private boolean admitsAll;

  /** The state of one collection in one term. */
  public interface Led {
    Id collection();

    /** Returns the term in which this state is valid. */
    LeaderTerm term();

    /** Whether the state has no pending work, and can be rebuilt from the items. */
    boolean isIdle();

    /** Whether anything on the collection is waiting for the arc's clock. */
    boolean hasDeadline();

    /** Returns the view through which the state changes its collection. */
    CollectionView view();

    /** Estimates the heap of the state in constant time, without its view and its caches. */
    long heapBytes();

    /** Estimates the heap that {@link #dropCaches} frees, in constant time. */
    default long cachedBytes() {
      return 0;
    }

    /** Drops whatever the state can read again when it needs it. */
    default void dropCaches() {}

    /** Whether the state may be evicted for a while although it is not idle. */
    default boolean isUnloadable() {
      return true;
    }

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
    T load(CollectionContext scope, Id collection, LeaderTerm term);
  }

  private record Loaded<T>(T state, CollectionScope scope, LeaderMemory.Account account) {}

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
    Optional<LeaderTerm> term = node.collections().term(collection);
    return term.isPresent()
        && attempt(
                collection,
                () -> {
                  T state = of(collection, term.get());
                  // The state may have failed while it was measured.
                  boolean isLoaded = all.containsKey(collection);
                  if (isLoaded) {
                    action.accept(state);
                  }
                  return isLoaded;
                })
            .orElse(false);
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
  private T of(Id collection, LeaderTerm term) {
    Loaded<T> known = all.get(collection);
    if (known != null && known.state().term().equals(term)) {
      known.account().touch();
      return known.state();
    }
    CollectionScope scope = new CollectionScope(node, collection);
    T begun;
    try {
      begun = loader.load(scope.context(), collection, term);
    } catch (RuntimeException fault) {
      scope.fail();
      throw fault;
    }
    LeaderMemory.Account account = memory().open(new Holder(begun));
    Optional.ofNullable(all.put(collection, new Loaded<>(begun, scope, account)))
        .ifPresent(this::end);
    if (!admitsAll) {
      begun.view().admitBy(account::refusal);
    }
    if (unloaded.remove(collection)) {
      memory().addUnloaded(-1);
    }
    account.touch();
    return begun;
  }

  /** Never rejects new data for lack of memory, because it continues work that was admitted. */
  public void admitAll() {
    admitsAll = true;
  }

  private LeaderMemory memory() {
    return node.collections().memory();
  }

  /** Presents a state to the budget. All of an idle state is a cache. */
  private final class Holder implements LeaderMemory.Holder {
    private final T led;

    Holder(T led) {
      this.led = led;
    }

    private long ownBytes() {
      return BASE_BYTES + led.heapBytes() + led.view().heapBytes();
    }

    @Override
    public long requiredBytes() {
      return attempt(led.collection(), () -> led.isIdle() ? 0 : ownBytes()).orElse(0L);
    }

    @Override
    public long cachedBytes() {
      return attempt(led.collection(), () -> led.cachedBytes() + (led.isIdle() ? ownBytes() : 0))
          .orElse(0L);
    }

    @Override
    public void dropCaches() {
      if (requiredBytes() == 0) {
        evict(led);
      } else {
        node.collections().guard(led.collection(), led::dropCaches);
      }
    }

    @Override
    public boolean canUnload() {
      return led.isUnloadable() && led.view().isSettled();
    }

    @Override
    public void unload() {
      evict(led);
      boolean hasItems = !node.collections().items(led.collection(), "", 1).isEmpty();
      if (hasItems && unloaded.size() < MAX_UNLOADED && unloaded.add(led.collection())) {
        memory().addUnloaded(1);
        scheduleTurn();
      }
    }
  }

  private void scheduleTurn() {
    if (!isTurnScheduled && !unloaded.isEmpty()) {
      isTurnScheduled = true;
      node.world().after(TURN_INTERVAL, this::turn);
    }
  }

  /** Loads the collections that have waited longest, so that their timers run. */
  private void turn() {
    isTurnScheduled = false;
    long left = memory().limitBytes() / TURN_DIVISOR;
    while (left > 0 && !unloaded.isEmpty()) {
      Id next = unloaded.iterator().next();
      unloaded.remove(next);
      memory().addUnloaded(-1);
      load(next);
      left -=
          Optional.ofNullable(all.get(next))
              .map(loaded -> BASE_BYTES + loaded.state().heapBytes())
              .orElse(0L);
    }
    scheduleTurn();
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
    loaded.account().close();
    node.collections().guard(collection, loaded.state()::end);
    if (node.collections().suspended(CollectionKind.of(collection)).contains(collection)) {
      loaded.scope().fail();
    }
  }

  /** Whether an item collection in the range is waiting for its arc's clock. */
  public boolean hasDeadline(Arc range) {
    return unloaded.stream().anyMatch(range::contains)
        || all().stream()
            .filter(led -> range.contains(led.collection()))
            .anyMatch(led -> attempt(led.collection(), led::hasDeadline).orElse(true));
  }

  /** Returns the loaded states without a guard, for checks of invariants. */
  public List<T> all() {
    return all.values().stream().map(Loaded::state).toList();
  }
}
