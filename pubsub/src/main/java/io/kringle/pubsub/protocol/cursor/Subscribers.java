package io.kringle.pubsub.protocol.cursor;

import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.Attempts;
import io.kringle.pubsub.RemoteSubscriber;
import io.kringle.pubsub.TopicOperations.Subscriber;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.protocol.durable.DurableSubscription;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.support.TopicsContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's subscribers of one topic. A subscriber is confirmed once the node is connected
 * to the root and the start position is known. From then on, its {@link Cursor} misses nothing.
 */
public final class Subscribers {

  /** A filter costs nothing for the messages that it leaves out, so more of them may subscribe. */
  private static final int FILTERS_PER_SUBSCRIBER = 10;

  private final TopicsContext context;
  private final String topic;
  private final Cursor.Factory cursors;
  private final DurableSubscriptions durables;
  private final Runnable emptied;
  private final List<Local> all = new ArrayList<>();

  /** At most so many subscribers, at the end of {@link #all}, wait for a connection. */
  private int unconnected;

  private int filters;

  /** Creates an empty set; {@code emptied} runs when the last subscriber is removed. */
  Subscribers(
      TopicsContext context,
      String topic,
      Cursor.Factory cursors,
      DurableSubscriptions durables,
      Runnable emptied) {
    this.context = context;
    this.topic = topic;
    this.cursors = cursors;
    this.durables = durables;
    this.emptied = emptied;
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  public int size() {
    return all.size();
  }

  /** Returns the confirmed subscribers that may accept anycasts. */
  public List<Local> active() {
    return all.stream().filter(local -> local.isActive() && !local.isFiltered()).toList();
  }

  public void add(
      Subscriber subscriber, SubscribeOptions options, Consumer<Result<Subscription>> done) {
    if (all.size() - filters + filters / FILTERS_PER_SUBSCRIBER
        >= context.config().maxSubscribers()) {
      String reason =
          "this node has %d subscribers of %s, which is kringle.topics.max-subscribers"
              .formatted(all.size(), topic);
      context.fail(done, Failure.Kind.OVERLOADED, reason);
      return;
    }
    Local local = new Local(subscriber, options, done);
    all.add(local);
    unconnected++;
    filters += local.isFiltered() ? 1 : 0;
    local.timeout = context.after(TopicsConfig.SUBSCRIBE_TIMEOUT, local::giveUp);
  }

  /** Confirms waiting subscribers. All messages after {@code last} will reach this node. */
  public void connected(long last) {
    List<Local> waiting =
        List.copyOf(all.subList(Math.max(0, all.size() - unconnected), all.size()));
    unconnected = 0;
    waiting.forEach(local -> local.connected(last));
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
    if (all.remove(local)) {
      filters -= local.isFiltered() ? 1 : 0;
      if (all.isEmpty()) {
        emptied.run();
      }
    }
  }

  public void checkInvariants() {
    all.forEach(local -> local.cursor.checkInvariants());
  }

  /** One local subscriber. */
  public final class Local implements Subscription, DurableSubscription.Owner, Cursor.Owner {
    private final Subscriber subscriber;
    private final SubscribeOptions options;
    private final Cursor cursor;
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
      this.cursor = cursors.create(this, options);
      this.waiting = done;
    }

    private DurableSubscription durable(String name) {
      return new DurableSubscription(
          context, durables, new IndexEntry(Kind.DURABLE, topic, name), subscriber.client(), this);
    }

    @Override
    public Subscriber subscriber() {
      return subscriber;
    }

    @Override
    public void acknowledged() {
      if (durable != null) {
        durable.progress();
      }
    }

    @Override
    public String keyPrefix() {
      return options.keyPrefix();
    }

    private boolean isFiltered() {
      return !options.keyPrefix().isEmpty();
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
        String reason = "timed out connecting to the leader of topic " + topic;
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
      OptionalLong known = subscriber.seek();
      if (taking == null) {
        cursor.seek(from, given, last, () -> positioned(done));
      } else {
        taking.acquire(
            (stored, take) -> {
              long seek = stored.map(CommittedOffset::seek).orElse(known.orElse(0));
              subscriber.sought(seek);
              if (stored.isEmpty()) {
                cursor.seek(from, given, last, take);
              } else if (from instanceof Start.Resume && known.orElse(seek) == seek) {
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
      return Math.max(lastAtStart, cursor.published());
    }

    @Override
    public boolean isBehind() {
      return cursor.position() < published();
    }

    @Override
    public int epoch() {
      return cursor.epoch;
    }

    @Override
    public Optional<Attempts> current() {
      return subscriber.current();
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

    @Override
    public void cutOff(Failure reason) {
      end(reason, () -> subscriber.ended(reason));
    }

    @Override
    public void superseded(RemoteSubscriber.Client client, Failure reason) {
      end(reason, () -> subscriber.superseded(client, reason));
    }

    private void end(Failure reason, Runnable notice) {
      Consumer<Result<Subscription>> done = waiting;
      cancel(() -> {});
      context.later(
          done == null ? () -> notifyEnded(notice) : () -> done.accept(Result.failed(reason)));
    }

    private void notifyEnded(Runnable notice) {
      try {
        notice.run();
      } catch (RuntimeException thrown) {
        context.subscriberFailed(topic, "the end of its subscription", thrown);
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
