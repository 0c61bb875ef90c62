package io.kringle.http;

import io.kringle.GroupOptions;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.spi.GatewaySettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The options in the query of a subscription.
 *
 * @param subscribe the options of a subscriber without a group
 * @param group the group that the stream joins, if any
 * @param join the options of a member of that group
 * @param takesAnycasts whether the stream accepts anycasts
 * @param isAcknowledged whether the client acknowledges messages
 */
record SubscriptionQuery(
    SubscribeOptions subscribe,
    Optional<String> group,
    GroupOptions join,
    boolean takesAnycasts,
    boolean isAcknowledged) {
  /** Reads the query, and {@code Last-Event-ID}. */
  static SubscriptionQuery of(Request request, GatewaySettings config) {
    Parameters query = request.query();
    Optional<String> group = query.text("group");
    Optional<String> durable = query.text("durable");
    boolean isAcknowledged = query.flag("acknowledge");
    if (group.isPresent() && durable.isPresent()) {
      throw new Problem.Refusal(
          400, "name a group or a durable subscription, not both; each keeps its place");
    }
    if (isAcknowledged && group.isEmpty() && durable.isEmpty()) {
      throw new Problem.Refusal(
          400, "acknowledge needs a place to move: name a durable subscription or a group");
    }
    for (String ofGroup : List.of("ack-timeout", "max-attempts", "retry-delay")) {
      if (query.text(ofGroup).isPresent() && group.isEmpty()) {
        throw new Problem.Refusal(
            400, ofGroup + " is for members of a group, and the query names none");
      }
    }
    // A client that acknowledges may have received messages without handling them. So the place of
    // the subscription counts, and Last-Event-ID does not.
    Start start = isAcknowledged ? from(query) : start(request);
    try {
      SubscribeOptions defaults = SubscribeOptions.DEFAULT.from(start);
      return new SubscriptionQuery(
          durable.map(defaults::durable).orElse(defaults),
          group,
          join(query, start, config),
          query.text("accept").map(SubscriptionQuery::isAnycast).orElse(false),
          isAcknowledged);
    } catch (IllegalArgumentException outOfRange) {
      throw new Problem.Refusal(400, String.valueOf(outOfRange.getMessage()));
    }
  }

  private static boolean isAnycast(String accepted) {
    if (!accepted.equals("anycast")) {
      throw new Problem.Refusal(400, "accept is anycast, not '" + accepted + "'");
    }
    return true;
  }

  private static GroupOptions join(Parameters query, Start start, GatewaySettings config) {
    GroupOptions defaults = GroupOptions.DEFAULT;
    GroupOptions here =
        defaults.from(start).concurrency(Math.min(defaults.concurrency(), config.eventBuffer()));
    Optional<Duration> within =
        query.time("ack-timeout", GroupOptions.MIN_ACK_TIMEOUT, GroupOptions.MAX_ACK_TIMEOUT);
    Optional<Duration> pause =
        query.time("retry-delay", GroupOptions.MIN_RETRY_DELAY, GroupOptions.MAX_RETRY_DELAY);
    return here.ackTimeout(within.orElse(defaults.ackTimeout()))
        .retryDelay(pause.orElse(defaults.retryDelay()))
        .maxAttempts(query.count("max-attempts").orElse(defaults.maxAttempts()));
  }

  private static Start start(Request request) {
    Optional<String> last = request.header("Last-Event-ID");
    return last.map(id -> (Start) new Start.Resume(number(id, "Last-Event-ID", 0)))
        .orElseGet(() -> from(request.query()));
  }

  private static Start from(Parameters query) {
    String text = query.text("from").orElse("now");
    return switch (text) {
      case "now" -> new Start.Now();
      case "oldest" -> new Start.Oldest();
      default -> new Start.After(number(text, "from", 1) - 1);
    };
  }

  /** Parses the number of a message; a refusal, 400, names the parameter or header it is from. */
  static long number(String text, String from, long min) {
    if (text.matches("[0-9]{1,18}") && Long.parseLong(text) >= min) {
      return Long.parseLong(text);
    }
    throw new Problem.Refusal(400, from + " is the number of a message, not '" + text + "'");
  }
}
