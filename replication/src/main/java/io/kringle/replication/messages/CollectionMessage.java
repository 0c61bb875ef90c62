package io.kringle.replication.messages;

import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.routing.SentOnce;

/** A request to the leader of a replicated collection, or its reply. */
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
}
