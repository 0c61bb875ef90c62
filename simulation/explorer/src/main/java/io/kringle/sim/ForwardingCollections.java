package io.kringle.sim;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.Placement;
import io.kringle.replication.StorageSpace;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Wraps a simulated node's replicated collections, so that a test can intercept the calls to them.
 * Subclasses observe or distort them.
 */
public class ForwardingCollections implements ItemCollections {
  private final ItemCollections collections;

  /** Creates an instance that forwards to the given collections. */
  protected ForwardingCollections(ItemCollections collections) {
    this.collections = collections;
  }

  @Override
  public void request(
      Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
    collections.request(collection, request, timeout, done);
  }

  @Override
  public void command(
      Id collection,
      CommandId id,
      Message request,
      Duration timeout,
      Consumer<Result<Message>> done) {
    collections.command(collection, id, request, timeout, done);
  }

  @Override
  public void longPoll(
      Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
    collections.longPoll(collection, request, timeout, done);
  }

  @Override
  public long time(Id collection) {
    return collections.time(collection);
  }

  @Override
  public Optional<LeaderTerm> term(Id collection) {
    return collections.term(collection);
  }

  @Override
  public Optional<Bytes> item(Id collection, String key) {
    return collections.item(collection, key);
  }

  @Override
  public List<Item> items(Id collection, String after, int maxBytes) {
    return collections.items(collection, after, maxBytes);
  }

  @Override
  public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
    return collections.change(collection, change, done);
  }

  @Override
  public void guard(Id collection, Runnable action) {
    collections.guard(collection, action);
  }

  @Override
  public List<Id> suspended(CollectionKind kind) {
    return collections.suspended(kind);
  }

  @Override
  public ItemLoader newLoader() {
    return collections.newLoader();
  }

  @Override
  public StorageSpace space() {
    return collections.space();
  }

  @Override
  public long storedBytes() {
    return collections.storedBytes();
  }

  @Override
  public void reclaimSpace() {
    collections.reclaimSpace();
  }

  @Override
  public List<Placement> placements() {
    return collections.placements();
  }

  @Override
  public String caller() {
    return collections.caller();
  }

  @Override
  public LeaderMemory memory() {
    return collections.memory();
  }

  @Override
  public void register(CollectionKind kind, Handler handler) {
    collections.register(
        kind,
        new Handler() {
          @Override
          public List<Class<? extends Message>> requestTypes() {
            return handler.requestTypes();
          }

          @Override
          public String describe(Id collection) {
            return handler.describe(collection);
          }

          @Override
          public List<Item> remainder(Id collection, int recoveries) {
            return handler.remainder(collection, recoveries);
          }

          @Override
          public Optional<Bytes> restoredValue(Item item) {
            return handler.restoredValue(item);
          }

          @Override
          public void onRequest(Id collection, Message request, Consumer<Message> answer) {
            pass(handler::onRequest, collection, request, answer);
          }

          @Override
          public void onCommand(
              Id collection, CommandId id, Message request, Consumer<Message> answer) {
            pass(
                (to, altered, reply) -> handler.onCommand(to, id, altered, reply),
                collection,
                request,
                answer);
          }

          @Override
          public void prefetch(Id collection, Optional<Message> request, ItemPrefetcher items) {
            handler.prefetch(collection, request, items);
          }

          @Override
          public void prefetchCommand(Id collection, CommandId id) {
            handler.prefetchCommand(collection, id);
          }

          @Override
          public Optional<Runnable> preparation(Id collection) {
            return handler.preparation(collection);
          }

          @Override
          public void onLeadershipChanged() {
            handler.onLeadershipChanged();
          }

          @Override
          public void onItemsFound(Id collection) {
            handler.onItemsFound(collection);
          }

          @Override
          public boolean hasDeadline(Arc range) {
            return handler.hasDeadline(range);
          }
        });
  }

  /** Receives a request, and keeps the id of a command. */
  @FunctionalInterface
  protected interface Receiver {
    void onRequest(Id collection, Message request, Consumer<Message> answer);
  }

  /** Passes an incoming request to the handler. */
  protected void pass(Receiver handler, Id collection, Message request, Consumer<Message> answer) {
    handler.onRequest(collection, request, answer);
  }
}
