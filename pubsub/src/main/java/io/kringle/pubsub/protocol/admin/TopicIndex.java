package io.kringle.pubsub.protocol.admin;

import io.kringle.Names;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.IndexMessage.CountMembers;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.IndexPage;
import io.kringle.pubsub.messages.IndexMessage.IndexUpdated;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.messages.IndexMessage.MemberCount;
import io.kringle.pubsub.messages.IndexMessage.ReadIndex;
import io.kringle.pubsub.messages.IndexMessage.UpdateIndex;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps a replicated index of the names of all topics and their consumers, so that they can be
 * listed. A topic's ledger knows only the hash of its name.
 *
 * <p>A node registers a name in the background when it uses the name, so no message waits for the
 * index. A topic's name is never removed, like the head of its ledger, which keeps the sequence
 * numbers unique. A node may therefore remember a registration across a deletion, and readers skip
 * the names of topics that no longer exist.
 */
public final class TopicIndex {
  static final CollectionKind KIND = CollectionKind.TOPIC_INDEX;

  /** Keyed by name. */
  static final Id TOPICS = KIND.collection("topics");

  /** Keyed by the hash of the topic, then by kind and the hash of the name. */
  static final Id CONSUMERS = KIND.collection("topic consumers");

  /** Beyond this, the oldest name is forgotten, and registered again at its next use. */
  private static final int MAX_REMEMBERED = 4_096;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final TopicsContext context;
  private final ItemCollections collections;

  /** The topics that are registered, or being registered. */
  private final Set<String> known = BoundedMap.newSet(MAX_REMEMBERED);

  /** The entries that wait for a retry. */
  private final Set<IndexEntry> failed = BoundedMap.newSet(MAX_REMEMBERED);

  TopicIndex(TopicsContext context, ItemCollections collections) {
    this.context = context;
    this.collections = collections;
  }

  static Id collection(IndexEntry entry) {
    return entry.kind() == Kind.TOPIC ? TOPICS : CONSUMERS;
  }

  static String key(IndexEntry entry) {
    return entry.kind() == Kind.TOPIC
        ? entry.topic()
        : Id.ofKey(entry.topic()) + entry.kind().name() + Id.ofKey(entry.name());
  }

  /** Registers a topic in the background. Ignores an invalid name. */
  public void addTopic(String topic) {
    if (!known.contains(topic) && Names.isName(topic)) {
      known.add(topic);
      add(IndexEntry.ofTopic(topic));
    }
  }

  /**
   * Registers a consumer and its topic in the background. Ignores invalid names.
   *
   * @return a callback for the consumer's confirmation, which passes it to {@code done}. It repeats
   *     the registration, which a concurrent deletion may have undone
   */
  public <T> Consumer<Result<T>> addConsumer(
      Kind kind, String topic, String name, Consumer<Result<T>> done) {
    if (!Names.isName(topic) || !Names.isName(name)) {
      return done;
    }
    addTopic(topic);
    if (kind == Kind.GROUP) {
      addTopic(new GroupName(topic, name).deadLetters());
    }
    IndexEntry entry = new IndexEntry(kind, topic, name);
    add(entry);
    return confirmation -> {
      if (confirmation.isOk()) {
        add(entry);
      }
      done.accept(confirmation);
    };
  }

  private void add(IndexEntry entry) {
    update(
        entry,
        true,
        result -> {
          if (!result.isOk()) {
            if (failed.isEmpty()) {
              context.after(RETRY_DELAY, this::retry);
            }
            failed.add(entry);
          }
        });
  }

  private void retry() {
    failed.forEach(this::add);
    failed.clear();
  }

  void update(IndexEntry entry, boolean present, Consumer<Result<Boolean>> done) {
    Result<Boolean> rejected =
        Result.failed(
            Failure.Kind.UNAVAILABLE,
            "the ring's list of topics cannot be updated now; retry later");
    request(
        collection(entry),
        new UpdateIndex(entry, present),
        IndexUpdated.class,
        result ->
            done.accept(result.then(reply -> reply.committed() ? Result.ok(true) : rejected)));
  }

  void topics(String prefix, String after, Consumer<Result<IndexPage>> done) {
    request(TOPICS, new ReadIndex(prefix, after), IndexPage.class, done);
  }

  void consumers(String topic, String after, Consumer<Result<IndexPage>> done) {
    request(CONSUMERS, new ReadIndex(Id.ofKey(topic).toString(), after), IndexPage.class, done);
  }

  void allConsumers(String after, Consumer<Result<IndexPage>> done) {
    request(CONSUMERS, new ReadIndex("", after), IndexPage.class, done);
  }

  boolean leadsConsumers() {
    return collections.term(CONSUMERS).isPresent();
  }

  /** Addresses the collection next to the group's ledger, whose leader is the dispatcher. */
  void countMembers(GroupName group, Consumer<Result<Integer>> done) {
    request(
        KIND.collection(group.ledger()),
        new CountMembers(group),
        MemberCount.class,
        result -> done.accept(result.map(MemberCount::members)));
  }

  private <R> void request(
      Id collection, Message request, Class<R> type, Consumer<Result<R>> done) {
    Result<R> unexpected =
        Result.failed(
            Failure.Kind.REFUSED,
            "unexpected response from the node that stores the ring's list of topics");
    collections.request(
        collection,
        request,
        context.ledgerTimeout(),
        result ->
            done.accept(
                result.then(
                    reply -> type.isInstance(reply) ? Result.ok(type.cast(reply)) : unexpected)));
  }
}
