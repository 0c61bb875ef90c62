package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * Publish-subscribe topics. A message is either published to all subscribers, or sent to one or
 * several of them by anycast. A topic is created on first use. Its name is 1 to 1 024 bytes of
 * UTF-8.
 *
 * <pre>{@code
 * KringleTopics topics = node.topics();
 * topics.subscribe("news", message -> System.out.println(message.text())).await();
 * topics.publish("news", "hello").await();
 * }</pre>
 *
 * <p>Published messages have sequence numbers, and are stored on a majority of the topic's
 * replicas. A subscriber receives each message once and in order, even across node failures.
 *
 * <p>All methods are thread-safe; threading and failures are as described for {@link KringleStore}.
 */
public interface KringleTopics {
  /** The prefix of the names that {@link #deadLetterTopic} returns. */
  String DEAD_LETTER_PREFIX = "dead-letters/";

  /** The maximum size of a published message: 16 MiB. An anycast is limited to 900 KiB. */
  int MAX_MESSAGE_BYTES = 16 << 20;

  /**
   * Returns a view whose handlers run on the node's event loop. Such handlers must not block, and
   * should return within microseconds.
   */
  KringleTopics onLoop();

  /**
   * Returns a typed view of a topic.
   *
   * @param name 1 to 1 024 bytes of UTF-8
   */
  <M> KringleTopic<M> topic(String name, Class<M> type);

  /**
   * Subscribes to new messages of a topic. The handler receives all messages published after the
   * stage has completed.
   */
  default KringleFuture<TopicSubscription> subscribe(String topic, TopicHandler handler) {
    return subscribe(topic, handler, SubscribeOptions.DEFAULT);
  }

  /**
   * Subscribes to a topic. From its first message on, the handler receives each message once and in
   * order, or the subscription {@linkplain TopicSubscription#ended ends} with an error. Only a
   * subscriber that has asked for gaps goes on after one; see {@link TopicHandler#missed}. This
   * also holds when this node restarts itself after an internal failure.
   *
   * @param options the start position, the buffer size and the policy for a slow handler
   * @return a stage that completes when the subscription is confirmed; no message published
   *     afterwards is missed. It fails with {@code TIMEOUT} if the topic's leader did not respond
   *     in time. For a durable subscription, it fails with {@code UNAVAILABLE} or {@code
   *     OVERLOADED} if the offset cannot be stored within that time
   */
  KringleFuture<TopicSubscription> subscribe(
      String topic, TopicHandler handler, SubscribeOptions options);

  /**
   * Joins a consumer group. The members of a group share a topic like a queue: each message goes to
   * one member.
   *
   * <p><b>Acknowledgement.</b> A message is acknowledged when {@link TopicHandler#received}
   * returns, or when the stage of {@link TopicHandler#accept} completes. The message is
   * redelivered, to the same or another member, if the handler throws, the stage fails, the member
   * dies or the acknowledgement times out.
   *
   * <p><b>Guarantees.</b> Each message is handled at least once, provided that the group has
   * members. The topic keeps the message until then; see {@link Retention}. A message is handled
   * more than once only if a member fails, is disconnected or times out after handling it but
   * before the acknowledgement is stored. The group keeps its offset even when all members have
   * left.
   *
   * <p><b>Order.</b> Messages with the same {@linkplain Headers#orderingKey ordering key} are
   * handled in order, one at a time. After a failover, a key may start again from an earlier
   * message, and then goes on in order.
   *
   * <p><b>Failures.</b> A failed message is redelivered with exponential back-off, and delays only
   * the later messages of its key. {@link TopicMessage#delivery} counts the deliveries. After
   * {@link GroupOptions#maxAttempts} deliveries, the message becomes a dead letter of the group;
   * see {@link #deadLetters}.
   *
   * @param group the name of the group, 1 to 1 024 bytes of UTF-8
   * @param options the start position of a new group, and this member's concurrency, timeout and
   *     retry policy
   * @return a stage that completes once the group is certain to receive all messages published
   *     afterwards. It fails with {@code TIMEOUT} if the group's dispatcher did not respond in
   *     time, and with {@code UNAVAILABLE} or {@code OVERLOADED} if the group cannot start within
   *     that time, as for a lack of space
   */
  KringleFuture<GroupMembership> join(
      String topic, String group, TopicHandler handler, GroupOptions options);

  /**
   * Publishes a message to all subscribers. Messages that this node publishes to one topic are
   * numbered in call order, except for messages over 900 KiB and messages whose outcome is unknown.
   *
   * @param payload at most {@link #MAX_MESSAGE_BYTES}
   * @return a stage that completes when a majority of the topic's replicas has stored the message.
   *     It fails with {@code UNAVAILABLE} if the message was not and will not be published, as when
   *     the backlog is at its {@linkplain Retention quota}, and with {@code OUTCOME_UNKNOWN} if the
   *     message may have been published
   */
  default KringleFuture<PublishResult> publish(String topic, byte[] payload) {
    return publish(topic, payload, Headers.NONE);
  }

  /** Like {@link #publish(String, byte[])}, with headers. */
  KringleFuture<PublishResult> publish(String topic, byte[] payload, Headers headers);

  /**
   * Publishes a message unless the topic already has a message with the same key. A publish with an
   * unknown outcome is therefore safe to retry, even from another node.
   *
   * <p>The topic remembers a key for at least two minutes, whatever its rate and its retention.
   *
   * @param key the deduplication key, 1 to 256 characters without an unpaired surrogate; otherwise
   *     the stage fails with {@code INVALID}
   * @param payload the content. If the earlier message has another, the stage fails with {@code
   *     INVALID}
   * @return the result for the message with this key, whether new or earlier
   */
  default KringleFuture<PublishResult> publishOnce(String topic, String key, byte[] payload) {
    return publishOnce(topic, key, payload, Headers.NONE);
  }

  /** Like {@link #publishOnce(String, String, byte[])}, with headers. */
  KringleFuture<PublishResult> publishOnce(
      String topic, String key, byte[] payload, Headers headers);

  /**
   * Returns the name of a group's dead-letter topic, which holds the messages that no member could
   * handle. It is an ordinary topic. Its dead letters stay until it is {@linkplain #delete
   * deleted}, and count as its backlog; see {@link Retention}.
   */
  String deadLetterTopic(String topic, String group);

  /**
   * Reads one page of a group's dead letters, oldest first. A page holds up to 4 MiB, or a single
   * larger message. {@link TopicMessage#deadLetter} tells why each has failed.
   *
   * @param after the sequence number of the dead letter after which to start; 0 to start with the
   *     oldest
   */
  KringleFuture<List<TopicMessage>> deadLetters(String topic, String group, long after);

  /**
   * Publishes a dead letter to its original topic again, where all subscribers and groups receive
   * it. Repeating the call publishes no duplicate within two minutes. The dead letter remains in
   * {@link #deadLetters}.
   *
   * @param number the sequence number of the dead letter
   * @return empty if no dead letter has this number
   */
  KringleFuture<Optional<PublishResult>> republish(String topic, String group, long number);

  /** Publishes text as UTF-8. */
  default KringleFuture<PublishResult> publish(String topic, String text) {
    return publish(topic, text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Sends a message to one subscriber that accepts it, preferring nearby and idle subscribers. See
   * {@link #anycast(String, byte[], AnycastOptions)}.
   *
   * @param timeout positive, at most {@link AnycastOptions#MAX_TIMEOUT}
   */
  KringleFuture<byte[]> anycast(String topic, byte[] payload, Duration timeout);

  /**
   * Sends a message to one subscriber that accepts it. The message is offered to one subscriber at
   * a time, through {@link TopicHandler#offered}. At most one subscriber accepts it, unless the
   * options declare it idempotent.
   *
   * @return the reply of the accepting subscriber. The stage fails with
   *     <ul>
   *       <li>{@code NO_ACCEPTOR} if all subscribers declined, or the topic has no subscribers;
   *       <li>{@code OUTCOME_UNKNOWN} if a subscriber received the offer and then failed, stopped
   *           responding or did not decide in time, so that it may have handled the message;
   *       <li>{@code TIMEOUT} if no subscriber accepted in time;
   *       <li>{@code UNAVAILABLE} if the message could not be offered to any subscriber.
   *     </ul>
   */
  KringleFuture<byte[]> anycast(String topic, byte[] payload, AnycastOptions options);

  /**
   * Sends a message to several subscribers that accept it. Otherwise like {@link #anycast(String,
   * byte[], AnycastOptions)}.
   *
   * @param acceptors the number of subscribers that should accept, 1 to 1 024; otherwise the stage
   *     fails with {@code INVALID}
   * @return the replies, even if fewer subscribers accepted. The stage fails only if the message
   *     was offered to no subscriber
   */
  KringleFuture<ManycastReplies> manycast(
      String topic, byte[] payload, int acceptors, AnycastOptions options);

  /**
   * Returns a topic as a reactive stream. Each subscriber of the stream gets its own subscription
   * to the topic, and receives no more events than it has requested. The options determine what
   * happens to the messages that are waiting for demand.
   *
   * <p>A message is acknowledged when {@code onNext} returns. The stream completes when the node
   * stops. Any other end calls {@code onError}, as does a gap; only with {@link
   * SubscribeOptions#allowGaps} is that a {@link MissedMessages} event. The subscription is
   * confirmed shortly after {@code subscribe} returns, so start from an earlier position if no
   * message from that interval may be missed.
   */
  Flow.Publisher<TopicEvent> publisher(String topic, SubscribeOptions options);

  /**
   * Sets the retention of a topic, which limits the messages available to subscribers that start
   * from an earlier position or reconnect, and the backlog of its consumers. Default: {@link
   * Retention#DEFAULT}.
   */
  KringleFuture<Retention> setRetention(String topic, Retention retention);

  /**
   * Moves a consumer group or durable subscription to another message, even while it runs. It then
   * receives all messages from there on, and none before. Handlers that have begun may finish.
   *
   * @return empty if the consumer does not exist. The stage fails with {@code REFUSED} if another
   *     seek intervenes
   */
  KringleFuture<Optional<Seek.Result>> seek(String topic, Seek seek);

  /**
   * Deletes a durable subscription and its committed offset, which frees its backlog. Its current
   * subscriber is notified through {@link TopicHandler#ended}.
   *
   * @return whether the subscription existed
   */
  KringleFuture<Boolean> deleteSubscription(String topic, String name);

  /**
   * Deletes a consumer group and its committed offset, which frees its backlog. Its dead letters
   * remain.
   *
   * @return whether the group existed. The stage fails with {@code REFUSED} if it has members
   */
  KringleFuture<Boolean> deleteGroup(String topic, String group);

  /**
   * Lists one page of the topics that {@linkplain #describe exist} and have stored something. A new
   * topic appears shortly after its first use: publishing does not wait for the index of names.
   *
   * @param prefix the beginning of the names; empty for all topics
   * @param after empty for the first page, then {@link TopicPage#next}
   */
  KringleFuture<TopicPage> list(String prefix, String after);

  /**
   * Returns the retention, the retained messages and the consumers of a topic.
   *
   * @return empty if the topic does not exist: it has no retained messages, subscribers, durable
   *     subscriptions or groups, and has the default retention
   */
  KringleFuture<Optional<TopicStatus>> describe(String topic);

  /**
   * Deletes a topic's messages, durable subscriptions and groups without members, and resets its
   * retention. Messages that are published during the call may remain. Deletion is not atomic:
   * repeat the call if it fails. Dead-letter topics are separate topics, and remain.
   *
   * <p>The subscriber of a durable subscription is notified through {@link TopicHandler#ended}.
   * Other subscribers, and groups with members, stay connected. They may still receive deleted
   * messages that are already in memory; the others are a {@linkplain TopicHandler#missed gap}. If
   * the name is used again, the sequence numbers continue, so a number never refers to two
   * messages.
   *
   * @return whether the topic {@linkplain #describe existed}
   */
  KringleFuture<Boolean> delete(String topic);
}
