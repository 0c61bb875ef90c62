package io.kringle.replication.internal.leading;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Computes which nodes should hold an arc's replicas, from the nearby nodes in clockwise order.
 * Dead members that are expected back keep their position; leaving nodes are excluded.
 */
public final class Neighbourhood {
  private final List<Peer> nodes;

  /** The range in which all nodes are known. If it is the whole circle, the list wraps around. */
  private final Arc reach;

  private Neighbourhood(List<Peer> nodes, Arc reach) {
    this.nodes = List.copyOf(nodes);
    this.reach = reach;
  }

  public static Neighbourhood of(ReplicationContext node, List<Peer> members) {
    return of(node, ClientMessage.NeighboursReply.of(node.ring.leafSet()), members);
  }

  /** Returns the neighbourhood that another node has reported. */
  public static Neighbourhood of(
      ReplicationContext node, ClientMessage.NeighboursReply reply, List<Peer> members) {
    Arc reach = reply.reach();
    TreeMap<Id, Peer> byOffset = new TreeMap<>();
    reply.nodes().forEach(each -> byOffset.put(each.id().minus(reach.from()), each));
    for (Peer member : members) {
      if (reach.contains(member.id()) && node.isExpectedBack(member)) {
        byOffset.putIfAbsent(member.id().minus(reach.from()), member);
      }
    }
    byOffset.values().removeIf(node::isLeaving);
    return new Neighbourhood(List.copyOf(byOffset.values()), reach);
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
   * Returns the owner of {@code id} and its nearest nodes, alternating clockwise and
   * counter-clockwise. Returns fewer than {@code count} only in a smaller ring, and none if they
   * are out of reach.
   */
  public List<Peer> desiredReplicas(Id id, int count) {
    int middle = nodes.indexOf(owner(id));
    int wanted = reach.isCircle() ? Math.min(count, nodes.size()) : count;
    List<Peer> desired = new ArrayList<>();
    for (int i = 0; i < wanted; i++) {
      int at = middle + (i % 2 == 1 ? (i + 1) / 2 : -i / 2);
      if (!reach.isCircle() && (at < 0 || at >= nodes.size())) {
        return List.of();
      }
      desired.add(nodes.get(Math.floorMod(at, nodes.size())));
    }
    return desired;
  }
}
