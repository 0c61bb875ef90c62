package io.kringle.replication.service;

import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.IncompleteItems;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.ServiceClient.Mode;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Defines a {@link ReplicatedService}: a handler for each type of request, and optional hooks.
 *
 * <p>A handler runs at the leader of the collection, and returns a response or a failure. The layer
 * sends either once all changes so far are committed. {@code UNAVAILABLE} and {@code OVERLOADED}
 * must mean that the handler has done nothing.
 *
 * @param <S> the state of one collection
 */
public final class ServiceBuilder<S extends ServiceState> {
  /** Most collections are smaller, and so are in memory entirely when their state is built. */
  private static final int PREFETCH_BYTES = 1 << 20;

  final CollectionKind kind;
  final Function<ServiceContext, S> loader;
  final Map<Class<? extends Message>, Route<S>> routes = new LinkedHashMap<>();
  Function<StoredItems, String> describer = items -> "a collection";
  BiFunction<String, Message, Optional<Message>> restorer = (key, item) -> Optional.of(item);
  BiFunction<StoredItems, LeaderTerm, Map<String, Message>> remainder =
      (items, recoveries) -> Collections.emptyMap();
  Consumer<IncompleteItems> mender = items -> {};
  List<Id> fixed = List.of();
  Predicate<Id> isOwn = collection -> true;
  BiPredicate<StoredItems, LeaderTerm> isLoadedAtOnce = (items, term) -> false;
  Runnable afterLoadingAtOnce = () -> {};
  Consumer<ServiceContext> loaderReads = context -> context.stored().page("", PREFETCH_BYTES);
  BiConsumer<LeaderRequest<?>, ItemPrefetcher> requestReads = (request, items) -> {};
  BiConsumer<Id, LeaderRequest<?>> otherReads = (collection, request) -> {};
  boolean admitsAll;

  /**
   * Handles a request that may be answered in a later step.
   *
   * @param <S> the state
   * @param <Q> the request
   * @param <R> the response
   */
  @FunctionalInterface
  public interface AsyncHandler<S, Q, R extends Message> {
    void handle(S state, Q request, OpenRequest<R> open);
  }

  record Route<S>(Mode mode, Handler<S> handler) {}

  interface Handler<S> {
    void serve(
        S state,
        ServiceContext context,
        Optional<CommandId> id,
        LeaderRequest<?> request,
        Consumer<Message> answer);
  }

  ServiceBuilder(CollectionKind kind, Function<ServiceContext, S> loader) {
    this.kind = kind;
    this.loader = loader;
  }

  /**
   * Adds a command that takes effect at most once, however often it is sent and whoever leads. A
   * copy gets the stored result of the original. The handler must make its change with {@link
   * CollectionView#change(CollectionView.WriteBatch, Message)}, or pass its response to {@link
   * CollectionView.WriteBatch#respondWith}; any other change that it makes must be idempotent.
   */
  public <Q extends LeaderRequest<R>, R extends Message> ServiceBuilder<S> command(
      Class<Q> type, BiFunction<S, Q, Result<R>> handler) {
    return sync(type, Mode.COMMAND, handler);
  }

  /**
   * Adds a command whose handler recognizes a copy by itself, even a late one, or for which copies
   * do no harm. It costs no receipt.
   */
  public <Q extends LeaderRequest<R>, R extends Message> ServiceBuilder<S> idempotent(
      Class<Q> type, BiFunction<S, Q, Result<R>> handler) {
    return sync(type, Mode.IDEMPOTENT, handler);
  }

  /** Adds a request that changes nothing. */
  public <Q extends LeaderRequest<R>, R extends Message> ServiceBuilder<S> query(
      Class<Q> type, BiFunction<S, Q, Result<R>> handler) {
    return sync(type, Mode.QUERY, handler);
  }

  /**
   * Adds a query that reads only {@linkplain ServiceContext#stored committed items}, so that its
   * response need not wait for the changes in flight.
   */
  public <Q extends LeaderRequest<R>, R extends Message> ServiceBuilder<S> committedQuery(
      Class<Q> type, BiFunction<S, Q, Result<R>> handler) {
    return this.<Q, R>open(
        type,
        Mode.QUERY,
        (state, request, open) -> {
          Result<R> result = handler.apply(state, request);
          result.ifOkOrElse(open::respondNow, failure -> open.complete(result));
        });
  }

  /** Adds an idempotent request that usually waits for an event. */
  public <Q extends LeaderRequest<R>, R extends Message> ServiceBuilder<S> longPoll(
      Class<Q> type, AsyncHandler<S, Q, R> handler) {
    return open(type, Mode.LONG_POLL, handler);
  }

  /**
   * Adds an idempotent request that is answered soon, but in a later step. It is resent after one
   * second of silence, and a long poll after three.
   */
  public <Q extends LeaderRequest<R>, R extends Message> ServiceBuilder<S> async(
      Class<Q> type, AsyncHandler<S, Q, R> handler) {
    return open(type, Mode.ASYNC, handler);
  }

  private <Q extends LeaderRequest<R>, R extends Message> ServiceBuilder<S> sync(
      Class<Q> type, Mode mode, BiFunction<S, Q, Result<R>> handler) {
    BiFunction<S, Q, Result<R>> checked =
        (state, request) ->
            state
                .check(request)
                .map(Result::<R>failed)
                .orElseGet(() -> handler.apply(state, request));
    return add(
        type,
        mode,
        (state, context, id, request, answer) -> {
          Supplier<Message> run =
              () -> Rejections.toMessage(checked.apply(state, type.cast(request)), context.items());
          boolean isOnce = mode == Mode.COMMAND && id.isPresent();
          Message result = isOnce ? context.receipts.execute(id.get(), run) : run.get();
          context.items().whenCommitted(() -> answer.accept(result));
        });
  }

  private <Q extends LeaderRequest<R>, R extends Message> ServiceBuilder<S> open(
      Class<Q> type, Mode mode, AsyncHandler<S, Q, R> handler) {
    return add(
        type,
        mode,
        (state, context, id, request, answer) ->
            context.requests.<R>serve(
                answer,
                open ->
                    state
                        .check(request)
                        .ifPresentOrElse(
                            failure -> open.complete(Result.failed(failure)),
                            () -> handler.handle(state, type.cast(request), open))));
  }

  private ServiceBuilder<S> add(Class<? extends Message> type, Mode mode, Handler<S> handler) {
    ResponseTypes.of(type);
    if (routes.putIfAbsent(type, new Route<>(mode, handler)) != null) {
      throw new IllegalArgumentException(type.getName() + " already has a handler");
    }
    return this;
  }

  /**
   * Names a suspended collection as its users know it: {@code queue 'mail'}. Any of its items may
   * be unreadable.
   */
  public ServiceBuilder<S> describedAs(Function<StoredItems, String> name) {
    describer = name;
    return this;
  }

  /**
   * Changes or drops the items of a backup that refer to the nodes of the original ring. Times need
   * no change, as the collection's clock continues.
   *
   * @param restored receives the key and the item, which is an {@link UnknownMessage} if it cannot
   *     be decoded. Returns it to keep the item as it is
   */
  public ServiceBuilder<S> onRestore(BiFunction<String, Message, Optional<Message>> restored) {
    restorer = restored;
    return this;
  }

  /**
   * Makes the items fit together, when an operator recovers their arc from an incomplete replica. A
   * service needs this if one item counts or refers to others. It may read them all.
   */
  public ServiceBuilder<S> onIncompleteRecovery(Consumer<IncompleteItems> mend) {
    mender = mend;
    return this;
  }

  /**
   * Chooses the few items that remain when an operator deletes a suspended collection, such as a
   * counter that must never repeat a number. An interrupted deletion asks again.
   *
   * @param kept receives the items, any of which may be unreadable
   */
  public ServiceBuilder<S> keepOnDelete(
      BiFunction<StoredItems, LeaderTerm, Map<String, Message>> kept) {
    remainder = kept;
    return this;
  }

  /**
   * Limits the service to some shards. Requests to other collections are {@code INVALID}.
   *
   * @param table names the whole for an operator: {@code the catalog}
   * @param isLoadedAtOnce whether a state is built when its term starts, before any request
   */
  public ServiceBuilder<S> sharded(
      Shards shards, String table, BiPredicate<StoredItems, LeaderTerm> isLoadedAtOnce) {
    fixed = shards.collections();
    isOwn = shards::contains;
    this.isLoadedAtOnce = isLoadedAtOnce;
    return describedAs(items -> "shard " + shards.at(items.id()) + " of " + table);
  }

  /**
   * Sets an action that follows each change of leadership, once {@link #sharded} has built states.
   */
  public ServiceBuilder<S> afterLoadingAtOnce(Runnable action) {
    afterLoadingAtOnce = action;
    return this;
  }

  /**
   * Defines the {@linkplain ItemLoader#isLoaded dry run} for a collection whose state is not built
   * yet. The default reads its first megabyte.
   *
   * @param ofLoader reads what the loader will read
   * @param ofRequest names items of the request, which are then loaded at the same time. {@link
   *     ServiceState#prefetch} follows once the state is built
   */
  public ServiceBuilder<S> prefetch(
      Consumer<ServiceContext> ofLoader, BiConsumer<LeaderRequest<?>, ItemPrefetcher> ofRequest) {
    loaderReads = ofLoader;
    requestReads = ofRequest;
    return this;
  }

  /**
   * Defines the dry run of what a request reads in other collections than the one that it
   * addresses, usually with {@link ReplicatedService#prefetch}.
   */
  public ServiceBuilder<S> prefetchOthers(BiConsumer<Id, LeaderRequest<?>> reads) {
    otherReads = reads;
    return this;
  }

  /**
   * Accepts new data even when space or memory is low, because the service continues work that
   * another has admitted and bounded.
   */
  public ServiceBuilder<S> admitAll() {
    admitsAll = true;
    return this;
  }

  /**
   * Serves the collections that this node leads from now on.
   *
   * @throws IllegalStateException if the host already has a service of this kind
   */
  public ReplicatedService<S> start(ServiceHost host) {
    ServiceClient client = new ServiceClient(host, kind, this::mode);
    ReplicatedService<S> service = new ReplicatedService<>(host, this, client);
    host.collections.register(kind, service.dispatcher, service.dispatcher);
    host.clients.put(kind, client);
    return service;
  }

  Mode mode(LeaderRequest<?> request) {
    Route<S> route = routes.get(request.getClass());
    return route == null ? Mode.IDEMPOTENT : route.mode();
  }
}
