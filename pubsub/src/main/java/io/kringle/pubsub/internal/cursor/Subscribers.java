package io.kringle.pubsub.internal.cursor;

import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.pubsub.TopicOperations.Subscriber;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.pubsub.internal.durable.DurableSubscription;
import io.kringle.pubsub.internal.durable.DurableSubscriptions;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import io.kringle.ring.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscribers of one topic on one node: those that wait to be confirmed, and those that
 * receive. One is confirmed when the node is connected to the root and it is known where the
 * subscriber begins: from then on {@link TopicCursor} lets nothing be missed.
 */
public final class Subscribers {
  private static final Logger LOG = LoggerFactory.getLogger(Subscribers.class);

  private final TopicSource source;
  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final Runnable emptied;
  private final List<Local> all = new ArrayList<>();
  private final Queue<NumberedMessage> deliveries = new ArrayDeque<>();
  private boolean delivering;

  /**
   * No subscribers yet.
   *
   * @param emptied called when the last one has gone
   */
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

  /** Those that were confirmed. */
  public List<Local> active() {
    return all.stream().filter(Local::isActive).toList();
  }

  /** Adds one, to be confirmed in time; or says why not. */
  public void add(
      Subscriber subscriber, SubscribeOptions options, Consumer<Result<Subscription>> done) {
    if (all.size() >= context.config().limits().subscribers()) {
      later(
          () ->
              done.accept(
                  Result.failed(
                      Failure.Kind.OVERLOADED,
                      "too many subscribers of " + source.topic() + " on this node")));
      return;
    }
    Local local = new Local(subscriber, options, done);
    all.add(local);
    local.waitToBeConfirmed();
  }

  /**
   * The node is connected: waiting subscribers are confirmed, as soon as it is known where they
   * begin.
   *
   * @param last what comes after this number comes here
   */
  public void connected(long last) {
    for (Local local : List.copyOf(all)) {
      local.connected(last);
    }
  }

  private void later(Runnable callback) {
    context.world().after(Duration.ZERO, callback);
  }

  private void remove(Local local) {
    if (all.remove(local) && all.isEmpty()) {
      emptied.run();
    }
  }

  /**
   * A message has come, for all subscribers. What a subscriber publishes from within waits its
   * turn, so that all see one order.
   */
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

  /** Some messages will not come here: cursors that wait for them read them from the ledger. */
  public void advance() {
    List.copyOf(all).forEach(local -> local.cursor.advance());
  }

  /** The ledger has lost what came after {@code last}. */
  public void rewind(long last) {
    all.forEach(local -> local.cursor.rewind(last));
  }

  public void checkInvariants() {
    all.forEach(local -> local.cursor.checkInvariants());
  }

  /** One subscriber. */
  public final class Local implements Subscription {
    private final Subscriber subscriber;
    private final SubscribeOptions options;
    private final TopicCursor cursor;
    private final @Nullable DurableSubscription durable;
    private @Nullable Waiting waiting;
    private boolean cancelled;
    private int inFlight;

    private Local(
        Subscriber subscriber, SubscribeOptions options, Consumer<Result<Subscription>> done) {
      this.subscriber = subscriber;
      this.options = options;
      this.durable = options.durable().map(this::durable).orElse(null);
      Runnable settled = durable == null ? () -> {} : durable::progress;
      this.cursor = new TopicCursor(source, subscriber, options, settled, this::cutOff);
      this.waiting = new Waiting(done);
    }

    private DurableSubscription durable(String name) {
      return new DurableSubscription(
          context, durables, source.topic(), name, this::settled, this::cutOff);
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

    /** An anycast was offered to it, 1, or it has decided on one, -1. */
    public void inFlight(int change) {
      inFlight += change;
    }

    private boolean isActive() {
      return waiting == null;
    }

    private void waitToBeConfirmed() {
      Waiting now = waiting;
      if (now != null) {
        now.timeout = context.world().after(context.config().timeouts().subscribe(), this::giveUp);
      }
    }

    private void giveUp() {
      Waiting ending = waiting;
      if (ending != null) {
        end(() -> {});
        ending.done.accept(
            Result.failed(
                Failure.Kind.TIMEOUT,
                "no way to the root of " + source.topic() + " and its messages in time"));
      }
    }

    private void connected(long last) {
      Waiting now = waiting;
      if (now != null && !now.isBeginning) {
        now.isBeginning = true;
        begin(last, now);
      }
    }

    private void begin(long last, Waiting now) {
      DurableSubscription taking = durable;
      Start from = options.from();
      if (taking == null) {
        cursor.seek(from, last, () -> placed(now));
      } else {
        Runnable take = () -> taking.take(() -> placed(now));
        taking.find(place -> cursor.seek(startAt(place), last, take));
      }
    }

    private Start startAt(Optional<Long> place) {
      boolean isToBe = options.from() instanceof Start.Resume;
      return isToBe || place.isEmpty() ? options.from() : new Start.After(place.get());
    }

    private void placed(Waiting now) {
      now.stop();
      waiting = null;
      later(() -> confirm(now.done));
    }

    private void confirm(Consumer<Result<Subscription>> done) {
      done.accept(Result.ok(this));
      cursor.open();
    }

    /** It has not kept up. */
    private void cutOff(Failure reason) {
      end(() -> {});
      later(() -> notifyEnded(reason));
    }

    private void notifyEnded(Failure reason) {
      try {
        subscriber.ended(reason);
      } catch (RuntimeException thrown) {
        context.counters().failing++;
        LOG.warn("a subscriber of {} threw when its subscription ended", source.topic(), thrown);
      }
    }

    private void end(Runnable ended) {
      if (durable == null || cancelled) {
        later(ended);
      } else {
        durable.close(ended);
      }
      cancelled = true;
      cursor.close();
      if (waiting != null) {
        waiting.stop();
        waiting = null;
      }
      remove(this);
    }

    @Override
    public long next() {
      return cursor.next();
    }

    @Override
    public long settled() {
      return cursor.doneUpTo();
    }

    @Override
    public void cancel(Runnable ended) {
      end(ended);
    }
  }

  /** What there is of a subscriber until it is confirmed. */
  private static final class Waiting {
    private final Consumer<Result<Subscription>> done;
    private @Nullable Timer timeout;
    private boolean isBeginning;

    private Waiting(Consumer<Result<Subscription>> done) {
      this.done = done;
    }

    private void stop() {
      if (timeout != null) {
        timeout.cancel();
        timeout = null;
      }
    }
  }
}
