package io.kringle.pubsub;

import io.kringle.AnycastOptions;
import io.kringle.GroupOptions;
import io.kringle.KringleTopics;
import io.kringle.ManycastReplies;
import io.kringle.MissedMessages;
import io.kringle.PublishResult;
import io.kringle.Retention;
import io.kringle.SubscribeOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.LedgerEpochs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * The internal, callback-based API of topics: publish, subscribe, consumer groups and anycast. A
 * topic is created on first use; its name is 1 to 1 024 bytes of UTF-8. Methods are called within a
 * step of the node, and each callback runs exactly once, within a step.
 */
public interface TopicOperations {
  int MAX_MESSAGE_BYTES = KringleTopics.MAX_MESSAGE_BYTES;

  /** The maximum length of a deduplication key, in characters. */
  int MAX_KEY_LENGTH = 256;

  /**
   * Subscribes to a topic. No message published after {@code done} has succeeded is missed. From
   * its start position on, the subscriber receives each message once and in order, or is notified
   * of the gap.
   *
   * @param done receives the subscription before the first message; {@code TIMEOUT} if the topic's
   *     root or ledger could not be reached in time; or {@code OVERLOADED}
   */
  void subscribe(
      String topic,
      Subscriber subscriber,
      SubscribeOptions options,
      Consumer<Result<Subscription>> done);

  default void subscribe(String topic, Subscriber subscriber, Consumer<Result<Subscription>> done) {
    subscribe(topic, subscriber, SubscribeOptions.DEFAULT, done);
  }

  /**
   * Sets the retention of a topic. Default: {@link Retention#DEFAULT}.
   *
   * @param done called when the change is committed, or with {@code UNAVAILABLE}
   */
  void setRetention(String topic, Retention retention, Consumer<Result<Retention>> done);

  /**
   * Publishes a message of up to {@link #MAX_MESSAGE_BYTES}. A message too large for one ledger
   * item is stored in chunks. It still has one sequence number, and is delivered whole.
   *
   * @param done receives the sequence number once a majority has the message; {@code UNAVAILABLE}
   *     if the message was not and will not be published; {@code OUTCOME_UNKNOWN} if it may be
   */
  default void publish(String topic, Bytes payload, Consumer<Result<PublishResult>> done) {
    publish(topic, Optional.empty(), payload, done);
  }

  /**
   * Publishes a message unless any node has published one with the same key on this topic. In that
   * case {@code done} receives the earlier sequence number; payloads are not compared. A key is
   * remembered for at least two minutes.
   *
   * @param once the optional deduplication key, 1 to {@value #MAX_KEY_LENGTH} characters
   * @param done as above, or {@code INVALID}
   */
  void publish(
      String topic, Optional<String> once, Bytes payload, Consumer<Result<PublishResult>> done);

  /**
   * Reads one page of messages without subscribing.
   *
   * @param after the sequence number to start after; 0 for the oldest
   * @param done receives, in order, messages that existed at some point during the call: at most 4
   *     MiB, or one message; or {@code UNAVAILABLE} or {@code INVALID}
   */
  void read(String topic, long after, Consumer<Result<List<Event>>> done);

  /**
   * Offers a message to one subscriber at a time until one accepts. At most one accepts, unless the
   * message is idempotent. {@code NO_ACCEPTOR} is reported only once the topic's root has been root
   * for three seconds, because subscribers may still be rejoining before that.
   *
   * @param done receives the acceptor's reply; {@code NO_ACCEPTOR} with the number that declined;
   *     {@code OUTCOME_UNKNOWN} if a subscriber received the offer and then died or did not decide
   *     in time; {@code TIMEOUT} if none accepted in time; {@code UNAVAILABLE} if no node of the
   *     tree could be reached
   */
  void anycast(String topic, Bytes payload, AnycastOptions options, Consumer<Result<Bytes>> done);

  /**
   * Offers a message until {@code acceptors} subscribers have accepted. No more than that accept,
   * unless the message is idempotent.
   *
   * @param acceptors 1 to 1 024
   * @param done receives the replies in order of arrival, even if there are too few; a failure only
   *     if no subscriber received an offer. The result is not exhausted after a timeout, or if part
   *     of the tree was unreachable
   */
  void manycast(
      String topic,
      Bytes payload,
      int acceptors,
      AnycastOptions options,
      Consumer<Result<ManycastReplies>> done);

  /**
   * Joins a consumer group, which delivers each message of a topic to one of its members.
   *
   * <p>A member acknowledges or rejects each message. It has at most {@link
   * GroupOptions#concurrency} messages in flight, so a slow member does not delay the others. First
   * deliveries follow the order of the topic.
   *
   * <p>Every message is handled <em>at least once</em>, provided that there are members. The topic
   * keeps it until then, or else a member is told that it was missed. A message is redelivered if
   * its member leaves, dies, is silent for four heartbeats or exceeds the acknowledgement timeout.
   * It is handled <em>once</em> unless that happens after the handling and before the
   * acknowledgement is committed. After a change of dispatcher, members report their in-flight and
   * acknowledged messages to the new one.
   *
   * <p>A message fails if it is rejected or times out, or if its member dies or falls silent;
   * leaving fails no message. A failed message is redelivered with back-off, and other messages
   * proceed as long as at most 256 have failed. After {@link GroupOptions#maxAttempts}, it is
   * published to the dead-letter topic and counts as acknowledged.
   *
   * <p>The group's offset is replicated and outlives its members. At most 1 024 messages or 4 MiB
   * are delivered beyond the first message that is neither acknowledged nor failed.
   *
   * @param group 1 to 1 024 bytes of UTF-8
   * @param done receives the membership before the first message, and from then on the group misses
   *     no new message; or {@code TIMEOUT}, {@code OVERLOADED} or {@code INVALID}
   */
  void join(
      String topic,
      String group,
      Member member,
      GroupOptions options,
      Consumer<Result<Membership>> done);

  /** Handles the messages that a group assigns to one member. Must not block. */
  interface Member {
    /**
     * Handles a message, which may have been delivered before. Throwing rejects it.
     *
     * @param handled called within a step: true acknowledges and false rejects; the first call
     *     counts
     */
    void deliver(Event event, Consumer<Boolean> handled);

    /** Returns the delivered messages that the handler has not begun. They cannot time out. */
    default List<Long> waiting() {
      return List.of();
    }

    /** Whether the handler cannot begin a message, because earlier calls exceed their timeout. */
    default boolean isStuck() {
      return false;
    }

    /** Whether the handler cannot begin a message, and has begun none for about a second. */
    default boolean isBlocked() {
      return false;
    }

    /** Drops the chosen {@link #waiting} messages, and returns them. */
    default List<Long> withdraw(LongPredicate isChosen) {
      return List.of();
    }

    /**
     * Reports messages that the group will not receive.
     *
     * @param handled called once within a step. After true, the group passes the messages; after
     *     false, it repeats the notice
     */
    default void missed(MissedMessages gap, Consumer<Boolean> handled) {
      handled.accept(true);
    }

    /** Reports for how long the group will not give this member's messages to another one. */
    default void renewed(Duration lease) {}

    /** Reports that the group was moved, so that an earlier success says nothing of a delivery. */
    default void sought(long seek) {}

    /** Reports that the group was deleted while this member was out of reach. */
    default void ended(Failure reason) {}

    /** Returns why the member has just rejected a message. */
    default Rejection lastFailure() {
      return Rejection.NONE;
    }
  }

  /** A handle to a membership in a group. */
  interface Membership {
    /**
     * Leaves the group, and returns the messages in flight.
     *
     * @param done called when the dispatcher has been notified, or the notification has timed out
     */
    void leave(Runnable done);
  }

  /** Receives the messages of a topic. Its methods must not block. */
  interface Subscriber {
    /** Handles a published message, which is acknowledged on return. */
    void received(Event event);

    /**
     * Handles a published message with an explicit acknowledgement, in place of {@link
     * #received(Event)}. The number of unacknowledged messages is limited.
     *
     * @param done acknowledges the message, in this step or a later one; idempotent
     */
    default void received(Event event, Runnable done) {
      received(event);
      done.run();
    }

    /** As {@link RemoteSubscriber#client}. */
    default Optional<RemoteSubscriber.Client> client() {
      return Optional.empty();
    }

    /** Returns the epoch in which the start position of the options was read, if that is known. */
    default OptionalInt epoch() {
      return OptionalInt.empty();
    }

    /**
     * Reports the topic's epochs before the subscription is confirmed, and again before the first
     * message of a later epoch. The subscription then continues at the first reused number.
     */
    default void entered(LedgerEpochs epochs) {}

    /**
     * Returns the seek of a durable subscription that the start position follows, if it is known.
     */
    default OptionalLong seek() {
      return OptionalLong.empty();
    }

    /**
     * Names the latest seek of a durable subscription, before that is confirmed. If it is not the
     * {@linkplain #seek known} one, the subscription starts at its committed offset.
     */
    default void sought(long seek) {}

    /** Returns the oldest unacknowledged message of a durable subscription. */
    default Optional<Attempts> current() {
      return Optional.empty();
    }

    /**
     * Reports the end of a durable subscription that a seek has moved, or that another attempt of
     * the same client has taken over. As that client, the subscriber may subscribe again.
     */
    default void superseded(RemoteSubscriber.Client client, Failure reason) {
      ended(reason);
    }

    /**
     * Reports every few seconds how far a filter has come since the last message, unless a message
     * is unacknowledged.
     */
    default void passed(long sequence) {}

    /** Reports missed messages, between the messages before and after the gap. */
    default void missed(MissedMessages missed) {}

    /**
     * Reports that the subscription ended without being cancelled.
     *
     * @param reason {@code OVERLOADED} if the subscriber was too slow and chose to disconnect;
     *     {@code REFUSED} if its durable subscription was taken over or deleted
     */
    default void ended(Failure reason) {}

    /**
     * Accepts or declines an anycast. Throwing declines.
     *
     * @param timeout the time for which the sender waits for the decision
     * @param decide called once, now or later, with a reply to accept or a failure to decline.
     *     Until then, no other subscriber receives the offer
     */
    default void offered(Event event, Duration timeout, Consumer<Result<Bytes>> decide) {
      decide.accept(
          Result.failed(Failure.Kind.REFUSED, "this subscriber does not accept anycasts"));
    }
  }

  /**
   * A message of a topic.
   *
   * @param sequence the increasing sequence number; 0 for an anycast
   * @param delivery for a group, one more than the number of failed deliveries; otherwise 1. A
   *     failure that was not committed before its dispatcher died is not counted
   * @param payload in its {@link io.kringle.node.spi.Envelope}
   * @param time in milliseconds since 1970
   */
  record Event(String topic, long sequence, Bytes payload, long time, int delivery) {}

  /** A handle to a subscription. */
  interface Subscription {
    /** Returns the sequence number up to which all is acknowledged. It may precede a gap. */
    long settled();

    /** Returns the highest sequence number that this node knows to be published. */
    long published();

    /**
     * Returns whether the subscriber has yet to get, or its filter to pass, a published message.
     */
    boolean isBehind();

    /**
     * Cancels the subscription; idempotent. When {@code done} runs, deliveries have stopped, and
     * the offset of a durable subscription has been committed if that was possible.
     */
    void cancel(Runnable done);
  }
}
