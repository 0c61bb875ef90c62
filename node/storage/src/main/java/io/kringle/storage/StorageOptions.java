package io.kringle.storage;

import io.kringle.Durability;
import java.util.concurrent.Executor;

/**
 * The options with which a node opens its storage.
 *
 * @param durability when a commit is reported as durable
 * @param reserveBytes free disk space below which new data is rejected
 * @param memoryLimitBytes heap usage from which an in-memory engine rejects new data
 * @param rocksdb memory limits of RocksDB; other engines have their own settings
 * @param step runs a task in a later step of the node, in order, and never within the call
 */
public record StorageOptions(
    Durability durability,
    long reserveBytes,
    long memoryLimitBytes,
    RocksMemory rocksdb,
    Executor step) {}
