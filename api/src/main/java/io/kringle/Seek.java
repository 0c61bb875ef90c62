package io.kringle;

import io.kringle.SubscribeOptions.Start;
import java.util.Objects;

/**
 * A request to rewind a consumer of a topic, or to let it skip messages; see {@link
 * KringleTopics#seek}.
 *
 * @param name the name of the consumer group or durable subscription
 * @param isGroup whether it is a consumer group
 * @param to the new position, which is limited to the retained messages
 * @param isDryRun whether to count the affected messages, and change nothing
 */
public record Seek(String name, boolean isGroup, Start to, boolean isDryRun) {
  /** Rejects null. */
  public Seek {
    Objects.requireNonNull(name, "the name is null");
    Objects.requireNonNull(to, "the position is null");
  }

  /** Returns a request for a consumer group. */
  public static Seek group(String name, Start to) {
    return new Seek(name, true, to, false);
  }

  /** Returns a request for a durable subscription. */
  public static Seek subscription(String name, Start to) {
    return new Seek(name, false, to, false);
  }

  /** Returns a copy that changes nothing. */
  public Seek dryRun() {
    return new Seek(name, isGroup, to, true);
  }

  /**
   * The effect of a seek. The counts refer to the committed offset just before it.
   *
   * @param next the sequence number with which the consumer continues
   * @param repeated the number of earlier messages that it receives because of the seek
   * @param skipped the number of unacknowledged messages that it passes, retained or not
   */
  public record Result(long next, long repeated, long skipped) {}
}
