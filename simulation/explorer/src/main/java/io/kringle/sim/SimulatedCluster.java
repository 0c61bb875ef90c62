package io.kringle.sim;

import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The processes of one exploration.
 *
 * <p>What is promised to the ring, so that whatever happens it can become one again: the first few
 * processes, the founders, are the seeds that every process is configured with, themselves
 * included. Their addresses never change, and those that are down when the faults stop are started
 * again. At any time at least one founder has a disk that knows the ring, since a ring of which
 * every disk is lost is gone. Nothing else is promised: all may be down at once, every node may be
 * one of a part that has forgotten the others, and a founder may come back as a stranger.
 *
 * @param <N> what runs in the processes
 */
public final class SimulatedCluster<N extends NodeUnderTest> {
  private static final int MAX_FOUNDERS = 3;
  private static final Duration START_INTERVAL = Duration.ofSeconds(1);

  private final RunContext context;
  private final NodeFactory<N> factory;
  private final int max;
  private final int founders;
  private final List<SimulatedProcess<N>> processes = new ArrayList<>();
  private boolean faultless = true;

  /**
   * No process yet.
   *
   * @param max how many there are at most
   */
  public SimulatedCluster(RunContext context, NodeFactory<N> factory, int max) {
    this.context = context;
    this.factory = factory;
    this.max = max;
    this.founders = context.random().between(1, Math.min(MAX_FOUNDERS, max));
  }

  // ---- the processes

  /** The first process starts, and makes the ring. */
  public void createRing() {
    context.log().add(founders + " of the first nodes are the seeds of all");
    newProcess().create(context.random().id());
  }

  /** How many processes there have ever been. */
  public int founded() {
    return processes.size();
  }

  /** Another process starts, for the first time; none if there are enough already. */
  public void add() {
    if (processes.size() < max) {
      newProcess().start();
    }
  }

  private SimulatedProcess<N> newProcess() {
    List<Endpoint> seeds =
        IntStream.range(0, founders).mapToObj(SimulatedProcess::endpoint).toList();
    SimulatedProcess<N> added =
        new SimulatedProcess<>(context, factory, processes.size(), seeds, this::joined);
    processes.add(added);
    return added;
  }

  /** All that there have ever been. */
  public List<SimulatedProcess<N>> processes() {
    return List.copyOf(processes);
  }

  /** Those in which a node runs. */
  public List<SimulatedProcess<N>> up() {
    return processes.stream().filter(SimulatedProcess::isUp).toList();
  }

  /** Those that are in the ring. */
  public List<SimulatedProcess<N>> active() {
    return processes.stream().filter(SimulatedProcess::isActive).toList();
  }

  /** Those that are active, and not in the middle of a pause. */
  public List<SimulatedProcess<N>> awake() {
    return active().stream().filter(SimulatedProcess::isAwake).toList();
  }

  /** How often a node was not let in. */
  public int failedJoins() {
    return processes.stream().mapToInt(SimulatedProcess::failedJoins).sum();
  }

  /** Those that are up, in the order of their ids: once round the ring. */
  public List<SimulatedProcess<N>> upInOrder() {
    return up().stream().sorted(Comparator.comparing(up -> up.self().id())).toList();
  }

  /** Whether others are configured with it. */
  public boolean isFounder(SimulatedProcess<N> process) {
    return process.number() < founders;
  }

  /** Whether the ring goes on if this process loses its disk. */
  public boolean mayLoseDisk(SimulatedProcess<N> process) {
    boolean isRemembered =
        !isFounder(process)
            || processes.stream()
                .anyMatch(
                    other -> isFounder(other) && !other.equals(process) && other.knowsItsRing());
    return isRemembered && factory.mayLoseDisk(process, processes);
  }

  // ---- what is to hold

  /** From now on nodes may be wrong for a while. */
  public void faultsBegin() {
    faultless = false;
  }

  /**
   * Starts the founders that are down, and no other process from now on; or, where all processes
   * are needed, all that are down, now and whenever one has left after all.
   */
  public void faultsEnd() {
    if (factory.needsAllProcesses()) {
      startAll();
    } else {
      processes.stream().filter(this::isFounder).forEach(SimulatedProcess::startIfDown);
    }
  }

  private void startAll() {
    processes.forEach(SimulatedProcess::startIfDown);
    context.simulation().at(START_INTERVAL, this::startAll);
  }

  /**
   * Without faults a join is consistent at any moment: an active node is the only owner of its arc,
   * since all around it know it by then.
   */
  private void joined(SimulatedProcess<N> newcomer) {
    if (faultless) {
      Arc arc = arc(newcomer);
      for (SimulatedProcess<N> other : active()) {
        if (!other.equals(newcomer) && arc(other).overlaps(arc)) {
          throw new IllegalStateException(
              newcomer + " is active too early: " + other + " owns a part of its arc");
        }
      }
    }
  }

  private static Arc arc(SimulatedProcess<?> process) {
    return process.node().orElseThrow().ring().leafSet().arc();
  }

  /** Why the processes that are up are not one ring yet; empty if they are. */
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

  /** The nodes that are in the ring. */
  public List<Peer> peers() {
    return active().stream().map(SimulatedProcess::self).toList();
  }
}
