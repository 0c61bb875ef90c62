package io.kringle.leases.protocol;

import io.kringle.leases.messages.LeaseFields;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.service.Shards;
import java.time.Duration;

/**
 * Partitions lease names into a fixed number of shards. A fixed set lets all names of a shard share
 * one token counter, so a released lease leaves nothing behind.
 */
public final class LeaseShards {
  /** The number makes changes {@linkplain CollectionKind#isUrgent urgent}. */
  public static final CollectionKind KIND = new CollectionKind(3);

  public static final Shards ALL = new Shards(KIND, LeaseFields.SHARDS);

  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private LeaseShards() {}
}
