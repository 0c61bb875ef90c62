package io.kringle.services.protocol;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.services.IdempotencyStore;
import io.kringle.services.internal.LedCollections;
import io.kringle.services.internal.ServicesContext;
import io.kringle.services.internal.replies.IdempotentRequest;
import io.kringle.services.internal.replies.ResponseCollection;
import io.kringle.services.messages.IdempotencyMessage;
import java.util.function.Consumer;

/** The requests that one node handles once, and what it remembers of others as their leader. */
final class RingIdempotencyStore implements IdempotencyStore, ItemCollections.Handler {
  private final ServicesContext node;
  private final LedCollections<ResponseCollection> led;

  RingIdempotencyStore(ServicesContext node) {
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
  public void onRequest(Id collection, Message question, Consumer<Message> answer) {
    if (question instanceof IdempotencyMessage request) {
      node.collections()
          .term(collection)
          .ifPresent(term -> led.of(collection, term).asked(request, answer));
    }
  }

  @Override
  public void onLeadershipChanged() {
    led.changed();
  }

  @Override
  public void onItemsFound(Id collection) {
    node.collections().term(collection).ifPresent(term -> led.of(collection, term).tidy());
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return led.hasDeadline(range);
  }
}
