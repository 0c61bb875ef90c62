package io.kringle.workloads.pubsub;

import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import io.kringle.node.NodeStack;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Checks the messages that one simulated subscription receives until its node stops. The
 * subscription must receive every sequence number from its first, once and in order. It may miss
 * messages that are no longer retained, if it has asked for gaps and is notified; a durable one
 * only if the topic is set to drop them. Any other subscription must end at a gap.
 */
final class SubscriptionChecker implements TopicHandler {
  private static final Duration MIN_WORK = Duration.ofMillis(1);
  private static final Duration MAX_WORK = Duration.ofMillis(300);
  private static final Duration MAX_THOUGHT = Duration.ofSeconds(3);
  private static final double REFUSES = 0.3;
  private static final double DECIDES_LATER = 0.3;

  private final RingContext context;
  private final TopicsChecker checker;
  private final String name;
  private final Cursor place;
  private final Application node;
  private final NodeStack instance;
  private final boolean slow;
  private final boolean asksForGaps;
  private final Set<Long> heard = new HashSet<>();
  private Optional<TopicSubscription> subscription = Optional.empty();

  /** The calls of the handler that precede the confirmation of a durable subscription. */
  private final List<Runnable> early = new ArrayList<>();

  private long confirmedAt;
  private long first;
  private long next;
  private long lastMissed;
  private boolean hasMetGap;
  private boolean over;

  /**
   * The topic and the progress of a subscriber. A durable subscriber keeps it across subscriptions.
   */
  static final class Cursor {
    private final String topic;
    private final Optional<Integer> kept;
    private final boolean durable;
    private final boolean isHeld;
    private long covered = -1;

    /** When the subscription was first confirmed. */
    private long since = Long.MAX_VALUE;

    /** Whether the ring was restored, which may take the position back. */
    private boolean isRestored;

    /** {@code kept} is the retention limit of the topic in messages, if it has a low one. */
    Cursor(String topic, Optional<Integer> kept, boolean durable, boolean drops) {
      this.isHeld = durable && !drops;
      this.topic = topic;
      this.kept = kept;
      this.durable = durable;
    }

    String topic() {
      return topic;
    }

    /** A backup from before the first confirmation has no hold for this subscriber. */
    void restoredFrom(long backupNanos) {
      isRestored = true;
      since = since < backupNanos ? since : Long.MAX_VALUE;
    }

    boolean isDurable() {
      return durable;
    }
  }

  SubscriptionChecker(
      RingContext context,
      TopicsChecker checker,
      String name,
      Cursor place,
      Application node,
      boolean slow) {
    this.context = context;
    this.checker = checker;
    this.name = name;
    this.place = place;
    this.node = node;
    instance = node.machine().stack();
    this.slow = slow;
    asksForGaps = TopicsChecker.drawAsksForGaps(context);
  }

  /** Returns whether the subscription has not ended, and its process runs. */
  boolean isAlive() {
    return !over && node.isRunning();
  }

  boolean isConfirmed() {
    return subscription.isPresent();
  }

  /** Returns the next number that must be received or reported as missed. */
  long next() {
    return next;
  }

  long first() {
    return first;
  }

  void confirmed(TopicSubscription begun) {
    subscription = Optional.of(begun);
    confirmedAt = context.now();
    place.since = Math.min(place.since, confirmedAt);
    first = begun.first();
    if (place.covered < 0 || (place.isRestored && place.covered >= first)) {
      place.covered = first - 1;
    }
    place.isRestored = false;
    next = place.durable ? Math.min(first, place.covered + 1) : first;
    early.forEach(Runnable::run);
    early.clear();
  }

  void failed() {
    over = true;
  }

  /** Unsubscribes. No message may arrive after the outcome, which a restart can make a failure. */
  void cancel() {
    subscription.ifPresent(begun ->
        context.follow(
            node, "a cancellation", begun.cancel(), done -> over = true, failure -> over = true));
  }

  @Override
  public CompletionStage<?> accept(TopicMessage message) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    whenConfirmed(() -> {
      received(message);
      if (slow) {
        node.after(context.random().between(MIN_WORK, MAX_WORK), () -> done.complete(true));
      } else {
        done.complete(true);
      }
    });
    return done;
  }

  private void whenConfirmed(Runnable call) {
    if (isConfirmed()) {
      call.run();
    } else {
      early.add(call);
    }
  }

  @Override
  public void received(TopicMessage event) {
    long number = event.sequence();
    if (over) {
      context.fail("message %d reached %s after it unsubscribed".formatted(number, this));
      return;
    }
    DerivedHeaders.check(context, event.text(), event.headers());
    checker.delivered(place.topic, number, event.text(), confirmedAt);
    if (!heard.add(number)) {
      checker.duplicated(number, toString());
    } else if (number < next) {
      checker.reordered(number, toString());
    } else {
      checker.lost(number - next, this + ", before message " + number);
      got(number, number);
    }
  }

  private void got(long from, long to) {
    next = to + 1;
    if (from <= place.covered + 1) {
      place.covered = Math.max(place.covered, to);
    }
  }

  /**
   * A returning durable subscriber may be told that it missed messages after its committed offset
   * that it had received.
   */
  @Override
  public void missed(MissedMessages missed) {
    whenConfirmed(() -> checkGap(missed));
    if (!asksForGaps) {
      TopicHandler.super.missed(missed);
    }
  }

  private void checkGap(MissedMessages missed) {
    boolean isRepeated = place.durable && heard.isEmpty() && missed.from() < next;
    if (missed.from() != next && !isRepeated) {
      context.fail(
          "the subscriber %s expects message %d next, but received a notice of a gap that starts at message %d"
              .formatted(this, next, missed.from()));
    }
    if (place.kept.isEmpty()) {
      checker.lost(missed.count(), this + ", although the topic retains all messages");
    }
    lastMissed = missed.from() + missed.count() - 1;
    if (place.isHeld) {
      long from = Math.max(missed.from(), place.covered + 1);
      checker.lost(
          checker.count(
              place.topic, place.since, (number, text) -> number >= from && number <= lastMissed),
          this + ", although they were its backlog");
    }
    // Without this, each later message counts the gap as lost, also in a later durable
    // subscription.
    if (asksForGaps) {
      got(missed.from(), lastMissed);
    }
    hasMetGap = true;
  }

  @Override
  public void ended(KringleException reason) {
    if (reason.kind() == KringleException.Kind.MISSED_MESSAGES) {
      whenConfirmed(this::endedByGap);
      return;
    }
    over = true;
    // A node that restarts within its process may be unable to subscribe again.
    if (!place.durable && node.isRunning() && node.machine().stack().equals(instance)) {
      context.fail(this + " was ended: " + reason);
    }
  }

  private void endedByGap() {
    over = true;
    checker.endedByGap(hasMetGap && !asksForGaps, toString());
  }

  @Override
  public CompletionStage<Optional<byte[]>> offered(TopicMessage offer) {
    CompletableFuture<Optional<byte[]>> decision = new CompletableFuture<>();
    Runnable take =
        () -> {
          DerivedHeaders.check(context, offer.text(), offer.headers());
          checker.handled(offer.text());
          decision.complete(Optional.of(offer.payload()));
        };
    if (context.random().chance(REFUSES)) {
      decision.complete(Optional.empty());
    } else if (context.random().chance(DECIDES_LATER)) {
      node.after(context.random().between(MIN_WORK, MAX_THOUGHT), take);
    } else {
      take.run();
    }
    return decision;
  }

  void check() {
    if (!isConfirmed()) {
      return;
    }
    checker.checkBegin(place.topic, first, confirmedAt, toString());
    long last = checker.last(place.topic);
    if (isAlive()) {
      checker.lost(last + 1 - next, this + ", by the end of the simulation");
    }
    place.kept.ifPresent(kept ->
        checker.lost(
            lastMissed - Math.max(0, last - kept),
            this + ", although the topic still retains them"));
  }

  @Override
  public String toString() {
    return "%s of %s on %s".formatted(name, place.topic, node);
  }
}
