package io.kringle.node;

import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.NodeMessage.AssignId;
import io.kringle.node.NodeMessage.IdClaim;
import io.kringle.node.NodeMessage.NodeDescription;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage;
import io.kringle.ring.placement.EvenIds;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Assigns ids to nodes that are about to join. A seed relays each request to the owner of id 0,
 * which lists the members, picks a gap, and reserves it. A large ring is divided into sectors with
 * one assigner each, so that a request involves a few hundred nodes at most.
 *
 * <p>Invariant: two joiners of one sector get different gaps, unless an assigner is unreachable. An
 * assigner decides only while it owns the sector's first id, and the next owner finds its
 * reservations in its description.
 */
final class IdAssigner {
  /** Also the maximum number of waiting requests. Beyond it, the oldest reservation is dropped. */
  static final int MAX_RESERVATIONS = 256;

  static final Duration WALK_TIMEOUT = Duration.ofSeconds(2);

  /** Covers the setup of an application, which runs between the assignment and the join. */
  private static final Duration RESERVATION_TIME = Duration.ofMinutes(2);

  private static final int SECTOR_NODES = 256;

  private final LayerContext context;
  private final BoundedMap<IdClaim, Long> reservedAt = new BoundedMap<>(MAX_RESERVATIONS);
  private final List<Waiting> waiting = new ArrayList<>();

  private record Waiting(AssignId request, Responder responder) {}

  IdAssigner(LayerContext context) {
    this.context = context;
  }

  /** Relays a request for an id, and returns whether it did. A public ring assigns no ids. */
  boolean relay(Peer from, RingMessage.JoinRequest request) {
    if (request.idRequest().isEmpty() || !context.ring().isActive() || isPublic()) {
      return false;
    }
    RingMessage.IdRequest wanted = request.idRequest().get();
    IdClaim joiner = new IdClaim(from.id(), from.endpoint(), wanted.zone());
    ask(
        new AssignId(joiner, wanted.founders(), sectorBits()),
        result -> context.world().send(from, result.fold(IdAssigner::reply, IdAssigner::refusal)));
    return true;
  }

  private static RingMessage.IdReply reply(Message reply) {
    return reply instanceof NodeMessage.AssignedId assigned
        ? new RingMessage.IdReply(Optional.of(assigned.id()), "")
        : new RingMessage.IdReply(Optional.empty(), "unexpected reply of the assigning node");
  }

  private static RingMessage.IdReply refusal(Failure failure) {
    return new RingMessage.IdReply(Optional.empty(), failure.message());
  }

  private void ask(AssignId request, Consumer<Result<Message>> done) {
    context.routing().ask(request.sector().from(), request, AskOptions.DEFAULT, done);
  }

  private boolean isPublic() {
    return context.ring().leafSet().isLimited();
  }

  /** Estimates the size of the ring from the distance of the leaves. */
  private int sectorBits() {
    LeafSet leaves = context.ring().leafSet();
    Id self = leaves.self().id();
    double reach =
        leaves.peers().stream()
            .mapToDouble(leaf -> leaf.id().distanceTo(self).fraction())
            .max()
            .orElse(1);
    double sectors = leaves.isWholeRing() ? 1 : leaves.peers().size() / (2 * reach) / SECTOR_NODES;
    return (int)
        Math.max(0, Math.min(AssignId.MAX_BITS, Math.ceil(Math.log(sectors) / Math.log(2))));
  }

  /** Begins to handle requests; {@code walk} collects the descriptions of a sector's nodes. */
  void serve(BiConsumer<Arc, Consumer<Collection<NodeDescription>>> walk) {
    context
        .routing()
        .onDeliver(
            AssignId.class,
            (delivery, request, responder) -> {
              if (isPublic() || waiting.size() == MAX_RESERVATIONS) {
                String reason = isPublic() ? "the ring is public" : "too many nodes are joining";
                responder.fail(Failure.of(Failure.Kind.REFUSED, reason));
                return;
              }
              Arc sector = request.sector();
              boolean isWalking = !waitingFor(sector).isEmpty();
              waiting.add(new Waiting(request, responder));
              if (!isWalking) {
                walk.accept(
                    sector, nodes -> waitingFor(sector).forEach(each -> decide(each, nodes)));
              }
            });
  }

  private List<Waiting> waitingFor(Arc sector) {
    return waiting.stream().filter(each -> each.request().sector().equals(sector)).toList();
  }

  private void decide(Waiting next, Collection<NodeDescription> nodes) {
    waiting.remove(next);
    Responder responder = next.responder();
    if (!context.ring().owns(next.request().sector().from())) {
      ask(next.request(), result -> responder.complete(result));
    } else {
      IdClaim joiner = next.request().joiner();
      Id id = choose(next.request(), nodes);
      reservedAt.keySet().removeIf(claim -> isReplacedBy(joiner, claim));
      reservedAt.put(new IdClaim(id, joiner.endpoint(), joiner.zone()), context.world().now());
      responder.reply(new NodeMessage.AssignedId(id));
    }
  }

  private Id choose(AssignId request, Collection<NodeDescription> nodes) {
    IdClaim joiner = request.joiner();
    List<IdClaim> claims = new ArrayList<>(reserved().claims());
    nodes.forEach(node -> claims.addAll(node.reserved().claims()));
    for (IdClaim claim : claims) {
      if (EvenIds.haveSameKey(claim.id(), joiner.id())) {
        // A repeated request gets the same id, since the joiner may take either reply.
        return claim.id();
      }
    }
    Map<Id, IdClaim> taken = new LinkedHashMap<>();
    // A member that is expected back is still in its replica groups.
    nodes.stream()
        .flatMap(NodeDescription::peers)
        .forEach(peer -> taken.put(peer.id(), claim(peer, "")));
    claims.forEach(claim -> taken.put(claim.id(), claim));
    nodes.forEach(node -> taken.put(node.self().id(), claim(node.self(), node.profile().zone())));
    taken.values().removeIf(claim -> isReplacedBy(joiner, claim));
    if (request.founders() > 0 && EvenIds.isFree(joiner.id(), taken.keySet(), request.founders())) {
      return joiner.id();
    }
    List<Id> sameZone =
        taken.values().stream()
            .filter(claim -> claim.zone().equals(joiner.zone()))
            .map(IdClaim::id)
            .toList();
    return EvenIds.next(taken.keySet(), sameZone, request.sector(), joiner.id());
  }

  private static IdClaim claim(Peer peer, String zone) {
    return new IdClaim(peer.id(), peer.endpoint(), zone);
  }

  /** A node does not return if a new node has its address or its key. */
  private static boolean isReplacedBy(IdClaim joiner, IdClaim claim) {
    return claim.endpoint().equals(joiner.endpoint())
        || EvenIds.haveSameKey(claim.id(), joiner.id());
  }

  /** Ends the reservation of a node that has joined. */
  void release(Peer member) {
    reservedAt.keySet().removeIf(claim -> EvenIds.haveSameKey(claim.id(), member.id()));
  }

  NodeMessage.ReservedIds reserved() {
    reservedAt.values().removeIf(at -> context.world().now() - at > RESERVATION_TIME.toNanos());
    return new NodeMessage.ReservedIds(List.copyOf(reservedAt.keySet()));
  }
}
