package io.kringle.replication;

import io.kringle.common.Ranges;
import java.util.ArrayList;
import java.util.List;

/**
 * The points at which an append-only log may have lost its newest items and reused their numbers.
 * Each forced recovery and each restore starts an <i>epoch</i>, whose number is higher than all
 * before. A position in a ledger is therefore an item number together with the epoch in which it
 * was read, as with the leader epochs of Kafka (KIP-101).
 *
 * @param starts the epochs after epoch 0, oldest first; at most {@value #MAX_STARTS}
 */
public record LedgerEpochs(List<Start> starts) {
  /** The epochs of a ledger that has never been recovered or restored. */
  public static final LedgerEpochs NONE = new LedgerEpochs(List.of());

  private static final int MAX_STARTS = 16;

  /** An epoch, and the number of the last item that it has inherited. */
  public record Start(int epoch, long after) {
    /** Checks the ranges. */
    public Start {
      Ranges.atLeast("an epoch", 1, epoch);
      Ranges.notNegative("an item number", after);
    }
  }

  /** Checks the size, and copies the list. */
  public LedgerEpochs {
    starts = Ranges.atMost("epochs", MAX_STARTS, starts);
  }

  /** Returns the number of the latest epoch. */
  public int current() {
    return starts.isEmpty() ? 0 : starts.getLast().epoch();
  }

  /** Returns the number of the last item before the latest epoch; {@code otherwise} in epoch 0. */
  public long currentStartsAfter(long otherwise) {
    return starts.isEmpty() ? otherwise : starts.getLast().after();
  }

  /**
   * Returns the highest number that still refers to the same item as in an epoch; {@link
   * Long#MAX_VALUE} for the current one.
   */
  public long lastKeptOf(int epoch) {
    long last = Long.MAX_VALUE;
    for (Start start : starts) {
      last = start.epoch() > epoch ? Math.min(last, start.after()) : last;
    }
    return last;
  }

  /** Returns these epochs after the loss of all items after {@code last}. */
  public LedgerEpochs endingAt(long last) {
    return new LedgerEpochs(
        starts.stream()
            .map(each -> new Start(each.epoch(), Math.min(each.after(), last)))
            .toList());
  }

  /** Returns these epochs with one that starts after item {@code last}, if that epoch is newer. */
  public LedgerEpochs entering(int epoch, long last) {
    if (epoch <= current()) {
      return this;
    }
    List<Start> all = new ArrayList<>(starts);
    all.add(new Start(epoch, last));
    if (all.size() > MAX_STARTS) {
      // A reader of the forgotten epoch then repeats items, but skips none.
      Start oldest = all.remove(0);
      all.set(0, new Start(all.get(0).epoch(), oldest.after()));
    }
    return new LedgerEpochs(all);
  }
}
