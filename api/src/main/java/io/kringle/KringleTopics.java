package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * Topics: publish a message to all subscribers, or send it to one or some of them by an anycast. A
 * topic needs no creation. Its name has 1 to 1 024 bytes of UTF-8.
 *
 * <p>The messages of a topic are numbered, and stored on a majority of the topic's replicas. A
 * subscriber gets each message once and in order, also when nodes fail.
 *
 * <p>All methods may be called from any thread; threads and failures are those of {@link
 * KringleStore}.
 */
public interface KringleTopics {
  /** The prefix of the names that {@link #deadLetterTopic} returns. */
  String DEAD_LETTER_PREFIX = "dead-letters/";

  /** The largest message that can be published: 16 MiB. An anycast can have 900 KiB. */
  int MAX_MESSAGE_BYTES = 16 << 20;

  /**
   * Returns these topics with handlers that run on the node's event loop. They must not block, and
   * should return within microseconds.
   */
  KringleTopics onLoop();

  /**
   * Returns a topic with the type of its messages.
   *
   * @param name 1 to 1 024 bytes of UTF-8
   */
  <M> KringleTopic<M> topic(String name, Class<M> type);

  /**
   * Subscribes to a topic, from now on. The handler gets all messages that are published after the
   * stage has completed.
   */
  default CompletionStage<TopicSubscription> subscribe(String topic, TopicHandler handler) {
    return subscribe(topic, handler, SubscribeOptions.DEFAULT);
  }

  /**
   * Subscribes to a topic. From its first message on, the handler gets each message once and in
   * order, or is told by {@link TopicHandler#missed} that it does not get it. That also holds when
   * this node breaks down and starts again by itself.
   *
   * @param options where to begin, how many messages the handler may have at a time, and what
   *     happens if it is slow
   * @return completes when the subscription is confirmed: messages that are published afterwards
   *     are not missed. Fails with {@code TIMEOUT} if the topic's leader did not answer in time
   */
  CompletionStage<TopicSubscription> subscribe(
      String topic, TopicHandler handler, SubscribeOptions options);

  /**
   * Joins a group, which shares a topic as a queue: each message goes to one member of the group.
   *
   * <p><b>Acknowledgement.</b> A message is acknowledged when {@link TopicHandler#received}
   * returns, or when the stage of {@link TopicHandler#accept} completes. If the handler throws or
   * the stage fails, or if the member dies or does not acknowledge in time, the message is
   * delivered again: to another member, or to the same one.
   *
   * <p><b>Promise.</b> Each message is handled at least once, as long as the group has members and
   * the topic keeps the message. It is handled more than once only if a member fails, is cut off or
   * is too slow after it has handled the message and before the acknowledgement is stored. The
   * group keeps its place in the topic when all members have left.
   *
   * <p><b>Failures.</b> A message that failed waits before it is delivered again, longer each time;
   * other messages do not wait for it. {@link TopicMessage#delivery} counts the deliveries. After
   * {@link GroupOptions#maxAttempts} the message becomes a dead letter of the group; see {@link
   * #deadLetters}.
   *
   * @param group the name of the group, 1 to 1 024 bytes of UTF-8
   * @param options where a new group begins, how many messages the handler may have at a time, and
   *     for how long
   * @return completes when the group will miss no message that is published afterwards; fails with
   *     {@code TIMEOUT} if the group's dispatcher did not answer in time
   */
  CompletionStage<GroupMembership> join(
      String topic, String group, TopicHandler handler, GroupOptions options);

  /**
   * Publishes a message to all subscribers. Messages of this node on one topic are numbered in the
   * order of the calls, except those of more than 900 KiB and those whose outcome is unknown.
   *
   * @param payload up to {@link #MAX_MESSAGE_BYTES}
   * @return completes when a majority of the topic's replicas has the message. Fails with {@code
   *     UNAVAILABLE} if the message was not and will not be published, and with {@code
   *     OUTCOME_UNKNOWN} if it may have been
   */
  CompletionStage<PublishResult> publish(String topic, byte[] payload);

  /**
   * Publishes a message, unless the topic has one with the same key already. So a caller that does
   * not know whether a message was published can publish it again, also from another node.
   *
   * <p>The topic remembers the keys of its last 1 024 messages, as far as it keeps these.
   *
   * @param key 1 to 256 characters; fails with {@code INVALID} otherwise
   * @param payload is not compared with that of the earlier message
   * @return the message with this key: the new or the earlier one
   */
  CompletionStage<PublishResult> publishOnce(String topic, String key, byte[] payload);

  /**
   * Returns the name of the topic that has the dead letters of a group: the messages that no member
   * could handle. It is an ordinary topic. Unless {@link #setRetention} says otherwise, it keeps 10
   * 000 messages, 64 MiB and thirty days.
   */
  String deadLetterTopic(String topic, String group);

  /**
   * Reads some dead letters of a group, oldest first: up to 4 MiB, or one that is larger.
   *
   * @param after the number of the dead letter after which to begin; 0 to begin with the oldest
   */
  CompletionStage<List<TopicMessage>> deadLetters(String topic, String group, long after);

  /**
   * Publishes a dead letter on its original topic again. All subscribers and groups of the topic
   * get it. A second call publishes nothing more, as long as the message is among the last 1 024 of
   * the topic. The dead letter stays in {@link #deadLetters}.
   *
   * @param number the number of the dead letter
   * @return empty if there is no dead letter with this number
   */
  CompletionStage<Optional<PublishResult>> republish(String topic, String group, long number);

  /** Publishes text as UTF-8. */
  default CompletionStage<PublishResult> publish(String topic, String text) {
    return publish(topic, text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Sends a message to one subscriber that accepts it, as {@link #anycast(String, byte[],
   * AnycastOptions)} does. Subscribers that are near and idle are asked first.
   *
   * @param timeout positive, at most {@link AnycastOptions#MAX_TIMEOUT}
   */
  default CompletionStage<byte[]> anycast(String topic, byte[] payload, Duration timeout) {
    return anycast(topic, payload, AnycastOptions.DEFAULT.withTimeout(timeout));
  }

  /**
   * Sends a message to one subscriber that accepts it. Subscribers are asked one after the other,
   * by {@link TopicHandler#offered}. Only one accepts a message, unless the options declare it
   * idempotent.
   *
   * @return the reply of the subscriber that accepted. Fails with
   *     <ul>
   *       <li>{@code NO_ACCEPTOR} if all subscribers refused, or if there are none;
   *       <li>{@code OUTCOME_UNKNOWN} if a subscriber was asked and then failed, fell silent or did
   *           not decide in time: it may have handled the message;
   *       <li>{@code TIMEOUT} if no subscriber accepted in time;
   *       <li>{@code UNAVAILABLE} if no subscriber could be asked.
   *     </ul>
   */
  CompletionStage<byte[]> anycast(String topic, byte[] payload, AnycastOptions options);

  /**
   * Sends a message to several subscribers that accept it, as {@link #anycast(String, byte[],
   * AnycastOptions)} does to one.
   *
   * @param acceptors how many subscribers are to accept, 1 to 1 024; fails with {@code INVALID}
   *     otherwise
   * @return the replies, also if fewer subscribers accepted. Fails only if no subscriber was asked
   */
  CompletionStage<ManycastReplies> manycast(
      String topic, byte[] payload, int acceptors, AnycastOptions options);

  /**
   * Returns a topic as a reactive stream. Each subscriber of the stream has a subscription of its
   * own, and gets no more events than it has requested. The options say what happens to the
   * messages that wait for it.
   *
   * <p>A message is acknowledged when {@code onNext} returns. The stream never completes; if the
   * subscription ends, {@code onError} is called. To get all messages from the moment of
   * subscribing, begin in the past: the subscription is confirmed a little later.
   */
  Flow.Publisher<TopicEvent> publisher(String topic, SubscribeOptions options);

  /**
   * Sets how many messages a topic keeps for subscribers that begin in the past or come back.
   * Unless set, that is {@link Retention#DEFAULT}.
   */
  CompletionStage<Retention> setRetention(String topic, Retention retention);

  /**
   * Deletes a durable subscription and its place. Its present subscriber is told by {@link
   * TopicHandler#ended}.
   *
   * @return whether there was such a subscription
   */
  CompletionStage<Boolean> deleteSubscription(String topic, String name);
}
