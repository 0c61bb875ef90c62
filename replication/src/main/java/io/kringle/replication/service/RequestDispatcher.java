package io.kringle.replication.service;

import io.kringle.common.Alarm;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.replication.CommandId;
import io.kringle.replication.IncompleteItems;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Passes the requests and events of a replicated service to the handlers that it has defined. */
final class RequestDispatcher<S extends ServiceState>
    implements ItemCollections.RequestHandler, ItemCollections.Handler {
  private static final Message NOT_LEADER =
      Rejections.of(
          Failure.of(Failure.Kind.UNAVAILABLE, "the collection has no leader at the moment"));

  private static final Message FOREIGN =
      Rejections.of(Failure.of(Failure.Kind.INVALID, "the service has no collection with this id"));

  private final ServiceHost host;
  private final ServiceBuilder<S> definition;
  private final StateCache<S> states;
  private final List<Class<? extends Message>> types;
  private final Alarm load;
  private final ItemLoader loader;

  /** The number of fixed collections that were visited since the latest change of leadership. */
  private int visited;

  RequestDispatcher(ServiceHost host, ServiceBuilder<S> definition, StateCache<S> states) {
    this.host = host;
    this.definition = definition;
    this.states = states;
    types = List.copyOf(definition.routes.keySet());
    load = new Alarm(host.world(), this::loadFixed);
    loader = host.newLoader();
  }

  @Override
  public List<Class<? extends Message>> requestTypes() {
    return types;
  }

  @Override
  public List<Id> shards() {
    return definition.fixed;
  }

  @Override
  public void onRequest(
      Id collection, Message message, ItemCollections.Sender sender, Consumer<Message> answer) {
    LeaderRequest<?> request = (LeaderRequest<?>) message;
    if (!isOwn(collection)) {
      answer.accept(FOREIGN);
      return;
    }
    ServiceBuilder.Handler<S> handler =
        Objects.requireNonNull(definition.routes.get(request.getClass())).handler();
    boolean isServed =
        states.serve(
            collection,
            sender.token(),
            (state, context) -> {
              handler.serve(state, context, sender.id(), request, answer);
              state.afterRequest(request);
            });
    if (!isServed) {
      // A suspension and the end of a term have answered already, with an unknown outcome.
      answer.accept(NOT_LEADER);
    }
  }

  @Override
  public void prefetch(
      Id collection, Optional<Message> request, Optional<CommandId> id, ItemPrefetcher items) {
    if (isOwn(collection)) {
      states.prefetch(collection, request.map(known -> (LeaderRequest<?>) known), items);
      id.ifPresent(command -> states.prefetchReceipt(collection, command));
    }
  }

  @Override
  public Optional<Runnable> preparation(Id collection) {
    return states.isBuilt(collection) || !isOwn(collection)
        ? Optional.empty()
        : Optional.of(() -> states.load(collection));
  }

  private boolean isOwn(Id collection) {
    return definition.isOwn.test(collection);
  }

  @Override
  public void onLeadershipChanged() {
    states.dropEndedTerms();
    if (!definition.fixed.isEmpty()) {
      visited = 0;
      load.within(Duration.ZERO);
    }
  }

  private void loadFixed() {
    List<Id> all = definition.fixed;
    while (visited < all.size()) {
      List<Id> next = all.subList(visited, Math.min(all.size(), visited + ItemLoader.MAX_STATES));
      Runnable dryRun = () -> next.forEach(id -> ifUrgent(id, states::prefetchState));
      if (!loader.isLoaded(dryRun, this::loadFixed)) {
        return;
      }
      visited += next.size();
      next.forEach(id -> host.collections.guard(id, () -> ifUrgent(id, states::load)));
    }
    definition.afterLoadingAtOnce.run();
  }

  /** Visits a collection if its state is built when its term starts. */
  private void ifUrgent(Id id, Consumer<Id> action) {
    host.collections
        .term(id)
        .filter(term -> definition.isLoadedAtOnce.test(new StoredItems(host, id), term))
        .ifPresent(term -> action.accept(id));
  }

  @Override
  public void onItemsFound(Id collection) {
    if (isOwn(collection)) {
      states.with(
          collection,
          (state, context) -> {
            context.receipts.sweep();
            state.sweep();
            context.receipts.owner.filter(any -> state.isIdle()).ifPresent(CollectionOwner::remove);
          });
    }
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return states.hasDeadline(range);
  }

  @Override
  public String describe(Id collection) {
    return definition.describer.apply(new StoredItems(host, collection));
  }

  /** No command of the original ring can reach the restored one, so receipts are dropped. */
  @Override
  public Optional<Bytes> restoredValue(ItemCollections.Item item) {
    if (item.key().startsWith(Receipt.KEY_PREFIX)) {
      return Optional.of(item.value()).filter(any -> item.key().equals(CollectionOwner.KEY));
    }
    Message original =
        new EncodedItem(item.key(), item.value(), host.codec())
            .salvage(Message.class)
            .orElseGet(() -> new UnknownMessage(0));
    return definition
        .restorer
        .apply(item.key(), original)
        .map(restored -> restored.equals(original) ? item.value() : encode(restored));
  }

  @Override
  public void mend(IncompleteItems items) {
    definition.mender.accept(items);
  }

  @Override
  public List<ItemCollections.Item> remainder(Id collection, LeaderTerm term) {
    return definition.remainder.apply(new StoredItems(host, collection), term).entrySet().stream()
        .map(each -> new ItemCollections.Item(each.getKey(), encode(each.getValue())))
        .toList();
  }

  private Bytes encode(Message item) {
    return Bytes.of(host.codec().encode(item));
  }
}
