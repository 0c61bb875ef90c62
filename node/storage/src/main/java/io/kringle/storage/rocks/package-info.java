/** The storage engine that keeps replicas on disk, in RocksDB. */
@NullMarked
package io.kringle.storage.rocks;

import org.jspecify.annotations.NullMarked;
