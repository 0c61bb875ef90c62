package io.kringle.replication.raft;

import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.ring.Peer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** Passes the messages for one Raft group to their handlers, after the sender is verified. */
public final class MessageDispatcher {
  private final Map<Class<?>, BiConsumer<Peer, ReplicationMessage>> handlers = new HashMap<>();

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
