package io.kringle.leases.protocol;

import io.kringle.leases.messages.LeaseFields;
import io.kringle.replication.CollectionKind;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Partitions lease names into a fixed number of shards. A fixed set lets all names of a shard share
 * one token counter, so a released lease leaves nothing behind.
 */
public final class LeaseShards {
  /** The number makes changes {@linkplain CollectionKind#isUrgent urgent}. */
  public static final CollectionKind KIND = new CollectionKind(3);

  /** The collection of each shard. */
  static final List<Id> IDS =
      IntStream.range(0, LeaseFields.SHARDS)
          .mapToObj(shard -> KIND.collection("leases/" + shard))
          .toList();

  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private LeaseShards() {}

  /** Returns the number of the shard that stores a name. */
  public static int of(String name) {
    return Math.floorMod(Id.ofKey(name).low(), LeaseFields.SHARDS);
  }

  /** Returns the collection that stores a name. */
  public static Id idOf(String name) {
    return IDS.get(of(name));
  }
}
