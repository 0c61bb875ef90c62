package io.kringle.replication.watches;

import io.kringle.common.Ranges;
import io.kringle.replication.WatchTarget;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which changes a watcher has received from a range of ids. While it is polled, it is cut
 * down to one leader's.
 *
 * <p>Invariants: all changes up to {@code index} were delivered, and for the ids before {@code
 * done} and the keys before {@code doneKey} all changes up to {@code target}; without a target,
 * both are at their start.
 */
final class WatchRange {
  private static final long BUSY_INTERVAL_NANOS = WatchHub.HOLD.toNanos();

  private final Id from;
  private Id to;
  private long index;
  private long target;
  private Id done;
  private String doneKey = "";
  private boolean confirmed;
  private OptionalLong asOf = OptionalLong.empty();

  /** All changes committed before this {@link World#clock} were received; valid if confirmed. */
  private long completeAt;

  /** When the hint tree last reported on this range. */
  private OptionalLong reportedAt = OptionalLong.empty();

  /** The highest index of the hints since the last poll was sent. */
  private long hinted = WatchMessage.WatchRequest.FROM_NOW;

  /** Whether a change was received, which only the index keeps from being sent again. */
  private boolean hasChanges;

  /** When the latest poll that brought a change was sent. */
  private long changedAt;

  /** Whether the latest poll brought a change soon after another, so that more are likely. */
  private boolean isBusy;

  /** Whether a poll is in flight or waits to be sent. */
  boolean isPolling;

  WatchRange(Id from, Id to, long index) {
    this.from = from;
    this.to = to;
    this.index = index;
    this.done = from;
  }

  Id from() {
    return from;
  }

  /** Returns the index up to which all changes were received; 0 during the first state. */
  long index() {
    return index;
  }

  Arc arc() {
    return new Arc(from, to);
  }

  /** Returns the next poll, whose response must arrive by a {@link World#clock} to be valid. */
  WatchMessage.WatchRequest request(WatchTarget what, long validUntil, boolean prefersReset) {
    hinted = WatchMessage.WatchRequest.FROM_NOW;
    long lagMillis = TimeUnit.NANOSECONDS.toMillis(TimedReport.stretched(validUntil - completeAt));
    return new WatchMessage.WatchRequest(
        done,
        to,
        what.text(),
        !what.isPrefix(),
        what.withValues(),
        index,
        target,
        confirmed,
        doneKey,
        confirmed ? Math.max(0, Math.min(lagMillis + 1, Ranges.MAX_MILLIS)) : 0,
        prefersReset);
  }

  /** Advances by a reply; returns the rest of the range beyond the leader's arc, if any. */
  Optional<WatchRange> took(WatchMessage.WatchReply reply, long sentAt) {
    Optional<WatchRange> rest =
        reply.arcEnd().equals(to) ? Optional.empty() : Optional.of(cut(reply.arcEnd()));
    boolean hasChanged = !reply.changes().isEmpty();
    isBusy = hasChanged && hasChanges && sentAt - changedAt <= BUSY_INTERVAL_NANOS;
    changedAt = hasChanged ? sentAt : changedAt;
    hasChanges |= hasChanged;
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
      if (reply.all()) {
        completeAt = confirmed && completeAt - sentAt > 0 ? completeAt : sentAt;
        confirmed = true;
      }
    } else {
      target = reply.upTo();
      done = reply.end();
    }
    return rest;
  }

  /** Ends this range at an id, and returns the rest. */
  WatchRange cut(Id at) {
    WatchRange rest = new WatchRange(at, to, index);
    rest.target = target;
    rest.doneKey = doneKey;
    rest.confirmed = confirmed;
    rest.asOf = asOf;
    rest.completeAt = completeAt;
    rest.reportedAt = reportedAt;
    rest.hasChanges = hasChanges;
    rest.changedAt = changedAt;
    to = at;
    return rest;
  }

  /** Whether it rests, and has never received a change. It then needs no index of its own. */
  boolean isBlank() {
    return !hasChanges && !isPolling;
  }

  /** Confirms a range without a poll, because it is owed nothing from before a clock's time. */
  void skipTo(long clock, long noIndex) {
    index = noIndex;
    confirmed = true;
    completeAt = clock;
  }

  /** Takes over the next range. Both must be blank, and complete up to the same time. */
  void absorb(WatchRange next, long noIndex) {
    to = next.to;
    index = noIndex;
    hinted = WatchMessage.WatchRequest.FROM_NOW;
  }

  /** Notes that a watched key may have changed at an index. */
  void hint(long changed) {
    hinted = Math.max(hinted, changed);
  }

  boolean isBusy() {
    return isBusy;
  }

  /** Whether a hint calls for a poll. */
  boolean isHinted() {
    return hinted > index;
  }

  /**
   * Advances by a report whose hints have been noted; returns whether it proves that the range has
   * all changes up to the report's time. A report that leaves a gap counts as a hint.
   */
  boolean took(TimedReport report) {
    Arc arc = arc();
    if (report.isSilent(arc)) {
      return false;
    }
    reported(report.receivedAt());
    if (isBehind(report.since(arc))) {
      hint(Long.MAX_VALUE);
    }
    boolean isProof = confirmed && !isHinted() && report.asOf() - completeAt > 0;
    completeAt = isProof ? report.asOf() : completeAt;
    return isProof;
  }

  /** Whether it has caught up, but only to before a clock's time. */
  boolean isBehind(long clock) {
    return confirmed && completeAt - clock < 0;
  }

  void reported(long clock) {
    reportedAt = OptionalLong.of(clock);
  }

  boolean isReportedSince(long clock) {
    return reportedAt.isPresent() && reportedAt.getAsLong() - clock > 0;
  }

  /** Whether the watch has caught up at least once since its last reset. */
  boolean isConfirmed() {
    return confirmed;
  }

  void freshAsOf(OptionalLong moment) {
    boolean isOlder =
        asOf.isPresent() && moment.isPresent() && moment.getAsLong() - asOf.getAsLong() < 0;
    asOf = isOlder ? asOf : moment;
  }

  /** Returns the time before which all commits were delivered and acknowledged. */
  OptionalLong asOf() {
    return asOf;
  }
}
