package io.kringle;

import java.util.List;

/**
 * The outcome of a manycast.
 *
 * @param requested how many subscribers were to accept
 * @param replies the replies of those that accepted, at most {@code wanted}; do not change the
 *     arrays
 * @param refused how many subscribers refused
 * @param unknown how many subscribers were asked and then failed, fell silent or did not decide in
 *     time: each may have handled the message
 * @param exhausted whether all subscribers that could be found were asked
 */
public record ManycastReplies(
    int requested, List<byte[]> replies, int refused, int unknown, boolean exhausted) {
  /** Copies the list. */
  public ManycastReplies {
    replies = List.copyOf(replies);
  }

  /** Returns whether as many subscribers accepted as were wanted. */
  public boolean isComplete() {
    return replies.size() == requested;
  }
}
