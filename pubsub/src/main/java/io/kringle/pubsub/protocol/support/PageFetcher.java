package io.kringle.pubsub.protocol.support;

import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Reads pages of a topic's stored messages for local subscribers that lag. It reads at most {@link
 * #MAX_IN_FLIGHT} pages at a time. Requests for the same page share a read that has not started
 * yet, so a page is never older than the request for it.
 *
 * <p>Invariant: partly delivered pages hold at most {@value #MAX_BUFFERED_BYTES} bytes of payload.
 */
public final class PageFetcher {
  private static final int MAX_IN_FLIGHT = 16;
  private static final long MAX_BUFFERED_BYTES = 16L << 20;

  private final Ledgers ledgers;
  private final Duration timeout;
  private final Map<PageKey, List<Consumer<Result<Ledgers.Page>>>> waiting = new LinkedHashMap<>();
  private final Window reads = new Window(MAX_IN_FLIGHT);
  private long kept;

  private record PageKey(LedgerName ledger, long after) {}

  public PageFetcher(Ledgers ledgers, Duration timeout) {
    this.ledgers = ledgers;
    this.timeout = timeout;
  }

  /** Reads the page after a sequence number; {@code done} runs in a later step. */
  public void read(LedgerName ledger, long after, Consumer<Result<Ledgers.Page>> done) {
    PageKey key = new PageKey(ledger, after);
    waiting.computeIfAbsent(key, none -> new ArrayList<>()).add(done);
    reads.submitIfAbsent(key, release -> start(key, release));
  }

  private void start(PageKey key, Runnable release) {
    List<Consumer<Result<Ledgers.Page>>> readers = Objects.requireNonNull(waiting.remove(key));
    ledgers.read(
        key.ledger(),
        key.after(),
        timeout,
        page -> {
          readers.forEach(reader -> reader.accept(page));
          release.run();
        });
  }

  /** Reserves buffer space for a page if available. The caller must {@link #release} it. */
  public boolean tryReserve(long bytes) {
    boolean fits = kept + bytes <= MAX_BUFFERED_BYTES;
    kept += fits ? bytes : 0;
    return fits;
  }

  public void release(long bytes) {
    kept -= bytes;
  }

  public void checkInvariants() {
    boolean fits = kept >= 0 && kept <= MAX_BUFFERED_BYTES;
    Invariant.holds(fits, "the buffered pages of stored messages are out of bounds", kept);
  }
}
