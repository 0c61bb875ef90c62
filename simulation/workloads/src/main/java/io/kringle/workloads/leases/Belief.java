package io.kringle.workloads.leases;

import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.leases.protocol.LocalLease;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;

/**
 * Records the period during which a simulated client believes that it holds a lease. The holder
 * judges by its own clock, which may drift, and keeps its conviction while its process is paused.
 */
final class Belief implements LocalLease.Holder, LeaseChecker.Holder {

  final LocalLease lease;
  private final SimulatedProcess<StackNode> process;
  private final StackNode node;
  private long validUntil;
  private boolean isEnded;

  /** Creates the belief in the step in which the lease is granted. */
  Belief(SimulatedProcess<StackNode> process, LocalLease lease) {
    this.lease = lease;
    this.process = process;
    node = process.runningNode();
    validUntil = lease.validUntil();
    lease.heldBy(this);
  }

  /** Returns what {@link io.kringle.Lease#isValid} would return at this moment of true time. */
  @Override
  public boolean isValid() {
    isEnded |=
        !process.runs(node) || validUntil - node.layer(LeasesLayer.class).clock().getAsLong() <= 0;
    return !isEnded;
  }

  @Override
  public long token() {
    return lease.granted().token();
  }

  /** Stops using the lease. Without a release, it then expires like that of a dead holder. */
  void end() {
    isEnded = true;
  }

  @Override
  public boolean hasEnded() {
    return isEnded;
  }

  @Override
  public void extended(long until) {
    if (isValid()) {
      validUntil = until;
    }
  }

  @Override
  public void lost() {
    end();
  }

  @Override
  public String toString() {
    return process + " with token " + token();
  }
}
