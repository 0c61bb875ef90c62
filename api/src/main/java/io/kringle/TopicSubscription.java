package io.kringle;

/** A handle to a subscription to a topic. */
public interface TopicSubscription extends Registration {

  /**
   * Returns the sequence number of this subscription's first message, even if that is in a gap. A
   * subscriber that has not received any message can later resume from this number.
   */
  long first();

  /**
   * Returns a stage that completes when the subscription is cancelled or its node stops. After any
   * other end, it fails with the reason that {@link TopicHandler#ended} gets.
   */
  KringleFuture<Void> ended();

  /**
   * Cancels the subscription. The handler is not called after the stage has completed. Further
   * calls have no effect.
   */
  KringleFuture<Void> cancel();

  /**
   * Cancels the subscription like {@link #cancel}, but does not wait. A running call finishes
   * normally.
   */
  @Override
  default void close() {
    var _ = cancel();
  }
}
