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
 * @param maxPeers the maximum number of peers with which a node exchanges one blob
 * @param stallTimeout how long a download may receive no piece before it fails
 * @param reportInterval how often a node reports its copies to the catalog
 * @param repairDelay how long a holder may send no report before its copies are replaced
 */
public record BlobsConfig(
    int copies,
    long cacheSizeBytes,
    long uploadRateBytes,
    long downloadRateBytes,
    int maxPeers,
    Duration stallTimeout,
    Duration reportInterval,
    Duration repairDelay) {

  private static final int MIN_PEERS = 4;
  private static final int MAX_PEERS = 256;

  /** Validates the settings. */
  public BlobsConfig {
    SettingRules.require(
        copies >= 1 && copies <= BlobOptions.MAX_COPIES,
        "copies",
        "must be between 1 and " + BlobOptions.MAX_COPIES,
        copies);
    SettingRules.requireNotNegative("cache-size", cacheSizeBytes);
    SettingRules.requireNotNegative("upload-rate", uploadRateBytes);
    SettingRules.requireNotNegative("download-rate", downloadRateBytes);
    SettingRules.require(
        maxPeers >= MIN_PEERS && maxPeers <= MAX_PEERS,
        "max-peers",
        "must be between " + MIN_PEERS + " and " + MAX_PEERS,
        maxPeers);
    SettingRules.requireTime("stall-timeout", stallTimeout);
    SettingRules.requireTime("report-interval", reportInterval);
    SettingRules.requireTime("repair-delay", repairDelay);
    SettingRules.requireNotShorter(
        "repair-delay", repairDelay, "twice report-interval", reportInterval.multipliedBy(2));
  }
}
