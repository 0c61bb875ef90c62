package io.kringle.pubsub.protocol.anycast;

import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.TreeMessage.Accepted;
import io.kringle.ring.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Caches subscribers' replies to anycast messages, to answer a retransmission. For a reply over 64
 * KiB, or beyond 16 MiB in total, only the fact that there was a reply is kept.
 */
final class AcceptorReplies {
  private static final int MAX_REPLY_BYTES = 64 << 10;
  private static final long MAX_TOTAL_BYTES = 16L << 20;

  private long bytes;

  void checkInvariants() {
    Invariant.holds(
        bytes >= 0 && bytes <= MAX_TOTAL_BYTES,
        "the byte count of anycast replies is out of bounds",
        bytes);
  }

  /** The response to one offer, and the requesters that wait for it. */
  final class Answer {
    private final List<Consumer<Result<Message>>> waiting = new ArrayList<>();
    private Result<Message> kept =
        Result.failed(
            Failure.Kind.OUTCOME_UNKNOWN,
            "the anycast was already delivered, but the subscriber's reply is no longer available"
                + " to answer this retry");
    private int size;
    private boolean isGiven;

    void await(Consumer<Result<Message>> requester) {
      if (isGiven) {
        requester.accept(kept);
      } else {
        waiting.add(requester);
      }
    }

    boolean isGiven() {
      return isGiven;
    }

    /** Responds, and caches the response if it fits. Runs again if a subscriber decides late. */
    void give(Result<Message> answer) {
      isGiven = true;
      int needed = answer.fold(Answer::size, failure -> 0);
      if (needed <= MAX_REPLY_BYTES && bytes - size + needed <= MAX_TOTAL_BYTES) {
        bytes += needed - size;
        size = needed;
        kept = answer;
      }
      List<Consumer<Result<Message>>> requesters = List.copyOf(waiting);
      waiting.clear();
      requesters.forEach(each -> each.accept(answer));
    }

    private static int size(Message message) {
      return message instanceof Accepted taken ? taken.reply().size() : 0;
    }

    void release() {
      bytes -= size;
      size = 0;
    }
  }
}
