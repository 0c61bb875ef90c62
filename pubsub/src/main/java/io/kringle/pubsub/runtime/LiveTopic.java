package io.kringle.pubsub.runtime;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.KringleTopic;
import io.kringle.PublishResult;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import io.kringle.common.Bytes;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.replication.Effect;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Implements {@link KringleTopic}: serializes and deserializes the messages of one topic. */
final class LiveTopic<M> implements KringleTopic<M>, OutboxReceivers.Handle<M> {
  private final LiveTopics topics;
  private final String name;
  private final PayloadType<M> messages;

  LiveTopic(LiveTopics topics, String name, PayloadType<M> messages) {
    this.topics = topics;
    this.name = Arguments.topic(name);
    this.messages = messages;
  }

  @Override
  public KringleFuture<PublishResult> publish(M message, Headers headers) {
    return topics
        .calls()
        .validating(() -> topics.publish(name, Optional.empty(), write(message), headers));
  }

  @Override
  public KringleFuture<PublishResult> publishOnce(String key, M message, Headers headers) {
    return topics
        .calls()
        .validating(() -> {
          Objects.requireNonNull(message, "the message is null");
          Bytes payload = Bytes.of(messages.writeStable(message));
          return topics.publish(name, Optional.of(Arguments.key(key)), payload, headers);
        });
  }

  @Override
  public Effect effect(M message, TaskOptions options) {
    Headers traced = topics.calls().tracing().create(name, options.headers());
    return new Effect(
        new Effect.Destination(false, name),
        Envelope.seal(traced, write(message)),
        Optional.empty());
  }

  private Bytes write(M message) {
    return Bytes.of(messages.write(Objects.requireNonNull(message, "the message is null")));
  }

  @Override
  public KringleFuture<TopicSubscription> subscribe(
      BiConsumer<M, TopicMessage> handler, SubscribeOptions options) {
    return topics.subscribe(name, reading(handler), options);
  }

  @Override
  public KringleFuture<GroupMembership> join(
      String group, BiConsumer<M, TopicMessage> handler, GroupOptions options) {
    return topics.join(name, group, reading(handler), options);
  }

  @Override
  public M decode(TopicMessage message) {
    try {
      return messages.read(message.payload());
    } catch (MalformedEntityException mismatch) {
      throw new UndecodableMessageException(name, message.sequence(), mismatch);
    }
  }

  private TopicHandler reading(BiConsumer<M, TopicMessage> handler) {
    Objects.requireNonNull(handler, "the handler is null");
    return message -> handler.accept(decode(message), message);
  }
}
