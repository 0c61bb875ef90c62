package io.kringle.sim.fleet;

import io.kringle.Headers;

/**
 * Gives most messages of a simulation headers that follow from its content, so that any receiver
 * can check them.
 */
public final class DerivedHeaders {
  /** So few that the messages of a key meet. Nearly half of all messages have one. */
  private static final int ORDERING_KEYS = 3;

  private DerivedHeaders() {}

  public static Headers of(String content) {
    Headers headers = content.hashCode() % 2 == 0 ? Headers.of("of", content) : Headers.NONE;
    int key = Math.floorMod(content.hashCode(), 2 * ORDERING_KEYS + 1);
    return key < ORDERING_KEYS ? headers.with(Headers.ORDERING_KEY, "key " + key) : headers;
  }

  /** Returns whether the message with this content passes a filter. */
  public static boolean matches(String content, String keyPrefix) {
    return of(content).get(Headers.ORDERING_KEY).orElse("").startsWith(keyPrefix);
  }

  /** Fails the run unless a message has arrived with the headers of its content. */
  public static void check(RingContext context, String content, Headers received) {
    if (!received.equals(of(content))) {
      context.fail(
          "'%s' was sent with the headers %s, but arrived with %s"
              .formatted(content, of(content), received));
    }
  }
}
