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

  private record PageKey(LedgerName ledger, long after, boolean isShared) {}

  public PageFetcher(Ledgers ledgers, Duration timeout) {
    this.ledgers = ledgers;
    this.timeout = timeout;
  }

  /** Reads the page after a sequence number; {@code done} runs in a later step. */
  public void read(LedgerName ledger, long after, Consumer<Result<Ledgers.Page>> done) {
    read(new PageKey(ledger, after, false), done);
  }

  /**
   * Like {@link #read}, but the page may begin earlier, and have been on its way already. Readers
   * at different positions thus meet at its end.
   */
  public void readShared(LedgerName ledger, long after, Consumer<Result<Ledgers.Page>> done) {
    read(new PageKey(ledger, after, true), done);
  }

  private void read(PageKey key, Consumer<Result<Ledgers.Page>> done) {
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
          List<Runnable> others =
              key.isShared() ? page.fold(read -> share(key, read), _ -> List.of()) : List.of();
          readers.forEach(reader -> reader.accept(page));
          others.forEach(Runnable::run);
          release.run();
        });
  }

  /** Withdraws the waiting reads that begin within a page, and returns their completions. */
  private List<Runnable> share(PageKey read, Ledgers.Page page) {
    List<Runnable> completions = new ArrayList<>();
    List<Ledgers.Item> items = page.items();
    for (int i = 0; i < items.size() && !waiting.isEmpty(); i++) {
      PageKey key = new PageKey(read.ledger(), items.get(i).sequence() - 1, true);
      if (reads.withdraw(key)) {
        // A cursor finds its message in a page that begins earlier.
        Objects.requireNonNull(waiting.remove(key))
            .forEach(reader -> completions.add(() -> reader.accept(Result.ok(page))));
      }
    }
    return completions;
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
