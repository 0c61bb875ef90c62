package io.kringle.pubsub.http;

import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;

import io.kringle.KringleTopics;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventStream;
import io.kringle.http.stream.QueuedEvent;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The open event streams of a node's HTTP subscribers. The id of an event is the sequence number of
 * the last message that the client has received or missed.
 */
final class TopicStreams {
  static final String GAUGE = "kringle.http.event.streams";

  private record StreamKey(String topic, String id) {}

  // Justification: the event is sent once, and never compared.
  @SuppressWarnings("ArrayRecordComponent")
  private record Opened(byte[] firstEvent, Runnable cancel) {}

  private final AtomicLong numbers = new AtomicLong();
  private final Map<StreamKey, EventSubscriber> open = new ConcurrentHashMap<>();

  private TopicStreams() {}

  private static TopicStreams of(Request request) {
    return request.context().frontend().shared(TopicStreams.class, TopicStreams::new);
  }

  static CompletionStage<Response> open(Request request, String topic) {
    SubscriptionQuery options = SubscriptionQuery.of(request);
    authorize(request.caller(), topic, options);
    TopicStreams streams = of(request);
    int buffer = request.settings().eventBuffer();
    StreamSlots.Slot slot = request.context().slots().take(request.caller(), GAUGE);
    EventSubscriber subscriber =
        new EventSubscriber(
            new TopicJson.Accepted(request.node().id(), streams.numbers.incrementAndGet()),
            options,
            buffer);
    // Random, so that an acknowledgement from before a restart cannot match a new stream.
    StreamKey key = new StreamKey(topic, UUID.randomUUID().toString());
    Optional<String> ackPath =
        Optional.of(request.path() + "/streams/" + key.id() + "/ack")
            .filter(path -> options.isAcknowledged());
    streams.open.put(key, subscriber);
    slot.onShutdown(subscriber::nodeStops);
    Runnable release =
        () -> {
          streams.open.remove(key);
          slot.release();
        };
    KringleTopics topics = request.node().topics().onLoop();
    CompletionStage<Opened> opened =
        options.group().isPresent()
            ? topics
                .join(topic, options.group().get(), subscriber, subscriber.groupOptions())
                .thenApply(member -> new Opened(joined(options.group(), ackPath), member::leave))
            : topics
                .subscribe(topic, subscriber, options.subscribe().buffer(buffer, slot.bytes()))
                .thenApply(made -> new Opened(subscribed(made.first() - 1, ackPath), made::cancel));
    return opened
        .whenComplete(
            (stream, failure) -> {
              if (failure != null) {
                release.run();
                subscriber.events().end();
              } else {
                // The stream itself ends only once the client has read what is queued.
                var unused = subscriber.stalled().thenRun(stream.cancel());
              }
            })
        .thenApply(
            stream ->
                EventStream.response(
                    request,
                    stream.firstEvent(),
                    subscriber.events(),
                    () -> {
                      release.run();
                      subscriber.disconnected();
                      stream.cancel().run();
                    }));
  }

  private static void authorize(Grant caller, String topic, SubscriptionQuery options) {
    ProblemException.forbidIf(
        options.consumes()
            ? caller
                .topicDenial(Role.WORK, topic)
                .map(reason -> reason + ", which groups, durable subscriptions and anycasts need")
            : caller.topicDenial(Role.READ, topic));
  }

  private static byte[] joined(Optional<String> group, Optional<String> ackPath) {
    return QueuedEvent.json(
        "subscribed", new TopicJson.Subscribed(Optional.empty(), group, ackPath));
  }

  private static byte[] subscribed(long after, Optional<String> ackPath) {
    return QueuedEvent.json(
        after,
        "subscribed",
        new TopicJson.Subscribed(Optional.of(after), Optional.empty(), ackPath));
  }

  static CompletionStage<Response> acknowledge(Request request, String topic, String id) {
    Optional<String> one = request.query().text("message");
    Optional<String> upTo = request.query().text("upto");
    if (one.isPresent() == upTo.isPresent()) {
      throw badRequest("specify either ?message=N or ?upto=N");
    }
    EventSubscriber stream = of(request).open.get(new StreamKey(topic, id));
    if (stream == null) {
      throw new ProblemException(
          404,
          "the event stream for topic '"
              + topic
              + "' is not open on this node; its unacknowledged messages will be redelivered");
    }
    int count =
        one.isPresent()
            ? stream.unacknowledged().acknowledge(Parameters.number("message", one.get(), 1))
            : stream
                .unacknowledged()
                .acknowledgeUpTo(Parameters.number("upto", upTo.orElseThrow(), 1));
    return CompletableFuture.completedFuture(json(200, new TopicJson.Acknowledged(count)));
  }
}
