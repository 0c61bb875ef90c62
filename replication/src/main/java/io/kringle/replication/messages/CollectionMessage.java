package io.kringle.replication.messages;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.ring.Id;
import io.kringle.routing.SentOnce;

/**
 * Carries a service's request to the node that leads one of its replicated collections (a set of
 * stored items, such as a task queue's partition), or carries the reply back.
 */
public sealed interface CollectionMessage extends ClientMessage {
  /** Carries a request, which the handler must deduplicate; {@code held} marks a long poll. */
  record CollectionRequest(Id collection, Bytes request, boolean held)
      implements CollectionMessage, Mutation, SentOnce {
    @Override
    public CollectionRequest bornAt(long applied) {
      return this;
    }
  }

  /** Carries the handler's encoded reply. */
  record CollectionReply(Bytes answer) implements CollectionMessage, Reply {}

  /** Asks the leader to delete a suspended collection. */
  record DeleteCollection(Id collection) implements CollectionMessage, Mutation, SentOnce {
    @Override
    public DeleteCollection bornAt(long applied) {
      return this;
    }
  }

  /** Fails a request for good, because its type is unknown or its collection is suspended. */
  record CollectionRejected(Failure.Kind kind, String reason) implements CollectionMessage, Reply {}
}
