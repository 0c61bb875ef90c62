package io.kringle.peers.protocol;

import io.kringle.peers.protocol.ChannelMessage.Outcome;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import java.util.function.BiConsumer;

/** Passes the messages and requests of incoming channels to the application. */
@FunctionalInterface
public interface PayloadHandler {
  /** Handles a payload, and calls {@code done} once, in a later step, with the response. */
  void handle(Id sender, boolean request, Bytes payload, BiConsumer<Outcome, Bytes> done);
}
