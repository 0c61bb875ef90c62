package io.kringle.http;

import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.spi.ClientFailureException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes the messages of a subscription to the client of an event stream. A message counts as
 * handled when the connection has taken it, or, if the client acknowledges, when it has done that.
 * So the node sends no more to a slow client than the subscription allows to wait.
 */
final class EventSubscriber implements TopicHandler {
  /** A stream with more bytes in its queue than this accepts no anycast. */
  private static final long MAX_WAITING_BYTES = 4 << 20;

  private final EventQueue events;
  private final AtomicLong waitingBytes = new AtomicLong();
  private final String nodeId;
  private final long number;
  private final SubscriptionQuery options;
  private final UnacknowledgedMessages unacknowledged;

  EventSubscriber(
      EventQueue events,
      String nodeId,
      long number,
      SubscriptionQuery options,
      UnacknowledgedMessages unacknowledged) {
    this.events = events;
    this.nodeId = nodeId;
    this.number = number;
    this.options = options;
    this.unacknowledged = unacknowledged;
  }

  @Override
  public void received(TopicMessage message) {
    put(text(message));
  }

  private QueuedEvent text(TopicMessage message) {
    return options.group().isPresent()
        ? EventText.message(message.sequence(), message.payload(), message.delivery())
        : EventText.message(message.sequence(), message.payload());
  }

  @Override
  public CompletionStage<?> accept(TopicMessage message) {
    if (!options.isAcknowledged()) {
      return put(text(message));
    }
    return unacknowledged
        .pending(message.sequence())
        .orElseGet(() -> send(message))
        .exceptionally(
            timeout -> {
              throw new ClientFailureException(
                  "the client did not acknowledge the message in time");
            });
  }

  private CompletableFuture<Void> send(TopicMessage message) {
    CompletableFuture<Void> acknowledged = unacknowledged.add(message.sequence());
    if (!acknowledged.isDone()) {
      CompletionStage<Void> sent = put(text(message));
      if (options.group().isPresent()) {
        // The time begins when the message is sent. Until it is up, this stream does not send
        // the message a second time.
        long within = options.join().ackTimeout().toMillis();
        var unused = sent.thenRun(() -> acknowledged.orTimeout(within, TimeUnit.MILLISECONDS));
      }
    }
    return acknowledged;
  }

  /** The messages that the client is to acknowledge; always none if it does not do so. */
  UnacknowledgedMessages unacknowledged() {
    return unacknowledged;
  }

  @Override
  public void missed(MissedMessages some) {
    put(QueuedEvent.of(EventText.missed(some.from(), some.count())));
  }

  @Override
  public void ended(KringleException reason) {
    put(QueuedEvent.of(EventText.ended(String.valueOf(reason.getMessage()))));
    events.end();
  }

  @Override
  public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
    boolean isAccepted =
        options.takesAnycasts()
            && waitingBytes.get() + message.payload().length <= MAX_WAITING_BYTES
            && offer(EventText.anycast(message.payload()));
    byte[] reply = Json.bytes(Json.object().put("acceptedBy", nodeId).put("subscriber", number));
    return CompletableFuture.completedFuture(isAccepted ? Optional.of(reply) : Optional.empty());
  }

  /** Queues an event. Only a queue that is closed has no room. */
  private CompletionStage<Void> put(QueuedEvent event) {
    if (!offer(event)) {
      events.end();
    }
    return event.sent();
  }

  private boolean offer(QueuedEvent event) {
    waitingBytes.addAndGet(event.size());
    var unused = event.sent().thenRun(() -> waitingBytes.addAndGet(-event.size()));
    return events.offer(event);
  }

  void end() {
    events.end();
  }
}
