package io.kringle.workloads;

import io.kringle.sim.explore.ExploreRun;
import io.kringle.sim.lifecycle.Activity;
import io.kringle.sim.lifecycle.LifecycleRun;
import io.kringle.sim.workload.Workload;
import io.kringle.workloads.blobs.BlobsActivity;
import io.kringle.workloads.blobs.BlobsWorkload;
import io.kringle.workloads.caches.CachesActivity;
import io.kringle.workloads.entities.EntitiesActivity;
import io.kringle.workloads.leases.LeasesActivity;
import io.kringle.workloads.leases.LeasesRun;
import io.kringle.workloads.pubsub.TopicsActivity;
import io.kringle.workloads.pubsub.TopicsRun;
import io.kringle.workloads.sagas.SagasActivity;
import io.kringle.workloads.sagas.SagasRun;
import io.kringle.workloads.store.BankActivity;
import io.kringle.workloads.store.StoreActivity;
import io.kringle.workloads.store.StoreRun;
import io.kringle.workloads.tasks.CallsActivity;
import io.kringle.workloads.tasks.TasksActivity;
import io.kringle.workloads.tasks.TasksRun;
import io.kringle.workloads.transactions.TransactionsRun;
import java.util.List;

/** The list of all workloads. */
public final class Workloads {
  /** The features of the lifecycle simulation. A run depends on their order. */
  public static final List<Activity.Provider> ACTIVITIES =
      List.of(
          BlobsActivity.PROVIDER,
          CachesActivity.PROVIDER,
          CallsActivity.PROVIDER,
          LeasesActivity.PROVIDER,
          TopicsActivity.PROVIDER,
          StoreActivity.PROVIDER,
          SagasActivity.PROVIDER,
          TasksActivity.PROVIDER,
          BankActivity.PROVIDER,
          EntitiesActivity.PROVIDER);

  /** The subcommands of {@code kringle sim}, ordered by name. */
  public static final List<Workload> ALL =
      List.of(
          BlobsWorkload.WORKLOAD,
          ExploreRun.WORKLOAD,
          LeasesRun.WORKLOAD,
          LifecycleRun.workload(ACTIVITIES),
          SagasRun.WORKLOAD,
          TasksRun.WORKLOAD,
          StoreRun.WORKLOAD,
          TopicsRun.WORKLOAD,
          TransactionsRun.WORKLOAD);

  private Workloads() {}
}
