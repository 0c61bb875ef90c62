package io.kringle.pubsub.runtime;

import io.kringle.AnycastOptions;
import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleTopic;
import io.kringle.KringleTopics;
import io.kringle.ManycastReplies;
import io.kringle.Names;
import io.kringle.PublishResult;
import io.kringle.Retention;
import io.kringle.Seek;
import io.kringle.SubscribeOptions;
import io.kringle.TopicEvent;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicPage;
import io.kringle.TopicStatus;
import io.kringle.TopicSubscription;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicListing;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.protocol.admin.TopicAdmin;
import io.kringle.replication.OutboxPosition;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Implements {@link KringleTopics} by passing each call to the node's event loop. */
record LiveTopics(
    CallQueue calls, Handlers handlers, PayloadTypes types, Set<LiveConsumer> consumers)
    implements KringleTopics, TopicListing, OutboxReceivers.Topics {
  private static final Lane PUBLICATIONS = Lane.of("publish");

  LiveTopics(CallQueue calls, Handlers handlers, PayloadTypes types) {
    this(calls, handlers, types, Collections.synchronizedSet(new LinkedHashSet<>()));
  }

  @Override
  public KringleTopics onLoop() {
    return new LiveTopics(calls, handlers.onLoop(), types, consumers);
  }

  @Override
  public <M> KringleTopic<M> topic(String name, Class<M> type) {
    return new LiveTopic<>(this, name, types.of(type));
  }

  @Override
  public KringleFuture<TopicSubscription> subscribe(
      String topic, TopicHandler handler, SubscribeOptions options) {
    Arguments.topic(topic);
    Objects.requireNonNull(handler, "the handler is null");
    Objects.requireNonNull(options, "the options are null");
    LiveSubscription subscription = new LiveSubscription(this, topic, handler, options);
    KringleFuture<TopicSubscription> opening =
        subscription.open().onLoop().thenApply(open -> subscription);
    return calls.own(opening, TopicSubscription::close);
  }

  @Override
  public KringleFuture<GroupMembership> join(
      String topic, String group, TopicHandler handler, GroupOptions options) {
    Arguments.topic(topic);
    Objects.requireNonNull(group, "the group is null");
    Objects.requireNonNull(handler, "the handler is null");
    Objects.requireNonNull(options, "the options are null");
    LiveMembership membership = new LiveMembership(this, topic, group, handler, options);
    KringleFuture<GroupMembership> opening =
        membership.open().onLoop().thenApply(open -> membership);
    return calls.own(opening, GroupMembership::close, membership::close);
  }

  @Override
  public KringleFuture<PublishResult> publish(String topic, byte[] payload, Headers headers) {
    return publish(topic, Optional.empty(), Arguments.copy(payload), headers);
  }

  @Override
  public KringleFuture<PublishResult> publishOnce(
      String topic, String key, byte[] payload, Headers headers) {
    return calls.validating(
        () -> publish(topic, Optional.of(Arguments.key(key)), Arguments.copy(payload), headers));
  }

  KringleFuture<PublishResult> publish(
      String topic, Optional<String> once, Bytes payload, Headers headers) {
    long fingerprint =
        once.isPresent() ? RequestKey.fingerprintOf(payload.array()) : RequestKey.UNCHECKED;
    Arguments.topic(topic);
    once.ifPresent(key -> Names.checkEncodable("the key of a message", key));
    return send(
        ApiOperation.send("publish", topic),
        PUBLICATIONS,
        payload,
        headers,
        (stack, stored, done) -> {
          TopicsLayer.admin(stack).index().addTopic(topic);
          stack.layer(TopicsLayer.class).topics().publish(topic, once, fingerprint, stored, done);
        });
  }

  @Override
  public KringleFuture<?> publish(
      String topic, OutboxPosition position, byte[] payload, Headers headers) {
    return this.<PublishResult>send(
        ApiOperation.send("publish", Arguments.topic(topic)),
        PUBLICATIONS,
        Bytes.of(payload),
        headers,
        (stack, stored, done) -> {
          TopicsLayer.admin(stack).index().addTopic(topic);
          stack.layer(TopicsLayer.class).topics().publish(topic, position, stored, done);
        });
  }

  private interface Sender<T> {
    void send(ProtocolStack stack, Bytes stored, Consumer<Result<T>> done);
  }

  private <T> KringleFuture<T> send(
      ApiOperation operation, Lane lane, Bytes payload, Headers headers, Sender<T> sender) {
    return calls
        .tracing()
        .send(
            operation,
            Objects.requireNonNull(headers, "the headers are null"),
            traced -> {
              Bytes stored = Envelope.seal(traced, payload);
              return calls.ask(
                  operation,
                  lane.carrying(stored.size()),
                  ApiFailures::of,
                  (stack, done) -> sender.send(stack, stored, done));
            });
  }

  @Override
  public String deadLetterTopic(String topic, String group) {
    return new GroupName(Arguments.topic(topic), Objects.requireNonNull(group)).deadLetters();
  }

  @Override
  public KringleFuture<List<TopicMessage>> deadLetters(String topic, String group, long after) {
    return CallQueue.harmless(calls.validating(() -> read(deadLetterTopic(topic, group), after)));
  }

  private KringleFuture<List<TopicMessage>> read(String dead, long after) {
    Ranges.notNegative("the sequence number 'after'", after);
    return calls
        .<List<TopicOperations.Event>>ask(
            "topic_manage", (stack, done) -> TopicsLayer.topics(stack).read(dead, after, done))
        .onLoop()
        .thenApply(found -> found.stream().map(LiveConsumer::message).toList());
  }

  @Override
  public KringleFuture<Optional<PublishResult>> republish(String topic, String group, long number) {
    return calls.validating(() -> {
      GroupName name = new GroupName(Arguments.topic(topic), Objects.requireNonNull(group));
      return manage(admin -> admin.republisher().republish(name, number));
    });
  }

  @Override
  public KringleFuture<byte[]> anycast(String topic, byte[] payload, Duration timeout) {
    return calls.validating(
        () -> anycast(topic, payload, AnycastOptions.DEFAULT.withTimeout(timeout)));
  }

  @Override
  public KringleFuture<byte[]> anycast(String topic, byte[] payload, AnycastOptions options) {
    Arguments.topic(topic);
    Objects.requireNonNull(options, "the options are null");
    Bytes bytes = Arguments.copy(payload);
    long begun = calls.nanos();
    return this.<Bytes>send(
            ApiOperation.send("anycast", topic),
            anycasts(topic, options),
            bytes,
            options.headers(),
            (stack, stored, done) ->
                TopicsLayer.topics(stack).anycast(topic, stored, remaining(options, begun), done))
        .onLoop()
        .thenApply(Bytes::array);
  }

  @Override
  public KringleFuture<ManycastReplies> manycast(
      String topic, byte[] payload, int acceptors, AnycastOptions options) {
    Arguments.topic(topic);
    Objects.requireNonNull(options, "the options are null");
    Bytes bytes = Arguments.copy(payload);
    long begun = calls.nanos();
    return send(
        ApiOperation.send("manycast", topic),
        anycasts(topic, options),
        bytes,
        options.headers(),
        (stack, stored, done) ->
            TopicsLayer.topics(stack)
                .manycast(topic, stored, acceptors, remaining(options, begun), done));
  }

  /** Each topic has its own window, because its subscribers decide how fast it is served. */
  private static Lane anycasts(String topic, AnycastOptions options) {
    return new Lane("anycast " + topic, null, options.timeout(), true);
  }

  private AnycastOptions remaining(AnycastOptions options, long begun) {
    return options.withTimeout(calls.timeLeft(begun, options.timeout()));
  }

  @Override
  public Flow.Publisher<TopicEvent> publisher(String topic, SubscribeOptions options) {
    Arguments.topic(topic);
    return new TopicPublisher(this, topic, Objects.requireNonNull(options, "the options are null"));
  }

  @Override
  public KringleFuture<Retention> setRetention(String topic, Retention retention) {
    Arguments.topic(topic);
    Objects.requireNonNull(retention, "the retention is null");
    return calls.ask(
        "topic_manage",
        (stack, done) -> {
          TopicsLayer.admin(stack).index().addTopic(topic);
          TopicsLayer.topics(stack).setRetention(topic, retention, done);
        });
  }

  @Override
  public KringleFuture<Optional<Seek.Result>> seek(String topic, Seek seek) {
    Arguments.topic(topic);
    IndexMessage.Kind kind = seek.isGroup() ? IndexMessage.Kind.GROUP : IndexMessage.Kind.DURABLE;
    return calls.validating(() -> {
      IndexEntry entry = new IndexEntry(kind, topic, seek.name());
      return manage(admin -> admin.seek(entry, seek));
    });
  }

  @Override
  public KringleFuture<Boolean> deleteSubscription(String topic, String name) {
    return deleteConsumer(IndexMessage.Kind.DURABLE, topic, name);
  }

  @Override
  public KringleFuture<Boolean> deleteGroup(String topic, String group) {
    return deleteConsumer(IndexMessage.Kind.GROUP, topic, group);
  }

  private KringleFuture<Boolean> deleteConsumer(IndexMessage.Kind kind, String topic, String name) {
    Arguments.topic(topic);
    Objects.requireNonNull(name, "the name is null");
    return calls.validating(() -> {
      IndexEntry entry = new IndexEntry(kind, topic, name);
      return manage(admin -> admin.deleteConsumer(entry));
    });
  }

  @Override
  public KringleFuture<TopicPage> list(String prefix, String after) {
    return list(prefix, after, name -> true);
  }

  @Override
  public KringleFuture<TopicPage> list(String prefix, String after, Predicate<String> isVisible) {
    Objects.requireNonNull(prefix, "the prefix is null");
    Objects.requireNonNull(after, "after is null");
    return CallQueue.harmless(
        calls.validating(() -> {
          Stream.of(prefix, after).filter(name -> !name.isEmpty()).forEach(Names::check);
          if (!after.isEmpty() && !after.startsWith(prefix)) {
            throw new IllegalArgumentException(
                "the argument 'after' must be empty, or begin with the prefix");
          }
          return manage(admin -> admin.inspector().list(prefix, after, isVisible));
        }));
  }

  @Override
  public KringleFuture<Optional<TopicStatus>> describe(String topic) {
    return CallQueue.harmless(
        calls.validating(() -> {
          Names.check(Arguments.topic(topic));
          return manage(admin -> admin.inspector().describe(topic));
        }));
  }

  @Override
  public KringleFuture<Boolean> delete(String topic) {
    return calls.validating(() -> {
      Names.check(Arguments.topic(topic));
      return manage(admin -> admin.delete(topic));
    });
  }

  private <T> KringleFuture<T> manage(Function<TopicAdmin, Async<T>> operation) {
    return calls.ask(
        "topic_manage", (stack, done) -> operation.apply(TopicsLayer.admin(stack)).start(done));
  }

  /**
   * Ends the consumers before the node stops. It cancels the durable subscriptions, which commits
   * their offsets. Does not wait.
   */
  void leave() {
    List.copyOf(consumers).stream()
        .filter(LiveConsumer::commitsOnClose)
        .forEach(LiveConsumer::disconnect);
    List.copyOf(consumers).forEach(LiveConsumer::nodeStopped);
  }

  void nodeFailed() {
    var reason =
        new KringleException(
            KringleException.Kind.CLOSED, "the node has failed; Kringle.ended() gives the cause");
    List.copyOf(consumers).forEach(each -> each.nodeFailed(reason));
  }

  void drain() {
    List.copyOf(consumers).forEach(LiveConsumer::drain);
  }

  CompletionStage<Void> reclaim() {
    return CompletableFuture.allOf(
        List.copyOf(consumers).stream()
            .map(each -> each.reclaim().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Resumes the consumers after a restart of the node, in the order in which they were opened. */
  void reopen() {
    List.copyOf(consumers).forEach(LiveConsumer::reopen);
  }
}
