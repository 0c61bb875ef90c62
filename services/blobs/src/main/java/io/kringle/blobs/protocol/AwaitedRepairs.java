package io.kringle.blobs.protocol;

import io.kringle.ring.World;
import java.time.Duration;
import java.util.BitSet;

/**
 * Keeps a member that has started without copies from becoming ready while nearby blobs lack
 * copies, whichever node is to make them. So the next stop of a rolling replacement finds every
 * blob complete, and has nothing to copy within its timeout.
 *
 * <p>Invariant: a shard that has once been complete is not awaited again, so the wait ends although
 * puts and changes of leaders continue.
 */
final class AwaitedRepairs {
  /** How long a shard that is repairing may be silent; it is busy, and its leader may change. */
  private static final long REPAIR_SILENCE_NANOS = Duration.ofSeconds(30).toNanos();

  private final World world;
  private final BitSet shards = new BitSet();

  /** When the node stops waiting for shards that do not respond. */
  private long deadline;

  AwaitedRepairs(World world) {
    this.world = world;
  }

  void begin(BitSet nearby) {
    shards.or(nearby);
    deadline = world.now() + CopyReporter.CATALOG_TIMEOUT_NANOS;
  }

  /** Returns the shards that have not yet been complete, for reading. */
  BitSet shards() {
    return shards;
  }

  void answered(int shard, boolean isRepairing) {
    if (shards.get(shard)) {
      shards.set(shard, isRepairing);
      long silence = isRepairing ? REPAIR_SILENCE_NANOS : CopyReporter.CATALOG_TIMEOUT_NANOS;
      deadline = world.now() + Math.max(deadline - world.now(), silence);
    }
  }

  boolean isWaiting() {
    return !shards.isEmpty() && world.now() - deadline < 0;
  }
}
