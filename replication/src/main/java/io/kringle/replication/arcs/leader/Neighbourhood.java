package io.kringle.replication.arcs.leader;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage.NeighboursReply;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.placement.Zones;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Computes which nodes should hold the replicas of a key range (arc), from the nearby nodes in
 * clockwise order. Dead members that are expected back keep their position; leaving nodes are
 * excluded.
 *
 * <p>The candidates for an arc are its owner and the owner's leaves. Another node sees only some of
 * them, and draws no conclusion that an unseen candidate could change.
 */
public final class Neighbourhood {
  private final ReplicationContext node;
  private final List<Peer> members;
  private final List<Peer> nodes;

  /** The range in which all nodes are known. If it is the whole circle, the list wraps around. */
  private final Arc reach;

  private final Map<Id, String> reportedZones = new TreeMap<>();

  /** Whether the owner has reported the nodes, so that no candidate is unseen. */
  private final boolean isReported;

  private Neighbourhood(
      ReplicationContext node, NeighboursReply reply, List<Peer> members, boolean isReported) {
    this.node = node;
    this.members = members;
    this.reach = reply.reach();
    this.isReported = isReported;
    TreeMap<Id, Peer> byOffset = new TreeMap<>();
    reply.nodes().forEach(each -> byOffset.put(each.id().minus(reach.from()), each));
    for (Peer member : members) {
      if (reach.contains(member.id()) && node.isExpectedBack(member)) {
        byOffset.putIfAbsent(member.id().minus(reach.from()), member);
      }
    }
    byOffset.values().removeIf(node::isLeaving);
    this.nodes = List.copyOf(byOffset.values());
    // A node that ignores zones must not let a reply bring them back.
    if (isReported && !node.ring.zoneOf(node.self()).isEmpty()) {
      for (int i = 0; i < Math.min(reply.nodes().size(), reply.zones().size()); i++) {
        reportedZones.put(reply.nodes().get(i).id(), reply.zones().get(i));
      }
    }
  }

  public static Neighbourhood of(ReplicationContext node, List<Peer> members) {
    return new Neighbourhood(node, NeighboursReply.of(node.ring), members, false);
  }

  /** Returns the neighbourhood that the owner of an arc has reported. */
  public static Neighbourhood of(
      ReplicationContext node, NeighboursReply reply, List<Peer> members) {
    return new Neighbourhood(node, reply, members, true);
  }

  /** Whether it includes the {@code count} desired replicas of an arc that starts at {@code id}. */
  boolean shows(Id id, int count) {
    return !isEmpty() && reach.contains(id) && !desiredReplicas(id, count).isEmpty();
  }

  public boolean isEmpty() {
    return nodes.isEmpty();
  }

  /** Returns the first id within {@code arc}, clockwise, at which the owner changes. */
  Optional<Id> borderWithin(Arc arc) {
    Optional<Id> first = Optional.empty();
    int last = reach.isCircle() ? nodes.size() : nodes.size() - 1;
    for (int i = 0; i < last && nodes.size() > 1; i++) {
      Id border = Arc.border(nodes.get(i).id(), nodes.get((i + 1) % nodes.size()).id());
      boolean nearer =
          first.isEmpty() || border.minus(arc.from()).compareTo(first.get().minus(arc.from())) < 0;
      if (arc.canSplit(border) && nearer) {
        first = Optional.of(border);
      }
    }
    return first;
  }

  /** Whether the whole arc is within reach, and has a single owner. */
  public boolean hasOneOwner(Arc arc) {
    return !isEmpty() && reach.covers(arc) && borderWithin(arc).isEmpty();
  }

  Peer owner(Id id) {
    Peer best = nodes.get(0);
    for (Peer each : nodes) {
      if (id.isCloserTo(each.id(), best.id())) {
        best = each;
      }
    }
    return best;
  }

  /**
   * Returns the owner of {@code id} and the nodes that {@link Zones} chooses for it. Returns fewer
   * than {@code count} only in a smaller ring, and none if they may be out of reach.
   */
  public List<Peer> desiredReplicas(Id id, int count) {
    List<Optional<Peer>> candidates = candidates(id, count);
    if (candidates.stream().limit(count).anyMatch(Optional::isEmpty)) {
      return List.of();
    }
    List<Peer> seen = candidates.stream().flatMap(Optional::stream).toList();
    List<Peer> desired = Zones.spread(seen, count, this::zoneOf);
    boolean isCertain =
        isReported
            || seen.size() == candidates.size()
            || node.isSelf(node.ring.leafSet().closest(id))
            || crowding(seen.subList(0, count)) == count
            || !mayChooseUnseen(candidates, count);
    return isCertain ? withoutNeedlessMoves(desired, seen) : List.of();
  }

  /** Returns the arcs of the owners within reach whose desired replicas include {@code peer}. */
  public List<Arc> placedOn(Peer peer) {
    List<Arc> arcs = new ArrayList<>();
    int edge = reach.isCircle() ? 0 : 1;
    for (int i = edge; i < nodes.size() - edge; i++) {
      Id owner = nodes.get(i).id();
      if (Configuration.contains(desiredReplicas(owner, node.replicaCounts.of(owner)), peer)) {
        Id before = nodes.get(Math.floorMod(i - 1, nodes.size())).id();
        arcs.add(Arc.owned(before, owner, nodes.get((i + 1) % nodes.size()).id()));
      }
    }
    return arcs;
  }

  /**
   * Returns a node that stays and could become a voter of the group: its learner, or else the
   * nearest one, if possible in a zone without a voter that stays.
   */
  Optional<Peer> spare(Configuration group) {
    List<Peer> staying = group.voters().stream().filter(node::stays).toList();
    List<Peer> spares =
        candidates(group.arc().from(), node.config.replicas()).stream()
            .flatMap(Optional::stream)
            .filter(peer -> node.stays(peer) && !group.votes(peer))
            .toList();
    return Stream.of(
            spares.stream().filter(group::learns),
            spares.stream().filter(peer -> !sharesZone(peer, staying)),
            spares.stream())
        .flatMap(preferred -> preferred)
        .findFirst();
  }

  /** Returns the owner and its leaves, nearest first; empty where they are out of reach. */
  private List<Optional<Peer>> candidates(Id id, int count) {
    int middle = nodes.indexOf(owner(id));
    int most = Math.max(count, 2 * node.ring.leafSet().perSide() + 1);
    List<Optional<Peer>> candidates = new ArrayList<>();
    for (int rank = 0; rank < (reach.isCircle() ? Math.min(most, nodes.size()) : most); rank++) {
      int at = middle + Zones.offset(rank);
      boolean isSeen = reach.isCircle() || (at >= 0 && at < nodes.size());
      candidates.add(
          isSeen ? Optional.of(nodes.get(Math.floorMod(at, nodes.size()))) : Optional.empty());
    }
    return candidates;
  }

  /** Whether an unseen candidate would be chosen if it were in any of the known zones. */
  private boolean mayChooseUnseen(List<Optional<Peer>> candidates, int count) {
    return Stream.concat(nodes.stream(), members.stream())
        .map(this::zoneOf)
        .distinct()
        .map(zone -> Zones.spread(candidates, count, each -> each.map(this::zoneOf).orElse(zone)))
        .anyMatch(chosen -> chosen.contains(Optional.<Peer>empty()));
  }

  /**
   * Keeps the current members while a nearby node may be restarting, if they are spread as well as
   * the desired ones. An absent non-member changes which nodes beyond it are nearest, and this node
   * may not know the zone of an absent member. Either would move a replica there and back.
   */
  private List<Peer> withoutNeedlessMoves(List<Peer> desired, List<Peer> seen) {
    List<Peer> absent = node.absentLeaves();
    if ((absent.isEmpty() && members.stream().noneMatch(node::isExpectedBack))
        || !Zones.areMixed(
            Stream.concat(nodes.stream(), absent.stream()).distinct().toList(), this::zoneOf)) {
      return desired;
    }
    List<Peer> current =
        seen.stream()
            .filter(each -> each.equals(seen.get(0)) || Configuration.contains(members, each))
            .toList();
    List<Peer> kept = Zones.spread(current, desired.size(), this::zoneOf);
    return kept.size() == desired.size() && crowding(kept) <= crowding(desired) ? kept : desired;
  }

  /** Whether zones matter here, and one of {@code others} is in the zone of {@code peer}. */
  boolean sharesZone(Peer peer, List<Peer> others) {
    return others.stream().map(this::zoneOf).anyMatch(zoneOf(peer)::equals)
        && Zones.areMixed(nodes, this::zoneOf);
  }

  /** Counts the ordered pairs of nodes that share a zone, including each node with itself. */
  private long crowding(List<Peer> peers) {
    List<String> zones = peers.stream().map(this::zoneOf).toList();
    return zones.stream().mapToLong(zone -> Collections.frequency(zones, zone)).sum();
  }

  private String zoneOf(Peer peer) {
    return reportedZones.getOrDefault(peer.id(), node.ring.zoneOf(peer));
  }
}
