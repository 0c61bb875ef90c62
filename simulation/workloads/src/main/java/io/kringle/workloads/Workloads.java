package io.kringle.workloads;

import io.kringle.sim.Figure;
import io.kringle.sim.explore.ExploreRun;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.lifecycle.Procedures;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.blobs.BlobsDriver;
import io.kringle.workloads.blobs.BlobsWorkload;
import io.kringle.workloads.caches.CachesDriver;
import io.kringle.workloads.entities.EntitiesDriver;
import io.kringle.workloads.leases.LeasesDriver;
import io.kringle.workloads.pubsub.TopicsDriver;
import io.kringle.workloads.sagas.SagasDriver;
import io.kringle.workloads.store.FoundingRun;
import io.kringle.workloads.store.PowerDriver;
import io.kringle.workloads.store.RestoreDriver;
import io.kringle.workloads.store.StoreDriver;
import io.kringle.workloads.tasks.CallsDriver;
import io.kringle.workloads.tasks.TasksDriver;
import io.kringle.workloads.transactions.OrdersDriver;
import io.kringle.workloads.transactions.TransactionsDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists all simulation tests that {@code kringle sim} offers. */
public final class Workloads {
  /** The drivers of all features. A run depends on their order. */
  public static final List<Driver.Provider> DRIVERS =
      List.of(
          BlobsDriver.PROVIDER,
          CachesDriver.PROVIDER,
          CallsDriver.PROVIDER,
          LeasesDriver.PROVIDER,
          TopicsDriver.PROVIDER,
          StoreDriver.PROVIDER,
          SagasDriver.PROVIDER,
          TasksDriver.PROVIDER,
          TransactionsDriver.PROVIDER,
          EntitiesDriver.PROVIDER,
          OrdersDriver.PROVIDER);

  private static final List<Driver.Provider> LIFECYCLE_DRIVERS =
      Stream.concat(Stream.of(RestoreDriver.PROVIDER), DRIVERS.stream()).toList();

  private static final Workload ALL_FEATURES =
      new Workload(
          "all",
          "Run all features together, each under a light load, under random faults. Check what the"
              + " simulations of the single features check.",
          WorkloadOption.ofFaultyRing(),
          figures(List.of(), DRIVERS),
          Run.light(DRIVERS)::run);

  private static final Workload CACHES =
      new Workload(
          "caches",
          "Read, load, write and invalidate the entries of small caches under random faults. Check"
              + " that no value is stale, and that the limits of their sizes hold.",
          WorkloadOption.ofFaultyRing(),
          figures(List.of(), List.of(CachesDriver.PROVIDER)),
          Run.of(CachesDriver.PROVIDER)::run);

  private static final Workload ENTITIES =
      new Workload(
          "entities",
          "Send commands to durable entities under random faults. Check that each acknowledged"
              + " command, and its message or timer, takes effect once and in order.",
          WorkloadOption.ofFaultyRing(),
          figures(EntitiesDriver.FIGURES, List.of(EntitiesDriver.PROVIDER)),
          Run.of(EntitiesDriver.PROVIDER)::run);

  private static final Workload LIFECYCLE =
      new Workload(
          "lifecycle",
          "Run all features while an operator restarts, replaces, scales, rebalances, backs up and"
              + " restores the ring, and waits only for readiness and status. Check that nothing"
              + " acknowledged is lost, that there is one ring, that no lease has two holders, that"
              + " no version is issued twice, and that any one node can be lost whenever status"
              + " says ok. Of the faults, it injects crash, disk-loss, pause, drift, loss,"
              + " duplication, reordering, partition and slow-disk.",
          List.of(Procedures.NODES, Procedures.COUNT),
          figures(Procedures.FIGURES, LIFECYCLE_DRIVERS),
          Run.withProcedures(LIFECYCLE_DRIVERS)::run);

  /** The subcommands of {@code kringle sim}, ordered by name. */
  public static final List<Workload> ALL =
      List.of(
          ALL_FEATURES,
          BlobsWorkload.WORKLOAD,
          CACHES,
          ENTITIES,
          ExploreRun.WORKLOAD,
          FoundingRun.WORKLOAD,
          LeasesDriver.WORKLOAD,
          LIFECYCLE,
          OrdersDriver.WORKLOAD,
          PowerDriver.WORKLOAD,
          SagasDriver.WORKLOAD,
          TasksDriver.WORKLOAD,
          StoreDriver.WORKLOAD,
          TopicsDriver.WORKLOAD,
          TransactionsDriver.WORKLOAD);

  private Workloads() {}

  private static List<Figure> figures(List<Figure> first, List<Driver.Provider> drivers) {
    List<Figure> figures = new ArrayList<>(first);
    drivers.forEach(driver -> figures.add(driver.figure()));
    figures.add(Figure.MESSAGES);
    return figures;
  }
}
