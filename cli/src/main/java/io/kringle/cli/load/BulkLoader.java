package io.kringle.cli.load;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.common.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores many rows over HTTP, in batches that go to the nodes in round-robin order. The rows of one
 * key are stored in input order. An ordered target has one batch in flight, retries included, so
 * that no row overtakes another. One thread adds rows; responses are handled on the HTTP client's
 * threads.
 *
 * <p>A batch is sent as soon as a slot is free, with all waiting rows. Batches therefore grow with
 * the load on the nodes, and no row waits for more input.
 */
public final class BulkLoader {
  private static final int MAX_BATCHES_IN_FLIGHT = 6;

  private static final int MAX_ROWS = 500;

  /** Larger, since a single batch has to keep the node busy. */
  private static final int MAX_ORDERED_ROWS = 4_096;

  private static final int MAX_BYTES = 1 << 20;

  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);

  private final List<NodeClient> nodes;
  private final LoadBatch.Target target;
  private final LoadCounts counts;
  private final LongConsumer progress;
  private final Duration initialBackoff;
  private final AtomicInteger nextNode = new AtomicInteger();

  /** Holds at most one batch of rows, in input order; {@link #put} blocks when it is full. */
  private final ArrayDeque<LoadBatch.Row> waiting = new ArrayDeque<>();

  private long waitingBytes;
  private final Set<String> keysInFlight = new HashSet<>();
  private int inFlight;
  private @Nullable Throwable firstFailure;

  /** Creates a loader that reports the number of stored rows to {@code progress}. */
  public BulkLoader(
      List<NodeClient> nodes, LoadBatch.Target target, LoadCounts counts, LongConsumer progress) {
    this(nodes, target, counts, progress, INITIAL_BACKOFF);
  }

  BulkLoader(
      List<NodeClient> nodes,
      LoadBatch.Target target,
      LoadCounts counts,
      LongConsumer progress,
      Duration initialBackoff) {
    this.nodes = List.copyOf(nodes);
    this.target = target;
    this.counts = counts;
    this.progress = progress;
    this.initialBackoff = initialBackoff;
  }

  /** Adds a row, blocking while the buffer is full; throws if an earlier batch has failed. */
  public void put(long line, String key, Bytes value) throws InterruptedException {
    put(new LoadBatch.Row(line, key, value, Optional.empty(), Optional.empty()));
  }

  /** Adds a row that may have a content type or a time to live. */
  public void put(LoadBatch.Row row) throws InterruptedException {
    counts.read.incrementAndGet();
    int maxRows = target.isOrdered() ? MAX_ORDERED_ROWS : MAX_ROWS;
    synchronized (this) {
      while (firstFailure == null && (waiting.size() >= maxRows || waitingBytes >= MAX_BYTES)) {
        wait();
      }
      rethrow();
      waiting.add(row);
      waitingBytes += row.value().size();
    }
    sendBatches();
  }

  public synchronized void finish() throws InterruptedException {
    while (inFlight > 0 || (firstFailure == null && !waiting.isEmpty())) {
      wait();
    }
    rethrow();
  }

  private void rethrow() {
    if (firstFailure != null) {
      throw CommandFailure.unwrap(firstFailure);
    }
  }

  private void sendBatches() {
    for (List<LoadBatch.Row> rows = next(); !rows.isEmpty(); rows = next()) {
      List<LoadBatch.Row> batch = rows;
      NodeClient node = nodes.get(Math.floorMod(nextNode.getAndIncrement(), nodes.size()));
      var _ =
          new LoadBatch(node, target, initialBackoff, counts, progress)
              .send(batch, 1)
              .whenComplete((done, failure) -> completed(batch, failure));
    }
  }

  /** Takes the first rows whose keys are not in flight; returns none if no slot is free. */
  private synchronized List<LoadBatch.Row> next() {
    List<LoadBatch.Row> rows = new ArrayList<>();
    if (inFlight == (target.isOrdered() ? 1 : MAX_BATCHES_IN_FLIGHT) || firstFailure != null) {
      return rows;
    }
    Iterator<LoadBatch.Row> each = waiting.iterator();
    while (each.hasNext()) {
      LoadBatch.Row row = each.next();
      if (keysInFlight.add(row.key())) {
        rows.add(row);
        waitingBytes -= row.value().size();
        each.remove();
      }
    }
    if (!rows.isEmpty()) {
      inFlight++;
      notifyAll();
    }
    return rows;
  }

  private void completed(List<LoadBatch.Row> rows, @Nullable Throwable failure) {
    synchronized (this) {
      inFlight--;
      rows.forEach(row -> keysInFlight.remove(row.key()));
      if (failure != null && firstFailure == null) {
        firstFailure = failure;
      }
      notifyAll();
    }
    sendBatches();
  }

  /** Counts a row that cannot be read. */
  public void refuse(long line, String reason) {
    refuse(line, reason, 1);
  }

  /** Counts rows from a line on that cannot be read, for one reason. */
  public void refuse(long line, String reason, long rows) {
    counts.read.addAndGet(rows);
    counts.refuse(line, reason, rows);
  }

  /** Counts a row that holds no data. */
  public void skip() {
    counts.skipped.incrementAndGet();
  }
}
