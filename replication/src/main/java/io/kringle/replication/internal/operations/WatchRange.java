package io.kringle.replication.internal.operations;

import io.kringle.replication.WatchTarget;
import io.kringle.replication.messages.WatchMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A part of the circle that one leader is asked about, and how far a watch has been told of it.
 *
 * <p>Invariants: everything on it that changed by entries up to {@code index} was told, and of what
 * lies before {@code done} everything up to {@code target}; without a target, {@code done} is where
 * it begins.
 */
final class WatchRange {
  private final Id from;
  private Id to;
  private long index;
  private long target;
  private Id done;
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

  /** What to ask next. */
  WatchMessage.WatchRequest request(WatchTarget what) {
    return new WatchMessage.WatchRequest(
        done, to, what.text(), !what.isPrefix(), what.withValues(), index, target, confirmed);
  }

  /**
   * Takes in how far an answer goes.
   *
   * @return the rest of it that lies beyond the leader's arc, which is for another to ask about
   */
  Optional<WatchRange> took(WatchMessage.WatchReply reply) {
    Optional<WatchRange> rest =
        reply.arcEnd().equals(to) ? Optional.empty() : Optional.of(cut(reply));
    if (reply.reset()) {
      index = 0;
      target = 0;
      done = from;
      confirmed = false;
    } else if (reply.end().equals(to)) {
      index = reply.upTo();
      target = 0;
      done = from;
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
    rest.confirmed = confirmed;
    rest.asOf = asOf;
    to = reply.arcEnd();
    return rest;
  }

  /** Whether everything was told at some moment, since it was reset. */
  boolean isConfirmed() {
    return confirmed;
  }

  void freshAsOf(OptionalLong moment) {
    asOf = moment;
  }

  /** As of when everything decided has been told, and taken. */
  OptionalLong asOf() {
    return asOf;
  }
}
