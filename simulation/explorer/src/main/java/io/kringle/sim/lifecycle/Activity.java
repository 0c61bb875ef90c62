package io.kringle.sim.lifecycle;

import io.kringle.sim.workload.Figure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;

/**
 * Uses one feature through its Java API during a lifecycle simulation, and checks its promises. No
 * method may block. A method that returns what is <em>pending</em> starts its requests, and is
 * called again every few seconds until nothing is pending; the run fails if that takes too long.
 */
public interface Activity {

  /** Adds a feature to the simulation. {@link ServiceLoader} finds the subclasses. */
  abstract class Provider {
    private final Figure figure;
    private final Function<LifecycleContext, Activity> factory;

    /** Creates a provider whose figure shows in the report how much its activity has done. */
    protected Provider(Figure figure, Function<LifecycleContext, Activity> factory) {
      this.figure = figure;
      this.factory = factory;
    }

    /** Returns the providers on the class path, in a fixed order. */
    public static List<Provider> all() {
      return ServiceLoader.load(Provider.class).stream()
          .map(ServiceLoader.Provider::get)
          .sorted(Comparator.comparing(provider -> provider.figure.key()))
          .toList();
    }

    final Figure figure() {
      return figure;
    }

    final Activity create(LifecycleContext context) {
      return factory.apply(context);
    }
  }

  /** Equips a new process, before its node joins the ring. */
  default void install(Application node) {}

  /** Registers the handlers of an application whose node has joined the ring. */
  default void start(Application node) {}

  /** Starts one random operation. Called about once a second. */
  void act(Application node);

  /** Checks at the end that all acknowledged data is there, and returns what is pending. */
  Optional<String> audit(Application node);

  /** Returns the first broken promise, besides those passed to {@link LifecycleContext#fail}. */
  default Optional<String> violation() {
    return Optional.empty();
  }

  /** Called when {@code status} says that any one node can be lost. */
  default void statusIsOk() {}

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
