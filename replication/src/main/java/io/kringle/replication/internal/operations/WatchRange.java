package io.kringle.replication.internal.operations;

import io.kringle.replication.WatchTarget;
import io.kringle.replication.messages.WatchMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tracks which changes a watcher has received from one leader's range of ids.
 *
 * <p>Invariants: all changes up to {@code index} were delivered, and for the ids before {@code
 * done} and the keys before {@code doneKey} all changes up to {@code target}; without a target,
 * both are at their start.
 */
final class WatchRange {
  private final Id from;
  private Id to;
  private long index;
  private long target;
  private Id done;
  private String doneKey = "";
  private boolean confirmed;
  private OptionalLong asOf = OptionalLong.empty();

  WatchRange(Id from, Id to, long index) {
    this.from = from;
    this.to = to;
    this.index = index;
    this.done = from;
  }

  Id from() {
    return from;
  }

  Arc arc() {
    return new Arc(from, to);
  }

  /** Returns the next poll. */
  WatchMessage.WatchRequest request(WatchTarget what) {
    return new WatchMessage.WatchRequest(
        done,
        to,
        what.text(),
        !what.isPrefix(),
        what.withValues(),
        index,
        target,
        confirmed,
        doneKey);
  }

  /** Advances by a reply; returns the rest of the range beyond the leader's arc, if any. */
  Optional<WatchRange> took(WatchMessage.WatchReply reply) {
    Optional<WatchRange> rest =
        reply.arcEnd().equals(to) ? Optional.empty() : Optional.of(cut(reply));
    if (reply.reset()) {
      index = 0;
      target = 0;
      done = from;
      doneKey = "";
      confirmed = false;
    } else if (reply.nextKey().isPresent()) {
      target = reply.upTo();
      doneKey = reply.nextKey().get();
    } else if (reply.end().equals(to)) {
      index = reply.upTo();
      target = 0;
      done = from;
      doneKey = "";
      confirmed |= reply.all();
    } else {
      target = reply.upTo();
      done = reply.end();
    }
    return rest;
  }

  private WatchRange cut(WatchMessage.WatchReply reply) {
    WatchRange rest = new WatchRange(reply.arcEnd(), to, index);
    rest.target = target;
    rest.doneKey = doneKey;
    rest.confirmed = confirmed;
    rest.asOf = asOf;
    to = reply.arcEnd();
    return rest;
  }

  /** Whether the watch has caught up at least once since its last reset. */
  boolean isConfirmed() {
    return confirmed;
  }

  void freshAsOf(OptionalLong moment) {
    asOf = moment;
  }

  /** Returns the time before which all commits were delivered and acknowledged. */
  OptionalLong asOf() {
    return asOf;
  }
}
