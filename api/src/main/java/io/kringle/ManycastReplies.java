package io.kringle;

import java.util.List;

/**
 * The replies to a manycast, a message that is sent to several subscribers of a topic.
 *
 * @param requested the number of subscribers that were supposed to accept
 * @param replies the replies of the accepting subscribers, at most {@code requested}; the arrays
 *     must not be modified
 * @param refused the number of subscribers that declined
 * @param unknown the number of subscribers that received the offer and then failed, stopped
 *     responding or did not decide in time. Each of them may have handled the message
 * @param exhausted whether the message was offered to every subscriber that could be found
 */
public record ManycastReplies(
    int requested, List<byte[]> replies, int refused, int unknown, boolean exhausted) {
  /** Copies the list. */
  public ManycastReplies {
    replies = List.copyOf(replies);
  }

  /** Returns whether the requested number of subscribers accepted. */
  public boolean isComplete() {
    return replies.size() == requested;
  }
}
