package io.kringle.bucket4j;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.versioning.Version;
import io.github.bucket4j.distributed.versioning.Versions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A bucket during one command. Marks it if the command replaces its configuration, because a new
 * bucket would have the supplier's configuration again.
 */
final class BucketEntry extends MutableBucketEntry {
  /** An implicit replacement treats this version like none, because it is below all others. */
  private static final long OWN_CONFIGURATION = Long.MIN_VALUE;

  private final boolean canStoreVersions;

  /** The configuration that the command has found or created. */
  private @Nullable BucketConfiguration original;

  BucketEntry(Optional<byte[]> state, Version format) {
    super(state.orElse(null));
    canStoreVersions = format.getNumber() >= Versions.v_8_1_0.getNumber();
    original = exists() ? get().getConfiguration() : null;
  }

  static boolean hasOwnConfiguration(RemoteBucketState bucket) {
    return Long.valueOf(OWN_CONFIGURATION).equals(bucket.getConfigurationVersion());
  }

  @Override
  public void set(RemoteBucketState bucket) {
    if (original == null) {
      original = bucket.getConfiguration();
    } else if (canStoreVersions
        && bucket.getConfigurationVersion() == null
        && !original.equals(bucket.getConfiguration())) {
      bucket.setConfigurationVersion(OWN_CONFIGURATION);
    }
    super.set(bucket);
  }
}
