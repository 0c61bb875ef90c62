package io.kringle.replication.internal.leading;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.replication.messages.RecordMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * What becomes of items that are to be appended together. The caller is told when all have a number
 * or cannot have one; or, as soon as one of them is refused or dropped, that alone. It then asks
 * for all of them again, and those that were appended keep their numbers.
 */
final class AppendReplies {
  private final List<ClientMessage.MutationReply> replies;
  private final Consumer<ClientMessage.Reply> done;
  private int open;

  /** Of so many items, at least one. */
  AppendReplies(int items, Consumer<ClientMessage.Reply> done) {
    this.replies = new ArrayList<>(Collections.nCopies(items, new LedgerMessage.NotNext()));
    this.done = done;
    this.open = items;
  }

  /**
   * Takes what becomes of the item at a place of the question; once the caller is told, no more.
   */
  void take(int position, ClientMessage.Reply reply) {
    if (open == 0) {
      return;
    }
    if (reply instanceof LedgerMessage.Added || reply instanceof LedgerMessage.NotNext) {
      replies.set(position, (ClientMessage.MutationReply) reply);
      open--;
      if (open == 0) {
        done.accept(new RecordMessage.WriteAllReply(replies));
      }
    } else {
      open = 0;
      done.accept(reply);
    }
  }
}
