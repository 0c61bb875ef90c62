package io.kringle.routing;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import java.util.BitSet;
import java.util.Map;

/**
 * Detects duplicate requests with one bit per sequential request id (the anti-replay window of RFC
 * 6479). Each run of an origin starts at a random id, so blocks of bits are looked up by index and
 * do not slide.
 *
 * <p>Invariant: at most {@value #MAX_BLOCKS} blocks, oldest evicted first. That covers at least as
 * many requests, and millions from busy origins.
 */
final class ReplayWindow {
  static final int MAX_BLOCKS = 8_192;
  static final int BLOCK = 1_024;

  private final Map<Block, BitSet> blocks = new BoundedMap<>(MAX_BLOCKS);

  private record Block(Id origin, long place) {}

  /** Records a request; returns false for a duplicate. */
  boolean add(Id origin, long request) {
    BitSet seen =
        blocks.computeIfAbsent(
            new Block(origin, Math.floorDiv(request, BLOCK)), none -> new BitSet(BLOCK));
    int bit = Math.floorMod(request, BLOCK);
    boolean isNew = !seen.get(bit);
    seen.set(bit);
    return isNew;
  }
}
