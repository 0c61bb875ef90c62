package io.kringle.sim.explore;

import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.RingView;
import io.kringle.sim.Cluster;
import io.kringle.sim.RingAgreement;
import io.kringle.sim.RunContext;
import io.kringle.sim.overlay.LookupHistory;
import io.kringle.sim.overlay.OverlayNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The processes of a simulation of membership and routing. */
final class OverlayCluster implements Cluster<OverlayProcess> {

  private final RunContext context;
  private final LookupHistory lookups;
  private final int max;
  private final int founders;
  private final List<OverlayProcess> processes = new ArrayList<>();
  private boolean faultless = true;

  /** Creates an empty cluster that grows to at most {@code max} processes. */
  OverlayCluster(RunContext context, LookupHistory lookups, int max) {
    this.context = context;
    this.lookups = lookups;
    this.max = max;
    this.founders = context.random().between(1, Math.min(MAX_FOUNDERS, max));
  }

  /** Starts the first process, which creates the ring. */
  void createRing() {
    context.log(founders + " initial nodes serve as seeds for all other nodes");
    newProcess().create(context.random().id());
  }

  @Override
  public void grow() {
    if (processes.size() < max) {
      newProcess().start();
    }
  }

  @Override
  public List<OverlayProcess> clients() {
    return List.of();
  }

  private List<Endpoint> seeds() {
    return IntStream.range(0, founders).mapToObj(OverlayProcess::endpoint).toList();
  }

  private OverlayProcess newProcess() {
    OverlayProcess added =
        new OverlayProcess(context, lookups, processes.size(), seeds(), this::joined);
    processes.add(added);
    return added;
  }

  @Override
  public List<OverlayProcess> members() {
    return List.copyOf(processes);
  }

  /** Returns the number of failed join attempts. */
  int failedJoins() {
    return processes.stream().mapToInt(OverlayProcess::failedJoins).sum();
  }

  @Override
  public boolean isFounder(OverlayProcess process) {
    return process.number() < founders;
  }

  /** Returns whether the ring survives the loss of this process's disk. */
  @Override
  public boolean mayLoseDisk(OverlayProcess process) {
    return !isFounder(process)
        || processes.stream()
            .anyMatch(other -> isFounder(other) && !other.equals(process) && other.knowsItsRing());
  }

  /** Disables the check that joins are consistent, which holds only without faults. */
  void faultsBegin() {
    faultless = false;
  }

  /** Restarts the founders that are down. */
  void faultsEnd() {
    processes.stream().filter(this::isFounder).forEach(OverlayProcess::startIfDown);
  }

  /** Checks that, without faults, a newly active node is the only owner of its arc. */
  private void joined(OverlayProcess newcomer) {
    if (faultless) {
      Arc arc = arc(newcomer);
      for (OverlayProcess other : active()) {
        if (!other.equals(newcomer) && arc(other).overlaps(arc)) {
          throw new IllegalStateException(
              newcomer
                  + " began to serve requests too early: "
                  + other
                  + " still owns a part of its key range");
        }
      }
    }
  }

  private static Arc arc(OverlayProcess process) {
    return process.runningNode().ring().leafSet().arc();
  }

  /** Describes why the running processes are not one ring, or returns empty if they are. */
  Optional<String> disagreement() {
    for (OverlayProcess process : processes) {
      if (process.isTrying() || process.isUp() && !process.isActive()) {
        return Optional.of(process + " is not in the ring");
      }
    }
    return RingAgreement.disagreement(views());
  }

  private List<RingView> views() {
    return active().stream()
        .flatMap(process -> process.node().stream())
        .map(OverlayNode::ring)
        .toList();
  }
}
