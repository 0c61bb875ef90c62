package io.kringle.node;

import io.kringle.node.spi.MetricsSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The part of a node's status that comes from its host process rather than from its protocols. The
 * components are as in {@link io.kringle.NodeInfo.Vitals}.
 */
public record HostStatus(
    List<String> warnings,
    OptionalLong storedBytes,
    OptionalLong freeDiskBytes,
    Optional<Instant> certificateExpiry) {
  static final HostStatus NONE =
      new HostStatus(List.of(), OptionalLong.empty(), OptionalLong.empty(), Optional.empty());

  /** Adds a gauge for each value that is present. */
  public void addTo(MetricsSnapshot metrics) {
    storedBytes.ifPresent(bytes -> metrics.gauge("storage.stored.bytes", (double) bytes));
    freeDiskBytes.ifPresent(bytes -> metrics.gauge("storage.disk.free.bytes", (double) bytes));
    certificateExpiry.ifPresent(
        time ->
            metrics.gauge("certificate.expiry.timestamp.seconds", (double) time.getEpochSecond()));
  }
}
