package io.kringle.workloads.transactions;

import io.kringle.node.NodeStack;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs transactions that publish and enqueue, and queries of secondary indexes, in a simulation.
 */
public final class OrdersDriver implements Driver {
  public static final Provider PROVIDER = new Provider(EffectChecker.SENT, OrdersDriver::new);

  public static final Workload WORKLOAD =
      new Workload(
          "orders",
          "Run transactions that publish and enqueue, and write, query and index a map, under"
              + " random faults. Check that effects follow exactly the commits, in their order, and"
              + " that queries see all acknowledged writes.",
          WorkloadOption.ofFaultyRing(),
          List.of(
              EffectChecker.SENT,
              IndexChecker.QUERIES,
              ClientCall.OK,
              ClientCall.ABORTED,
              ClientCall.UNKNOWN,
              Figure.MESSAGES),
          Run.of(PROVIDER)::run);

  private static final Duration INTERVAL = Duration.ofMillis(60);

  private final RingContext context;
  private final EffectChecker effects;
  private final IndexChecker indexes;
  private final List<NodeStack> instances = new ArrayList<>();
  private boolean isPrepared;

  private OrdersDriver(RingContext context) {
    this.context = context;
    effects = new EffectChecker(context);
    indexes = new IndexChecker(context);
  }

  @Override
  public boolean blocksIn(String handler) {
    return handler.equals("the function of a transaction");
  }

  @Override
  public void assembled(NodeStack stack) {
    instances.add(stack);
  }

  /** A restored ring must bring its indexes back by itself. */
  @Override
  public void prepare() {
    if (!isPrepared) {
      effects.prepare();
      indexes.prepare();
      isPrepared = true;
    }
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void act(Application node) {
    if (isPrepared && !context.haveFaultsEnded()) {
      if (context.random().chance(0.4)) {
        effects.act(node);
      } else {
        indexes.act(node);
      }
    }
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    effects.restoredFrom(backupNanos);
    indexes.restored();
  }

  @Override
  public void audit() {
    effects.audit();
    indexes.audit();
  }

  /** An audit would hide a fault that no query has met. */
  @Override
  public void checkHistory() {
    if (instances.stream().anyMatch(node -> node.records().indexes().repairs() > 0)) {
      context.fail("an audit has had to mend the entries of an index");
    }
  }
}
