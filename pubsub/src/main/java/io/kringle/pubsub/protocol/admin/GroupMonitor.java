package io.kringle.pubsub.protocol.admin;

import io.kringle.Finding;
import io.kringle.Names;
import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Measures the lag and the dead letters of consumer groups, for metrics and health. The node that
 * leads the index of consumers does so for the whole ring, so a group without members is included,
 * and each group has one series. It measures while metrics are requested, after a group was
 * registered or has added a dead letter, and while there are dead letters. An idle ring thus stays
 * silent.
 */
public final class GroupMonitor {
  /** The number of series: the groups with the largest values. */
  private static final int MAX_REPORTED = 100;

  private static final int MAX_INDEX_PAGES = 20;
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);

  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Lengthens the interval of a ring with many groups. */
  private static final Duration INTERVAL_PER_GROUP = Duration.ofMillis(200);

  private final TopicsContext context;
  private final TopicIndex index;
  private final TopicInspector inspector;
  private final HoldRepair holds;
  private List<Measured> latest = List.of();
  private boolean isMeasuring;

  /** The revision at the start of the latest measurement; empty if a part of it has failed. */
  private Optional<TopicIndex.Revision> measured = Optional.empty();

  private record Measured(GroupName name, long lag, long deadLetters) {}

  GroupMonitor(TopicsContext context, TopicIndex index, TopicInspector inspector) {
    this.context = context;
    this.index = index;
    this.inspector = inspector;
    this.holds = new HoldRepair(context, index);
  }

  /** Starts to check periodically whether a measurement or a {@link HoldRepair} is due. */
  void start() {
    Duration interval = INTERVAL.plus(INTERVAL_PER_GROUP.multipliedBy(latest.size()));
    context.after(
        interval,
        () -> {
          holds.poll();
          if (isDue()) {
            poll();
          }
          start();
        });
  }

  /** Adds the latest measurement, and starts the next one if it is due. */
  public void metrics(MetricsSnapshot metrics) {
    poll();
    series(metrics, "topics.group.lag", Measured::lag);
    series(metrics, "topics.group.dead.letters", Measured::deadLetters);
  }

  private void series(MetricsSnapshot metrics, String name, ToLongFunction<Measured> value) {
    latest.stream()
        .sorted(Comparator.comparingLong(value).reversed())
        .limit(MAX_REPORTED)
        .forEach(group ->
            metrics.series(
                name,
                value.applyAsLong(group),
                "topic",
                group.name().topic(),
                "group",
                group.name().group()));
  }

  /** Reports the groups that had dead letters at the latest measurement. */
  public void health(HealthReport report) {
    String form =
        "group %s of topic %s has %d dead letter%s: see 'topic dead-letters', then delete the topic"
            + " %s";
    report.actions(
        Finding.DEAD_LETTERS,
        latest.stream()
            .filter(group -> group.deadLetters() > 0)
            .map(group ->
                form.formatted(
                    Names.abbreviate(group.name().group()),
                    Names.abbreviate(group.name().topic()),
                    group.deadLetters(),
                    group.deadLetters() == 1 ? "" : "s",
                    Names.abbreviate(group.name().deadLetters())))
            .toList(),
        "topic list --prefix dead-letters/");
  }

  private boolean isDue() {
    return latest.stream().anyMatch(group -> group.deadLetters() > 0)
        || (index.isRevisionLoaded() && !index.revision().equals(measured));
  }

  private void poll() {
    if (!index.isRevisionLoaded()) {
      return;
    }

    Optional<TopicIndex.Revision> revision = index.revision();
    if (revision.isEmpty()) {
      latest = List.of();
      measured = revision;
    } else if (!isMeasuring) {
      isMeasuring = true;
      measured = revision;
      groups("", MAX_INDEX_PAGES, new ArrayList<>())
          .then(groups -> TopicInspector.findAll(groups, this::measure))
          .start(this::finish);
    }
  }

  private Async<List<IndexEntry>> groups(String after, int pages, List<IndexEntry> found) {
    return index
        .allConsumers(after)
        .then(page -> {
          found.addAll(TopicInspector.ofKind(Kind.GROUP, page));
          boolean isLast = page.next().isEmpty() || pages == 1;
          return isLast ? Async.of(found) : groups(page.next(), pages - 1, found);
        });
  }

  /** A group that cannot be measured is left out, so that it does not hide the others. */
  private Async<Optional<Measured>> measure(IndexEntry entry) {
    GroupName name = new GroupName(entry.topic(), entry.name());
    Async<Optional<Measured>> lag =
        context
            .describe(LedgerName.of(name.topic()))
            .then(messages -> inspector.group(entry, messages))
            .map(group -> group.map(found -> new Measured(name, found.lag(), found.deadLetters())));
    return done -> lag.start(result -> done.accept(Result.ok(orElse(result, Optional.empty()))));
  }

  /** Returns the value of a result. A failure makes the measurement due again. */
  private <T> T orElse(Result<T> result, T fallback) {
    if (!result.isOk()) {
      measured = Optional.empty();
    }
    return result.fold(value -> value, failure -> fallback);
  }

  private void finish(Result<List<Measured>> result) {
    latest = orElse(result, List.of());
    context.after(MIN_INTERVAL, () -> isMeasuring = false);
  }
}
