package io.kringle.sim;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.LocalStorage;
import io.kringle.replication.LocalStorage.Placement;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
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
      Id collection, Message request, RequestOptions options, Consumer<Result<Message>> done) {
    collections.request(collection, request, options, done);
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
  public List<Placement> placements() {
    return collections.placements();
  }

  @Override
  public LocalStorage storage() {
    return collections.storage();
  }

  @Override
  public void register(CollectionKind kind, RequestHandler requests, Handler handler) {
    RequestHandler intercepted =
        (collection, request, sender, answer) ->
            pass(
                (to, altered, reply) -> requests.onRequest(to, altered, sender, reply),
                collection,
                request,
                answer);
    collections.register(kind, intercepted, handler);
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
