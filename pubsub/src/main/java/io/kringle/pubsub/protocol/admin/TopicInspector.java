package io.kringle.pubsub.protocol.admin;

import io.kringle.Retention;
import io.kringle.TopicPage;
import io.kringle.TopicStatus;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.ConsumerState;
import io.kringle.pubsub.messages.ConsumerMessage.ReadConsumer;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.IndexPage;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.Summary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Assembles the status of topics from their stored messages and the index of their consumers. */
public final class TopicInspector {
  /** The number of topics or consumers that one request works on at a time. */
  static final int CONCURRENCY = 8;

  private final TopicsContext context;
  private final TopicIndex index;

  private record Progress(ConsumerState state, long offset, long lag, Optional<String> keyPrefix) {}

  TopicInspector(TopicsContext context, TopicIndex index) {
    this.context = context;
    this.index = index;
  }

  /** Describes the existing topics among one page of visible names. */
  public Async<TopicPage> list(String prefix, String after, Predicate<String> isVisible) {
    return names(prefix, after, isVisible, List.of()).then(this::list);
  }

  /**
   * Reads on until it has more than a page, so that hidden names affect neither page nor cursor.
   */
  private Async<IndexPage> names(
      String prefix, String after, Predicate<String> isVisible, List<IndexEntry> before) {
    return index
        .topics(prefix, after)
        .then(page -> {
          List<IndexEntry> found = new ArrayList<>(before);
          page.entries().stream()
              .filter(entry -> isVisible.test(entry.topic()))
              .forEach(found::add);
          int size = IndexMessage.PAGE_SIZE;
          if (found.size() > size) {
            return Async.of(new IndexPage(found.subList(0, size), found.get(size - 1).topic()));
          }
          return page.next().isEmpty()
              ? Async.of(new IndexPage(found, ""))
              : names(prefix, page.next(), isVisible, found);
        });
  }

  private Async<TopicPage> list(IndexPage names) {
    Optional<String> next = Optional.of(names.next()).filter(name -> !name.isEmpty());
    return findAll(names.entries(), entry -> describe(entry.topic()))
        .map(found -> new TopicPage(found, next));
  }

  /** Looks up each entry, and keeps the results that are present. */
  static <T> Async<List<T>> findAll(
      List<IndexEntry> entries, Function<IndexEntry, Async<Optional<T>>> find) {
    return Async.all(entries, CONCURRENCY, find)
        .map(all -> all.stream().flatMap(Optional::stream).toList());
  }

  /** Describes a topic; empty if it does not exist. */
  public Async<Optional<TopicStatus>> describe(String topic) {
    return context
        .describe(LedgerName.of(topic))
        .then(messages -> index.consumers(topic, "").then(page -> status(topic, messages, page)))
        .map(status -> Optional.of(status).filter(TopicInspector::exists));
  }

  private Async<TopicStatus> status(String topic, Summary messages, IndexPage page) {
    Async<List<TopicStatus.Group>> allGroups =
        findAll(ofKind(Kind.GROUP, page), entry -> group(entry, messages));
    return findAll(ofKind(Kind.DURABLE, page), entry -> durable(entry, messages))
        .then(durables ->
            allGroups.map(groups ->
                new TopicStatus(
                    topic,
                    messages.retention(),
                    messages.first(),
                    messages.last(),
                    messages.bytes(),
                    messages.audience(),
                    sorted(durables, TopicStatus.Durable::name),
                    sorted(groups, TopicStatus.Group::name),
                    !page.next().isEmpty())));
  }

  private static <T> List<T> sorted(List<T> consumers, Function<T, String> name) {
    return consumers.stream().sorted(Comparator.comparing(name)).toList();
  }

  private static boolean exists(TopicStatus topic) {
    return topic.messages() > 0
        || topic.subscribers() > 0
        || topic.partial()
        || !topic.durables().isEmpty()
        || !topic.groups().isEmpty()
        || !topic.retention().equals(Retention.DEFAULT);
  }

  static List<IndexEntry> ofKind(Kind kind, IndexPage page) {
    return page.entries().stream().filter(entry -> entry.kind() == kind).toList();
  }

  private Async<Optional<TopicStatus.Durable>> durable(IndexEntry entry, Summary messages) {
    return consumer(
        entry,
        messages,
        found ->
            new TopicStatus.Durable(
                entry.name(),
                found.offset(),
                found.lag(),
                found.keyPrefix(),
                stuck(found.state())));
  }

  Async<Optional<TopicStatus.Group>> group(IndexEntry entry, Summary messages) {
    return deadLetters(new GroupName(entry.topic(), entry.name()))
        .then(dead ->
            consumer(
                entry,
                messages,
                found ->
                    new TopicStatus.Group(
                        entry.name(),
                        found.offset(),
                        found.lag(),
                        found.state().members(),
                        dead,
                        found.keyPrefix(),
                        stuck(found.state()))));
  }

  private static Optional<TopicStatus.Stuck> stuck(ConsumerState state) {
    return state
        .stuck()
        .map(message ->
            new TopicStatus.Stuck(
                message.sequence(),
                Optional.of(message.key()).filter(key -> !key.isEmpty()),
                message.failures(),
                message.error()));
  }

  /** A token for the topic may not cover a dead-letter topic whose name is a hash. */
  private Async<Long> deadLetters(GroupName group) {
    Async<Long> count =
        context
            .describe(LedgerName.of(group.deadLetters()))
            .map(dead -> dead.last() - dead.first() + 1);
    return done ->
        count.start(result ->
            done.accept(result.hasFailed(Failure.Kind.PERMISSION_DENIED) ? Result.ok(0L) : result));
  }

  /** Describes a consumer; empty if it has no offset. */
  private <T> Async<Optional<T>> consumer(
      IndexEntry entry, Summary messages, Function<Progress, T> status) {
    return context
        .call(entry, new ReadConsumer(entry))
        .then(state ->
            state
                .offset()
                .map(stored -> progress(entry, messages, state, stored.in(messages.epochs())))
                .map(progress -> progress.map(status.andThen(Optional::of)))
                .orElse(Async.of(Optional.empty())));
  }

  private Async<Progress> progress(
      IndexEntry entry, Summary messages, ConsumerState state, CommittedOffset offset) {
    Optional<String> prefix = Optional.of(offset.keyPrefix()).filter(text -> !text.isEmpty());
    return new MessageCounter(context, entry, offset)
        .unacknowledged(messages.first() - 1, messages.last())
        .map(lag -> new Progress(state, offset.passedUpTo(), lag, prefix));
  }
}
