package io.kringle.replication.records;

import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.requests.OperationClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Assembles one page of a scan in key order, by merging the pages of all key ranges (arcs). After
 * the first round, it asks only those arcs again that may have further keys for this page.
 *
 * <p>Invariant: {@code found} has every reported record below {@code cut}, and fits a page.
 */
public final class KeyCollector {
  /** The maximum size of the keys and values of a page. */
  private static final int MAX_BYTES = 4 << 20;

  /** The timeout starts again after this many requests, as a large ring needs more time. */
  private static final int REQUESTS_PER_TIMEOUT = 50;

  /** Ends a scan whose leaders keep reporting tiny arcs. */
  private static final int MAX_REQUESTS = 100_000;

  private final OperationClient client;
  private final PageSource scan;
  private final ScanRounds rounds;
  private final Duration timeout;
  private final long lateAt;
  private final Consumer<Result<KeyScan.Page>> done;
  private final TreeMap<String, KeyScan.Listed> found;
  private long bytes;
  private long deadline;
  private int requests;

  /** The lowest key that was dropped because the page was full. */
  private Optional<String> cut = Optional.empty();

  public KeyCollector(
      OperationClient client,
      PageSource scan,
      Duration timeout,
      Consumer<Result<KeyScan.Page>> done) {
    this.deadline = client.node.deadline(timeout);
    this.timeout = timeout;
    this.client = client;
    this.scan = scan;
    this.found = new TreeMap<>(scan.order());
    this.rounds = new ScanRounds(client, scan, this::nextDeadline, this::take);
    this.lateAt = client.node.deadline(timeout.dividedBy(2));
    this.done = done;
  }

  /** Reads the page. */
  public void collect() {
    if (rounds.lowestUnread().isEmpty()) {
      client.later(done, Result.ok(new KeyScan.Page(List.of(), Optional.empty())));
      return;
    }
    rounds.run(
        this::mayPrecedeEnd, this::roundEnded, failure -> done.accept(Result.failed(failure)));
  }

  private long nextDeadline() {
    if (++requests % REQUESTS_PER_TIMEOUT == 0 && requests < MAX_REQUESTS) {
      deadline = client.node.deadline(timeout);
    }
    return deadline;
  }

  /** Whether a key could still be part of this page. */
  private boolean mayPrecedeEnd(String key) {
    boolean isFull = cut.isPresent() || found.size() == scan.limit();
    return !isFull || scan.order().compare(key, found.lastKey()) <= 0;
  }

  private void take(KeyScan.Listed record) {
    if (cut.filter(key -> scan.order().compare(record.key(), key) >= 0).isPresent()) {
      return;
    }
    found.put(record.key(), record);
    bytes += record.bytes();
    while (found.size() > scan.limit() || bytes > MAX_BYTES) {
      KeyScan.Listed dropped = found.pollLastEntry().getValue();
      bytes -= dropped.bytes();
      cut = Optional.of(dropped.key());
    }
  }

  private void roundEnded() {
    Optional<String> unread = rounds.lowestUnread();
    if (unread.filter(this::mayPrecedeEnd).isPresent() && client.node.world.now() < lateAt) {
      collect();
      return;
    }
    Optional<String> next = Stream.concat(unread.stream(), cut.stream()).min(scan.order());
    List<KeyScan.Listed> records = List.copyOf(next.map(found::headMap).orElse(found).values());
    done.accept(Result.ok(new KeyScan.Page(records, next)));
  }
}
