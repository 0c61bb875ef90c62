package io.kringle.entities.protocol;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.EntityMetadata.ArchivedReplies;
import io.kringle.entities.messages.EntityMetadata.KeyedReply;
import io.kringle.entities.messages.EntityMetadata.Segment;
import io.kringle.ring.Id;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves a durable entity's older replies to idempotency keys into records of their own, which
 * expire. The entity keeps a digest of eight bytes for each key, so its own record stays small.
 *
 * <p>Invariants: a reply leaves the entity's record only after its segment is written. A command
 * whose digest is in a segment enters a batch only after that segment has been read.
 */
final class ReplyArchive {
  /** The replies in the entity's record are archived from this size on. */
  static final int THRESHOLD_BYTES = 32 * 1024;

  /** Covers the difference between the clocks of the entity and of the segment's arc. */
  private static final Duration MARGIN = Duration.ofMinutes(5);

  private static final Failed REPLY_LOST =
      new Failed(
          Failure.Kind.OUTCOME_UNKNOWN,
          "a command with this idempotency key was handled, but its reply is no longer stored");

  private final HostContext host;
  private final Id position;
  private final Runnable onChange;
  private boolean isWriting;
  private Optional<Written> written = Optional.empty();

  /** The segment that was read for the next batch. */
  private long loadedId;

  private List<KeyedReply> loaded = List.of();

  /** A segment that is written, and may replace its replies. */
  record Written(Segment segment, List<KeyedReply> replies) {}

  ReplyArchive(HostContext host, Id position, Runnable onChange) {
    this.host = host;
    this.position = position;
    this.onChange = onChange;
  }

  boolean isIdle() {
    return !isWriting && written.isEmpty();
  }

  Optional<Written> written() {
    return written;
  }

  /** Notes a commit, and writes a segment if that is due. After a failure, the next commit does. */
  void committed(Optional<Written> applied, EntityMetadata metadata) {
    if (applied.isPresent()) {
      written = Optional.empty();
    }
    List<KeyedReply> replies = metadata.keyedReplies();
    if (replies.isEmpty()
        || !isIdle()
        || replies.stream().mapToInt(KeyedReply::bytes).sum() < THRESHOLD_BYTES) {
      return;
    }
    ByteBuffer digests = ByteBuffer.allocate(Long.BYTES * replies.size());
    replies.stream().mapToLong(reply -> digest(reply.key())).sorted().forEach(digests::putLong);
    Segment segment =
        new Segment(
            host.world().random().nextLong(1, Ranges.MAX_NUMBER),
            replies.stream().mapToLong(KeyedReply::expires).max().orElseThrow(),
            Bytes.of(digests.array()));
    isWriting = true;
    host.records()
        .writeReplies(
            key(segment),
            new ArchivedReplies(replies),
            MARGIN.plusMillis(Math.max(0, segment.expires() - metadata.clock())),
            result -> {
              isWriting = false;
              if (result.isOk()) {
                written = Optional.of(new Written(segment, replies));
                onChange.run();
              }
            });
  }

  private String key(Segment segment) {
    return Names.INTERNAL + "entity-replies/" + position + '/' + segment.id();
  }

  private static long digest(String key) {
    return Id.ofKey(key).middle();
  }

  /** Returns the latest segment that has an idempotency key, and has not expired. */
  static Optional<Segment> find(EntityMetadata metadata, String key, long now) {
    List<Segment> segments = metadata.archive();
    if (key.isEmpty() || segments.isEmpty()) {
      return Optional.empty();
    }
    long digest = digest(key);
    for (int i = segments.size() - 1; i >= 0; i--) {
      if (segments.get(i).expires() > now && contains(segments.get(i), digest)) {
        return Optional.of(segments.get(i));
      }
    }
    return Optional.empty();
  }

  private static boolean contains(Segment segment, long digest) {
    ByteBuffer digests = ByteBuffer.wrap(segment.digests().array());
    int low = 0;
    int high = segment.digests().size() / Long.BYTES;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long found = digests.getLong(Long.BYTES * middle);
      if (found == digest) {
        return true;
      } else if (found < digest) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return false;
  }

  void load(Segment segment, Duration timeout, Consumer<Result<List<KeyedReply>>> done) {
    host.records()
        .readReplies(
            key(segment),
            timeout,
            result -> {
              if (result instanceof Result.Ok<List<KeyedReply>> ok) {
                loadedId = segment.id();
                loaded = ok.value();
              }
              done.accept(result);
            });
  }

  /** Returns the outcome for a key in a segment; empty unless that segment is loaded. */
  Optional<Outcome> recall(Segment segment, String key) {
    if (segment.id() != loadedId) {
      return Optional.empty();
    }
    return Optional.of(
        loaded.stream()
            .filter(reply -> reply.key().equals(key))
            .<Outcome>map(KeyedReply::outcome)
            .findFirst()
            .orElse(REPLY_LOST));
  }

  void unload() {
    loadedId = 0;
    loaded = List.of();
  }
}
