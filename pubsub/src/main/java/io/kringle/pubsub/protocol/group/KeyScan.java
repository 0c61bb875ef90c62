package io.kringle.pubsub.protocol.group;

import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.pubsub.protocol.group.KeyOrder.Line;
import io.kringle.replication.Ledgers;
import io.kringle.replication.service.ServiceContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;

/**
 * Finds the next messages of a group's parked ordering keys in its topic. It reads one page at a
 * time, for the key that is furthest behind, and gives the page to all keys. So keys that catch up
 * together read the topic together.
 */
final class KeyScan {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private final ServiceContext service;
  private final KeyOrder order;
  private final OrderingKeys keys;
  private final GapNotices gaps;
  private final LongFunction<Async<Ledgers.Page>> pages;
  private final Runnable onChange;
  private boolean isRunning;

  /** A message with the hash of its key. */
  record Keyed(Ledgers.Item item, long key) {}

  /** The start of a page, whose topic has no message before {@code first}. */
  private record Found(long first, List<Keyed> messages) {}

  /** Creates a scan; {@code pages} reads the page after a number. */
  KeyScan(
      ServiceContext service,
      KeyOrder order,
      OrderingKeys keys,
      GapNotices gaps,
      LongFunction<Async<Ledgers.Page>> pages,
      Runnable onChange) {
    this.service = service;
    this.order = order;
    this.keys = keys;
    this.gaps = gaps;
    this.pages = pages;
    this.onChange = onChange;
  }

  /** Runs until no line is {@linkplain KeyOrder#starved starved}. */
  void start() {
    if (!isRunning) {
      isRunning = true;
      service.after(Duration.ZERO, this::next);
    }
  }

  private void next() {
    Line lowest =
        order.starved().stream().min(Comparator.comparingLong(line -> line.scanned)).orElse(null);
    isRunning = lowest != null;
    if (lowest != null) {
      long after = lowest.scanned;
      pages.apply(after).then(this::withKeys).start(result -> read(after, result));
    }
  }

  /** Stops before a large message whose key must be read, unless that is the first. */
  private Async<Found> withKeys(Ledgers.Page page) {
    List<Keyed> known = new ArrayList<>();
    for (Ledgers.Item item : page.items()) {
      OptionalLong key = keys.of(item.payload());
      if (key.isPresent()) {
        known.add(new Keyed(item, key.getAsLong()));
      } else if (known.isEmpty()) {
        return keys.read(item.payload())
            .map(read -> new Found(page.first(), List.of(new Keyed(item, read))));
      } else {
        break;
      }
    }
    return Async.of(new Found(page.first(), known));
  }

  private void read(long after, Result<Found> result) {
    if (!(result instanceof Result.Ok<Found>(Found found))) {
      service.after(RETRY_DELAY, this::next);
    } else if (found.first() > after + 1) {
      lost(after, found.first() - 1);
    } else {
      order.offer(after, found.messages());
      proceed();
    }
  }

  /** Tells the group of the messages that the topic no longer has, before their keys go on. */
  private void lost(long after, long upTo) {
    List<Line> behind = order.starved().stream().filter(line -> line.scanned < upTo).toList();
    long end = Math.min(upTo, behind.stream().mapToLong(line -> line.last).max().orElse(after));
    if (end > after) {
      gaps.add(
          after + 1,
          end - after,
          () -> {
            behind.forEach(line -> order.skip(line, end));
            proceed();
          });
      onChange.run();
    }
  }

  private void proceed() {
    service.after(Duration.ZERO, this::next);
    onChange.run();
  }
}
