package io.kringle.sim.lifecycle;

import io.kringle.sim.Figure;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Uses one feature through its Java API during a lifecycle simulation, and checks its promises. No
 * method may block. A method that returns what is <em>pending</em> starts its requests, and is
 * called again every few seconds until nothing is pending; the run fails if that takes too long.
 */
public interface Activity {

  /** Adds a feature to the simulation. The figure shows how much its activity has done. */
  record Provider(Figure figure, Function<LifecycleContext, Activity> factory) {}

  /** Returns the settings in which all nodes differ from the defaults. */
  default Map<String, Object> settings() {
    return Map.of();
  }

  /** Equips a new process, before its node joins the ring. */
  default void install(Application node) {}

  /** Registers the handlers of an application whose node has joined the ring. */
  default void start(Application node) {}

  /** Starts one random operation. Called about once a second. */
  void act(Application node);

  /** Checks at the end that all acknowledged data is there, and returns what is pending. */
  Optional<String> audit(Application node);

  /** Checks the promises that must always hold, and fails the run if one is broken. */
  default void check() {}

  /** Called when {@code status} says that any one node can be lost. */
  default void statusIsOk() {}

  /**
   * Called in an update without faults of nodes, when readiness says that the next node may stop.
   *
   * @param updateNanos when the update began, at which time {@code status} said ok
   */
  default void replacementIsReady(long updateNanos) {}

  /**
   * Adds the data that the ring does not replicate to a backup, and returns what is pending.
   *
   * @param backupNanos when the backup began
   */
  default Optional<String> backUpFiles(Application node, long backupNanos) {
    return Optional.empty();
  }

  /**
   * Called when the ring is destroyed, to be restored from the latest backup.
   *
   * @param backupNanos when that backup began; data that was acknowledged later may be missing
   */
  void ringDestroyed(long backupNanos);

  /** Restores what {@link #backUpFiles} has saved, and returns what is pending. */
  default Optional<String> restoreFiles(Application node) {
    return Optional.empty();
  }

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
