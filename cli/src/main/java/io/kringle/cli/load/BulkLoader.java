package io.kringle.cli.load;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.ring.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores many values over HTTP, in batches that go to the nodes in turn; the values of one key one
 * after the other, as they came. An ordered target has one batch in flight, retries included, so
 * that no row overtakes another. One thread puts; the rest happens on the client's threads.
 *
 * <p>A batch leaves as soon as there is a place for it, with all that waits: single values at
 * first, and the more at a time the busier the nodes are. So no value waits for others to come.
 */
public final class BulkLoader implements LoadBatch.Settled {
  /** Batches in flight. */
  private static final int PLACES = 6;

  private static final int MAX_ROWS = 500;

  /** Larger, since a single batch has to keep the node busy. */
  private static final int MAX_ORDERED_ROWS = 4_096;

  private static final int MAX_BYTES = 1 << 20;

  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final int REMEMBERED_REFUSALS = 1_000;

  private final List<NodeClient> nodes;
  private final LoadBatch.Target target;
  private final LoadCounts counts;
  private final LongConsumer progress;
  private final Duration firstPause;
  private final AtomicInteger turn = new AtomicInteger();
  private final ConcurrentLinkedQueue<Refusal> refusals = new ConcurrentLinkedQueue<>();

  /** In their order. As many, and as large, as one batch may be: then putting waits. */
  private final ArrayDeque<LoadBatch.Row> waiting = new ArrayDeque<>();

  private long waitingBytes;

  /** The keys of the batches in flight. */
  private final Set<String> busy = new HashSet<>();

  private int inFlight;
  private @Nullable Throwable broken;

  /**
   * A loader.
   *
   * @param target where the values go
   * @param progress told how many values are stored, after each
   */
  public BulkLoader(
      List<NodeClient> nodes, LoadBatch.Target target, LoadCounts counts, LongConsumer progress) {
    this(nodes, target, counts, progress, FIRST_PAUSE);
  }

  BulkLoader(
      List<NodeClient> nodes,
      LoadBatch.Target target,
      LoadCounts counts,
      LongConsumer progress,
      Duration firstPause) {
    this.nodes = List.copyOf(nodes);
    this.target = target;
    this.counts = counts;
    this.progress = progress;
    this.firstPause = firstPause;
  }

  /** Takes a value as soon as there is room; throws if an earlier one could not be stored. */
  public void put(long line, String key, Bytes value) throws InterruptedException {
    counts.take();
    int maxRows = target.isOrdered() ? MAX_ORDERED_ROWS : MAX_ROWS;
    synchronized (this) {
      while (broken == null && (waiting.size() >= maxRows || waitingBytes >= MAX_BYTES)) {
        wait();
      }
      rethrow();
      waiting.add(new LoadBatch.Row(line, key, value));
      waitingBytes += value.size();
    }
    leave();
  }

  /** Waits until everything is stored or refused. */
  public synchronized void finish() throws InterruptedException {
    while (inFlight > 0 || (broken == null && !waiting.isEmpty())) {
      wait();
    }
    rethrow();
  }

  private void rethrow() {
    if (broken instanceof RuntimeException unchecked) {
      throw unchecked;
    } else if (broken != null) {
      throw new CommandFailure(Exit.FAILED, String.valueOf(broken.getMessage()));
    }
  }

  private void leave() {
    for (List<LoadBatch.Row> rows = next(); !rows.isEmpty(); rows = next()) {
      List<LoadBatch.Row> going = rows;
      NodeClient node = nodes.get(Math.floorMod(turn.getAndIncrement(), nodes.size()));
      var unused =
          new LoadBatch(node, target, firstPause, this, counts::retry)
              .send(going, 1)
              .whenComplete((done, failure) -> arrived(going, failure));
    }
  }

  /** The next batch: the first rows whose keys are not in flight; empty if none can go now. */
  private synchronized List<LoadBatch.Row> next() {
    List<LoadBatch.Row> rows = new ArrayList<>();
    if (inFlight == (target.isOrdered() ? 1 : PLACES) || broken != null) {
      return rows;
    }
    Iterator<LoadBatch.Row> each = waiting.iterator();
    while (each.hasNext()) {
      LoadBatch.Row row = each.next();
      if (busy.add(row.key())) {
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

  private void arrived(List<LoadBatch.Row> rows, @Nullable Throwable failure) {
    synchronized (this) {
      inFlight--;
      rows.forEach(row -> busy.remove(row.key()));
      if (failure != null && broken == null) {
        boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
        broken = isWrapped ? failure.getCause() : failure;
      }
      notifyAll();
    }
    leave();
  }

  @Override
  public void stored(LoadBatch.Row row, boolean isNew) {
    progress.accept(counts.store(isNew));
  }

  @Override
  public void refused(LoadBatch.Row row, String reason) {
    // The keys of an ordered target are generated, and mean nothing to the user.
    note(
        row.line(),
        target.isOrdered() ? reason : "key '" + TerminalEscapes.text(row.key()) + "': " + reason);
  }

  /** Takes note of a row that never was a value. */
  public void refuse(long line, String reason) {
    counts.take();
    note(line, reason);
  }

  private void note(long line, String reason) {
    counts.refuse();
    if (refusals.size() < REMEMBERED_REFUSALS) {
      refusals.add(new Refusal(line, reason));
    }
  }

  /** The first refusals by line, at most {@value #REMEMBERED_REFUSALS}. */
  public List<Refusal> refusals() {
    List<Refusal> sorted = new ArrayList<>(refusals);
    sorted.sort((a, b) -> Long.compare(a.line(), b.line()));
    return sorted;
  }

  /** A row that was not stored. */
  record Refusal(long line, String reason) {}
}
