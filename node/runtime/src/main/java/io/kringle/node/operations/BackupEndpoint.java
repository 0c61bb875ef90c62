package io.kringle.node.operations;

import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.util.Optional;

/**
 * Gives a backup or a restore blocking access to a node's {@link BackupService}. Each call retries
 * temporary failures, and throws an unchecked exception when it gives up.
 */
public interface BackupEndpoint {
  BackupService.Page read(Optional<String> cursor);

  boolean begin(RestorePlan plan);

  /** Writes a page or, with a prefix, merges it; returns the number of merged records. */
  int write(RestorePlan plan, Optional<String> prefix, byte[] content);

  void finish(RestorePlan plan);
}
