package io.kringle.pubsub.protocol.support;

import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.ring.World;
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

  /** So few that shared reads meet, and leave the leader time for publishes. */
  private static final int MAX_SHARED_IN_FLIGHT = 2;

  /** Thousands may wait for a shared page, and must not keep the node from its other work. */
  private static final int READERS_PER_STEP = 64;

  private static final Duration PAUSE = Duration.ofMillis(1);
  private static final long MAX_BUFFERED_BYTES = 16L << 20;

  private final World world;
  private final Ledgers ledgers;
  private final Duration timeout;
  private final Map<PageKey, List<Consumer<Result<Ledgers.Page>>>> waiting = new LinkedHashMap<>();
  private final Window reads = new Window(MAX_IN_FLIGHT);
  private final Window sharedReads = new Window(MAX_SHARED_IN_FLIGHT);
  private long kept;

  private record PageKey(LedgerName ledger, long after, boolean isShared) {}

  public PageFetcher(World world, Ledgers ledgers, Duration timeout) {
    this.world = world;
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
    (key.isShared() ? sharedReads : reads).submitIfAbsent(key, release -> start(key, release));
  }

  private void start(PageKey key, Runnable release) {
    List<Consumer<Result<Ledgers.Page>>> readers = Objects.requireNonNull(waiting.remove(key));
    ledgers.read(
        key.ledger(),
        key.after(),
        timeout,
        page -> {
          if (key.isShared()) {
            readers.addAll(page.fold(read -> withdrawWithin(key.ledger(), read), _ -> List.of()));
            passOn(page, readers, release);
          } else {
            readers.forEach(reader -> reader.accept(page));
            release.run();
          }
        });
  }

  /** Withdraws the shared reads that begin within a page, and returns their readers. */
  private List<Consumer<Result<Ledgers.Page>>> withdrawWithin(
      LedgerName ledger, Ledgers.Page page) {
    List<Consumer<Result<Ledgers.Page>>> readers = new ArrayList<>();
    for (Ledgers.Item item : page.items()) {
      PageKey key = new PageKey(ledger, item.sequence() - 1, true);
      if (sharedReads.withdraw(key)) {
        readers.addAll(Objects.requireNonNull(waiting.remove(key)));
      }
    }
    return readers;
  }

  private void passOn(
      Result<Ledgers.Page> page, List<Consumer<Result<Ledgers.Page>>> readers, Runnable release) {
    int count = Math.min(READERS_PER_STEP, readers.size());
    readers.subList(0, count).forEach(reader -> reader.accept(page));
    if (count < readers.size()) {
      world.after(PAUSE, () -> passOn(page, readers.subList(count, readers.size()), release));
    } else {
      release.run();
    }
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
