package io.kringle.pubsub;

import io.kringle.ring.Bytes;
import java.util.List;

/**
 * What came of a manycast.
 *
 * @param requested how many were to take it
 * @param replies of those that did, in the order in which they came; at most {@code wanted}
 * @param refused how many subscribers refused
 * @param unknown how many may have taken it, but died, fell silent, or had not decided in time;
 *     unless it was declared idempotent, no others were asked in their place
 * @param exhausted whether every subscriber was asked that could be found, for lack of acceptors;
 *     false if time ran out, or a part of the topic's tree could not be reached
 */
public record ManycastResult(
    int requested, List<Bytes> replies, int refused, int unknown, boolean exhausted) {
  /** Copies the replies. */
  public ManycastResult {
    replies = List.copyOf(replies);
  }
}
