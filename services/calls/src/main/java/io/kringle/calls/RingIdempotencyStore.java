package io.kringle.calls;

import io.kringle.replication.ItemCollections;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.replication.collection.LedCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import java.util.function.Consumer;

/** Deduplicates service requests by storing their responses at the leader of their key. */
public final class RingIdempotencyStore implements IdempotencyStore, ItemCollections.Handler {
  private final CollectionContext node;
  private final LedCollections<ResponseCollection> led;

  /** Creates the store. The caller registers it as the handler of {@link #KIND}. */
  public RingIdempotencyStore(CollectionContext node) {
    this.node = node;
    this.led =
        new LedCollections<>(
            node, (collection, term) -> new ResponseCollection(node, collection, term));
  }

  @Override
  public void once(
      String key,
      String name,
      Memory memory,
      Consumer<Consumer<Result<Bytes>>> handler,
      Consumer<Result<Bytes>> done) {
    new IdempotentRequest(node, key, name, memory, handler, done).begin();
  }

  @Override
  public void onRequest(Id collection, Message message, Consumer<Message> answer) {
    if (message instanceof IdempotencyMessage request) {
      node.collections()
          .term(collection)
          .ifPresent(term -> led.of(collection, term).onRequest(request, answer));
    }
  }

  @Override
  public void onLeadershipChanged() {
    led.changed();
  }

  @Override
  public void onItemsFound(Id collection) {
    node.collections().term(collection).ifPresent(term -> led.of(collection, term).removeExpired());
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return led.hasDeadline(range);
  }
}
