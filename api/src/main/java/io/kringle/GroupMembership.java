package io.kringle;

/** A handler's membership in a topic's consumer group. See {@link KringleTopics#join}. */
public interface GroupMembership extends Registration {

  /**
   * Returns a stage that completes when this member leaves or its node stops. After any other end,
   * it fails with the reason that {@link TopicHandler#ended} gets.
   */
  KringleFuture<Void> ended();

  /**
   * Leaves the group. Messages that the handler has not acknowledged are redelivered to other
   * members. The stage completes when the group has been notified, or when the notification has
   * timed out. Further calls have no effect.
   */
  KringleFuture<Void> leave();

  /** Leaves the group like {@link #leave}, but does not wait. A running call finishes normally. */
  @Override
  default void close() {
    var _ = leave();
  }
}
