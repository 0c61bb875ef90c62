package io.kringle.pubsub.protocol;

import io.kringle.common.Async;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.util.Iterator;
import java.util.Optional;

/** Counts the messages with a key prefix in some pages of a topic. It stops at a gap. */
final class FilterScan {
  private static final int MAX_PAGES = 16;

  private final TopicsContext context;
  private final String topic;
  private final String keyPrefix;
  private final long upTo;
  private long position;
  private long matches;
  private long unmatchedUpTo;
  private int pages;
  private int epoch = -1;

  /**
   * The result of a scan.
   *
   * @param position the last message that it has read
   * @param unmatchedUpTo the message before the first match, or else the position
   * @param epoch the topic's epoch, to which these numbers refer
   * @param isCut whether it has stopped only because it has read enough
   */
  record Found(long matches, long position, long unmatchedUpTo, int epoch, boolean isCut) {}

  FilterScan(TopicsContext context, String topic, String keyPrefix, long after, long upTo) {
    this.context = context;
    this.topic = topic;
    this.keyPrefix = keyPrefix;
    this.upTo = upTo;
    this.position = after;
    this.unmatchedUpTo = after;
  }

  Async<Found> run() {
    if (position >= upTo || pages++ >= MAX_PAGES) {
      return end(position < upTo);
    }
    Async<Ledgers.Page> next = done -> context.pages().read(LedgerName.of(topic), position, done);
    return next.then(page -> {
      epoch = epoch < 0 ? page.epochs().current() : epoch;
      return page.items().isEmpty()
              || page.first() > position + 1
              || page.epochs().current() != epoch
          ? end(false)
          : take(page.items().iterator());
    });
  }

  private Async<Found> take(Iterator<Ledgers.Item> items) {
    while (items.hasNext() && position < upTo) {
      Ledgers.Item item = items.next();
      Optional<String> key = context.keys().find(topic, item.payload());
      if (key.isEmpty()) {
        // A chunk costs as much as a page.
        return pages++ >= MAX_PAGES
            ? end(true)
            : context.keys().read(topic, item.payload()).then(read -> takeLarge(read, items));
      }
      count(key.get());
    }
    return run();
  }

  private Async<Found> takeLarge(Optional<String> key, Iterator<Ledgers.Item> rest) {
    key.ifPresent(this::count);
    return key.isPresent() ? take(rest) : end(false);
  }

  private void count(String key) {
    position++;
    matches += key.startsWith(keyPrefix) ? 1 : 0;
    unmatchedUpTo = matches == 0 ? position : unmatchedUpTo;
  }

  private Async<Found> end(boolean isCut) {
    return Async.of(new Found(matches, position, unmatchedUpTo, epoch, isCut));
  }
}
