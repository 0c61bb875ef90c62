package io.kringle.replication.protocol;

import io.kringle.replication.ReplicationConfig;

/** Configurations under which members are filled slowly, in small pieces. */
public final class LimitedTransfer {
  private static final int CONCURRENCY = 2;

  private LimitedTransfer() {}

  /** The same configuration with other limits on what is sent to fill a member. */
  public static ReplicationConfig of(ReplicationConfig config, int bytesPerSecond, int chunkBytes) {
    return config.withTransfer(
        new ReplicationConfig.Transfer(bytesPerSecond, chunkBytes, CONCURRENCY));
  }
}
