package io.kringle.pubsub.protocol.support;

import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Async;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.time.Instant;

/**
 * Finds the message of a topic that was published at a time, by bisection. The times of messages
 * come from the clocks of successive leaders, so the result is as exact as those agree.
 */
public final class TimeSearch {
  private final TopicsContext context;
  private final LedgerName topic;
  private final Instant time;

  private TimeSearch(TopicsContext context, String topic, Instant time) {
    this.context = context;
    this.topic = LedgerName.of(topic);
    this.time = time;
  }

  /** Returns a position that is not a time: the given one at once, unless that is a time. */
  public static Async<Start> resolve(TopicsContext context, String topic, Start start) {
    return start instanceof Start.At(Instant time)
        ? new TimeSearch(context, topic, time).run()
        : Async.of(start);
  }

  /** The oldest message may be trimmed before it is read, so it is not named by its number. */
  private Async<Start> run() {
    return context
        .read(topic, 0)
        .then(oldest ->
            oldest.items().isEmpty() || !isEarlier(oldest.items().getFirst())
                ? Async.of(new Start.Oldest())
                : narrow(0, oldest.last(), 0, oldest).map(Start.After::new));
  }

  /** Returns the number of the last earlier message, which is from {@code low} to {@code high}. */
  private Async<Long> search(long low, long high) {
    if (low >= high) {
      return Async.of(low);
    }
    long after = (low + high) >>> 1;
    return context.read(topic, after).then(page -> narrow(low, high, after, page));
  }

  private Async<Long> narrow(long low, long high, long after, Ledgers.Page page) {
    long earlier = page.items().stream().takeWhile(this::isEarlier).count();
    if (earlier == 0) {
      return page.first() > after + 1 ? Async.of(page.first() - 1) : search(low, after);
    }
    long last = page.items().getFirst().sequence() + earlier - 1;
    return earlier < page.items().size() ? Async.of(last) : search(last, high);
  }

  private boolean isEarlier(Ledgers.Item item) {
    return Instant.ofEpochMilli(item.time()).isBefore(time);
  }
}
