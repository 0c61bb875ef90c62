package io.kringle.pubsub.protocol.admin;

import io.kringle.common.Async;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.CountMatches;
import io.kringle.pubsub.messages.ConsumerMessage.MatchCount;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.protocol.support.TopicsContext;

/**
 * Counts the messages of a consumer, which for one with a filter are only the matching ones.
 *
 * @param offset its offset in the topic's current epoch
 */
record MessageCounter(TopicsContext context, IndexEntry consumer, CommittedOffset offset) {
  /** Counts all its messages after one number, and up to another. */
  Async<Long> all(long after, long upTo) {
    return offset.keyPrefix().isEmpty() || after >= upTo
        ? Async.of(Math.max(0, upTo - after))
        : context.call(consumer, new CountMatches(consumer, after, upTo)).map(MatchCount::count);
  }

  Async<Long> unacknowledged(long after, long upTo) {
    return all(Math.max(after, offset.passedUpTo()), upTo)
        .map(later -> offset.unacknowledged(after + 1, upTo, later));
  }
}
