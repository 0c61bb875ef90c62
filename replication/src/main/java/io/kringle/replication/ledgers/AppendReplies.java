package io.kringle.replication.ledgers;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the results of a batch of appends to a ledger (an append-only log). The caller gets one
 * reply when every item has a result, or the first rejection or drop alone. It then retries the
 * whole batch, and the items that were appended keep their numbers.
 */
final class AppendReplies {
  private final List<ClientMessage.MutationReply> replies;
  private final Consumer<ClientMessage.Reply> done;
  private int open;

  AppendReplies(int items, Consumer<ClientMessage.Reply> done) {
    this.replies = new ArrayList<>(Collections.nCopies(items, new DataReply.NotNext()));
    this.done = done;
    this.open = items;
  }

  /** Records the result of one item; ignored once the caller has its reply. */
  void take(int position, ClientMessage.Reply reply) {
    if (open == 0) {
      return;
    }
    if (reply instanceof DataReply.Added || reply instanceof DataReply.NotNext) {
      replies.set(position, (ClientMessage.MutationReply) reply);
      open--;
      if (open == 0) {
        done.accept(new DataReply.WriteAllReply(replies));
      }
    } else {
      open = 0;
      done.accept(reply);
    }
  }
}
