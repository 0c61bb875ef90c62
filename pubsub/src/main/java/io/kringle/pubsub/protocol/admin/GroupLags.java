package io.kringle.pubsub.protocol.admin;

import io.kringle.common.Async;
import io.kringle.common.Result;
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

/**
 * Measures the lag of consumer groups for the metrics. The node that leads the index of consumers
 * does so for the whole ring, so a group without members is included, and each group has one
 * series. It measures only while metrics are requested, and serves the previous measurement
 * meanwhile.
 */
public final class GroupLags {
  /** The number of series: the groups with the largest lag. */
  private static final int MAX_REPORTED = 100;

  private static final int MAX_INDEX_PAGES = 20;
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);

  private final TopicsContext context;
  private final TopicIndex index;
  private final TopicInspector inspector;
  private List<GroupLag> latest = List.of();
  private boolean isMeasuring;

  /** The number of retained messages that a group has not acknowledged. */
  public record GroupLag(GroupName name, long messages) {}

  GroupLags(TopicsContext context, TopicIndex index, TopicInspector inspector) {
    this.context = context;
    this.index = index;
    this.inspector = inspector;
  }

  /** Returns the latest measurement, and starts the next one if it is due. */
  public List<GroupLag> poll() {
    if (!index.leadsConsumers()) {
      latest = List.of();
    } else if (!isMeasuring) {
      isMeasuring = true;
      groups("", MAX_INDEX_PAGES, new ArrayList<>())
          .then(groups -> TopicInspector.findAll(groups, this::measure))
          .start(this::finish);
    }
    return latest;
  }

  private Async<List<IndexEntry>> groups(String after, int pages, List<IndexEntry> found) {
    return index
        .allConsumers(after)
        .then(
            page -> {
              found.addAll(TopicInspector.ofKind(Kind.GROUP, page));
              boolean isLast = page.next().isEmpty() || pages == 1;
              return isLast ? Async.of(found) : groups(page.next(), pages - 1, found);
            });
  }

  /** A group that cannot be measured is left out, so that it does not hide the others. */
  private Async<Optional<GroupLag>> measure(IndexEntry entry) {
    GroupName name = new GroupName(entry.topic(), entry.name());
    Async<Optional<GroupLag>> lag =
        inspector
            .summary(LedgerName.of(name.topic()))
            .then(messages -> inspector.group(entry, messages))
            .map(group -> group.map(found -> new GroupLag(name, found.lag())));
    return done ->
        lag.start(result -> done.accept(result.isOk() ? result : Result.ok(Optional.empty())));
  }

  private void finish(Result<List<GroupLag>> result) {
    List<GroupLag> all = result.fold(found -> found, failure -> List.of());
    latest =
        all.stream()
            .sorted(Comparator.comparingLong(GroupLag::messages).reversed())
            .limit(MAX_REPORTED)
            .toList();
    context.after(MIN_INTERVAL, () -> isMeasuring = false);
  }
}
