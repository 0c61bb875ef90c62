package io.kringle.replication.service;

import io.kringle.common.Alarm;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.ServiceClient.Mode;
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
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds the in-memory states of a replicated service at their leader, one per collection and term,
 * within the node's {@link LeaderMemory}. Every use of a state is {@linkplain ItemCollections#guard
 * guarded}: an exception suspends its collection, and drops the state.
 */
final class StateCache<S extends ServiceState> {
  /** The assumed heap of a state without items. */
  private static final int BASE_BYTES = 1_024;

  /** Further unloaded collections are loaded when a request or the sweep of their arc comes. */
  private static final int MAX_UNLOADED = 16_384;

  private static final Duration TURN_INTERVAL = Duration.ofSeconds(1);

  /** A turn loads this fraction of the budget, so a state stays for several turns. */
  private static final int TURN_DIVISOR = 8;

  private final ServiceHost host;
  private final ServiceBuilder<S> definition;
  private final ServiceClient client;
  private final Map<Id, Loaded> all = new LinkedHashMap<>();

  /** The collections with work that did not fit in memory, in the order of their next turn. */
  private final Set<Id> unloaded = new LinkedHashSet<>();

  private final Alarm nextTurn;
  private final ItemLoader loader;

  /** Whether each collection belongs to one name, and commands add data to it. */
  private final boolean storesOwners;

  StateCache(ServiceHost host, ServiceBuilder<S> definition, ServiceClient client) {
    this.host = host;
    this.definition = definition;
    this.client = client;
    nextTurn = new Alarm(host.world(), () -> turn(host.memory().limitBytes() / TURN_DIVISOR));
    loader = host.newLoader();
    storesOwners =
        definition.fixed.isEmpty()
            && definition.routes.values().stream().anyMatch(route -> route.mode() == Mode.COMMAND);
  }

  /** Runs an action as {@link ReplicatedService#with} specifies. */
  boolean with(Id collection, BiConsumer<S, ServiceContext> action) {
    return host.collections
        .term(collection)
        .flatMap(term -> attempt(collection, () -> run(collection, term, action)))
        .orElse(false);
  }

  /** Serves a request. A token that makes an idle state busy is charged for it. */
  boolean serve(Id collection, String token, BiConsumer<S, ServiceContext> handler) {
    return with(
        collection,
        (state, context) -> {
          Loaded loaded = all.get(collection);
          if (loaded != null && definition.fixed.isEmpty() && loaded.isIdle()) {
            loaded.account.chargeTo(token);
          }
          context.tokens().runAs(token, () -> handler.accept(state, context));
        });
  }

  private boolean run(Id collection, LeaderTerm term, BiConsumer<S, ServiceContext> action) {
    Loaded loaded = all.get(collection);
    if (loaded == null || !loaded.context.term().equals(term)) {
      loaded = build(collection, term);
      if (!loaded.context.isLeading()) {
        // A corrupt item has ended the term, so the state may be incomplete.
        evict(loaded.context);
      }
    }
    loaded.account.touch();
    // The state may also have failed while it was measured.
    boolean isLoaded = all.containsKey(collection);
    if (isLoaded) {
      action.accept(loaded.state, loaded.context);
    }
    return isLoaded;
  }

  /** Makes the dry run of a request, or without one of a sweep. */
  void prefetch(Id collection, Optional<LeaderRequest<?>> request, ItemPrefetcher items) {
    Loaded loaded = all.get(collection);
    boolean needsReceipts = request.isEmpty() || definition.mode(request.get()) == Mode.COMMAND;
    if (loaded != null) {
      request.ifPresent(known -> loaded.state.prefetch(known, items));
    } else {
      request.ifPresent(known -> definition.requestReads.accept(known, items));
      prefetchState(collection);
    }
    request.ifPresent(known -> definition.otherReads.accept(collection, known));
    if (needsReceipts) {
      preview(collection).ifPresent(context -> context.receipts.prefetch());
    }
  }

  /** Makes the dry run of answering a copy of a command. */
  void prefetchReceipt(Id collection, CommandId id) {
    Loaded loaded = all.get(collection);
    if (loaded != null) {
      loaded.context.receipts.prefetchResponse(id);
    }
  }

  boolean isBuilt(Id collection) {
    return all.containsKey(collection);
  }

  /** Makes the dry run of {@link #load}. */
  void prefetchState(Id collection) {
    if (!all.containsKey(collection)) {
      Optional<ServiceContext> context = preview(collection);
      context.ifPresent(definition.loaderReads);
      context.filter(any -> storesOwners).ifPresent(each -> CollectionOwner.read(each.items()));
    }
  }

  /** Returns a context as {@link ReplicatedService#preview} specifies. */
  Optional<ServiceContext> preview(Id collection) {
    Loaded loaded = all.get(collection);
    if (loaded != null) {
      return Optional.of(loaded.context);
    }
    // Nearly every state reads its clock.
    host.collections.time(collection);
    return host.collections
        .term(collection)
        .map(term -> new ServiceContext(host, client, collection, term, none -> {}));
  }

  void load(Id collection) {
    with(collection, (state, context) -> {});
  }

  // Justification for the broad catch: the exception is rethrown.
  @SuppressWarnings("IllegalCatch")
  private Loaded build(Id collection, LeaderTerm term) {
    Optional.ofNullable(all.get(collection)).ifPresent(earlier -> evict(earlier.context));
    ServiceContext context = new ServiceContext(host, client, collection, term, this::evict);
    S state;
    try {
      state = definition.loader.apply(context);
    } catch (Throwable fault) {
      context.end(true);
      throw fault;
    }
    Loaded loaded = new Loaded(state, context);
    all.put(collection, loaded);
    context.items().chargeTo(loaded.account, definition.admitsAll);
    if (storesOwners) {
      context.receipts.owner =
          Optional.of(new CollectionOwner(context.items(), loaded.account::chargeTo));
    }
    if (unloaded.remove(collection)) {
      host.memory().addUnloaded(-1);
    }
    return loaded;
  }

  <R> List<R> map(Function<S, R> function) {
    List<R> results = new ArrayList<>();
    for (Loaded each : List.copyOf(all.values())) {
      attempt(each.id, () -> function.apply(each.state)).ifPresent(results::add);
    }
    return results;
  }

  List<S> all() {
    return all.values().stream().map(each -> each.state).toList();
  }

  private <R> Optional<R> attempt(Id collection, Supplier<R> action) {
    List<R> result = new ArrayList<>(1);
    host.collections.guard(collection, () -> result.add(action.get()));
    return result.isEmpty() ? Optional.empty() : Optional.of(result.get(0));
  }

  /** Presents a state to the budget. All of an idle state is a cache. */
  private final class Loaded implements LeaderMemory.MemoryUser {
    final S state;
    final ServiceContext context;
    final Id id;
    final LeaderMemory.Account account;

    Loaded(S state, ServiceContext context) {
      this.state = state;
      this.context = context;
      id = context.id();
      account = host.memory().open(this);
    }

    private boolean isIdle() {
      return state.isIdle() && context.items().isSettled() && context.requests.open.isEmpty();
    }

    private long ownBytes() {
      return BASE_BYTES
          + state.heapBytes()
          + context.items().heapBytes()
          + context.requests.heapBytes();
    }

    @Override
    public long requiredBytes() {
      return attempt(id, () -> isIdle() ? 0 : ownBytes()).orElse(0L);
    }

    @Override
    public long cachedBytes() {
      return context.receipts.cachedBytes()
          + attempt(id, () -> state.cachedBytes() + (isIdle() ? ownBytes() : 0)).orElse(0L);
    }

    @Override
    public void dropCached() {
      if (requiredBytes() == 0) {
        evict(context);
      } else {
        context.receipts.dropCache();
        context.guard(state::dropCached);
      }
    }

    @Override
    public boolean canUnload() {
      return state.isUnloadable() && context.items().isSettled();
    }

    @Override
    public void unload() {
      evict(context);
      if (mayHaveItems() && unloaded.size() < MAX_UNLOADED && unloaded.add(id)) {
        host.memory().addUnloaded(1);
        nextTurn.within(TURN_INTERVAL);
      }
    }

    /** Does not wait for the disk, because a needless turn only builds an idle state. */
    private boolean mayHaveItems() {
      StoredItems stored = context.stored();
      return !host.newLoader().isLoaded(() -> stored.page("", 1), () -> {})
          || !stored.page("", 1).isEmpty();
    }
  }

  /** Loads the collections that have waited longest, so that their timers run. */
  private void turn(long budget) {
    long left = budget;
    while (left > 0 && !unloaded.isEmpty()) {
      Id next = unloaded.iterator().next();
      long rest = left;
      if (!loader.isLoaded(() -> prefetchState(next), () -> turn(rest))) {
        return;
      }
      unloaded.remove(next);
      host.memory().addUnloaded(-1);
      load(next);
      Loaded loaded = all.get(next);
      left -= loaded == null ? 0 : attempt(next, loaded::ownBytes).orElse(0L);
    }
    if (!unloaded.isEmpty()) {
      nextTurn.within(TURN_INTERVAL);
    }
  }

  void dropEndedTerms() {
    List.copyOf(all.values()).stream()
        .map(each -> each.context)
        .filter(context -> !context.isLeading())
        .forEach(this::evict);
  }

  private void evict(ServiceContext context) {
    Loaded loaded = all.get(context.id());
    if (loaded != null && loaded.context.equals(context)) {
      all.remove(loaded.id);
      loaded.account.close();
      host.collections.guard(loaded.id, loaded.state::end);
      context.end(host.collections.suspended(definition.kind).contains(loaded.id));
    }
  }

  /** Whether a collection in the range is waiting for its arc's clock. */
  boolean hasDeadline(Arc range) {
    return unloaded.stream().anyMatch(range::contains)
        || List.copyOf(all.values()).stream()
            .filter(each -> range.contains(each.id))
            .anyMatch(each -> attempt(each.id, each.state::hasDeadline).orElse(true));
  }
}
