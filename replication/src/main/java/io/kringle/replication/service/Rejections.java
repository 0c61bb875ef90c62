package io.kringle.replication.service;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.CollectionMessage.CollectionRejected;
import io.kringle.ring.Message;

/** Converts failures to the one rejection message, and decides which of them are retried. */
final class Rejections {
  private Rejections() {}

  /**
   * Returns the rejection for a handler's failure. A leader that cannot accept changes usually can
   * soon, or has a successor. A lack of space and any other overload are reported at once, so that
   * callers slow down.
   */
  static CollectionRejected of(Failure failure) {
    boolean isTransient =
        (failure.kind() == Failure.Kind.UNAVAILABLE
                && !failure.message().startsWith(ClientMessage.OutOfSpace.PREFIX))
            || failure.equals(ItemCollections.BUSY);
    return new CollectionRejected(failure.kind(), failure.message(), isTransient);
  }

  static Message toMessage(Result<? extends Message> result) {
    return result.<Message>fold(response -> response, Rejections::of);
  }

  /** Whether a failure says only that this attempt had no effect, and nothing about others. */
  static boolean isPerAttempt(Failure.Kind kind) {
    return kind == Failure.Kind.UNAVAILABLE || kind == Failure.Kind.OVERLOADED;
  }
}
