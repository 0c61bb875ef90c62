package io.kringle.sim.fleet;

import io.kringle.node.NodeStack;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.storage.memory.SimulatedDisk;
import io.kringle.testing.DirectoryBackup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which disks a simulation may damage, so that a correct ring loses no data.
 *
 * <p>In the latest configuration of each arc that any node knows, a majority keeps its disk intact.
 * A disk with an unrepaired flipped bit, or with forgotten data, counts as lost. The configuration
 * of a node that lost its disk counts until its arc has a later leader, because that node may have
 * proposed a member, and the two may be half of the group. A disk may be lost while messages of its
 * node are in flight. All nodes may be down at the same time, but they return when the faults stop.
 */
public final class DiskLimits {
  private final Map<Endpoint, NodeStack> latest = new LinkedHashMap<>();

  /** The configurations known to nodes that have since lost their disks. */
  private final List<ArcStatus> outlived = new ArrayList<>();

  /** The highest sequence offset that each member has had, to see when it has noticed a loss. */
  private final Map<Endpoint, Long> offsets = new HashMap<>();

  DiskLimits() {}

  /** Follows a new instance of a member. */
  void started(NodeStack node, SimulatedDisk disk) {
    Peer self = node.ring().self();
    outlive(self);
    NodeStack last = latest.put(self.endpoint(), node);
    if (last != null && disk.hasForgotten()) {
      outlived.addAll(last.records().arcs());
      offsets.merge(self.endpoint(), last.replication().sequenceOffset(), Math::max);
    }
  }

  /** Counts a disk as intact again once its node has noticed the loss, and has caught up. */
  void observe(SimulatedMachine machine) {
    if (machine.disk().hasForgotten() && machine.hasJoined()) {
      Replication replication = machine.stack().replication();
      if (replication.sequenceOffset() > offsets.getOrDefault(machine.self().endpoint(), 0L)
          && replication.hasInitialReplicas()
          && replication.diskProblem().isEmpty()) {
        machine.disk().caughtUp();
      }
    }
  }

  boolean mayLoseDisk(SimulatedMachine machine, List<SimulatedMachine> all) {
    List<Peer> left = left(machine, all);
    return arcsOf(machine, all).allMatch(arc -> isMajority(intactMembers(arc, left).size(), arc));
  }

  private List<Peer> intactMembers(ArcStatus arc, List<Peer> left) {
    return arc.members().stream()
        .filter(member -> left.contains(member) && !mayHaveForgotten(member, arc))
        .toList();
  }

  /** A node that has forgotten a whole replica reports no problem, and needs a leader to get it. */
  private boolean mayHaveForgotten(Peer member, ArcStatus arc) {
    NodeStack node = latest.get(member.endpoint());
    return offsets.containsKey(member.endpoint())
        && (node == null
            || node.records().arcs().stream().noneMatch(own -> own.arc().overlaps(arc.arc())));
  }

  /**
   * Returns whether restoring an earlier copy is safe. The loss of the disk must be tolerable, and
   * every majority that the copy could form must include a voter that durably knows that the copy
   * is old.
   */
  public boolean mayPutBack(
      SimulatedMachine machine, DirectoryBackup copy, List<SimulatedMachine> all) {
    List<Peer> left = left(machine, all);
    return copy.owner().equals(machine.self())
        && Stream.concat(arcsOf(machine, all), copy.arcs().stream())
            .filter(arc -> arc.members().contains(copy.owner()))
            .allMatch(arc -> isRecognised(copy, arc, left));
  }

  private boolean isRecognised(DirectoryBackup copy, ArcStatus arc, List<Peer> left) {
    List<Peer> others = intactMembers(arc, left);
    long knowing = others.stream().filter(other -> knowsMoreThan(copy, other)).count();
    long unknowing = arc.members().size() - 1 - knowing;
    return isMajority(others.size(), arc) && !isMajority(unknowing + 1, arc);
  }

  private boolean knowsMoreThan(DirectoryBackup copy, Peer other) {
    return Optional.ofNullable(latest.get(other.endpoint()))
        .filter(node -> node.ring().self().equals(other))
        .filter(node -> node.replication().durableSequenceOf(copy.owner()) > copy.sequence())
        .isPresent();
  }

  /** Returns the other processes that have an intact disk. */
  private static List<Peer> left(SimulatedMachine without, List<SimulatedMachine> all) {
    return all.stream()
        .filter(each -> !each.equals(without) && each.disk().isWhole())
        .map(SimulatedMachine::self)
        .toList();
  }

  /** Returns the arcs of which a process is a member, as last known to each node. */
  private Stream<ArcStatus> arcsOf(SimulatedMachine machine, List<SimulatedMachine> all) {
    all.forEach(each -> outlive(each.self()));
    List<ArcStatus> known =
        latest.values().stream().flatMap(node -> node.records().arcs().stream()).toList();
    outlived.removeIf(old -> known.stream().anyMatch(each -> hasLaterLeader(each, old)));
    return Stream.concat(known.stream(), outlived.stream())
        .filter(arc -> arc.members().contains(machine.self()));
  }

  private static boolean hasLaterLeader(ArcStatus arc, ArcStatus old) {
    return arc.number() == old.number() && arc.term() > old.term() && arc.leader().isPresent();
  }

  /** Remembers the configurations of the previous instance if the process has a new disk. */
  private void outlive(Peer self) {
    Optional.ofNullable(latest.get(self.endpoint()))
        .filter(last -> !last.ring().self().equals(self))
        .ifPresent(last -> {
          latest.remove(self.endpoint());
          outlived.addAll(last.records().arcs());
        });
  }

  static boolean isMajority(long members, ArcStatus of) {
    return members > of.members().size() / 2;
  }
}
