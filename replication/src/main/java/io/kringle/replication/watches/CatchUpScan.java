package io.kringle.replication.watches;

import io.kringle.common.Scheduler;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.records.KeyWalk;
import io.kringle.replication.watches.WatchMessage.Change;
import io.kringle.replication.watches.WatchMessage.WatchReply;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Builds one reply for a watcher that is so far behind that the leader must read all records of the
 * range. It reads one chunk per step. Where a chunk ends depends on the records of other prefixes,
 * so those ends must not leave the leader.
 *
 * <p>Invariant: a reply has every change up to its end. That is the end of the range, the id of a
 * watched key, or, after {@link #TIME_LIMIT}, a multiple of 2<sup>-16</sup> of the circle.
 */
final class CatchUpScan {
  /** Below the time for which a poll may be held, so that the watcher is still waiting. */
  static final Duration TIME_LIMIT = WatchHub.HOLD.dividedBy(2);

  private static final long BORDER_MASK = -1L << (Long.SIZE - 16);

  private final Scheduler scheduler;
  private final WatchRequest request;
  private final BiConsumer<WatchRequest, Consumer<ClientMessage.Reply>> chunks;
  private final Consumer<ClientMessage.Reply> done;
  private final long begunAt;
  private final List<Change> changes = new ArrayList<>();
  private int bytes;

  /** Creates a scan; {@code chunks} answers a request as far as one chunk reaches. */
  CatchUpScan(
      Scheduler scheduler,
      WatchRequest request,
      BiConsumer<WatchRequest, Consumer<ClientMessage.Reply>> chunks,
      Consumer<ClientMessage.Reply> done) {
    this.scheduler = scheduler;
    this.request = request;
    this.chunks = chunks;
    this.done = done;
    this.begunAt = scheduler.now();
  }

  /** Takes the next chunk. A failure or a reset ends the scan, and advances no watcher. */
  void take(ClientMessage.Reply reply) {
    if (!(reply instanceof WatchReply chunk) || chunk.reset()) {
      done.accept(reply);
      return;
    }
    for (Change change : chunk.changes()) {
      bytes += KeyWalk.replyBytes(change.key(), change.contentType(), change.valueBytes());
      if (bytes > KeyWalk.MAX_REPLY_BYTES && !changes.isEmpty()) {
        finish(chunk, Id.ofKey(change.key()));
        return;
      }
      changes.add(change);
    }
    Id border = Id.fromWords(chunk.end().high() & BORDER_MASK, 0, 0);
    if (chunk.end().equals(chunk.arcEnd())) {
      finish(chunk, chunk.end());
    } else if (scheduler.now() - begunAt >= TIME_LIMIT.toNanos()
        && new Arc(request.at(), chunk.end()).canSplit(border)) {
      finish(chunk, border);
    } else {
      scheduler.after(Duration.ZERO, () -> chunks.accept(after(chunk), this::take));
    }
  }

  /**
   * Requests the next chunk. The lag is omitted, because it applied only when the watcher's request
   * arrived.
   */
  private WatchRequest after(WatchReply chunk) {
    return new WatchRequest(
        chunk.end(),
        chunk.arcEnd(),
        request.text(),
        false,
        request.values(),
        request.after(),
        chunk.upTo(),
        false,
        "",
        0);
  }

  /**
   * The reply never claims all changes: a key that has changed again during the scan is left out.
   */
  private void finish(WatchReply last, Id end) {
    Arc covered = new Arc(request.at(), end);
    changes.removeIf(change -> !covered.contains(Id.ofKey(change.key())));
    done.accept(
        new WatchReply(end, last.arcEnd(), last.upTo(), false, false, changes, Optional.empty()));
  }
}
