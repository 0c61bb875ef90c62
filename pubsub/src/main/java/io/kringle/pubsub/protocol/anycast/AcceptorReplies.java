package io.kringle.pubsub.protocol.anycast;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.TreeMessage.Accepted;
import io.kringle.ring.Message;

/**
 * Caches subscribers' replies to anycast messages, to answer a retransmission. For a reply over 64
 * KiB, or beyond 16 MiB in total, only the fact that there was a reply is kept.
 */
final class AcceptorReplies {
  private static final int MAX_REPLY_BYTES = 64 << 10;
  private static final long MAX_TOTAL_BYTES = 16L << 20;

  private long bytes;

  Kept newSlot() {
    return new Kept();
  }

  void checkInvariants() {
    if (bytes < 0 || bytes > MAX_TOTAL_BYTES) {
      throw new IllegalStateException(
          "the cache of anycast replies has a byte count that is negative or above its limit: "
              + bytes);
    }
  }

  /** The cached response to one offer. */
  final class Kept {
    private Result<Message> answer =
        Result.failed(
            Failure.Kind.OUTCOME_UNKNOWN,
            "the anycast was already delivered, but the subscriber's reply is no longer available"
                + " to answer this retry");

    private int size;

    /** Replaces the cached response if the new one fits. */
    void keep(Result<Message> what) {
      int needed = what.fold(Kept::size, failure -> 0);
      if (needed <= MAX_REPLY_BYTES && bytes - size + needed <= MAX_TOTAL_BYTES) {
        bytes += needed - size;
        size = needed;
        answer = what;
      }
    }

    private static int size(Message message) {
      return message instanceof Accepted taken ? taken.reply().size() : 0;
    }

    Result<Message> answer() {
      return answer;
    }

    void release() {
      bytes -= size;
      size = 0;
    }
  }
}
