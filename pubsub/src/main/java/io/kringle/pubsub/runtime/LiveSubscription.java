package io.kringle.pubsub.runtime;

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
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.pubsub.Attempts;
import io.kringle.pubsub.RemoteSubscriber;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.protocol.admin.TopicIndex;
import io.kringle.replication.LedgerEpochs;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Delivers a topic's messages to one subscriber of the application. After a restart of the node it
 * resubscribes, and resumes at the first unacknowledged message. A message is delivered again only
 * if the handler of a durable subscription has failed, or a seek has moved that subscription.
 */
final class LiveSubscription extends LiveConsumer implements TopicSubscription {

  /** The maximum number of anycasts queued for a handler. Further ones go to other subscribers. */
  private static final int MAX_UNDECIDED = 256;

  private final SubscribeOptions options;
  private final DeliveryTracker tracker = new DeliveryTracker();

  /** Present for a durable subscription. */
  private final Optional<RetryLane> retries;

  private volatile long first;

  /** The seek that the position follows, and this subscriber's id once a seek has ended it. */
  private OptionalLong seek = OptionalLong.empty();

  private Optional<RemoteSubscriber.Client> client = Optional.empty();

  private int undecided;

  LiveSubscription(
      LiveTopics topics, String topic, TopicHandler handler, SubscribeOptions options) {
    super(topics, topic, handler, "a subscriber of '" + topic + "'");
    this.options = options;
    this.retries = options.durable().map(any -> new RetryLane(lane, this::after));
  }

  /** Queues a call, which runs its argument if it has failed and is to be repeated. */
  private void inOrder(Consumer<Runnable> call) {
    retries.ifPresentOrElse(
        queue -> queue.execute(call), () -> lane.execute(() -> call.accept(() -> {})));
  }

  @Override
  void connect(ProtocolStack stack, Consumer<Result<Registration>> done) {
    // The timer of a retry has ended with the previous stack.
    retries.ifPresent(RetryLane::resume);
    // Many subscriptions share their options, and a copy for each would add up.
    Start start = start();
    SubscribeOptions now = start.equals(options.from()) ? options : options.from(start);
    TopicIndex index = TopicsLayer.admin(stack).index();
    Consumer<Result<Registration>> confirmed =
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

  private synchronized int addUndecided(int count) {
    undecided += count;
    return undecided;
  }

  private Start start() {
    if (tracker.hasBegun()) {
      return new Start.Resume(tracker.settled());
    }
    // After a seek only the committed offset counts, which the first position might override.
    return first == 0 ? options.from() : new Start.Now();
  }

  private Optional<RemoteSubscriber.Client> remoteClient() {
    return handler instanceof RemoteSubscriber remote ? remote.client() : Optional.empty();
  }

  private void follow(long latest) {
    if (seek.isPresent() && seek.getAsLong() != latest) {
      tracker.reset();
      retries.ifPresent(RetryLane::discard);
    }
    seek = OptionalLong.of(latest);
    if (handler instanceof RemoteSubscriber remote) {
      remote.sought(latest);
    }
  }

  /** Records the start offset, which lies before any messages that are missed already. */
  private Registration recordStartOffset(TopicOperations.Subscription subscription) {
    tracker.begin(subscription.settled() + 1);
    // A client that resumed beyond a gap would never hear of it.
    first = first == 0 ? subscription.settled() + 1 : first;
    return subscription::cancel;
  }

  @Override
  boolean commitsOnClose() {
    return options.durable().isPresent();
  }

  @Override
  boolean allowsGaps() {
    return options.continuesAfterGap();
  }

  @Override
  boolean retries() {
    return retries.isPresent();
  }

  @Override
  public long first() {
    return first;
  }

  @Override
  public KringleFuture<Void> cancel() {
    return disconnect();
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
      public Optional<RemoteSubscriber.Client> client() {
        return remoteClient().or(() -> client);
      }

      @Override
      public OptionalLong seek() {
        return seek;
      }

      @Override
      public void sought(long latest) {
        follow(latest);
      }

      @Override
      public Optional<Attempts> current() {
        return tracker
            .oldest()
            .map(oldest -> oldest instanceof RetriedDelivery retried ? retried.attempts() : null);
      }

      // A remote client may have another stream, so it decides whether to subscribe again.
      @Override
      public void superseded(RemoteSubscriber.Client same, Failure reason) {
        if (remoteClient().isPresent()) {
          ended(reason);
        } else {
          client = Optional.of(same);
          reconnect();
        }
      }

      @Override
      public OptionalInt epoch() {
        return !tracker.hasBegun() && handler instanceof RemoteSubscriber listener
            ? listener.startEpoch()
            : tracker.epoch();
      }

      @Override
      public void entered(LedgerEpochs epochs) {
        tracker.enter(epochs);
        if (handler instanceof RemoteSubscriber listener) {
          if (tracker.hasBegun()) {
            // The queued messages belong to the previous epoch.
            inOrder(retry -> listener.entered(epochs.current()));
          } else {
            listener.entered(epochs.current());
          }
        }
      }

      @Override
      public void passed(long sequence) {
        tracker.begin(sequence + 1);
        if (handler instanceof RemoteSubscriber remote) {
          inOrder(_ -> remote.passed(sequence));
        }
      }

      @Override
      public void missed(MissedMessages some) {
        long end = some.from() + some.count();
        if (!tracker.isPast(end - 1)) {
          long from = tracker.skip(some.from(), end);
          MissedMessages gap = new MissedMessages(topic, from, end - from);
          inOrder(retry ->
              report(gap, failure -> failure.filter(_ -> !isClosed()).ifPresent(_ -> retry.run())));
        }
      }

      @Override
      public void ended(Failure reason) {
        end(ApiFailures.of(reason));
      }

      @Override
      public void offered(
          TopicOperations.Event event, Duration timeout, Consumer<Result<Bytes>> decide) {
        if (addUndecided(1) > MAX_UNDECIDED) {
          addUndecided(-1);
          decide.accept(refused("too many anycasts are queued for the subscriber"));
          return;
        }
        Consumer<Result<Bytes>> decided =
            verdict -> {
              addUndecided(-1);
              calls.enter(stack, () -> decide.accept(verdict));
            };
        long since = calls.nanos();
        lane.execute(() -> {
          // Under overload every offer waits this long, so the handler needs the other half.
          if (Duration.ofNanos(calls.nanos() - since).compareTo(timeout.dividedBy(2)) > 0) {
            decided.accept(refused("the subscriber is overloaded"));
          } else {
            Handlers.call(
                () -> offer(message(event)).thenAccept(decided),
                error -> decided.accept(refusal(error)));
          }
        });
      }
    };
  }

  /**
   * Completes when the handler has acknowledged the message. It never completes for a message that
   * a closed subscription skips, or a durable position could pass that message.
   */
  private CompletionStage<Void> deliver(TopicOperations.Event event) {
    if (retries.isPresent()) {
      RetriedDelivery delivery = new RetriedDelivery(event);
      retries.get().execute(retry -> attempt(delivery, retry));
      return delivery;
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    lane.execute(() ->
        handle(
            event,
            failure -> {
              if (failure.isEmpty() || !isClosed()) {
                done.complete(null);
              }
            }));
    return done;
  }

  private void attempt(RetriedDelivery delivery, Runnable retry) {
    handle(
        delivery.next(),
        failure -> {
          if (failure.isEmpty()) {
            delivery.complete(null);
          } else if (!isClosed()) {
            delivery.failed(failure.get());
            retry.run();
          }
        });
  }

  /** Offers an anycast to the handler. The stage never fails. */
  private CompletionStage<Result<Bytes>> offer(TopicMessage message) {
    return call(message, each -> handler.offered(each).thenApply(LiveSubscription::verdict))
        .exceptionally(LiveSubscription::refusal);
  }

  private static Result<Bytes> refused(String reason) {
    return Result.failed(Failure.Kind.REFUSED, reason);
  }

  private static Result<Bytes> refusal(Throwable thrown) {
    return refused("failed: " + ApiFailures.reason(thrown));
  }

  private static Result<Bytes> verdict(Optional<byte[]> reply) {
    return reply.map(bytes -> Result.ok(Arguments.copy(bytes))).orElseGet(() -> refused("refused"));
  }
}
