package io.kringle.pubsub.protocol.admin;

import io.kringle.Names;
import io.kringle.Retention;
import io.kringle.Seek;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.ConsumerMessage.ConsumerDeleted;
import io.kringle.pubsub.messages.ConsumerMessage.DeleteConsumer;
import io.kringle.pubsub.messages.HoldNames;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.Summary;
import java.util.Optional;

/**
 * Deletes topics, and gives access to the components that list and inspect them. Called within
 * steps of the node; each callback runs once, in a later step.
 *
 * <p>A consumer leaves the index only after its offset is deleted, so a deletion that fails can be
 * repeated.
 */
public final class TopicAdmin {
  private final TopicsContext context;
  private final TopicIndex index;
  private final TopicInspector inspector;
  private final GroupMonitor groups;
  private final Republisher republisher;

  /** Starts to serve the index. */
  public TopicAdmin(TopicsContext context, TopicOperations topics) {
    this.context = context;

    index = new TopicIndex(context);
    inspector = new TopicInspector(context, index);
    groups = new GroupMonitor(context, index, inspector);
    republisher = new Republisher(context, topics, index);
    republisher.serve();
    if (!context.self().isClient()) {
      groups.start();
    }
  }

  public TopicIndex index() {
    return index;
  }

  public TopicInspector inspector() {
    return inspector;
  }

  public Republisher republisher() {
    return republisher;
  }

  public GroupMonitor groups() {
    return groups;
  }

  /** Reports the backlogs of the topics that this node leads, and the dead letters. */
  public void health(HealthReport report) {
    groups.health(report);
    if (!context.self().isClient()) {
      BacklogFindings.report(context.ledgers().notableBacklogs(), report);
    }
  }

  /** Deletes a topic as {@link io.kringle.KringleTopics#delete} specifies. */
  public Async<Boolean> delete(String topic) {
    LedgerName ledger = LedgerName.of(topic);
    Async<Boolean> deletion =
        context
            .describe(ledger)
            .then(summary ->
                trim(ledger, summary, summary.last() + 1)
                    .then(cleared -> context.chunks().chunkLedger(topic).clear())
                    .then(cleared -> deleteConsumers(topic, ""))
                    .then(deleted ->
                        furthestBehind(topic, summary)
                            .map(entry -> deleteConsumer(entry, true).map(any -> true))
                            .orElse(Async.of(true))));
    return inspector.describe(topic).then(status -> deletion.map(deleted -> status.isPresent()));
  }

  /** After a restore, this consumer may have neither an offset nor an entry in the index. */
  private static Optional<IndexEntry> furthestBehind(String topic, Summary summary) {
    return summary.backlog().flatMap(backlog -> HoldNames.consumer(topic, backlog.holder()));
  }

  /** Removes the items before a number, and resets the retention. */
  private Async<Boolean> trim(LedgerName ledger, Summary summary, long before) {
    if (summary.firstStored() >= before && summary.retention().equals(Retention.DEFAULT)) {
      return Async.of(true);
    }
    Async<Retention> step =
        done ->
            context
                .ledgers()
                .trim(ledger, before, Retention.DEFAULT, context.ledgerTimeout(), done);
    return step.then(retention -> context.describe(ledger))
        .then(rest -> trim(ledger, rest, before));
  }

  private Async<Boolean> deleteConsumers(String topic, String after) {
    return index
        .consumers(topic, after)
        .then(page ->
            Async.all(
                    page.entries(),
                    TopicInspector.CONCURRENCY,
                    entry -> deleteConsumer(entry, false))
                .map(deleted -> page.next()))
        .then(next -> next.isEmpty() ? Async.of(true) : deleteConsumers(topic, next));
  }

  /** Moves a consumer as {@link io.kringle.KringleTopics#seek} specifies. */
  public Async<Optional<Seek.Result>> seek(IndexEntry consumer, Seek seek) {
    return new ConsumerSeek(context, consumer, seek).run();
  }

  /** Deletes a durable subscription, or a group without members; reports whether it existed. */
  public Async<Boolean> deleteConsumer(IndexEntry entry) {
    String reason = "group %s has members; stop them, and delete it then";
    return context
        .describe(LedgerName.of(entry.topic()))
        .then(summary ->
            deleteConsumer(
                entry, furthestBehind(entry.topic(), summary).equals(Optional.of(entry))))
        .then(result ->
            result.isKept()
                ? done ->
                    done.accept(
                        Result.failed(
                            Failure.Kind.REFUSED, reason.formatted(Names.abbreviate(entry.name()))))
                : Async.of(result.existed()));
  }

  private Async<ConsumerDeleted> deleteConsumer(IndexEntry entry, boolean hasBacklog) {
    return context
        .call(entry, new DeleteConsumer(entry, hasBacklog))
        .then(result ->
            result.isKept() ? Async.of(result) : index.remove(entry).map(removed -> result));
  }
}
