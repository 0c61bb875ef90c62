package io.kringle.replication.context;

import io.kringle.common.BoundedMap;
import io.kringle.common.FairShare;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.messages.stored.SpaceCharge;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Divides the last part of a node's disk among access tokens, so that the token that fills it is
 * rejected before the others are.
 *
 * <p>Stored data has no owner, and the bytes of a write say little about the space that it takes:
 * it may replace a value, and a leader sees only the writes to its own arcs. So the measured space
 * is charged instead. The last part is a stack of slices. A slice that fills is charged to the
 * token that has lately written the most, and a slice that empties is released. A token that only
 * overwrites therefore keeps nothing, and a token's share does not grow back with time.
 *
 * <p>Most slices lie before the point at which disposable data and then files give way, so that one
 * token alone does not reach it. Nothing is counted while space is plentiful.
 */
public final class SpaceShares {
  private static final int SLICES = SpaceCharge.SLICES;

  /** The slices before disposable data shrinks. The first token leaves a fifth of them. */
  private static final int UPPER_SLICES = 240;

  /**
   * Their size on a disk, as a multiple of the reserve. In memory, it is a quarter of the limit.
   */
  private static final int RESERVES = 5;

  /**
   * A token is charged for at most this multiple of its bytes, which allows for logs and for its
   * writes at other leaders. Further growth has another cause, such as a snapshot.
   */
  private static final int MAX_AMPLIFICATION = 16;

  /** The assumed space of a stored entry besides its content. */
  private static final int ENTRY_BYTES = 200;

  private static final int MAX_WRITERS = 1_024;

  /** The token of each filled slice, the latest first. */
  private final Deque<String> filled = new ArrayDeque<>();

  private final FairShare shares = FairShare.ofStored(SLICES, Long.MAX_VALUE);

  /** The bytes that each token has written, halved whenever slices fill. */
  private final Map<String, Long> written = BoundedMap.lru(MAX_WRITERS);

  /** The token with the most slices, if it is near its share or has had it. */
  private Optional<String> largest = Optional.empty();

  /** Whether the shared part is in use, so that the tokens of writes matter. */
  public boolean isCounting() {
    return !filled.isEmpty();
  }

  /** Whether a token is or will soon be rejected, so that deleted data should be freed early. */
  public boolean isShort() {
    return largest.isPresent();
  }

  /** Counts entries that this node has accepted as a leader. */
  public void count(String token, int entries, long bytes) {
    if (isCounting()) {
      written.merge(token, bytes + (long) entries * ENTRY_BYTES, Long::sum);
    }
  }

  /** Returns why a token must not add data now. It names no other token. */
  public Optional<String> refusal(String token) {
    return !isShort() || token.equals(FairShare.ANONYMOUS) || shares.admits(token)
        ? Optional.empty()
        : Optional.of(
            ("Write rejected: a node is nearly out of space (store.reserve or store.memory-share),"
                    + " and the token %s has had its share of the rest; delete data, or add space.")
                .formatted(token));
  }

  /** Returns a warning for the operator that names the token with the most slices. */
  public Optional<String> warning() {
    return largest.map(token ->
        ("space is running out, and the token %s has taken the most, so its writes are"
                + " rejected first: delete data, or add space")
            .formatted(token));
  }

  /** Returns the filled slices, the earliest first; none if no token is charged for any. */
  public List<SpaceCharge> charges() {
    List<SpaceCharge> charges = new ArrayList<>();
    if (shares.largest().isPresent()) {
      for (String token : filled) {
        boolean continues = !charges.isEmpty() && charges.get(0).token().equals(token);
        charges.add(0, new SpaceCharge(token, continues ? charges.remove(0).slices() + 1 : 1));
      }
    }
    return charges;
  }

  /** Continues with the {@link #charges} of an earlier run. */
  public void restore(List<SpaceCharge> charges) {
    release(0);
    for (SpaceCharge charge : charges) {
      for (int i = 0; i < charge.slices(); i++) {
        push(charge.token());
      }
    }
    findLargest();
  }

  /** Charges or releases the slices that have filled or emptied since the last measurement. */
  void measured(StorageSpace space, long storedBytes) {
    long spareBytes = space.spareBytes(storedBytes);
    double upperBytes =
        space instanceof StorageSpace.Memory memory
            ? memory.limitBytes() / 4.0
            : (double) RESERVES * ((StorageSpace.Disk) space).reserveBytes();
    double lowerBytes = (double) space.bytesBefore(0, 1, 1) - spareBytes;
    double upperSlice = upperBytes / UPPER_SLICES;
    double lowerSlice = lowerBytes / (SLICES - UPPER_SLICES);
    int slices =
        spareBytes >= upperBytes
            ? 0
            : (int)
                Math.min(
                    SLICES, UPPER_SLICES - spareBytes / (spareBytes < 0 ? lowerSlice : upperSlice));
    if (slices > filled.size()) {
      fill(slices, upperSlice, lowerSlice);
    } else if (slices + 1 < filled.size() || (slices == 0 && isCounting())) {
      // Without the margin of one slice, noise at a boundary would halve the counts to nothing.
      release(slices);
    }
  }

  private void push(String token) {
    filled.push(token);
    shares.add(token, 1, 0);
  }

  private void fill(int slices, double upperSlice, double lowerSlice) {
    Map.Entry<String, Long> most =
        written.entrySet().stream()
            .max(Map.Entry.comparingByValue())
            .orElse(Map.entry(FairShare.ANONYMOUS, 0L));
    double explainedBytes = (double) MAX_AMPLIFICATION * most.getValue();
    while (filled.size() < slices) {
      explainedBytes -= filled.size() < UPPER_SLICES ? upperSlice : lowerSlice;
      push(explainedBytes >= 0 ? most.getKey() : FairShare.ANONYMOUS);
    }
    written.replaceAll((token, bytes) -> bytes / 2);
    findLargest();
  }

  private void release(int slices) {
    while (filled.size() > slices) {
      shares.add(filled.pop(), -1, 0);
    }
    if (slices == 0) {
      written.clear();
    }
    findLargest();
  }

  private void findLargest() {
    largest =
        shares
            .largest()
            .filter(most -> most.isNearShare() || !shares.admits(most.user()))
            .map(FairShare.Largest::user);
  }
}
