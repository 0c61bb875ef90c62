package io.kringle.cli.topics;

import io.kringle.DurationText;
import io.kringle.Retention;
import io.kringle.TopicStatus;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.LongStream;

/** Formats the status of topics for a terminal. */
final class TopicFormatter {
  private TopicFormatter() {}

  static String list(List<TopicStatus> topics) {
    TextTable table =
        new TextTable("TOPIC", "MESSAGES", "SIZE", "SUBSCRIBERS", "DURABLES", "GROUPS", "MAX LAG");
    for (TopicStatus topic : topics) {
      LongStream lags =
          LongStream.concat(
              topic.durables().stream().mapToLong(TopicStatus.Durable::lag),
              topic.groups().stream().mapToLong(TopicStatus.Group::lag));
      table.add(
          topic.name(),
          topic.messages(),
          TextTable.size(topic.bytes()),
          topic.subscribers(),
          topic.durables().size(),
          topic.groups().size(),
          lags.max().orElse(0));
    }
    return table.toString();
  }

  static String describe(TopicStatus topic) {
    String range =
        topic.messages() == 0
            ? "the next is number " + topic.firstSequence()
            : "numbers " + topic.firstSequence() + " to " + topic.lastSequence();
    String summary =
        String.join(
            "\n",
            "topic: " + TerminalEscapes.text(topic.name()),
            "messages: " + topic.messages() + ", " + TextTable.size(topic.bytes()) + ", " + range,
            retention(topic.retention()),
            "subscribers: " + topic.subscribers());
    if (topic.durables().isEmpty() && topic.groups().isEmpty()) {
      return summary;
    }
    TextTable table = new TextTable("CONSUMER", "KIND", "OFFSET", "LAG", "MEMBERS", "DEAD LETTERS");
    for (TopicStatus.Durable each : topic.durables()) {
      table.add(
          each.name(), kind("durable", each.keyPrefix()), each.offset(), each.lag(), "-", "-");
    }
    for (TopicStatus.Group each : topic.groups()) {
      table.add(
          each.name(),
          kind("group", each.keyPrefix()),
          each.offset(),
          each.lag(),
          each.members(),
          each.deadLetters());
    }
    StringBuilder text = new StringBuilder(summary).append("\n\n").append(table);
    text.append(topic.partial() ? "\nfurther consumers are not shown" : "");
    topic
        .durables()
        .forEach(each -> each.stuck().ifPresent(at -> text.append(stuck(each.name(), at))));
    topic
        .groups()
        .forEach(each -> each.stuck().ifPresent(at -> text.append(stuck(each.name(), at))));
    return text.toString();
  }

  private static String kind(String kind, Optional<String> keyPrefix) {
    return kind + keyPrefix.map(prefix -> " for " + prefix + "*").orElse("");
  }

  private static String stuck(String consumer, TopicStatus.Stuck message) {
    return "\n"
        + TerminalEscapes.field("stuck", consumer + ", on message " + message.sequence())
        + TerminalEscapes.field("key", message.orderingKey().orElse(""))
        + TerminalEscapes.field("failed attempts", Integer.toString(message.attempts()))
        + TerminalEscapes.field("last error", message.error());
  }

  static String retention(Retention limits) {
    StringJoiner set = new StringJoiner(", ").setEmptyValue("unlimited");
    if (limits.items() < Retention.UNLIMITED_ITEMS) {
      set.add(limits.items() + " messages");
    }
    if (limits.bytes() < Retention.UNLIMITED_BYTES) {
      set.add(limits.bytes() + " bytes");
    }
    if (limits.age().compareTo(Retention.MAX_AGE) < 0) {
      set.add(DurationText.of(limits.age()));
    }
    return "retention: %s\nbacklog: up to %s, then %s"
        .formatted(
            set,
            TextTable.size(limits.backlogBytes()),
            limits.whenFull() == Retention.WhenFull.REJECT
                ? "publishes fail"
                : "the oldest messages are dropped");
  }
}
