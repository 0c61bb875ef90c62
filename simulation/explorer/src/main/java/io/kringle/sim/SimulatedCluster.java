package io.kringle.sim;

import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.RingView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Manages the node processes of one simulation run.
 *
 * <p>The faults always leave the ring able to recover. The first few processes, the founders, are
 * the seeds of all processes, including themselves. Their addresses never change, and they are
 * restarted when the faults stop. At least one founder always has a disk that records the ring,
 * because a ring that loses every disk is gone. Nothing else is guaranteed: all nodes may be down
 * at the same time, any group may have forgotten the others, and a founder may return with a new
 * id.
 *
 * @param <N> the type of the nodes
 */
public final class SimulatedCluster<N extends NodeUnderTest>
    implements Cluster<SimulatedProcess<N>> {
  private static final Duration START_INTERVAL = Duration.ofSeconds(1);

  private final RunContext context;
  private final NodeFactory<N> factory;
  private final int max;
  private final int founders;
  private final List<SimulatedProcess<N>> processes = new ArrayList<>();
  private final List<SimulatedProcess<N>> clients = new ArrayList<>();
  private boolean faultless = true;
  private boolean haveFaultsEnded;

  /** Creates an empty cluster that grows to at most {@code max} processes. */
  public SimulatedCluster(RunContext context, NodeFactory<N> factory, int max) {
    this.context = context;
    this.factory = factory;
    this.max = max;
    this.founders = context.random().between(1, Math.min(MAX_FOUNDERS, max));
  }

  /** Starts the first process, which creates the ring. */
  public void createRing() {
    context.log(founders + " initial nodes serve as seeds for all other nodes");
    newProcess().create(context.random().id());
  }

  /** Returns the number of processes ever created. */
  public int founded() {
    return processes.size();
  }

  /** Starts a new process, unless the maximum is reached. */
  @Override
  public void grow() {
    if (processes.size() < max) {
      newProcess().start();
    }
  }

  /**
   * Starts a client. It is not among the {@link #processes}, so no fault chooses it and no check of
   * the ring counts it.
   */
  public SimulatedProcess<N> addClient() {
    SimulatedProcess<N> added =
        new SimulatedProcess<>(context, factory, max + clients.size(), true, seeds(), client -> {});
    clients.add(added);
    added.start();
    return added;
  }

  /** Returns all clients ever created. */
  @Override
  public List<SimulatedProcess<N>> clients() {
    return List.copyOf(clients);
  }

  private List<Endpoint> seeds() {
    return IntStream.range(0, founders).mapToObj(SimulatedProcess::endpoint).toList();
  }

  private SimulatedProcess<N> newProcess() {
    SimulatedProcess<N> added =
        new SimulatedProcess<>(context, factory, processes.size(), false, seeds(), this::joined);
    processes.add(added);
    return added;
  }

  /** Returns the processes of all members ever created. */
  @Override
  public List<SimulatedProcess<N>> members() {
    return List.copyOf(processes);
  }

  /** Returns the processes on which an application can run now: awake members and clients. */
  public List<SimulatedProcess<N>> callers() {
    return Stream.concat(
            awake().stream(), clients.stream().filter(each -> each.isActive() && each.isAwake()))
        .toList();
  }

  /** Returns a random one of the {@link #callers}, if there is one. */
  public Optional<SimulatedProcess<N>> anyCaller() {
    return context.random().any(callers());
  }

  /** Returns the node of a random one of the {@link #callers}. There must be one. */
  public N anyAwakeNode() {
    return anyCaller().orElseThrow().runningNode();
  }

  /** Returns the number of failed join attempts. */
  public int failedJoins() {
    return processes.stream().mapToInt(SimulatedProcess::failedJoins).sum();
  }

  /** Returns whether the process is a seed of the others. */
  @Override
  public boolean isFounder(SimulatedProcess<N> process) {
    return process.number() < founders;
  }

  /** Returns whether the ring survives the loss of this process's disk. */
  @Override
  public boolean mayLoseDisk(SimulatedProcess<N> process) {
    boolean isRemembered =
        !isFounder(process)
            || processes.stream()
                .anyMatch(
                    other -> isFounder(other) && !other.equals(process) && other.knowsItsRing());
    return isRemembered && factory.mayLoseDisk(process, processes);
  }

  /** Disables the check that joins are consistent, which holds only without faults. */
  public void faultsBegin() {
    faultless = false;
  }

  /**
   * Restarts the founders that are down. If the factory needs all processes, restarts all of them
   * instead, now and whenever one stops later.
   */
  public void faultsEnd() {
    haveFaultsEnded = true;
    if (factory.needsAllProcesses()) {
      context.every(START_INTERVAL, () -> processes.forEach(SimulatedProcess::startIfDown));
    } else {
      processes.stream().filter(this::isFounder).forEach(SimulatedProcess::startIfDown);
    }
  }

  public boolean haveFaultsEnded() {
    return haveFaultsEnded;
  }

  /** Runs a task at random times with this mean interval, until the faults end. */
  public void repeatUntilFaultsEnd(Duration mean, Runnable task) {
    context.after(
        context.random().about(mean),
        () -> {
          if (!haveFaultsEnded) {
            task.run();
            repeatUntilFaultsEnd(mean, task);
          }
        });
  }

  /** Checks that, without faults, a newly active node is the only owner of its arc. */
  private void joined(SimulatedProcess<N> newcomer) {
    if (faultless) {
      Arc arc = arc(newcomer);
      for (SimulatedProcess<N> other : active()) {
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

  private static Arc arc(SimulatedProcess<?> process) {
    return process.runningNode().ring().leafSet().arc();
  }

  /** Describes why the running processes are not one ring, or returns empty if they are. */
  public Optional<String> disagreement() {
    for (SimulatedProcess<N> process : processes) {
      if (process.isTrying() || process.isUp() && !process.isActive()) {
        return Optional.of(process + " is not in the ring");
      }
    }
    return RingAgreement.disagreement(views());
  }

  private List<RingView> views() {
    return active().stream()
        .flatMap(process -> process.node().stream())
        .map(NodeUnderTest::ring)
        .toList();
  }
}
