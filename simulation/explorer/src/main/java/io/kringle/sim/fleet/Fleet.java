package io.kringle.sim.fleet;

import io.kringle.Kringle;
import io.kringle.ring.Endpoint;
import io.kringle.sim.Cluster;
import io.kringle.sim.RingAgreement;
import io.kringle.sim.RunContext;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.SimulatedRingBuilder;
import io.kringle.testing.StackFilter;
import io.kringle.testkit.SimulatedBalancer;
import io.kringle.testkit.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Holds the machines of one simulation run, which form a {@link SimulatedRing}. */
public final class Fleet implements Cluster<SimulatedMachine>, SimulatedMachine.Host {
  private static final Duration SUPERVISION_INTERVAL = Duration.ofSeconds(1);

  private final RunContext context;
  private final List<SimulatedMachine> machines = new ArrayList<>();

  /** The files of retired members, which the next new members get. */
  private final Queue<Volume> inherited = new ArrayDeque<>();

  /** The number of members from each time on. */
  private final NavigableMap<Long, Integer> sizes = new TreeMap<>();

  private final DiskLimits limits = new DiskLimits();
  private @Nullable SimulatedRing<Kringle> ring;
  private Listener listener = new Listener() {};
  private boolean hasDisks = true;
  private int founders;
  private int maxMembers = Integer.MAX_VALUE;

  /** The machine whose process is being created. */
  private @Nullable SimulatedMachine starting;

  /** Follows the processes of a fleet. */
  public interface Listener {
    /** Called for each new process, before its node joins the ring. */
    default void created(Application node) {}

    /** Called when the node of a process has joined the ring. */
    default void joined(Application node) {}

    /** Returns whether the files of a member may be destroyed now. */
    default boolean mayLose(Volume files) {
      return true;
    }
  }

  /** Creates a fleet without machines. */
  public Fleet(RunContext context) {
    this.context = context;
    sizes.put(Long.MIN_VALUE, 0);
  }

  /** Gives the nodes no data directories. Call it before {@link #found}. */
  public void dropDisks() {
    hasDisks = false;
  }

  /** Chooses the founders, and the size to which faults may {@linkplain #grow grow} the ring. */
  public void limit(int members, int max) {
    founders = context.random().between(1, Math.min(MAX_FOUNDERS, members));
    maxMembers = max;
    context.log(founders + " initial nodes serve as seeds for all other nodes");
  }

  /** Starts the first member, which founds the ring. */
  public void found(SimulatedRingBuilder<Kringle> builder, StackFilter filter, Listener observer) {
    listener = observer;
    SimulatedMachine first = new SimulatedMachine(context, this, 0, false);
    starting = first;
    ring =
        (hasDisks ? builder : builder.withoutDataDirectories())
            .nodes(1)
            .inlineHandlers()
            .withoutLogs()
            .beforeJoin(node -> listener.created(Objects.requireNonNull(starting).created(node)))
            .startIn(context.simulation(), filter);
    machines.add(first);
    started(first);
    context.every(
        SUPERVISION_INTERVAL,
        () -> {
          machines.forEach(each -> each.supervise(SUPERVISION_INTERVAL.multipliedBy(2)));
          members().forEach(limits::observe);
        });
  }

  private void started(SimulatedMachine machine) {
    Optional<Application> process = machine.running();
    // A future would swallow an exception of the listener.
    var _ =
        ring()
            .joined(machine.number())
            .thenRun(() ->
                context.after(
                    Duration.ZERO,
                    () -> process.filter(Application::isRunning).ifPresent(listener::joined)));
  }

  @Override
  public SimulatedRing<Kringle> ring() {
    return Objects.requireNonNull(ring, "the ring is not founded yet");
  }

  /** Ends the threads of the handlers, and checks the invariants of all nodes once more. */
  public void close() {
    if (ring != null) {
      ring.close();
    }
  }

  public boolean hasDisks() {
    return hasDisks;
  }

  /** Returns the rules that keep faults from destroying data. */
  public DiskLimits limits() {
    return limits;
  }

  /** Returns the machines that are not retired, oldest first. */
  public List<SimulatedMachine> all() {
    return List.copyOf(machines);
  }

  @Override
  public List<SimulatedMachine> members() {
    return machines.stream().filter(machine -> !machine.isClient()).toList();
  }

  @Override
  public List<SimulatedMachine> clients() {
    return machines.stream().filter(SimulatedMachine::isClient).toList();
  }

  /** Returns the processes whose nodes have joined a ring. */
  public List<Application> joined() {
    return machines.stream()
        .filter(SimulatedMachine::hasJoined)
        .flatMap(machine -> machine.running().stream())
        .toList();
  }

  /** Returns the processes on which the drivers have started, and that are not paused. */
  public List<Application> callers() {
    return machines.stream().flatMap(machine -> machine.caller().stream()).toList();
  }

  /** Returns a random one of the {@link #callers}, mostly without listing them. */
  Optional<Application> anyCaller() {
    return context
        .random()
        .any(machines)
        .flatMap(SimulatedMachine::caller)
        .or(() -> context.random().any(callers()));
  }

  /** Cuts all links of a machine for a time. */
  public void cutOff(SimulatedMachine machine, Duration time) {
    SimulatedNetwork network = context.simulation().network();
    List<SimulatedMachine> others = machines.stream().filter(other -> other != machine).toList();
    network.partition(
        List.of(machine.self().id()), others.stream().map(other -> other.self().id()).toList());
    context.after(
        time,
        () -> {
          for (SimulatedMachine other : others) {
            network.join(machine.self().id(), other.self().id());
            network.join(other.self().id(), machine.self().id());
          }
        });
  }

  /** Starts a node on a new machine. A member without seeds founds a ring. */
  public SimulatedMachine add(boolean isClient) {
    SimulatedMachine machine = new SimulatedMachine(context, this, ring().size(), isClient);
    if (!isClient && !inherited.isEmpty()) {
      machine.volume = inherited.remove();
    }
    starting = machine;
    // Every second client can dial only a load balancer.
    var _ =
        !isClient
            ? ring().add()
            : clients().size() % 2 == 1 ? ring().addClientWithOneAddress() : ring().addClient();
    machines.add(machine);
    started(machine);
    return machine;
  }

  @Override
  public void grow() {
    if (members().size() < maxMembers) {
      context.log(add(false) + " is added");
    }
  }

  @Override
  public void restart(SimulatedMachine machine) {
    if (!hasDisks) {
      machine.eraseFiles();
    }
    starting = machine;
    ring().restart(machine.number());
    started(machine);
  }

  /** Returns the addresses of the founders, if there are any, and otherwise the given seeds. */
  List<Endpoint> seeds(List<Endpoint> chosen) {
    return founders == 0 || ring == null || chosen.contains(SimulatedBalancer.ADDRESS)
        ? chosen
        : machines.stream().limit(founders).map(founder -> founder.self().endpoint()).toList();
  }

  @Override
  public boolean isFounder(SimulatedMachine member) {
    return member.number() < founders;
  }

  @Override
  public boolean mayLoseDisk(SimulatedMachine member) {
    boolean isRemembered =
        !isFounder(member)
            || machines.stream()
                .anyMatch(other ->
                    isFounder(other)
                        && other != member
                        && RingInspector.remembersRing(ring(), other.number()));
    return isRemembered && limits.mayLoseDisk(member, members()) && listener.mayLose(member.volume);
  }

  /**
   * Returns whether the ring loses nothing if a member forgets data. That is not so while nodes
   * leave, because the member may soon be the last replica of an arc.
   */
  public boolean mayForget(SimulatedMachine member) {
    return members().stream().noneMatch(SimulatedMachine::isLeaving) && mayLoseDisk(member);
  }

  /** Throws away a machine that is down, with its disk. */
  public void retire(SimulatedMachine machine) {
    machine.volume.erase();
    machine.isRetired = true;
    machines.remove(machine);
    count(machine, false);
  }

  /** Saves the files of a member that is down, but not its records or its id, for a new member. */
  public void saveFiles(SimulatedMachine machine) {
    inherited.add(machine.volume);
    machine.volume = new Volume();
  }

  /** Sets whether the ring must count a machine as a member. */
  public void count(SimulatedMachine machine, boolean isCounted) {
    machine.isCounted = isCounted;
    int members = (int) members().stream().filter(member -> member.isCounted).count();
    sizes.merge(context.now(), members, Math::min);
    sizes.put(context.now() + 1, members);
  }

  /**
   * Returns the smallest size that the ring may have had since a time. A dead member counts, but
   * one that is joining or was told to leave does not. Without an operator, who {@linkplain #count
   * counts} them, the result is 0.
   */
  public int fewestMembersSince(long nanos) {
    return sizes.tailMap(sizes.floorKey(nanos)).values().stream().min(Integer::compare).orElse(0);
  }

  /** Describes why the machines are not one ring of running nodes, or returns empty if they are. */
  public Optional<String> disagreement() {
    for (SimulatedMachine machine : machines) {
      if (!machine.hasJoined()
          || !machine.isAwake()
          || machine.isLeaving()
          || (machine.isClient() ? machine.stack().ring().home().isEmpty() : !machine.isActive())) {
        return Optional.of(machine + " is not in the ring, or is paused or leaving");
      }
    }
    return RingAgreement.disagreement(members().stream().map(each -> each.stack().ring()).toList());
  }
}
