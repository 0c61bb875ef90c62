package io.kringle.routing;

import io.kringle.ring.BoundedMap;
import io.kringle.ring.Id;
import java.util.BitSet;
import java.util.Map;

/**
 * Which requests have come, at a bit for each, as an origin numbers them one after the other (the
 * anti-replay window of RFC 6479). Each life of an origin begins at a random number, so blocks of
 * bits are found by their place and do not slide.
 *
 * <p>Invariant: there are at most {@value #MAX_BLOCKS} blocks, and the oldest goes first. That is
 * room for as many requests at the least, and for millions of busy origins' requests.
 */
final class ReplayWindow {
  static final int MAX_BLOCKS = 8_192;
  static final int BLOCK = 1_024;

  private final Map<Block, BitSet> blocks = new BoundedMap<>(MAX_BLOCKS);

  private record Block(Id origin, long place) {}

  /** Notes a request; false if it has come before. */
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
