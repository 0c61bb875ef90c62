package io.kringle.replication.messages;

import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.routing.SentOnce;

/** What the handler of an item collection is asked, and answers. */
public sealed interface CollectionMessage extends ClientMessage {
  /**
   * Asks the handler of an item collection, which recognises a question that comes again.
   *
   * @param request a message of the handler's own
   * @param held whether the handler may hold the answer
   */
  record CollectionRequest(Id collection, Bytes request, boolean held)
      implements CollectionMessage, Mutation, SentOnce {
    @Override
    public CollectionRequest bornAt(long applied) {
      return this;
    }
  }

  /** What the handler of an item collection says, by a message of its own. */
  record CollectionReply(Bytes answer) implements CollectionMessage, Reply {}
}
