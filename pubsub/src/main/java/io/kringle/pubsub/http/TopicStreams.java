package io.kringle.pubsub.http;

import static io.kringle.http.route.Responses.json;

import io.kringle.KringleException;
import io.kringle.KringleTopics;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.model.EndedJson;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventStream;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.http.work.OpenStream;
import io.kringle.http.work.StreamRegistry;
import io.kringle.node.spi.ApiFailures;
import io.kringle.pubsub.RemoteSubscriber.Client;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The open event streams of a node's HTTP subscribers. The id of an event is the position of the
 * last message that the client has received or missed.
 */
final class TopicStreams {
  static final String GAUGE = "kringle.http.event.streams";

  /** A subscription, which starts after a message, or a membership of a group. */
  private record Opened(Optional<EventId> after, Runnable cancel) {}

  private final AtomicLong numbers = new AtomicLong();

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
    KringleTopics topics = request.node().topics().onLoop();
    CompletionStage<Opened> opened =
        options.group().isPresent()
            ? topics
                .join(topic, options.group().get(), subscriber, subscriber.groupOptions())
                .thenApply(member -> new Opened(Optional.empty(), member::leave))
            : topics
                .subscribe(topic, subscriber, options.subscribe().buffer(buffer, slot.bytes()))
                .thenApply(made ->
                    new Opened(Optional.of(subscriber.idOf(made.first() - 1)), made::cancel));
    return opened
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(problem(failure, options)))
        .whenComplete((stream, failure) -> {
          if (failure != null) {
            slot.release();
            subscriber.events().end();
          } else {
            // The stream itself ends only once the client has read what is queued.
            var _ = subscriber.left().thenRun(stream.cancel());
          }
        })
        .thenApply(stream -> {
          if (options.isAcknowledged()) {
            OpenStream open = StreamRegistry.of(request.context()).add(request, topic, subscriber);
            return open.respond(
                subscribed(stream, options, Optional.of(open.path())), subscriber.events(), slot);
          }
          slot.onShutdown(() -> subscriber.retire(EndedJson.NODE_STOPS));
          return EventStream.response(
              request,
              subscribed(stream, options, Optional.empty()),
              subscriber.events(),
              () -> {
                slot.release();
                subscriber.disconnect();
              });
        });
  }

  private static Throwable problem(Throwable failure, SubscriptionQuery options) {
    return options.subscriber().filter(Client::isReconnecting).isPresent()
            && ApiFailures.cause(failure) instanceof KringleException refusal
            && refusal.kind() == KringleException.Kind.REFUSED
        ? ProblemException.named(409, "taken-over", String.valueOf(refusal.getMessage()))
        : failure;
  }

  private static void authorize(Grant caller, String topic, SubscriptionQuery options) {
    ProblemException.forbidIf(
        options.consumes()
            ? caller
                .topicDenial(Role.WORK, topic)
                .map(reason -> reason + ", which groups, durable subscriptions and anycasts need")
            : caller.topicDenial(Role.READ, topic));
  }

  private static byte[] subscribed(
      Opened stream, SubscriptionQuery options, Optional<String> answers) {
    TopicJson.Subscribed json =
        new TopicJson.Subscribed(stream.after().map(EventId::sequence), options.group(), answers);
    return stream.after().isPresent()
        ? QueuedEvent.json(stream.after().get().text(), "subscribed", json)
        : QueuedEvent.json("subscribed", json);
  }
}
