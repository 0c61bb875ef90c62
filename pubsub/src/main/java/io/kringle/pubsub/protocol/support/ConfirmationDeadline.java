package io.kringle.pubsub.protocol.support;

import io.kringle.common.Failure;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.ring.World;
import java.time.Duration;

/**
 * Decides when a new consumer stops retrying a rejected request. It does so at once at a limit, and
 * otherwise just before {@link TopicsConfig#SUBSCRIBE_TIMEOUT}, so that its caller learns the cause
 * instead of a timeout.
 */
public final class ConfirmationDeadline {
  /** Longer than a retry delay, so that a series of rejections has one within it. */
  private static final Duration MARGIN = Duration.ofSeconds(1);

  private final World world;
  private final long lastRetryAt;

  /** Whether an attempt may have had an effect, which the cause of a rejection would deny. */
  private boolean isInDoubt;

  public ConfirmationDeadline(World world) {
    this.world = world;
    this.lastRetryAt = world.now() + TopicsConfig.SUBSCRIBE_TIMEOUT.minus(MARGIN).toNanos();
  }

  /** Whether a retry would fail alike. */
  public static boolean isFinal(Failure failure) {
    return failure.kind() == Failure.Kind.PERMISSION_DENIED
        || failure.kind() == Failure.Kind.INVALID;
  }

  /** Records the failure of an attempt, and returns whether the consumer fails with it. */
  public boolean endsWith(Failure failure) {
    Failure.Kind kind = failure.kind();
    isInDoubt |= kind != Failure.Kind.UNAVAILABLE && kind != Failure.Kind.OVERLOADED;
    return isFinal(failure)
        || (!isInDoubt && (kind == Failure.Kind.OVERLOADED || world.now() - lastRetryAt >= 0));
  }
}
