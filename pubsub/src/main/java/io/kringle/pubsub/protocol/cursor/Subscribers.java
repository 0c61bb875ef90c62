package io.kringle.pubsub.protocol.cursor;

import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.TopicOperations.Subscriber;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.durable.DurableSubscription;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.support.TopicsContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's subscribers of one topic. A subscriber is confirmed once the node is connected
 * to the root and the start position is known. From then on, its {@link TopicCursor} misses
 * nothing.
 */
public final class Subscribers {

  private final TopicSource source;
  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final Runnable emptied;
  private final List<Local> all = new ArrayList<>();
  private final Queue<NumberedMessage> deliveries = new ArrayDeque<>(1);
  private boolean delivering;

  /** Creates an empty set; {@code emptied} runs when the last subscriber is removed. */
  public Subscribers(TopicSource source, DurableSubscriptions durables, Runnable emptied) {
    this.source = source;
    this.durables = durables;
    this.context = source.context();
    this.emptied = emptied;
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  public int size() {
    return all.size();
  }

  /** Returns the confirmed subscribers. */
  public List<Local> active() {
    return all.stream().filter(Local::isActive).toList();
  }

  public void add(
      Subscriber subscriber, SubscribeOptions options, Consumer<Result<Subscription>> done) {
    if (all.size() >= context.config().maxSubscribers()) {
      String reason =
          "this node has %d subscribers of %s, which is kringle.topics.max-subscribers"
              .formatted(all.size(), source.topic());
      context.fail(done, Failure.Kind.OVERLOADED, reason);
      return;
    }
    Local local = new Local(subscriber, options, done);
    all.add(local);
    local.timeout = context.after(TopicsConfig.SUBSCRIBE_TIMEOUT, local::giveUp);
  }

  /** Confirms waiting subscribers. All messages after {@code last} will reach this node. */
  public void connected(long last) {
    for (Local local : List.copyOf(all)) {
      local.connected(last);
    }
  }

  /** Fails the waiting subscribers, and ends the confirmed ones. */
  public void endAll(Failure reason) {
    List.copyOf(all).forEach(local -> local.cutOff(reason));
  }

  /** Fails the subscribers that have never been connected to the root. */
  public void failWaiting(Failure reason) {
    all.stream()
        .filter(local -> !local.isBeginning)
        .toList()
        .forEach(local -> local.cutOff(reason));
  }

  private void remove(Local local) {
    if (all.remove(local) && all.isEmpty()) {
      emptied.run();
    }
  }

  /** Delivers a message to all subscribers. Reentrant calls are queued, so all see one order. */
  public void deliver(NumberedMessage message) {
    deliveries.add(message);
    if (delivering) {
      return;
    }
    delivering = true;
    for (NumberedMessage next = deliveries.poll(); next != null; next = deliveries.poll()) {
      for (Local local : List.copyOf(all)) {
        local.cursor.onMessage(next);
      }
    }
    delivering = false;
  }

  /** Lets cursors read from the ledger the messages that will not arrive through the tree. */
  public void advance() {
    List.copyOf(all).forEach(local -> local.cursor.advance());
  }

  public void checkInvariants() {
    all.forEach(local -> local.cursor.checkInvariants());
  }

  /** One local subscriber. */
  public final class Local implements Subscription {
    private final Subscriber subscriber;
    private final SubscribeOptions options;
    private final TopicCursor cursor;
    private final @Nullable DurableSubscription durable;

    /** Receives the confirmation; null once that is due, or the subscription has ended. */
    private @Nullable Consumer<Result<Subscription>> waiting;

    private Timer timeout = Timer.NONE;
    private boolean isBeginning;
    private boolean cancelled;
    private int inFlight;
    private long lastAtStart;

    private Local(
        Subscriber subscriber, SubscribeOptions options, Consumer<Result<Subscription>> done) {
      this.subscriber = subscriber;
      this.options = options;
      this.durable = options.durable().map(this::durable).orElse(null);
      Runnable settled = durable == null ? () -> {} : durable::progress;
      this.cursor = new TopicCursor(source, subscriber, options, settled, this::cutOff);
      this.waiting = done;
    }

    private DurableSubscription durable(String name) {
      return new DurableSubscription(
          context,
          durables,
          new IndexEntry(Kind.DURABLE, source.topic(), name),
          subscriber.client(),
          this::settled,
          this::epoch,
          this::cutOff);
    }

    public Subscriber subscriber() {
      return subscriber;
    }

    public boolean isCancelled() {
      return cancelled;
    }

    public int inFlight() {
      return inFlight;
    }

    /** Adjusts the number of anycast offers that the subscriber has not decided. */
    public void inFlight(int change) {
      inFlight += change;
    }

    private boolean isActive() {
      return waiting == null;
    }

    private void giveUp() {
      Consumer<Result<Subscription>> done = waiting;
      if (done == null) {
        return;
      }
      if (durable != null && durable.assumeTakeover()) {
        positioned(done);
      } else {
        cancel(() -> {});
        String reason = "timed out connecting to the leader of topic " + source.topic();
        done.accept(Result.failed(Failure.Kind.TIMEOUT, reason));
      }
    }

    private void connected(long last) {
      if (waiting != null && !isBeginning) {
        isBeginning = true;
        lastAtStart = last;
        begin(last, waiting);
      }
    }

    private void begin(long last, Consumer<Result<Subscription>> done) {
      DurableSubscription taking = durable;
      Start from = options.from();
      OptionalInt given = subscriber.epoch();
      if (taking == null) {
        cursor.seek(from, given, last, () -> positioned(done));
      } else {
        taking.acquire(
            (stored, take) -> {
              if (stored.isEmpty()) {
                cursor.seek(from, given, last, take);
              } else if (from instanceof Start.Resume) {
                // A subscriber that resumes by number alone was last connected in the stored epoch.
                cursor.seek(from, OptionalInt.of(given.orElse(stored.get().epoch())), last, take);
              } else {
                Start after = new Start.After(stored.get().low());
                cursor.seek(after, OptionalInt.of(stored.get().epoch()), last, take);
              }
            },
            () -> positioned(done));
      }
    }

    @Override
    public long published() {
      return Math.max(Math.max(lastAtStart, source.log().last()), cursor.next() - 1);
    }

    private int epoch() {
      return cursor.epoch();
    }

    private void positioned(Consumer<Result<Subscription>> done) {
      stopWaiting();
      context.later(() -> confirm(done));
    }

    private void stopWaiting() {
      timeout.cancel();
      timeout = Timer.NONE;
      waiting = null;
    }

    private void confirm(Consumer<Result<Subscription>> done) {
      done.accept(Result.ok(this));
      cursor.open();
    }

    private void cutOff(Failure reason) {
      Consumer<Result<Subscription>> done = waiting;
      cancel(() -> {});
      context.later(
          done == null ? () -> notifyEnded(reason) : () -> done.accept(Result.failed(reason)));
    }

    private void notifyEnded(Failure reason) {
      try {
        subscriber.ended(reason);
      } catch (RuntimeException thrown) {
        context.subscriberFailed(source.topic(), "the end of its subscription", thrown);
      }
    }

    @Override
    public void cancel(Runnable ended) {
      if (durable == null || cancelled) {
        context.later(ended);
      } else {
        durable.close(ended);
      }
      cancelled = true;
      cursor.close();
      stopWaiting();
      remove(this);
    }

    @Override
    public long settled() {
      return cursor.doneUpTo();
    }
  }
}
