package io.kringle.pubsub;

import io.kringle.ring.Bytes;
import java.util.List;

/**
 * The result of a manycast, which sends a message to a given number of a topic's subscribers.
 *
 * @param replies the replies of the acceptors in order of arrival; at most {@code requested}
 * @param refused the number of subscribers that declined
 * @param unknown the number of subscribers that may have accepted, but died or did not decide in
 *     time. Others are tried in their place only for an idempotent message
 * @param exhausted whether every subscriber was tried without finding enough acceptors; false after
 *     a timeout, or if part of the topic's tree was unreachable
 */
public record ManycastResult(
    int requested, List<Bytes> replies, int refused, int unknown, boolean exhausted) {
  public ManycastResult {
    replies = List.copyOf(replies);
  }
}
