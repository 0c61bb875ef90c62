package io.kringle.pubsub.protocol.admin;

import io.kringle.Finding;
import io.kringle.Names;
import io.kringle.Retention;
import io.kringle.node.spi.HealthReport;
import io.kringle.pubsub.messages.HoldNames;
import io.kringle.replication.Ledgers.Backlog;
import java.time.Duration;
import java.util.List;

/** Describes the backlogs that approach their quota, and the consumers that seem abandoned. */
final class BacklogFindings {
  private BacklogFindings() {}

  static void report(List<Backlog> backlogs, HealthReport report) {
    report.actions(
        Finding.TOPIC_BACKLOG,
        backlogs.stream()
            // Old dead letters have a finding of their own.
            .filter(backlog -> backlog.isLarge() || !isOfDeadLetters(backlog))
            .map(BacklogFindings::describe)
            .toList(),
        "topic list");
  }

  private static boolean isOfDeadLetters(Backlog backlog) {
    return backlog.holder().equals(HoldNames.DEAD_LETTERS);
  }

  private static String describe(Backlog backlog) {
    Retention limits = backlog.retention();
    String state =
        "topic %s keeps %d messages for %s, which is %d %% of the quota at which %s"
            .formatted(
                Names.abbreviate(backlog.ledger()),
                backlog.items(),
                Names.abbreviate(backlog.holder()),
                Math.round(100 * backlog.usage(0)),
                limits.whenFull() == Retention.WhenFull.REJECT
                    ? "publishes fail"
                    : "the oldest are dropped");
    if (isOfDeadLetters(backlog)) {
      return state + ": handle them, then delete the topic";
    }
    String age =
        backlog.isAbandoned()
            ? "; that consumer is %d hours behind"
                .formatted(Duration.ofMillis(backlog.ageMillis()).toHours())
            : "";
    return state + age + ": let it catch up, or delete it with 'topic forget'";
  }
}
