package io.kringle.replication.service;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRejected;
import io.kringle.ring.Message;

/** Converts a replicated service's failures to messages, and decides which are retried. */
final class Rejections {
  private Rejections() {}

  /**
   * Returns the rejection for a failure. A leader that cannot accept changes usually can soon, or
   * has a successor. Any other overload is reported at once, so that callers slow down.
   */
  static CollectionRejected of(Failure failure) {
    boolean isTransient =
        failure.kind() == Failure.Kind.UNAVAILABLE || failure.equals(ItemCollections.BUSY);
    return new CollectionRejected(failure.kind(), failure.message(), isTransient);
  }

  /** Converts the result of a handler that uses these items. A lack of space is not retried. */
  static Message toMessage(Result<? extends Message> result, CollectionView items) {
    return result.<Message>fold(
        response -> response,
        failure ->
            items.isOutOfSpace(failure)
                ? new CollectionRejected(failure.kind(), failure.message())
                : of(failure));
  }

  /** Whether a failure says that no leader has served the request, or none has responded. */
  static boolean isOutage(Failure failure) {
    return failure.kind() == Failure.Kind.UNAVAILABLE
        || failure.kind() == Failure.Kind.OUTCOME_UNKNOWN;
  }

  /** Whether a failure is no verdict, so that the same request may succeed later. */
  static boolean mayPass(Failure failure) {
    return isOutage(failure)
        || failure.kind() == Failure.Kind.OVERLOADED
        || failure.kind() == Failure.Kind.TIMEOUT;
  }

  /** Whether a failure says only that this attempt had no effect, and nothing about others. */
  static boolean isPerAttempt(Failure.Kind kind) {
    return kind == Failure.Kind.UNAVAILABLE || kind == Failure.Kind.OVERLOADED;
  }
}
