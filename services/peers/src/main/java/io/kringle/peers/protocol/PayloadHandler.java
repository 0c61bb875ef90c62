package io.kringle.peers.protocol;

import io.kringle.common.Bytes;
import io.kringle.peers.messages.ChannelMessage.Outcome;
import io.kringle.ring.Id;
import java.util.function.BiConsumer;

/** Passes the messages and requests that peers send to this node on to the application. */
@FunctionalInterface
public interface PayloadHandler {
  /** Returns the inbox for a new channel. */
  Inbox open(Id sender);

  /** Handles the payloads of one channel, one at a time and in the order of submission. */
  @FunctionalInterface
  interface Inbox {
    /** Queues a payload, and calls {@code done} once, in a later step, with the response. */
    void submit(boolean request, Bytes payload, BiConsumer<Outcome, Bytes> done);

    /** Skips the payloads whose handler has not started. Their {@code done} is still called. */
    default void cancel() {}
  }
}
