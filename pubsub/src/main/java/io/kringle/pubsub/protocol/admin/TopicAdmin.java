package io.kringle.pubsub.protocol.admin;

import io.kringle.Retention;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.protocol.group.CommittedOffset;
import io.kringle.pubsub.protocol.support.MessageChunks;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Ledgers.Summary;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Id;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Deletes topics, and gives access to the components that list and inspect them. Called within
 * steps of the node; each callback runs once, in a later step.
 *
 * <p>A consumer leaves the index only after its offset is deleted, so a deletion that fails can be
 * repeated.
 */
public final class TopicAdmin {
  private final TopicsContext context;
  private final TopicOperations topics;
  private final TopicIndex index;
  private final TopicInspector inspector;
  private final GroupLags lags;

  /** Starts to serve the index; {@code members} counts the members of a group that is led here. */
  public TopicAdmin(
      TopicsContext context,
      TopicOperations topics,
      ServiceHost services,
      ToIntFunction<GroupName> members) {
    this.context = context;
    this.topics = topics;
    index = new TopicIndex(context, services, members);
    inspector = new TopicInspector(context, index);
    lags = new GroupLags(context, index, inspector);
  }

  public TopicIndex index() {
    return index;
  }

  public TopicInspector inspector() {
    return inspector;
  }

  public GroupLags lags() {
    return lags;
  }

  /** Deletes a topic as {@link io.kringle.KringleTopics#delete} specifies. */
  public void delete(String topic, Consumer<Result<Boolean>> done) {
    inspector.describe(
        topic,
        described ->
            described.proceed(
                done,
                status ->
                    clear(
                        Id.ofKey(topic),
                        done,
                        () ->
                            clear(
                                MessageChunks.ledger(topic),
                                done,
                                () ->
                                    deleteConsumers(
                                        topic,
                                        "",
                                        deleted ->
                                            done.accept(
                                                deleted.map(all -> status.isPresent())))))));
  }

  /** Removes the items that a ledger has now, and resets its retention. */
  private void clear(Id ledger, Consumer<Result<Boolean>> done, Runnable next) {
    inspector.summary(
        ledger, done, summary -> trim(ledger, summary, summary.last() + 1, done, next));
  }

  private void trim(
      Id ledger, Summary summary, long before, Consumer<Result<Boolean>> done, Runnable next) {
    if (summary.firstStored() >= before && summary.retention().equals(Retention.DEFAULT)) {
      next.run();
      return;
    }
    context
        .ledgers()
        .trim(
            ledger,
            before,
            Retention.DEFAULT,
            context.ledgerTimeout(),
            trimmed ->
                trimmed.proceed(
                    done,
                    retention ->
                        inspector.summary(
                            ledger, done, rest -> trim(ledger, rest, before, done, next))));
  }

  private void deleteConsumers(String topic, String after, Consumer<Result<Boolean>> done) {
    index.consumers(
        topic,
        after,
        read ->
            read.proceed(
                done,
                page ->
                    FanOut.<IndexEntry, Boolean>run(
                        page.entries(),
                        this::deleteConsumer,
                        all -> {
                          if (all.isOk() && !page.next().isEmpty()) {
                            deleteConsumers(topic, page.next(), done);
                          } else {
                            done.accept(all.map(deleted -> true));
                          }
                        })));
  }

  /** Deletes a durable subscription, or a group without members; reports whether it existed. */
  public void deleteConsumer(IndexEntry entry, Consumer<Result<Boolean>> done) {
    Consumer<Result<Boolean>> unregister =
        deleted ->
            deleted.proceed(
                done,
                existed -> index.remove(entry, removed -> done.accept(removed.map(ok -> existed))));
    if (entry.kind() == Kind.DURABLE) {
      topics.deleteSubscription(entry.topic(), entry.name(), unregister);
      return;
    }
    GroupName group = new GroupName(entry.topic(), entry.name());
    // The offset is read first: a member that joins after the count commits a newer one.
    context.read(
        group.ledger(),
        0,
        read ->
            read.proceed(
                done,
                page ->
                    index.countMembers(
                        group,
                        counted ->
                            counted.proceed(
                                done,
                                members -> {
                                  if (members > 0) {
                                    done.accept(Result.ok(true));
                                  } else {
                                    deleteOffset(group, page, unregister);
                                  }
                                }))));
  }

  private void deleteOffset(GroupName group, Ledgers.Page page, Consumer<Result<Boolean>> done) {
    if (TopicInspector.latestOffset(page).isEmpty()) {
      done.accept(Result.ok(false));
      return;
    }
    context
        .ledgers()
        .appendAt(
            group.ledger(),
            page.last() + 1,
            CommittedOffset.DELETED,
            context.ledgerTimeout(),
            appended ->
                done.accept(
                    appended.fold(
                        item -> Result.ok(true),
                        failure ->
                            Result.failed(
                                Failure.Kind.UNAVAILABLE,
                                "consumer group '"
                                    + group.group()
                                    + "' may still exist; stop its consumers, then repeat the"
                                    + " deletion ("
                                    + failure.message()
                                    + ")"))));
  }
}
