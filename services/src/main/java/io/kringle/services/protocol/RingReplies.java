package io.kringle.services.protocol;

import io.kringle.replication.Shelves;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.services.Replies;
import io.kringle.services.internal.LedShelves;
import io.kringle.services.internal.ServicesContext;
import io.kringle.services.internal.replies.OnceRequest;
import io.kringle.services.internal.replies.ReplyShelf;
import io.kringle.services.messages.ReplyMessage;
import java.util.function.Consumer;

/** The requests that one node handles once, and what it remembers of others as their leader. */
final class RingReplies implements Replies, Shelves.Handler {
  private final ServicesContext node;
  private final LedShelves<ReplyShelf> led;

  RingReplies(ServicesContext node) {
    this.node = node;
    this.led = new LedShelves<>(node, (shelf, term) -> new ReplyShelf(node, shelf, term));
  }

  @Override
  public void once(
      String key,
      String name,
      Memory memory,
      Consumer<Consumer<Result<Bytes>>> handler,
      Consumer<Result<Bytes>> done) {
    new OnceRequest(node, key, name, memory, handler, done).begin();
  }

  @Override
  public void asked(Id shelf, Message question, Consumer<Message> answer) {
    if (question instanceof ReplyMessage request) {
      node.shelves().term(shelf).ifPresent(term -> led.of(shelf, term).asked(request, answer));
    }
  }

  @Override
  public void changed() {
    led.changed();
  }

  @Override
  public void found(Id shelf) {
    node.shelves().term(shelf).ifPresent(term -> led.of(shelf, term).tidy());
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return led.hasDeadline(range);
  }
}
