package io.kringle.blobs;

import io.kringle.BlobOptions;
import io.kringle.common.SettingRules;
import java.time.Duration;

/**
 * The settings of blobs, below {@code kringle.blobs}.
 *
 * @param copies the default number of durable copies of a blob
 * @param cacheSizeBytes the disk quota of the copies that are neither durable nor pinned
 * @param uploadRateBytes the maximum number of bytes sent per second; zero for no limit
 * @param downloadRateBytes the maximum number of bytes received per second; zero for no limit
 * @param stallTimeout how long a download may receive no piece before it fails
 * @param repairDelay how long a holder may send no report before its copies are replaced
 */
public record BlobsConfig(
    int copies,
    long cacheSizeBytes,
    long uploadRateBytes,
    long downloadRateBytes,
    Duration stallTimeout,
    Duration repairDelay) {

  /** The maximum number of peers with which a node exchanges one blob. */
  public static final int MAX_PEERS = 36;

  /** The interval at which a node confirms its copies to the catalog. */
  public static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  /** Validates the settings. */
  public BlobsConfig {
    SettingRules.requireBetween("copies", copies, 1, BlobOptions.MAX_COPIES);
    SettingRules.requireNotNegative("cache-size", cacheSizeBytes);
    SettingRules.requireNotNegative("upload-rate", uploadRateBytes);
    SettingRules.requireNotNegative("download-rate", downloadRateBytes);
    SettingRules.requireTime("stall-timeout", stallTimeout);
    SettingRules.require(
        repairDelay.compareTo(REPORT_INTERVAL.multipliedBy(2)) >= 0
            && repairDelay.compareTo(Duration.ofDays(365)) <= 0,
        "repair-delay",
        "must be between 20s and 365d",
        repairDelay);
  }
}
