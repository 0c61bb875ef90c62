package io.kringle.pubsub.http;

import io.kringle.GroupOptions;
import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.http.model.HttpJson;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.spi.ClientFailureException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards a topic's messages to an HTTP client as server-sent events. A message counts as handled
 * when the connection has sent it or, with acknowledgements, when the client has acknowledged it.
 * The buffer of the subscription therefore bounds the backlog of a slow client. A notice of missed
 * messages is acknowledged in the same way, with the number of the last one.
 *
 * <p>The node cannot see which message a member of a group is handling, so only the oldest
 * unacknowledged one can time out. If the client has acknowledged nothing in that time, it is stuck
 * or gone, and its stream ends.
 */
final class EventSubscriber implements TopicHandler {
  /** A stream with more bytes in its queue declines anycasts. */
  private static final long MAX_QUEUED_BYTES = 4 << 20;

  private final EventQueue events;
  private final AtomicLong queuedBytes = new AtomicLong();
  private final TopicJson.Accepted anycastReply;
  private final SubscriptionQuery options;
  private final UnacknowledgedMessages unacknowledged;
  private final CompletableFuture<Void> stalled = new CompletableFuture<>();

  private volatile boolean isNodeStopping;

  /** Whether the timeout of a message is running. Guarded by this. */
  private boolean isTiming;

  EventSubscriber(TopicJson.Accepted anycastReply, SubscriptionQuery options, int buffer) {
    this.anycastReply = anycastReply;
    this.options = options;
    // Each buffered message may come with a notice; the first and the last event need a slot too.
    events = new EventQueue(2 * buffer + 2);
    unacknowledged = new UnacknowledgedMessages(2 * buffer);
  }

  EventQueue events() {
    return events;
  }

  UnacknowledgedMessages unacknowledged() {
    return unacknowledged;
  }

  /** Completes when the client of a group has stopped acknowledging. */
  CompletionStage<Void> stalled() {
    return stalled;
  }

  /** Ends the stream, for which no message is to blame. */
  void nodeStops() {
    isNodeStopping = true;
    events.end();
  }

  /** Fails the message of a group that the client was handling, because it may have killed it. */
  void disconnected() {
    if (options.group().isPresent() && !isNodeStopping && !stalled.isDone()) {
      unacknowledged
          .oldest()
          .ifPresent(
              oldest ->
                  oldest.completeExceptionally(
                      new ClientFailureException(
                          "the client disconnected without acknowledging the message")));
    }
  }

  /** Returns the options for the group, which leaves the timeouts to this class if it has them. */
  GroupOptions groupOptions() {
    return options.isAcknowledged()
        ? options.join().ackTimeout(GroupOptions.MAX_ACK_TIMEOUT)
        : options.join();
  }

  @Override
  public void received(TopicMessage message) {
    put(event(message));
  }

  private QueuedEvent event(TopicMessage message) {
    String delivery = options.group().isPresent() ? "delivery: " + message.delivery() + "\n" : "";
    return QueuedEvent.payload(
        () ->
            "id: "
                + message.sequence()
                + "\n"
                + delivery
                + "time: "
                + message.time()
                + "\n"
                + headers(message),
        "message",
        "binary",
        message.payload());
  }

  private static String headers(TopicMessage message) {
    return message.headers().isEmpty()
        ? ""
        : "headers: "
            + new String(HttpJson.write(message.headers()), StandardCharsets.UTF_8)
            + "\n";
  }

  @Override
  public CompletionStage<?> accept(TopicMessage message) {
    if (!options.isAcknowledged()) {
      return put(event(message));
    }
    long id = message.sequence();
    return unacknowledged.pending(id).orElseGet(() -> send(id, event(message)));
  }

  /**
   * A notice shares the acknowledgement of a message with its id that was dropped after sending.
   */
  private CompletableFuture<Void> send(long id, QueuedEvent event) {
    CompletableFuture<Void> acknowledged =
        unacknowledged.pending(id).orElseGet(() -> unacknowledged.add(id));
    if (!acknowledged.isDone()) {
      put(event);
      if (options.group().isPresent()) {
        timeOldest();
      }
    }
    return acknowledged;
  }

  private void timeOldest() {
    CompletableFuture<Void> oldest;
    synchronized (this) {
      oldest = isTiming || stalled.isDone() ? null : unacknowledged.oldest().orElse(null);
      isTiming |= oldest != null;
    }
    if (oldest != null) {
      long before = unacknowledged.acknowledgements();
      var unused =
          oldest
              .copy()
              .orTimeout(options.join().ackTimeout().toMillis(), TimeUnit.MILLISECONDS)
              .whenComplete((acknowledged, timeout) -> timed(oldest, before));
    }
  }

  private void timed(CompletableFuture<Void> oldest, long acknowledgementsBefore) {
    boolean hasTimedOut =
        !oldest.isDone()
            && oldest.completeExceptionally(
                new ClientFailureException("the client did not acknowledge the message in time"));
    if (hasTimedOut && unacknowledged.acknowledgements() == acknowledgementsBefore) {
      stalled.complete(null);
      events.end();
    }
    synchronized (this) {
      isTiming = false;
    }
    timeOldest();
  }

  @Override
  public CompletionStage<?> acceptMissed(MissedMessages gap) {
    long id = gap.from() + gap.count() - 1;
    TopicJson.Missed json = new TopicJson.Missed(gap.count(), gap.from());
    QueuedEvent notice = QueuedEvent.of(QueuedEvent.json(id, "missed", json));
    return options.isAcknowledged() ? send(id, notice) : put(notice);
  }

  @Override
  public void ended(KringleException reason) {
    TopicJson.Ended json = new TopicJson.Ended(String.valueOf(reason.getMessage()));
    put(QueuedEvent.of(QueuedEvent.json("ended", json)));
    events.end();
  }

  /** An anycast has no id, and is not acknowledged. */
  @Override
  public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
    boolean isAccepted =
        options.acceptsAnycasts()
            && queuedBytes.get() + message.payload().length <= MAX_QUEUED_BYTES
            && offer(
                QueuedEvent.payload(
                    () -> headers(message), "anycast", "binary-anycast", message.payload()));
    return CompletableFuture.completedFuture(
        isAccepted ? Optional.of(HttpJson.write(anycastReply)) : Optional.empty());
  }

  /** The queue is large enough that it rejects an event only when it is closed. */
  private CompletionStage<Void> put(QueuedEvent event) {
    if (!offer(event)) {
      events.end();
    }
    return event.sent();
  }

  private boolean offer(QueuedEvent event) {
    queuedBytes.addAndGet(event.size());
    var unused = event.sent().thenRun(() -> queuedBytes.addAndGet(-event.size()));
    return events.offer(event);
  }
}
