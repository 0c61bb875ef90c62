package io.kringle.replication.internal.operations;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.RecordMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Collects the replies to a batch of writes. */
final class WriteReplies {
  private final List<ClientMessage.MutationReply> replies;
  private final Consumer<ClientMessage.Reply> done;
  private int open;

  WriteReplies(int count, Consumer<ClientMessage.Reply> done) {
    this.replies = new ArrayList<>(Collections.nCopies(count, ClientMessage.NotLeader.UNKNOWN));
    this.done = done;
    this.open = count;
  }

  /** Records one reply. It drops leader hints, as the caller must look up several leaders. */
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
