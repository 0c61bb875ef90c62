package io.kringle.replication.internal.operations;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.RecordMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** The replies to several writes, until all are there. */
final class WriteReplies {
  private final List<ClientMessage.MutationReply> replies;
  private final Consumer<ClientMessage.Reply> done;
  private int open;

  /** Of so many writes, at least one. */
  WriteReplies(int count, Consumer<ClientMessage.Reply> done) {
    this.replies = new ArrayList<>(Collections.nCopies(count, ClientMessage.NotLeader.UNKNOWN));
    this.done = done;
    this.open = count;
  }

  /**
   * Takes the reply to one of them. Where this node does not lead, the reply names no other: the
   * caller has to look for several leaders anew.
   */
  void take(int position, ClientMessage.Reply reply) {
    replies.set(
        position,
        reply instanceof ClientMessage.NotLeader
            ? ClientMessage.NotLeader.UNKNOWN
            : (ClientMessage.MutationReply) reply);
    open--;
    if (open == 0) {
      done.accept(new RecordMessage.WriteAllReply(replies));
    }
  }
}
