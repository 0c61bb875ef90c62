package io.kringle.sim.stack;

import io.kringle.node.config.StackConfig;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.protocol.NoStorage;
import io.kringle.replication.protocol.Redundancy;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.sim.DirectoryCopy;
import io.kringle.sim.NodeFactory;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.WorldFilter;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Creates simulated nodes with all protocol layers and a disk, and limits the faults injected into
 * those disks.
 *
 * <p>In the latest configuration of each arc that any node knows, a majority keeps its disk intact.
 * A disk with an unrepaired flipped bit, or with forgotten data, counts as lost. The configuration
 * of a node that lost its disk counts until its arc has a later leader, because that node may have
 * proposed a member, and the two may be half of the group. A disk may be lost while messages of its
 * node are in flight. All nodes may be down at the same time, but they return when the faults stop.
 */
public final class StackNodeFactory implements NodeFactory<StackNode> {
  private final Codec codec;
  private final StackConfig config;
  private final WorldFilter filter;
  private Consumer<StackNode> observer = node -> {};
  private final Map<Endpoint, StackNode> latest = new HashMap<>();

  /** The number of zones; 0 if each node is in its own. */
  private int zones;

  /** The configurations known to nodes that have since lost their disks. */
  private final List<ArcStatus> outlived = new ArrayList<>();

  /** Creates a factory whose filter wraps each storage and all item collections. */
  public StackNodeFactory(Codec codec, StackConfig config, WorldFilter filter) {
    this.codec = codec;
    this.config = config;
    this.filter = filter;
  }

  /** Sets the observer that sees each node before it starts. */
  public void onAssembled(Consumer<StackNode> next) {
    observer = next;
  }

  /** Deals the nodes that start from now on into this many zones, by their addresses. */
  public void setZones(int count) {
    zones = count;
  }

  boolean hasZones() {
    return zones > 0;
  }

  String zoneOf(Peer peer) {
    return hasZones() ? "zone-" + Math.floorMod(peer.endpoint().host().hashCode(), zones) : "";
  }

  @Override
  public StackNode assemble(
      World world, Peer self, RememberedPeers remembered, SimulatedDisk disk) {
    outlive(self);
    if (disk.hasForgotten()) {
      Optional.ofNullable(latest.get(self.endpoint()))
          .ifPresent(last -> outlived.addAll(last.arcs()));
    }
    ArcStorage storage = self.isClient() ? new NoStorage() : filter.around(disk.open(world));
    StackConfig own = config.withZone(zoneOf(self));
    StackNode node = new StackNode(world, codec, self, own, remembered, storage, filter);
    latest.put(self.endpoint(), node);
    observer.accept(node);
    return node;
  }

  @Override
  public boolean keepsRecords() {
    return true;
  }

  @Override
  public boolean mayLoseDisk(
      SimulatedProcess<StackNode> process, List<SimulatedProcess<StackNode>> all) {
    List<Peer> left = left(process, all);
    return arcsOf(process, all)
        .allMatch(arc -> isMajority(arc.members().stream().filter(left::contains).count(), arc));
  }

  /**
   * Returns whether restoring an earlier copy is safe. The loss of the disk must be tolerable, and
   * every majority that the copy could form must include a voter that durably knows that the copy
   * is old.
   */
  boolean mayPutBack(
      SimulatedProcess<StackNode> process,
      DirectoryCopy copy,
      List<SimulatedProcess<StackNode>> all) {
    List<Peer> left = left(process, all);
    return copy.self().equals(process.self())
        && Stream.concat(arcsOf(process, all), copy.arcs().stream())
            .filter(arc -> arc.members().contains(copy.self()))
            .allMatch(arc -> isRecognised(copy, arc, left));
  }

  private boolean isRecognised(DirectoryCopy copy, ArcStatus arc, List<Peer> left) {
    List<Peer> others = new ArrayList<>(arc.members());
    others.remove(copy.self());
    others.retainAll(left);
    long knowing = others.stream().filter(other -> knowsMoreThan(copy, other)).count();
    long unknowing = arc.members().size() - 1 - knowing;
    return isMajority(others.size(), arc) && !isMajority(unknowing + 1, arc);
  }

  private boolean knowsMoreThan(DirectoryCopy copy, Peer other) {
    return Optional.ofNullable(latest.get(other.endpoint()))
        .filter(node -> node.ring().self().equals(other))
        .filter(node -> node.durablyHeardOf(copy.self()) > copy.records().sequence())
        .isPresent();
  }

  /** Returns the other processes that have an intact disk. */
  private static List<Peer> left(
      SimulatedProcess<StackNode> without, List<SimulatedProcess<StackNode>> all) {
    return all.stream()
        .filter(each -> !each.equals(without) && each.disk().isWhole())
        .map(SimulatedProcess::self)
        .toList();
  }

  /** Returns the arcs of which a process is a member, as last known to each node. */
  private Stream<ArcStatus> arcsOf(
      SimulatedProcess<StackNode> process, List<SimulatedProcess<StackNode>> all) {
    all.forEach(each -> outlive(each.self()));
    List<ArcStatus> known = latest.values().stream().flatMap(node -> node.arcs().stream()).toList();
    outlived.removeIf(old -> known.stream().anyMatch(each -> hasLaterLeader(each, old)));
    return Stream.concat(known.stream(), outlived.stream())
        .filter(arc -> arc.members().contains(process.self()));
  }

  private static boolean hasLaterLeader(ArcStatus arc, ArcStatus old) {
    return arc.number() == old.number() && arc.term() > old.term() && arc.leader().isPresent();
  }

  /** Remembers the configurations of the previous instance if the process has a new disk. */
  private void outlive(Peer self) {
    Optional.ofNullable(latest.get(self.endpoint()))
        .filter(last -> !last.ring().self().equals(self))
        .ifPresent(
            last -> {
              latest.remove(self.endpoint());
              outlived.addAll(last.arcs());
            });
  }

  static boolean isMajority(long members, ArcStatus of) {
    return members > of.members().size() / 2;
  }

  @Override
  public boolean isReplaceable(Peer self, SimulatedDisk disk) {
    Redundancy redundancy =
        Redundancy.of(disk.remainingMetas(), codec, self.id(), self.incarnation());
    return redundancy == Redundancy.AMPLE;
  }

  @Override
  public boolean needsAllProcesses() {
    return true;
  }
}
