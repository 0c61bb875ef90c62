/**
 * Storage engines, which keep a node's replicas in memory, in RocksDB, or in an engine that the
 * application adds ({@link io.kringle.storage.StorageProvider}). An edge: threads, files and clocks
 * are allowed here, and nowhere else in the store.
 */
@NullMarked
package io.kringle.storage;

import org.jspecify.annotations.NullMarked;
