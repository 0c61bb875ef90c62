package io.kringle.replication.records;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.records.RecordMessage.WriteRequest;

/** Lets transactions and updates delay or reject writes of records at the Raft leader. */
public interface RecordInterceptor {
  /** Returns true if it takes over a write that is about to be proposed, to answer or retry it. */
  boolean intercepts(Attempt write);

  /** Called after a write has been passed to the log. */
  default void proposed(WriteRequest write) {}

  /** Called when a write has its outcome. Returns true if it takes over the reply. */
  default boolean decided(Attempt write, DataReply.WriteReply reply) {
    return false;
  }

  /** Called with the state of a record whose intent has blocked a request. */
  default void blocked(String key, StoredState state) {}

  /** A write at the leader, until it is answered. */
  interface Attempt {
    WriteRequest request();

    /** Returns the time until which it may be held. */
    long until();

    /** Returns the time at which it was last passed to the log. */
    long proposedAt();

    void retry();

    void reply(ClientMessage.Reply reply);

    /** Replies that it has lost to a transaction. */
    void contended();
  }
}
