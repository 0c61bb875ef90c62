package io.kringle.replication.internal.consensus;

import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.ring.Peer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * What other nodes say of an arc, passed on to the part of its group that has registered for the
 * kind of message. Messages arrive here only after their sender has been verified.
 */
public final class MessageDispatcher {
  private final Map<Class<?>, BiConsumer<Peer, ReplicationMessage>> handlers = new HashMap<>();

  /** Has all messages of a kind taken by this handler. */
  public <M extends ReplicationMessage> void on(Class<M> kind, BiConsumer<Peer, M> handler) {
    handlers.put(kind, (from, message) -> handler.accept(from, kind.cast(message)));
  }

  public void received(Peer from, ReplicationMessage message) {
    BiConsumer<Peer, ReplicationMessage> handler = handlers.get(message.getClass());
    if (handler == null) {
      throw new IllegalStateException("no handler for " + message);
    }
    handler.accept(from, message);
  }
}
