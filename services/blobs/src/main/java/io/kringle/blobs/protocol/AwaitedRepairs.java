package io.kringle.blobs.protocol;

import io.kringle.ring.World;
import java.time.Duration;
import java.util.BitSet;

/**
 * Delays the readiness of a new node while nearby blobs have too few copies, whichever node is to
 * make them. So the next stop of a rolling replacement finds every blob complete, and has nothing
 * to copy within its timeout.
 *
 * <p>Invariant: a shard that has once been complete is not awaited again, so the wait ends although
 * puts and changes of leaders continue.
 */
final class AwaitedRepairs {
  /**
   * How long shards may be silent in a ring that has blobs. An overloaded shard cannot be told from
   * a lost one, and only the second may be ignored, so this is far above any delay by load.
   */
  private static final long MAX_SILENCE_NANOS = Duration.ofMinutes(5).toNanos();

  private final World world;
  private final BitSet shards = new BitSet();

  /** When the node stops waiting for shards that do not respond. */
  private long deadline;

  private long silenceNanos = CopyReporter.CATALOG_TIMEOUT_NANOS;

  AwaitedRepairs(World world) {
    this.world = world;
  }

  void begin(BitSet nearby) {
    shards.or(nearby);
    deadline = world.now() + silenceNanos;
  }

  /** Notes a sign that the ring has blobs. Without one, a lost arc must not delay readiness. */
  void blobsExist() {
    if (silenceNanos != MAX_SILENCE_NANOS) {
      silenceNanos = MAX_SILENCE_NANOS;
      deadline = world.now() + silenceNanos;
    }
  }

  /** Returns the shards that have not yet been complete, for reading. */
  BitSet shards() {
    return shards;
  }

  void answered(int shard, boolean isRepairing) {
    if (shards.get(shard)) {
      shards.set(shard, isRepairing);
      deadline = world.now() + silenceNanos;
      if (isRepairing) {
        blobsExist();
      }
    }
  }

  boolean isWaiting() {
    return !shards.isEmpty() && world.now() - deadline < 0;
  }
}
