package io.kringle.http;

import io.kringle.AnycastOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The options in the query of an anycast: {@code order=near|random|round-robin}, {@code
 * timeout=2s}, {@code idempotent}, {@code acceptors=3}.
 *
 * @param acceptors how many subscribers are to take the message; empty: one, and the answer is its
 *     reply
 */
record AnycastRequest(AnycastOptions options, OptionalInt acceptors) {

  /**
   * Reads the query.
   *
   * @param usualTimeout if the query has none
   * @param longest the longest timeout that a client may ask for
   */
  static AnycastRequest of(Parameters query, Duration usualTimeout, Duration longest) {
    AnycastOptions options =
        new AnycastOptions(
            order(query.text("order").orElse("near")),
            query.time("timeout").map(time -> inRange(time, longest)).orElse(usualTimeout),
            query.flag("idempotent"));
    Optional<Integer> acceptors = query.count("acceptors");
    return new AnycastRequest(
        options, acceptors.isPresent() ? OptionalInt.of(acceptors.get()) : OptionalInt.empty());
  }

  private static AnycastOptions.Order order(String text) {
    return switch (text) {
      case "near" -> AnycastOptions.Order.NEAR_AND_IDLE;
      case "random" -> AnycastOptions.Order.RANDOM;
      case "round-robin" -> AnycastOptions.Order.ROUND_ROBIN;
      default ->
          throw new Problem.Refusal(
              400, "order is near, random or round-robin, not '" + text + "'");
    };
  }

  private static Duration inRange(Duration timeout, Duration longest) {
    if (timeout.isZero() || timeout.compareTo(longest) > 0) {
      throw new Problem.Refusal(
          400,
          "timeout is positive and at most "
              + longest.toMillis()
              + "ms; kringle.http-gateway.anycast-timeout raises the limit");
    }
    return timeout;
  }
}
