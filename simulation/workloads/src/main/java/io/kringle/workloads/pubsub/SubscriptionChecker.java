package io.kringle.workloads.pubsub;

import io.kringle.MissedMessages;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Subscriber;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks the messages that one simulated subscription receives until its node stops. The
 * subscription must receive every sequence number from its first, once and in order. It may miss
 * messages that are no longer retained, if it is notified.
 */
final class SubscriptionChecker implements Subscriber {
  private static final Duration MIN_WORK = Duration.ofMillis(1);
  private static final Duration MAX_WORK = Duration.ofMillis(300);
  private static final Duration MAX_THOUGHT = Duration.ofSeconds(3);
  private static final double REFUSES = 0.3;
  private static final double DECIDES_LATER = 0.3;

  private final RunContext context;
  private final TopicsChecker checker;
  private final String name;
  private final Cursor place;
  private final SimulatedProcess<StackNode> process;
  private final StackNode node;
  private final boolean slow;
  private final Set<Long> heard = new HashSet<>();
  private Optional<Subscription> subscription = Optional.empty();
  private long confirmedAt;
  private long first;
  private long next;
  private long lastMissed;
  private boolean over;

  /**
   * The topic and the progress of a subscriber. A durable subscriber keeps it across subscriptions.
   */
  static final class Cursor {
    private final String topic;
    private final Optional<Integer> kept;
    private final boolean durable;
    private long covered = -1;

    /** {@code kept} is the retention limit of the topic in messages, if it has a low one. */
    Cursor(String topic, Optional<Integer> kept, boolean durable) {
      this.topic = topic;
      this.kept = kept;
      this.durable = durable;
    }

    String topic() {
      return topic;
    }

    boolean isDurable() {
      return durable;
    }
  }

  SubscriptionChecker(
      RunContext context,
      TopicsChecker checker,
      String name,
      Cursor place,
      SimulatedProcess<StackNode> process,
      boolean slow) {
    this.context = context;
    this.checker = checker;
    this.name = name;
    this.place = place;
    this.process = process;
    this.node = process.runningNode();
    this.slow = slow;
  }

  /** Returns whether the subscription has not ended, and its node has not restarted. */
  boolean isAlive() {
    return !over && process.runs(node);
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

  void confirmed(Subscription begun) {
    subscription = Optional.of(begun);
    confirmedAt = context.now();
    first = begun.next();
    if (place.covered < 0) {
      place.covered = first - 1;
    }
    next = place.durable ? Math.min(first, place.covered + 1) : first;
  }

  void failed() {
    over = true;
  }

  /** Unsubscribes. No message may arrive after the confirmation. */
  void cancel() {
    subscription.ifPresent(begun -> begun.cancel(() -> over = true));
  }

  @Override
  public void received(Event event, Runnable done) {
    received(event);
    if (slow) {
      later(context.random().between(MIN_WORK, MAX_WORK), done);
    } else {
      done.run();
    }
  }

  private void later(Duration delay, Runnable task) {
    context.after(
        delay,
        () -> {
          if (isAlive()) {
            task.run();
          }
        });
  }

  @Override
  public void received(Event event) {
    long number = event.sequence();
    if (over || !isConfirmed()) {
      context.fail("message %d reached %s after it unsubscribed".formatted(number, this));
      return;
    }
    checker.delivered(place.topic, number, event.payload().toUtf8(), confirmedAt);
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
    got(missed.from(), lastMissed);
  }

  @Override
  public void ended(Failure reason) {
    over = true;
    if (!place.durable) {
      context.fail(this + " was ended: " + reason);
    }
  }

  @Override
  public void offered(Event event, Duration timeout, Consumer<Result<Bytes>> decide) {
    if (context.random().chance(REFUSES)) {
      decide.accept(Result.failed(Failure.Kind.REFUSED, "busy"));
    } else if (context.random().chance(DECIDES_LATER)) {
      later(context.random().between(MIN_WORK, MAX_THOUGHT), () -> accept(event, decide));
    } else {
      accept(event, decide);
    }
  }

  private void accept(Event event, Consumer<Result<Bytes>> decide) {
    checker.handled(event.payload().toUtf8());
    decide.accept(Result.ok(event.payload()));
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
    place.kept.ifPresent(
        kept ->
            checker.lost(
                lastMissed - Math.max(0, last - kept),
                this + ", although the topic still retains them"));
  }

  @Override
  public String toString() {
    return "%s of %s at node %d".formatted(name, place.topic, process.number());
  }
}
