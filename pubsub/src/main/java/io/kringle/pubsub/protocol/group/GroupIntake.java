package io.kringle.pubsub.protocol.group;

import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.protocol.group.PendingMessages.Pending;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.service.ServiceContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * Takes the messages of a topic into a consumer group, in order, once their ordering keys are
 * known, and takes those of parked keys in again when their turn has come.
 */
final class GroupIntake {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  final KeyOrder order;
  private final TopicsContext context;
  private final ServiceContext service;
  private final GroupProgress progress;
  private final PendingMessages pending;
  private final GapNotices gaps;
  private final OrderingKeys keys;
  private final KeyScan scan;
  private final Runnable onChange;

  /** Bounded by the window of the group's subscription. */
  private final Queue<Arrival> arrivals = new ArrayDeque<>();

  /** The number of the latest message from the subscription, now and at the last beat. */
  private long latest;

  private long latestAtBeat;
  private boolean isBusy;

  private static final class Arrival {
    final Ledgers.Item item;
    final Runnable release;
    OptionalLong key;

    Arrival(Ledgers.Item item, Runnable release, OptionalLong key) {
      this.item = item;
      this.release = release;
      this.key = key;
    }
  }

  /** Creates an intake; {@code onChange} runs when a message may have become deliverable. */
  GroupIntake(
      TopicsContext context,
      ServiceContext service,
      String topic,
      GroupProgress progress,
      PendingMessages pending,
      GapNotices gaps,
      Runnable onChange) {
    this.context = context;
    this.service = service;
    this.progress = progress;
    this.pending = pending;
    this.gaps = gaps;
    this.onChange = onChange;
    this.keys = new OrderingKeys(context.keys(), topic);
    this.order = new KeyOrder(progress, pending, this::startScan);
    this.scan = new KeyScan(service, order, keys, gaps, this::page, onChange);
  }

  /** Adds the subscription's next message, until {@link #admit}. */
  void add(Ledgers.Item item, Runnable release) {
    latest = item.sequence();
    arrivals.add(new Arrival(item, release, keys.of(item.payload())));
  }

  /** Makes the messages pending that need not wait for a read, or for the notice of a gap. */
  void admit() {
    if (isBusy) {
      return;
    }
    isBusy = true;
    for (Arrival next = arrivals.peek(); next != null && isReady(next); next = arrivals.peek()) {
      arrivals.remove();
      if (progress.isDone(next.item.sequence())) {
        next.release.run();
      } else if (next.key.getAsLong() == OrderingKeys.NONE) {
        pending.add(next.item, next.release);
      } else {
        order.add(next.item, next.key.getAsLong(), next.release);
      }
    }
    Arrival waiting = arrivals.peek();
    isBusy = waiting != null && waiting.key.isEmpty();
    if (waiting != null && isBusy) {
      readKey(waiting);
    }
  }

  /** A lost message may have had any key, so the group learns of it before any key goes on. */
  private boolean isReady(Arrival arrival) {
    return arrival.key.isPresent()
        && (arrival.key.getAsLong() == OrderingKeys.NONE
            || (gaps.isEmpty() && progress.canPass(arrival.item.sequence())));
  }

  private void readKey(Arrival large) {
    keys.read(large.item.payload())
        .start(result -> {
          if (result instanceof Result.Ok<Long> ok) {
            large.key = OptionalLong.of(ok.value());
            isBusy = false;
            onChange.run();
          } else if (!arrivals.isEmpty()) {
            service.after(RETRY_DELAY, () -> readKey(large));
          }
        });
  }

  private void startScan() {
    scan.start();
  }

  /** A page of a later epoch has other messages, and is about to end the dispatcher. */
  private Async<Ledgers.Page> page(long after) {
    return context
        .read(LedgerName.of(keys.topic()), after)
        .then(page ->
            page.epochs().current() == progress.epoch() && page.last() > after
                ? Async.of(page)
                : done ->
                    done.accept(Result.failed(Failure.Kind.UNAVAILABLE, "the topic has changed")));
  }

  /** Removes a message that is acknowledged, dead-lettered or no longer retained. */
  void finish(long sequence) {
    Pending message = pending.get(sequence);
    // A filtered offset has no window that would bound the numbers which a member makes up.
    if (message == null && progress.isFiltered()) {
      return;
    }
    if (progress.done(sequence) || (message != null && message.isParked)) {
      if (message != null) {
        order.remove(message);
      }
      pending.remove(sequence);
    }
  }

  /**
   * Parks the keys that have not finished their messages of the last beat, if these keep later
   * messages from a member with capacity.
   */
  void beat(boolean isBehind, boolean hasCapacity) {
    long old = latestAtBeat;
    latestAtBeat = latest;
    if (hasCapacity && isBehind) {
      order.parkUpTo(old);
    }
  }

  void clear() {
    arrivals.clear();
    order.clear();
  }
}
