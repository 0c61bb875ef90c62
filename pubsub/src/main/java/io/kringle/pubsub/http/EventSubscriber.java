package io.kringle.pubsub.http;

import io.kringle.GroupOptions;
import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.MissedMessagesException;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.UnfinishedException;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.HttpJson;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.http.work.Assignee;
import io.kringle.http.work.ItemReport;
import io.kringle.pubsub.RemoteSubscriber;
import io.kringle.spi.ClientFailureException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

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
final class EventSubscriber implements TopicHandler, RemoteSubscriber, Assignee {
  private static final int MAX_REASON_BYTES = 64 << 10;

  private static final EndedJson STALLED =
      new EndedJson("the client has acknowledged nothing within ack-timeout", true);

  private static final EndedJson MOVED = new EndedJson("the subscription was moved", true);

  /** A stream with more bytes in its queue declines anycasts. */
  private static final long MAX_QUEUED_BYTES = 4 << 20;

  private final EventQueue events;

  private final TopicJson.Accepted anycastReply;
  private final SubscriptionQuery options;
  private final UnacknowledgedMessages unacknowledged;
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  private volatile boolean isStalled;
  private volatile boolean isBlocked;
  private volatile int epoch;
  private volatile OptionalLong seek = OptionalLong.empty();

  /** Whether the timeout of a message is running. Guarded by this. */
  private boolean isTiming;

  EventSubscriber(TopicJson.Accepted anycastReply, SubscriptionQuery options, int buffer) {
    this.anycastReply = anycastReply;
    this.options = options;
    // Each buffered message may come with a notice; a position and the last events need a slot too.
    events = new EventQueue(2 * buffer + 3);
    unacknowledged = new UnacknowledgedMessages(2 * buffer);
  }

  EventQueue events() {
    return events;
  }

  /** Completes when the client takes no more messages. Those that it still has are given back. */
  CompletionStage<Void> left() {
    return left;
  }

  @Override
  public Optional<Client> client() {
    return options.subscriber();
  }

  @Override
  public int maxResultBytes() {
    return MAX_REASON_BYTES;
  }

  @Override
  public void check(ItemReport report) {
    ItemReport.refuseIf(
        report.isFinal() && options.group().isEmpty(), "no-retry", "groups and tasks");
    ItemReport.refuseIf(report.retryAfter().isPresent(), "retry-after", "tasks");
    ItemReport.refuseIf(report.error().isPresent(), "error", "calls and commands");
  }

  @Override
  public boolean apply(ItemReport report) {
    isBlocked = report.isReturned();
    if (report.isCumulative()) {
      return unacknowledged.acknowledgeUpTo(report.number()) > 0;
    }
    return (report.isReturned() && !staysAfterReturn())
        || report
            .failure()
            .map(reason -> unacknowledged.fail(report.number(), reason))
            .orElseGet(() -> unacknowledged.acknowledge(report.number()) > 0);
  }

  @Override
  public boolean staysAfterReturn() {
    return options.group().isPresent();
  }

  @Override
  public boolean heartbeat(long number) {
    return unacknowledged.pending(number).isPresent();
  }

  /** No message is to blame. */
  @Override
  public void retire(EndedJson reason) {
    leave();
    events.end(reason);
  }

  /** Fails the message of a group that the client was handling, because it may have killed it. */
  @Override
  public void disconnect() {
    if (options.group().isPresent() && !left.isDone()) {
      String reason = "the client disconnected without acknowledging the message";
      unacknowledged
          .oldest()
          .ifPresent(oldest -> oldest.completeExceptionally(UnfinishedException.lost(reason)));
    }
    leave();
  }

  /** A member that leaves keeps each ordering key until the handling of its message has ended. */
  private void leave() {
    left.complete(null);
    if (options.group().isPresent()) {
      unacknowledged.failAll(UnfinishedException.notStarted("the stream has ended"));
    }
  }

  @Override
  public boolean isStalled() {
    return isStalled;
  }

  @Override
  public boolean isBlocked() {
    return isBlocked;
  }

  /** Returns the options for the group, which leaves the timeouts to this class if it has them. */
  GroupOptions groupOptions() {
    return options.isAcknowledged()
        ? options.join().ackTimeout(GroupOptions.MAX_ACK_TIMEOUT)
        : options.join();
  }

  @Override
  public OptionalInt startEpoch() {
    return options.lastId().stream().mapToInt(EventId::epoch).findFirst();
  }

  @Override
  public void entered(int next) {
    epoch = next;
  }

  /** On the stream of a durable subscription, an earlier acknowledgement would cover a repeat. */
  @Override
  public void sought(long latest) {
    if (options.group().isPresent()) {
      unacknowledged.forgetLate();
    } else if (options.isAcknowledged() && seek.orElse(latest) != latest) {
      retire(MOVED);
    } else {
      seek = OptionalLong.of(latest);
    }
  }

  /** Without it, a client with a rare key would resume from beyond the retention. */
  @Override
  public void passed(long sequence) {
    if (!options.isAcknowledged() && events.bytes() == 0) {
      put(
          QueuedEvent.of(
              QueuedEvent.json(idOf(sequence).text(), "position", new TopicJson.Position())));
    }
  }

  /** A client that acknowledges resumes at the stored offset, and needs the number alone. */
  EventId idOf(long sequence) {
    return new EventId(sequence, options.isAcknowledged() ? 0 : epoch);
  }

  @Override
  public void received(TopicMessage message) {
    put(event(message));
  }

  private QueuedEvent event(TopicMessage message) {
    boolean isCounted = options.group().isPresent() || message.delivery() > 1;
    String delivery = isCounted ? "delivery: " + message.delivery() + "\n" : "";
    String seekField =
        seek.orElse(0) == 0 ? "" : "seek: " + Long.toHexString(seek.getAsLong()) + "\n";
    EventId id = idOf(message.sequence());
    String epochField = id.epoch() == epoch ? "" : "epoch: " + epoch + "\n";
    return QueuedEvent.payload(
        () ->
            "id: "
                + id.text()
                + "\n"
                + epochField
                + seekField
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
    if (left.isDone()) {
      leave();
    }
    return acknowledged;
  }

  private void timeOldest() {
    CompletableFuture<Void> oldest;
    synchronized (this) {
      oldest = isTiming || left.isDone() ? null : unacknowledged.oldest().orElse(null);
      isTiming |= oldest != null;
    }
    if (oldest != null) {
      long before = unacknowledged.acknowledgements();
      var _ =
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
      isStalled = true;
      retire(STALLED);
    }
    synchronized (this) {
      isTiming = false;
    }
    timeOldest();
  }

  @Override
  public CompletionStage<?> acceptMissed(MissedMessages gap) {
    if (!options.allowsGaps()) {
      throw new MissedMessagesException(gap);
    }
    long id = gap.from() + gap.count() - 1;
    TopicJson.Missed json = new TopicJson.Missed(gap.count(), gap.from());
    QueuedEvent notice = QueuedEvent.of(QueuedEvent.json(idOf(id).text(), "missed", json));
    return options.isAcknowledged() ? send(id, notice) : put(notice);
  }

  @Override
  public void ended(KringleException reason) {
    EndedJson ended = EndedJson.of(reason);
    if (reason instanceof MissedMessagesException missed) {
      MissedMessages gap = missed.messages();
      var json = new TopicJson.Ended(ended, Optional.of(gap.count()), Optional.of(gap.from()));
      events.endWith(QueuedEvent.of(QueuedEvent.json(EndedJson.TYPE, json)));
    } else {
      events.end(ended);
    }
  }

  /** An anycast has no id, and is not acknowledged. */
  @Override
  public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
    boolean isAccepted =
        options.acceptsAnycasts()
            && events.bytes() + message.payload().length <= MAX_QUEUED_BYTES
            && events.offer(
                QueuedEvent.payload(
                    () -> headers(message), "anycast", "binary-anycast", message.payload()));
    return CompletableFuture.completedFuture(
        isAccepted ? Optional.of(HttpJson.write(anycastReply)) : Optional.empty());
  }

  /** The queue is large enough that it rejects an event only when it is closed. */
  private CompletionStage<Void> put(QueuedEvent event) {
    events.offer(event);
    return event.sent();
  }
}
