package io.kringle.sim.fleet;

import io.kringle.node.NodeStack;
import io.kringle.node.config.StackConfig;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Records;
import io.kringle.ring.World;
import io.kringle.sim.Figure;
import io.kringle.sim.workload.HistoryText;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Generates the load on one feature, such as leases, in a simulation, and checks the results. A
 * driver calls only the Java API, but its checks may look inside the nodes.
 *
 * <p>Only the methods that say so may block, which they do through the {@link RingContext}.
 */
public interface Driver {
  /** Creates the driver of each run. The figure shows how much the driver has done. */
  record Provider(Figure figure, Function<RingContext, Driver> factory) {}

  /** Returns the settings in which all nodes differ from the defaults. */
  default Map<String, Object> settings() {
    return Map.of();
  }

  /** Changes those settings of a node's layers that have no name in the configuration. */
  default StackConfig configure(StackConfig config) {
    return config;
  }

  /** Returns whether the handler with this name blocks. All others run without a thread. */
  default boolean blocksIn(String handler) {
    return false;
  }

  /** Wraps the replicated collections of a new instance of a node, to check their use. */
  default ItemCollections observe(World world, ItemCollections collections) {
    return collections;
  }

  /** Wraps the records of a new instance of a node, to see what the API does not show. */
  default Records observe(Records records) {
    return records;
  }

  /** Called for each new instance of a node. A process has several if its node restarts. */
  default void assembled(NodeStack stack) {}

  /** Equips a new process, before its node joins the ring. */
  default void install(Application node) {}

  /** Registers the handlers of a process whose node has joined the ring. */
  default void start(Application node) {}

  /** Writes the initial data of a new or restored ring, without faults. May block. */
  default void prepare() {}

  /** Returns the mean time between two calls of {@link #act}, unless the load is light. */
  Duration interval();

  /** Starts a random operation. */
  void act(Application node);

  /** Checks the promises that must always hold, and fails the run if one is broken. */
  default void check() {}

  /** Checks in the healed ring that all acknowledged data is there. May block. */
  default void audit() {}

  /** Checks what the driver has recorded, at the end, and also if the ring has not healed. */
  default void checkHistory() {}

  /** Returns the recorded operations. */
  default HistoryText history() {
    return HistoryText.NONE;
  }

  /** Returns whether the data that the ring does not replicate survives the loss of these files. */
  default boolean mayLose(Volume files) {
    return true;
  }

  /** Called when {@code status} says that any one node can be lost. */
  default void statusIsOk() {}

  /**
   * Called in an update without faults of nodes, when readiness says that the next node may stop.
   *
   * @param updateNanos when the update began, at which time {@code status} said ok
   */
  default void replacementIsReady(long updateNanos) {}

  /**
   * Adds the data that the ring does not replicate to a backup. May block.
   *
   * @param backupNanos when the backup began
   */
  default void backUpFiles(long backupNanos) {}

  /**
   * Called when the ring is destroyed, to be restored from the latest backup.
   *
   * @param backupNanos when that backup began; data that was acknowledged later may be missing
   */
  default void ringDestroyed(long backupNanos) {}

  /** Restores what {@link #backUpFiles} has saved. May block. */
  default void restoreFiles() {}

  /**
   * Deletes records by mistake that a merge of the latest backup must bring back.
   *
   * @param backupNanos when that backup began
   * @return the prefix that the operator is to merge
   */
  default Optional<String> deleteByMistake(Application node, long backupNanos) {
    return Optional.empty();
  }
}
