package io.kringle.storage;

import io.kringle.Durability;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The options with which a node opens its storage.
 *
 * @param durability when a commit is reported as durable
 * @param reserveBytes free disk space below which new data is rejected
 * @param memoryLimitBytes heap usage from which an in-memory engine rejects new data; other engines
 *     may size their caches from it
 * @param engineSettings the records that engines declare in {@link StorageProvider#settings}
 * @param step runs a task in a later step of the node, in order, and never within the call
 */
public record StorageOptions(
    Durability durability,
    long reserveBytes,
    long memoryLimitBytes,
    List<Record> engineSettings,
    Executor step) {
  /** Copies the list. */
  public StorageOptions {
    engineSettings = List.copyOf(engineSettings);
  }

  /** Returns the record that {@link StorageProvider#settings} declared; throws for other types. */
  public <T extends Record> T settings(Class<T> type) {
    return engineSettings.stream()
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("no storage engine declares " + type.getName()));
  }
}
