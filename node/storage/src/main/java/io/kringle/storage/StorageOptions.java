package io.kringle.storage;

import io.kringle.Durability;
import java.util.concurrent.Executor;

/**
 * What a node asks of its storage.
 *
 * @param durability what a commit waits for before it is reported as durable
 * @param reserveBytes with less than this free on the disk there is no room for new values
 * @param memoryLimitBytes heap usage from which an in-memory engine rejects new data
 * @param rocksdb how much memory RocksDB takes; other engines have settings of their own
 * @param step runs a task in a later step of the node, never within the call; tasks keep their
 *     order
 */
public record StorageOptions(
    Durability durability,
    long reserveBytes,
    long memoryLimitBytes,
    RocksMemory rocksdb,
    Executor step) {}
