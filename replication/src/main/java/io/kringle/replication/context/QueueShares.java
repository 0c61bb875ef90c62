package io.kringle.replication.context;

import io.kringle.common.FairShare;
import java.util.function.Supplier;

/**
 * Keeps one access token from filling a queue, by the rule of {@link FairShare#ofStored}, at no
 * cost while the queue is less than half full. What enters it then counts for no token, so a burst
 * takes at most seven eighths, and a lasting flood three quarters.
 */
public final class QueueShares {
  private final int maxItems;
  private final long maxBytes;
  private final FairShare shares;

  private int items;
  private long bytes;

  public QueueShares(int maxItems, long maxBytes) {
    this.maxItems = maxItems;
    this.maxBytes = maxBytes;
    shares = FairShare.ofStored(maxItems, maxBytes);
  }

  /** Returns the token to charge for new items. Asks for the caller's only if that matters. */
  public String payer(int moreItems, Supplier<String> caller) {
    return items + moreItems > maxItems / 2 || bytes > maxBytes / 2
        ? caller.get()
        : FairShare.ANONYMOUS;
  }

  /**
   * Returns whether there is room for further items of a {@link #payer}. A batch that exceeds any
   * share is judged as if it were half the queue, and its excess does not keep other tokens out.
   */
  public boolean admits(String payer, int moreItems) {
    if (payer.equals(FairShare.ANONYMOUS)) {
      return items < maxItems && bytes < maxBytes;
    }
    shares.add(FairShare.ANONYMOUS, items - shares.requests(), bytes - shares.bytes());
    int others = Math.min(moreItems, maxItems / 2) - 1;
    shares.add(payer, others, 0);
    boolean admits = shares.admits(payer);
    shares.add(payer, -others, 0);
    return admits;
  }

  /** Counts an item that enters the queue. */
  public void add(String payer, long itemBytes) {
    count(payer, 1, itemBytes);
  }

  /** Counts an item that leaves the queue. */
  public void remove(String payer, long itemBytes) {
    count(payer, -1, -itemBytes);
  }

  private void count(String payer, int moreItems, long moreBytes) {
    items += moreItems;
    bytes += moreBytes;
    if (!payer.equals(FairShare.ANONYMOUS)) {
      shares.add(payer, moreItems, moreBytes);
    }
  }

  /** Returns the bytes of all items. */
  public long bytes() {
    return bytes;
  }
}
