package io.kringle.http;

import io.kringle.GroupOptions;
import io.kringle.KringleTopics;
import io.kringle.SubscribeOptions;
import io.kringle.http.server.Response;
import io.kringle.spi.GatewaySettings;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Subscriptions as streams of server-sent events. The id of an event is the number of the last
 * message that the client has received or missed by then. {@code docs/http.md} explains the options
 * and the events.
 */
final class TopicStreams {
  /** Room in the queue besides a message and a notice for each: the first and the last event. */
  private static final int OTHERS = 2;

  private final KringleTopics topics;
  private final GatewaySettings config;
  private final StreamSlots slots;
  private final String nodeId;
  private final AtomicLong numbers = new AtomicLong();

  private record StreamKey(String topic, String name) {}

  private final Map<StreamKey, EventSubscriber> open = new ConcurrentHashMap<>();

  TopicStreams(KringleTopics topics, GatewaySettings config, StreamSlots slots, String nodeId) {
    this.topics = topics;
    this.config = config;
    this.slots = slots;
    this.nodeId = nodeId;
  }

  CompletionStage<Response> open(Request request, String topic) {
    SubscriptionQuery options = SubscriptionQuery.of(request, config);
    StreamSlots.Slot slot = slots.take();
    EventQueue events = new EventQueue(2 * config.eventBuffer() + OTHERS);
    EventSubscriber subscriber =
        new EventSubscriber(
            events,
            nodeId,
            numbers.incrementAndGet(),
            options,
            new UnacknowledgedMessages(2 * config.eventBuffer()));
    // Random, so that a client cannot acknowledge to a restarted node what came from it before.
    String name = UUID.randomUUID().toString();
    Optional<String> acknowledge =
        Optional.of(request.path() + "/streams/" + name + "/ack")
            .filter(path -> options.isAcknowledged());
    StreamKey key = new StreamKey(topic, name);
    open.put(key, subscriber);
    return options
        .group()
        .map(group -> join(topic, group, subscriber, options.join(), acknowledge))
        .orElseGet(
            () ->
                subscribe(
                    topic,
                    subscriber,
                    options.subscribe().buffer(config.eventBuffer(), slot.bytes()),
                    acknowledge))
        .whenComplete(
            (subscription, failure) -> {
              if (failure != null) {
                open.remove(key);
                slot.release();
                subscriber.end();
              }
            })
        .thenApply(
            subscription ->
                EventStream.response(
                    subscription.greeting(),
                    events,
                    config.heartbeat(),
                    () -> {
                      open.remove(key);
                      slot.release();
                      subscription.cancel().run();
                    }));
  }

  /**
   * A subscription or a membership of a group.
   *
   * @param greeting the first event of the stream
   */
  // Justification: it is sent once, and never compared.
  @SuppressWarnings("ArrayRecordComponent")
  private record Opened(byte[] greeting, Runnable cancel) {}

  private CompletionStage<Opened> subscribe(
      String topic,
      EventSubscriber subscriber,
      SubscribeOptions options,
      Optional<String> acknowledge) {
    return topics
        .subscribe(topic, subscriber, options)
        .thenApply(
            subscription ->
                new Opened(
                    EventText.subscribed(subscription.first() - 1, acknowledge),
                    subscription::cancel));
  }

  private CompletionStage<Opened> join(
      String topic,
      String group,
      EventSubscriber subscriber,
      GroupOptions options,
      Optional<String> acknowledge) {
    return topics
        .join(topic, group, subscriber, options)
        .thenApply(
            membership -> new Opened(EventText.joined(group, acknowledge), membership::leave));
  }

  /** Acknowledges messages of a stream that is open at this node: one, or all up to one. */
  CompletionStage<Response> acknowledge(Request request, String topic, String name) {
    Optional<String> one = request.query().text("message");
    Optional<String> all = request.query().text("upto");
    if (one.isPresent() == all.isPresent()) {
      throw new Problem.Refusal(400, "name what to acknowledge: ?message=N, or ?upto=N");
    }
    EventSubscriber stream = open.get(new StreamKey(topic, name));
    if (stream == null) {
      throw new Problem.Refusal(
          404, "'" + topic + "' has no such stream here; its unacknowledged messages come again");
    }
    UnacknowledgedMessages unacknowledged = stream.unacknowledged();
    int done =
        one.map(text -> unacknowledged.acknowledge(SubscriptionQuery.number(text, "message", 1)))
            .or(() -> all.map(text -> unacknowledged.acknowledgeUpTo(number(text))))
            .orElse(0);
    return CompletableFuture.completedFuture(
        Json.response(200, Json.object().put("acknowledged", done)));
  }

  private static long number(String upTo) {
    return SubscriptionQuery.number(upTo, "upto", 1);
  }

  /** How many streams are open. */
  int count() {
    return open.size();
  }

  /** Ends every stream. */
  void close() {
    open.values().forEach(EventSubscriber::end);
  }
}
