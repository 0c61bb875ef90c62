package io.kringle.entities.protocol;

import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.node.spi.admission.Backlog;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.replication.timing.Timing;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A command that waits in the mailbox of an entity. The handler's thread asks it last whether it
 * may begin. Times are in nanoseconds of the node's clock.
 */
public final class QueuedCommand {
  private static final Failed CANCELLED = Failed.of(CallWindows.CANCELLED);
  private static final Failed OVERDUE =
      new Failed(Failure.Kind.OVERLOADED, "the entity is too busy to handle the command in time");

  final Invoke request;
  final long since;
  public final Timing timing;

  /** Whether it has passed a rejected command of its sender. */
  final boolean hasPassed;

  /** The failure of a command that this one repeats, and that ran while this one waited. */
  Optional<Failed> sharedFailure = Optional.empty();

  private volatile long latestStart;
  private volatile OptionalLong cancelledAt = OptionalLong.empty();

  /** Once set, it stays. */
  private volatile @Nullable Failed obstacle;

  QueuedCommand(Invoke request, boolean hasPassed, long since) {
    this.request = request;
    this.hasPassed = hasPassed;
    this.since = since;
    timing = new Timing(since);
  }

  /** Returns the outcome of the command if it must not begin. Thread-safe. */
  public Optional<Failed> obstacle(long now) {
    if (obstacle == null && cancelledAt.isPresent() && now - cancelledAt.getAsLong() >= 0) {
      obstacle = CANCELLED;
    } else if (obstacle == null && now - latestStart >= 0) {
      obstacle = OVERDUE;
    }
    return Optional.ofNullable(obstacle);
  }

  String idempotencyKey() {
    return request.command().idempotencyKey();
  }

  long within() {
    return TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis());
  }

  void limitWait(Backlog backlog) {
    latestStart = since + backlog.maxWait(within());
  }

  /** A batch that a host began before this time keeps the command's effect. */
  void cancel(long now) {
    cancelledAt = OptionalLong.of(cancelledAt.orElse(now));
  }

  boolean isSkipped() {
    return obstacle != null;
  }

  boolean isOverdue() {
    return OVERDUE.equals(obstacle);
  }

  /** Whether this command has the idempotency key of another, and the same payload. */
  boolean isRetryOf(QueuedCommand other) {
    return idempotencyKey().equals(other.idempotencyKey())
        && !RequestKey.differ(
            request.command().fingerprint(), other.request.command().fingerprint());
  }
}
