package io.kringle.testing;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Records;
import io.kringle.ring.World;

/**
 * Wraps the lower layers of a simulated node at each of its starts, so that Kringle's own tests can
 * plant bugs. Applications do not need it.
 */
public interface StackFilter {
  /** Wraps nothing. */
  StackFilter NONE = new StackFilter() {};

  /** Returns the storage that a member uses. */
  default ArcStorage around(ArcStorage storage) {
    return storage;
  }

  /** Returns the replicated collections that the features of a node use. */
  default ItemCollections around(World world, ItemCollections collections) {
    return collections;
  }

  /** Returns the key-value records that the features of a node use. */
  default Records around(World world, Records records) {
    return records;
  }
}
