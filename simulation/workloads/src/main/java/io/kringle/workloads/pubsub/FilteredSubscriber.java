package io.kringle.workloads.pubsub;

import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;

/**
 * Simulates and checks a subscriber with a filter, which goes on at a random process after a crash.
 * Each of its subscriptions must receive only matching messages, in order, and all of them together
 * every match since the first confirmation. Only a topic that may drop them excuses a gap.
 */
final class FilteredSubscriber {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MIN_WORK = Duration.ofMillis(1);
  private static final Duration MAX_WORK = Duration.ofMillis(300);
  private static final double WORKS = 0.2;

  private final RingContext context;
  private final TopicsChecker checker;
  private final String topic;
  private final SubscribeOptions options;
  private final boolean mayMiss;
  private final TreeSet<Long> received = new TreeSet<>();
  private final Set<Long> missed = new HashSet<>();
  private Optional<Session> present = Optional.empty();
  private long since = Long.MAX_VALUE;
  private long start;

  FilteredSubscriber(
      RingContext context,
      TopicsChecker checker,
      String topic,
      SubscribeOptions options,
      boolean mayMiss) {
    this.context = context;
    this.checker = checker;
    this.topic = topic;
    this.options = options;
    this.mayMiss = mayMiss;
  }

  void begin() {
    if (present.filter(Session::isAlive).isEmpty()) {
      present = context.anyCaller().map(Session::new);
      present.ifPresent(Session::begin);
    }
    context.after(POLL_INTERVAL, this::begin);
  }

  /** A restored topic uses its numbers again. */
  void restored() {
    received.clear();
    missed.clear();
    since = Long.MAX_VALUE;
  }

  private long missing() {
    return checker.count(
        topic,
        since,
        (number, text) ->
            DerivedHeaders.matches(text, options.keyPrefix())
                && !received.contains(number)
                && !missed.contains(number));
  }

  boolean hasAll() {
    return since != Long.MAX_VALUE && missing() == 0;
  }

  void check() {
    checker.lost(missing(), toString());
  }

  @Override
  public String toString() {
    return "the subscriber of %s with %s".formatted(topic, options);
  }

  /** One subscription on one process. */
  private final class Session implements TopicHandler {
    private final Application node;
    private long last;
    private boolean isOver;

    Session(Application node) {
      this.node = node;
    }

    boolean isAlive() {
      return !isOver && node.isRunning();
    }

    void begin() {
      boolean resumes = options.durable().isEmpty() && since != Long.MAX_VALUE;
      long after = received.isEmpty() ? start : Math.max(start, received.last());
      SubscribeOptions from =
          resumes ? options.from(new SubscribeOptions.Start.After(after)) : options;
      context.follow(
          node,
          "a subscription with a filter",
          node.kringle().topics().subscribe(topic, this, from),
          this::confirmed,
          _ -> isOver = true);
    }

    private void confirmed(TopicSubscription subscription) {
      if (since == Long.MAX_VALUE) {
        since = context.now();
        start = subscription.first() - 1;
      }
    }

    @Override
    public void received(TopicMessage message) {
      String name = FilteredSubscriber.this.toString();
      checker.seen(topic, message.sequence(), message.text());
      checker.filtered(message, options.keyPrefix(), name);
      if (message.sequence() <= last) {
        checker.reordered(message.sequence(), name);
      }
      last = message.sequence();
      received.add(last);
    }

    @Override
    public CompletionStage<?> accept(TopicMessage message) {
      received(message);
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      if (context.random().chance(WORKS)) {
        node.after(context.random().between(MIN_WORK, MAX_WORK), () -> done.complete(true));
      } else {
        done.complete(true);
      }
      return done;
    }

    @Override
    public void missed(MissedMessages gap) {
      if (mayMiss) {
        LongStream.range(gap.from(), gap.from() + gap.count()).forEach(missed::add);
      }
    }

    @Override
    public void ended(KringleException reason) {
      isOver = true;
    }
  }
}
