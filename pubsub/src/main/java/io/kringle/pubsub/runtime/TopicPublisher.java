package io.kringle.pubsub.runtime;

import io.kringle.KringleException;
import io.kringle.KringleTopics;
import io.kringle.MissedMessages;
import io.kringle.MissedMessagesException;
import io.kringle.SubscribeOptions;
import io.kringle.TopicEvent;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Publishes a topic as a reactive stream, with a separate subscription for each subscriber. */
record TopicPublisher(KringleTopics topics, String topic, SubscribeOptions options)
    implements Flow.Publisher<TopicEvent> {
  private static final Logger LOG = Logs.get(TopicPublisher.class);

  @Override
  public void subscribe(Flow.Subscriber<? super TopicEvent> subscriber) {
    Delivery delivery = new Delivery(Objects.requireNonNull(subscriber, "the subscriber is null"));
    subscriber.onSubscribe(delivery);
    topics.subscribe(topic, delivery, options).whenComplete(delivery::onOpened);
  }

  /** An event that the subscriber has not requested yet. */
  private record Waiting(TopicEvent event, CompletableFuture<Void> done) {}

  /**
   * One subscription. The events that wait are bounded by the options, except for notices of missed
   * messages, of which there is at most one between two messages.
   *
   * <p>Signals must be serial. The thread that raises {@code signals} from 0 delivers its own
   * signal, and all that other threads add meanwhile.
   */
  private final class Delivery implements TopicHandler, Flow.Subscription {
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong demand = new AtomicLong();
    private final AtomicInteger signals = new AtomicInteger();
    private final CompletableFuture<TopicSubscription> opened = new CompletableFuture<>();
    private volatile Flow.@Nullable Subscriber<? super TopicEvent> subscriber;
    private volatile @Nullable Throwable failure;
    private volatile boolean isOver;
    private volatile boolean isComplete;

    /** Whether the failure discards the queued events. */
    private volatile boolean isUrgent;

    private Delivery(Flow.Subscriber<? super TopicEvent> subscriber) {
      this.subscriber = subscriber;
    }

    private void onOpened(TopicSubscription subscription, @Nullable Throwable refusal) {
      if (refusal == null) {
        opened.complete(subscription);
        var _ = subscription.ended().onLoop().whenComplete((_, reason) -> onEnded(reason));
      } else {
        fail(ApiFailures.of(refusal), false);
      }
    }

    /** A stopping node may not get to call {@link #ended}. */
    private void onEnded(@Nullable Throwable reason) {
      if (reason == null) {
        isComplete = true;
        signal();
      } else if (failure == null) {
        fail(ApiFailures.of(reason), false);
      }
    }

    @Override
    public void request(long more) {
      if (more <= 0) {
        String rule = "Subscription.request needs a positive number (Reactive Streams rule 3.9)";
        String reason = rule + ", but the subscriber asked for " + more + " events";
        fail(new IllegalArgumentException(reason), true);
      } else {
        demand.getAndUpdate(now -> now + more < 0 ? Long.MAX_VALUE : now + more);
        signal();
      }
    }

    @Override
    public void cancel() {
      isOver = true;
      release();
      signal();
    }

    @Override
    public void received(TopicMessage message) {
      accept(message);
    }

    @Override
    public CompletionStage<?> accept(TopicMessage message) {
      return put(message);
    }

    @Override
    public void missed(MissedMessages some) {
      if (!options.continuesAfterGap()) {
        throw new MissedMessagesException(some);
      }
      put(some);
    }

    @Override
    public void ended(KringleException reason) {
      fail(reason, false);
    }

    private CompletionStage<Void> put(TopicEvent event) {
      Waiting next = new Waiting(event, new CompletableFuture<>());
      waiting.add(next);
      signal();
      return next.done();
    }

    /** Cancels the subscription, as soon as it exists. */
    private void release() {
      var _ = opened.thenCompose(TopicSubscription::cancel);
    }

    private void fail(Throwable reason, boolean isNow) {
      failure = reason;
      isUrgent = isNow;
      signal();
    }

    private void signal() {
      int caused = signals.getAndIncrement() == 0 ? 1 : 0;
      while (caused > 0) {
        deliver();
        caused = signals.addAndGet(-caused);
      }
    }

    private void deliver() {
      boolean goesOn = true;
      while (goesOn && !isOver) {
        Throwable reason = failure;
        if ((reason != null || isComplete) && (isUrgent || waiting.isEmpty())) {
          end(reason);
        }
        goesOn = !isOver && demand.get() > 0 && next();
      }
      if (isOver) {
        waiting.clear();
        subscriber = null;
      }
    }

    private void end(@Nullable Throwable reason) {
      Flow.Subscriber<? super TopicEvent> to = subscriber;
      isOver = true;
      release();
      if (to != null && reason != null) {
        to.onError(reason);
      } else if (to != null) {
        to.onComplete();
      }
    }

    // Justification for the broad catch: by rule 2.13, a subscriber that throws has cancelled.
    @SuppressWarnings("IllegalCatch")
    private boolean next() {
      Waiting next = waiting.poll();
      Flow.Subscriber<? super TopicEvent> to = subscriber;
      if (next == null || to == null) {
        return false;
      }
      demand.getAndUpdate(now -> now == Long.MAX_VALUE ? now : now - 1);
      try {
        to.onNext(next.event());
      } catch (RuntimeException thrown) {
        LOG.warn(
            "a subscriber of '{}' threw an exception, so its subscription is cancelled",
            topic,
            thrown);
        cancel();
        return false;
      }
      next.done().complete(null);
      return true;
    }
  }
}
