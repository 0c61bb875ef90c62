package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.EntityMetadata.KeyedReply;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.entities.messages.EntityMetadata.Session;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The whole content of a durable entity at one moment. An empty state is the initial one.
 *
 * @param wasDeleted whether the store has deleted the state since the metadata was written
 */
record EntitySnapshot(Optional<Bytes> state, EntityMetadata metadata, boolean wasDeleted) {
  private static final long MIN_RETRY_MILLIS = 1_000;
  private static final long MAX_RETRY_MILLIS = 30_000;

  /** The interval at which an entity without a state tries to drop its cursors. */
  private static final long CLEANUP_MILLIS = 60_000;

  /**
   * Returns the time until the entity must wake: for a timer, to retry its outbox, or to leave
   * nothing behind when it has no state.
   */
  Optional<Duration> alarm(long now) {
    long due = Long.MAX_VALUE;
    for (EntityMetadata.Timer timer : metadata.timers()) {
      due = Math.min(due, timer.due());
    }
    List<Outgoing> outbox = metadata.outbox();
    if (!outbox.isEmpty()) {
      // Waiting as long as the newest message is old doubles the interval.
      long age = now - outbox.getLast().time();
      due = Math.min(due, now + Math.max(MIN_RETRY_MILLIS, Math.min(age, MAX_RETRY_MILLIS)));
    }
    if (due == Long.MAX_VALUE && state.isEmpty()) {
      due =
          Stream.of(
                  metadata.sessions().stream().map(Session::expires),
                  metadata.keyedReplies().stream().map(KeyedReply::expires),
                  metadata.archive().stream().map(EntityMetadata.Segment::expires),
                  metadata.cursors().stream().map(any -> now + CLEANUP_MILLIS))
              .flatMap(times -> times)
              .max(Long::compare)
              .orElse(Long.MAX_VALUE);
    }
    return due == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(Math.max(0, Math.min(due - now, Ranges.MAX_MILLIS))));
  }
}
