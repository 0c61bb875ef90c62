/**
 * Storage engines, which keep a node's replicas in memory, in RocksDB, or in an engine that the
 * application adds ({@link io.kringle.storage.StorageProvider}). Unlike protocol code, they may use
 * threads, files and clocks.
 */
@NullMarked
package io.kringle.storage;

import org.jspecify.annotations.NullMarked;
