package io.kringle.pubsub.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.protocol.admin.TopicIndex;
import io.kringle.replication.LedgerEpochs;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers a topic's messages to one subscriber of the application. After a restart of the node it
 * resubscribes, and resumes at the first unacknowledged message. No message is delivered twice.
 */
final class LiveSubscription implements TopicSubscription {
  private static final Logger LOG = LoggerFactory.getLogger(LiveSubscription.class);

  /** The maximum number of anycasts queued for a handler. Further ones go to other subscribers. */
  private static final int MAX_UNDECIDED = 256;

  private final CallQueue calls;
  private final Executor lane;
  private final Consumer<Throwable> logFailure;
  private final String topic;
  private final TopicHandler handler;
  private final SubscribeOptions options;
  private final Consumer<LiveSubscription> over;
  private volatile TopicOperations.@Nullable Subscription current;
  private volatile boolean closed;

  private final DeliveryTracker tracker = new DeliveryTracker();
  private volatile long first;

  private final AtomicInteger undecided = new AtomicInteger();

  /** Creates a subscription; {@code over} runs when it is cancelled or ends. */
  LiveSubscription(
      CallQueue calls,
      Handlers handlers,
      String topic,
      TopicHandler handler,
      SubscribeOptions options,
      Consumer<LiveSubscription> over) {
    this.calls = calls;
    String name = "a subscriber of '" + topic + "'";
    this.lane = handlers.inOrder(name);
    this.logFailure = thrown -> handlers.failed(name, thrown);
    this.topic = topic;
    this.handler = handler;
    this.options = options;
    this.over = over;
  }

  KringleFuture<TopicOperations.Subscription> open() {
    return calls.<TopicOperations.Subscription>ask(this::open).thenApply(this::opened);
  }

  private void open(ProtocolStack stack, Consumer<Result<TopicOperations.Subscription>> done) {
    SubscribeOptions now =
        tracker.hasBegun() ? options.from(new Start.Resume(tracker.settled())) : options;
    TopicIndex index = TopicsLayer.admin(stack).index();
    Consumer<Result<TopicOperations.Subscription>> confirmed =
        options
            .durable()
            .map(name -> index.addConsumer(IndexMessage.Kind.DURABLE, topic, name, done))
            .orElse(done);
    TopicsLayer.topics(stack)
        .subscribe(
            topic,
            subscriber(stack),
            now,
            result -> confirmed.accept(result.map(this::recordStartOffset)));
  }

  /** Records the start offset. The subscriber is still notified of messages missed before it. */
  private TopicOperations.Subscription recordStartOffset(
      TopicOperations.Subscription subscription) {
    tracker.begin(subscription.settled() + 1);
    first = first == 0 ? subscription.next() : first;
    return subscription;
  }

  private TopicOperations.Subscription opened(TopicOperations.Subscription subscription) {
    current = subscription;
    if (closed) {
      var unused = cancel();
    }
    return subscription;
  }

  /**
   * Resubscribes on a new stack. This may take a while, because the node must find its ring first.
   */
  void reopen() {
    open()
        .whenComplete(
            (subscription, failure) -> {
              if (failure != null) {
                notReopened(ApiFailures.of(failure));
              }
            });
  }

  /** If the new stack has failed too, the next one resubscribes. */
  private void notReopened(KringleException failure) {
    LOG.warn("cannot resubscribe to '{}': {}", topic, failure.getMessage());
    KringleException.Kind kind = failure.kind();
    if (kind == KringleException.Kind.TIMEOUT && !closed) {
      reopen();
    } else if (kind != KringleException.Kind.OUTCOME_UNKNOWN && !closed) {
      deliver(() -> end(failure));
    }
  }

  private void end(KringleException reason) {
    closed = true;
    over.accept(this);
    handler.ended(reason);
  }

  boolean isDurable() {
    return options.durable().isPresent();
  }

  @Override
  public long first() {
    return first;
  }

  @Override
  public KringleFuture<Void> cancel() {
    closed = true;
    over.accept(this);
    TopicOperations.Subscription ending = current;
    current = null;
    return ending == null
        ? calls.expose(CompletableFuture.completedFuture(null))
        : calls
            .<Boolean>cleanUp((stack, done) -> ending.cancel(() -> done.accept(Result.ok(true))))
            .thenApply(ended -> null);
  }

  private TopicOperations.Subscriber subscriber(ProtocolStack stack) {
    return new TopicOperations.Subscriber() {
      @Override
      public void received(TopicOperations.Event event) {
        received(event, () -> {});
      }

      @Override
      public void received(TopicOperations.Event event, Runnable done) {
        tracker.take(event.sequence(), () -> deliver(event), () -> calls.enter(stack, done));
      }

      @Override
      public OptionalInt epoch() {
        return tracker.epoch();
      }

      @Override
      public void entered(LedgerEpochs epochs) {
        tracker.enter(epochs);
      }

      @Override
      public void missed(MissedMessages some) {
        long end = some.from() + some.count();
        if (!tracker.isPast(end - 1)) {
          long from = tracker.skip(some.from(), end);
          deliver(() -> handler.missed(new MissedMessages(topic, from, end - from)));
        }
      }

      @Override
      public void ended(Failure reason) {
        deliver(() -> end(ApiFailures.of(reason)));
      }

      @Override
      public void offered(
          TopicOperations.Event event, Duration timeout, Consumer<Result<Bytes>> decide) {
        if (undecided.incrementAndGet() > MAX_UNDECIDED) {
          undecided.decrementAndGet();
          decide.accept(LiveTopics.refused("too many anycasts are queued for the subscriber"));
          return;
        }
        Consumer<Result<Bytes>> decided =
            verdict -> {
              undecided.decrementAndGet();
              calls.enter(stack, () -> decide.accept(verdict));
            };
        long since = calls.nanos();
        lane.execute(
            () -> {
              // Under overload every offer waits this long, so the handler needs the other half.
              if (Duration.ofNanos(calls.nanos() - since).compareTo(timeout.dividedBy(2)) > 0) {
                decided.accept(LiveTopics.refused("the subscriber is overloaded"));
              } else {
                Handlers.call(
                    () -> offer(message(event)).thenAccept(decided),
                    error -> decided.accept(refusal(error)));
              }
            });
      }
    };
  }

  /** Completes when the handler has acknowledged the message. */
  private CompletionStage<Void> deliver(TopicOperations.Event event) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    deliver(
        () ->
            Handlers.call(
                () ->
                    take(message(event))
                        .whenComplete(
                            (ok, failure) -> {
                              if (failure != null) {
                                logFailure.accept(failure);
                              }
                              done.complete(null);
                            }),
                error -> done.complete(null)));
    return done;
  }

  /** Runs after all earlier calls, including those of a previous stack. */
  private void deliver(Runnable call) {
    lane.execute(() -> guarded(call));
  }

  // Justification for the broad catches: a failure of the application must not end the node.
  @SuppressWarnings("IllegalCatch")
  private void guarded(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException failure) {
      logFailure.accept(failure);
    }
  }

  @SuppressWarnings("IllegalCatch")
  private CompletionStage<?> take(TopicMessage message) {
    try {
      return closed
          ? CompletableFuture.completedFuture(null)
          : Objects.requireNonNull(handler.accept(message), "it returned null");
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /** Offers an anycast to the handler. The stage never fails. */
  private CompletionStage<Result<Bytes>> offer(TopicMessage message) {
    return Handlers.stageOf(() -> handler.offered(message))
        .thenApply(LiveSubscription::verdict)
        .exceptionally(
            failure -> {
              logFailure.accept(failure);
              return refusal(failure);
            });
  }

  private static Result<Bytes> refusal(Throwable thrown) {
    return LiveTopics.refused("failed: " + ApiFailures.reason(thrown));
  }

  private static Result<Bytes> verdict(Optional<byte[]> reply) {
    return reply
        .map(bytes -> Result.ok(Bytes.of(bytes)))
        .orElseGet(() -> LiveTopics.refused("refused"));
  }

  private static TopicMessage message(TopicOperations.Event event) {
    return new TopicMessage(event.topic(), event.sequence(), event.payload().array());
  }
}
