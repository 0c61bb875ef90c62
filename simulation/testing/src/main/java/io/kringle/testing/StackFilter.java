package io.kringle.testing;

import io.kringle.node.NodeStack;
import io.kringle.node.config.StackConfig;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Records;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.List;
import java.util.function.Supplier;

/**
 * Intercepts each start of a simulated node, so that Kringle's own tests can vary its settings,
 * check its steps and plant bugs. Applications do not need it.
 */
public interface StackFilter {
  /** Wraps nothing. */
  StackFilter NONE = new StackFilter() {};

  /** Returns the seeds of a new process, given those that the ring has chosen. */
  default List<Endpoint> seeds(List<Endpoint> chosen) {
    return chosen;
  }

  /** Returns whether a handler gets a thread, although the ring runs its handlers inline. */
  default boolean mayBlock(String handler) {
    return false;
  }

  /** Returns the world of a node. The supplier must not be called before the node is assembled. */
  default World around(Peer self, World world, Supplier<Inbound> node) {
    return world;
  }

  /** Returns the settings of a node's layers. */
  default StackConfig around(Peer self, StackConfig config) {
    return config;
  }

  /** Called before a member opens its disk. */
  default void opening(SimulatedDisk disk) {}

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

  /** Returns the receiver of a node's messages, once its layers are assembled. */
  default Inbound around(NodeStack stack) {
    return stack;
  }
}
