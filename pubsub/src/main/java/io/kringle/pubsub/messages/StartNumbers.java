package io.kringle.pubsub.messages;

import io.kringle.SubscribeOptions.Start;

/** Writes a start position, other than a time, as the number of the message before it. */
public final class StartNumbers {
  /** Starts with the next published message. */
  public static final long NOW = -1;

  /** Starts with the oldest retained message. */
  public static final long OLDEST = -2;

  private StartNumbers() {}

  public static long of(Start start) {
    return switch (start) {
      case Start.After(long sequence) -> sequence;
      case Start.Resume(long sequence) -> sequence;
      case Start.Oldest _ -> OLDEST;
      case Start.Now _ -> NOW;
      case Start.At _ -> throw new IllegalArgumentException("a time must be resolved first");
    };
  }

  public static Start start(long after) {
    if (after == NOW) {
      return new Start.Now();
    }
    return after == OLDEST ? new Start.Oldest() : new Start.After(after);
  }
}
