package io.kringle.pubsub.protocol.admin;

import io.kringle.Retention;
import io.kringle.TopicPage;
import io.kringle.TopicStatus;
import io.kringle.common.Result;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.IndexPage;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.protocol.durable.DurableState;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.group.CommittedOffset;
import io.kringle.pubsub.protocol.support.MessageChunks;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Ledgers.Summary;
import io.kringle.ring.Id;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Assembles the status of topics from their stored messages and the index of their consumers. */
public final class TopicInspector {
  private final TopicsContext context;
  private final TopicIndex index;

  TopicInspector(TopicsContext context, TopicIndex index) {
    this.context = context;
    this.index = index;
  }

  /** Describes the existing topics among one page of names. */
  public void list(String prefix, String after, Consumer<Result<TopicPage>> done) {
    index.topics(prefix, after, read -> read.proceed(done, names -> list(names, done)));
  }

  private void list(IndexPage names, Consumer<Result<TopicPage>> done) {
    List<String> order = names.entries().stream().map(IndexEntry::topic).toList();
    Comparator<TopicStatus> asInIndex = Comparator.comparing(topic -> order.indexOf(topic.name()));
    Optional<String> next = Optional.of(names.next()).filter(name -> !name.isEmpty());
    FanOut.<String, Optional<TopicStatus>>run(
        order,
        this::describe,
        all -> done.accept(all.map(found -> new TopicPage(present(found, asInIndex), next))));
  }

  private static <T> List<T> present(List<Optional<T>> found, Comparator<T> order) {
    return found.stream().flatMap(Optional::stream).sorted(order).toList();
  }

  /** Describes a topic; empty if it does not exist. */
  public void describe(String topic, Consumer<Result<Optional<TopicStatus>>> done) {
    summary(
        Id.ofKey(topic),
        done,
        messages ->
            summary(
                MessageChunks.ledger(topic),
                done,
                chunks ->
                    index.consumers(
                        topic,
                        "",
                        read ->
                            read.proceed(
                                done,
                                consumers ->
                                    describe(topic, messages, chunks.bytes(), consumers, done)))));
  }

  private void describe(
      String topic,
      Summary messages,
      long chunkBytes,
      IndexPage consumers,
      Consumer<Result<Optional<TopicStatus>>> done) {
    durables(
        consumers,
        messages,
        done,
        durables ->
            groups(
                consumers,
                messages,
                done,
                groups -> {
                  TopicStatus status =
                      new TopicStatus(
                          topic,
                          messages.retention(),
                          messages.first(),
                          messages.last(),
                          messages.first() > messages.last() ? 0 : messages.bytes() + chunkBytes,
                          messages.audience(),
                          durables,
                          groups,
                          !consumers.next().isEmpty());
                  done.accept(Result.ok(Optional.of(status).filter(TopicInspector::exists)));
                }));
  }

  private static boolean exists(TopicStatus topic) {
    return topic.messages() > 0
        || topic.subscribers() > 0
        || topic.partial()
        || !topic.durables().isEmpty()
        || !topic.groups().isEmpty()
        || !topic.retention().equals(Retention.DEFAULT);
  }

  /** Continues with the summary of a ledger, or fails {@code done}. */
  <T> void summary(Id ledger, Consumer<Result<T>> done, Consumer<Summary> next) {
    context.ledgers().describe(ledger, context.ledgerTimeout(), read -> read.proceed(done, next));
  }

  static List<IndexEntry> ofKind(Kind kind, IndexPage page) {
    return page.entries().stream().filter(entry -> entry.kind() == kind).toList();
  }

  private <T> void durables(
      IndexPage consumers,
      Summary messages,
      Consumer<Result<T>> done,
      Consumer<List<TopicStatus.Durable>> next) {
    FanOut.<IndexEntry, Optional<TopicStatus.Durable>>run(
        ofKind(Kind.DURABLE, consumers),
        (entry, one) ->
            context.read(
                DurableSubscriptions.ledger(entry.topic(), entry.name()),
                0,
                read -> one.accept(read.map(page -> durable(entry.name(), page, messages)))),
        all ->
            all.proceed(
                done,
                found ->
                    next.accept(present(found, Comparator.comparing(TopicStatus.Durable::name)))));
  }

  private static Optional<TopicStatus.Durable> durable(
      String name, Ledgers.Page page, Summary messages) {
    DurableState state = DurableState.of(page);
    return state
        .offset()
        .map(offset -> Math.min(offset, messages.epochs().lastKeptOf(state.epoch())))
        .map(offset -> new TopicStatus.Durable(name, offset, retainedAfter(offset, messages)));
  }

  private static long retainedAfter(long offset, Summary messages) {
    return Math.max(0, messages.last() - Math.max(offset, messages.first() - 1));
  }

  private <T> void groups(
      IndexPage consumers,
      Summary messages,
      Consumer<Result<T>> done,
      Consumer<List<TopicStatus.Group>> next) {
    FanOut.<IndexEntry, Optional<TopicStatus.Group>>run(
        ofKind(Kind.GROUP, consumers),
        (entry, one) -> group(new GroupName(entry.topic(), entry.name()), messages, one),
        all ->
            all.proceed(
                done,
                found ->
                    next.accept(present(found, Comparator.comparing(TopicStatus.Group::name)))));
  }

  /** Describes a group; empty if it has no committed offset. */
  void group(GroupName name, Summary messages, Consumer<Result<Optional<TopicStatus.Group>>> done) {
    context.read(
        name.ledger(),
        0,
        read ->
            read.proceed(
                done,
                page ->
                    index.countMembers(
                        name,
                        counted ->
                            done.accept(
                                counted.map(
                                    members ->
                                        latestOffset(page)
                                            .map(offset -> offset.in(messages.epochs()))
                                            .map(
                                                offset ->
                                                    new TopicStatus.Group(
                                                        name.group(),
                                                        offset.low(),
                                                        lag(offset, messages),
                                                        members)))))));
  }

  /** A group's ledger retains so few offsets that they fit into one page. */
  static Optional<CommittedOffset> latestOffset(Ledgers.Page page) {
    return page.items().stream()
        .reduce((older, newer) -> newer)
        .flatMap(item -> CommittedOffset.of(item.payload()));
  }

  private static long lag(CommittedOffset offset, Summary messages) {
    long acknowledged =
        offset.done().stream()
            .filter(each -> each >= messages.first() && each <= messages.last())
            .count();
    long retried =
        offset.aside().keySet().stream()
            .filter(each -> each >= messages.first() && each <= offset.low())
            .count();
    return Math.max(0, retainedAfter(offset.low(), messages) - acknowledged) + retried;
  }
}
