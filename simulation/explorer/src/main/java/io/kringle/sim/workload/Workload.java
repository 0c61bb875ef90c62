package io.kringle.sim.workload;

import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;

/**
 * A randomized test that runs once per seed on a simulated ring under faults. Each implementation
 * that {@link ServiceLoader} finds becomes a subcommand of {@code kringle sim}.
 *
 * <p>Seeds run concurrently on one instance, so an implementation must be stateless.
 */
public interface Workload {
  /** Returns all workloads on the class path, ordered by name. */
  static List<Workload> all() {
    return ServiceLoader.load(Workload.class).stream()
        .map(ServiceLoader.Provider::get)
        .sorted(Comparator.comparing(Workload::name))
        .toList();
  }

  /** Returns the name of the subcommand. */
  String name();

  /** Returns the help text of the subcommand. */
  String description();

  /** Returns the options that {@link #run} reads from its configuration. */
  List<WorkloadOption> options();

  /** Returns the figures of the report, in the order in which they are printed. */
  List<Figure> figures();

  /** Returns whether the results have a {@linkplain RunResult#history() history}. */
  default boolean recordsHistory() {
    return false;
  }

  /** Runs one seed. The result must depend on nothing but the configuration. */
  RunResult run(RunConfig config);
}
