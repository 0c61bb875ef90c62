package io.kringle.cli.topics;

import io.kringle.DurationText;
import io.kringle.Retention;
import io.kringle.TopicStatus;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import java.util.List;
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
      table.add(each.name(), "durable", each.offset(), each.lag(), "-", "-");
    }
    for (TopicStatus.Group each : topic.groups()) {
      table.add(
          each.name(), "group", each.offset(), each.lag(), each.members(), each.deadLetters());
    }
    return summary + "\n\n" + table + (topic.partial() ? "\nfurther consumers are not shown" : "");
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
