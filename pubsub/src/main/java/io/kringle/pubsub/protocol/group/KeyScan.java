package io.kringle.pubsub.protocol.group;

import io.kringle.common.Async;
import io.kringle.pubsub.protocol.group.KeyOrder.Line;
import io.kringle.replication.Ledgers;
import java.util.Iterator;
import java.util.OptionalLong;
import java.util.function.LongFunction;

/**
 * Loads the next messages of a parked ordering key from one page of its topic.
 *
 * @param pages reads the page after a number
 */
record KeyScan(KeyOrder order, OrderingKeys keys, LongFunction<Async<Ledgers.Page>> pages) {
  /**
   * Advances a line that has no loaded message.
   *
   * @return how many messages after {@link Line#scanned} the topic no longer has; the line then has
   *     not advanced
   */
  Async<Long> advance(Line line) {
    return pages
        .apply(line.scanned)
        .then(page -> {
          long lost = Math.min(page.first() - 1, line.last) - line.scanned;
          return lost > 0 ? Async.of(lost) : load(line, page.items().iterator());
        });
  }

  private Async<Long> load(Line line, Iterator<Ledgers.Item> items) {
    while (items.hasNext() && line.scanned < line.last && !line.isFull()) {
      Ledgers.Item item = items.next();
      OptionalLong key = keys.of(item.payload());
      if (key.isPresent()) {
        take(line, item, key.getAsLong());
      } else if (line.isEmpty()) {
        return keys.read(item.payload())
            .map(read -> {
              take(line, item, read);
              return 0L;
            });
      } else {
        // The loaded messages may be finished during a read, which would start a second scan.
        break;
      }
    }
    return Async.of(0L);
  }

  private void take(Line line, Ledgers.Item item, long key) {
    if (key == line.key && order.contains(line)) {
      order.loadParked(line, item);
    }
    line.scanned = item.sequence();
  }
}
