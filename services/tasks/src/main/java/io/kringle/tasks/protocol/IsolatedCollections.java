package io.kringle.tasks.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LeaderTerm;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores internal task queues, such as those of sagas, apart from the application's queues. They
 * use item collections of another kind, which the queue API, its listings and its HTTP routes
 * cannot reach.
 *
 * <p>Their tasks continue work that was already accepted, so they are not rejected as new data when
 * space is low. The feature that owns the queues must bound their number.
 *
 * @param owner names that feature in messages
 */
record IsolatedCollections(ItemCollections all, CollectionKind kind, String owner)
    implements ItemCollections {
  @Override
  public void request(
      Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
    all.request(kind.collection(collection), request, timeout, done);
  }

  @Override
  public void command(
      Id collection,
      CommandId id,
      Message request,
      Duration timeout,
      Consumer<Result<Message>> done) {
    all.command(kind.collection(collection), id, request, timeout, done);
  }

  @Override
  public void longPoll(
      Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
    all.longPoll(kind.collection(collection), request, timeout, done);
  }

  @Override
  public long time(Id collection) {
    return all.time(kind.collection(collection));
  }

  @Override
  public Optional<LeaderTerm> term(Id collection) {
    return all.term(kind.collection(collection));
  }

  @Override
  public Optional<Bytes> item(Id collection, String key) {
    return all.item(kind.collection(collection), key);
  }

  @Override
  public List<ItemCollections.Item> items(Id collection, String after, int maxBytes) {
    return all.items(kind.collection(collection), after, maxBytes);
  }

  @Override
  public Optional<Failure> change(
      Id collection, ItemCollections.Change change, Consumer<Boolean> done) {
    ItemCollections.Change bookkeeping =
        new ItemCollections.Change(change.puts(), change.removed(), false);
    return all.change(kind.collection(collection), bookkeeping, done);
  }

  @Override
  public void guard(Id collection, Runnable action) {
    all.guard(kind.collection(collection), action);
  }

  @Override
  public List<Id> suspended(CollectionKind visible) {
    return all.suspended(kind).stream().map(visible::collection).toList();
  }

  @Override
  public LeaderMemory memory() {
    return all.memory();
  }

  @Override
  public void register(CollectionKind visible, Handler handler) {
    all.register(
        kind,
        new Handler() {
          @Override
          public List<Class<? extends Message>> requestTypes() {
            return handler.requestTypes();
          }

          @Override
          public String describe(Id collection) {
            return handler.describe(visible.collection(collection)) + " of " + owner;
          }

          @Override
          public List<Item> remainder(Id collection, int recoveries) {
            return handler.remainder(visible.collection(collection), recoveries);
          }

          @Override
          public void onRequest(Id collection, Message request, Consumer<Message> answer) {
            handler.onRequest(visible.collection(collection), request, answer);
          }

          @Override
          public void onLeadershipChanged() {
            handler.onLeadershipChanged();
          }

          @Override
          public void onItemsFound(Id collection) {
            handler.onItemsFound(visible.collection(collection));
          }

          @Override
          public boolean hasDeadline(Arc range) {
            return handler.hasDeadline(range);
          }

          @Override
          public Optional<Bytes> restoredValue(Item item) {
            return handler.restoredValue(item);
          }
        });
  }
}
