package io.kringle.ring.membership;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Subnet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Forwards join requests towards the joining node's id, and answers those that end at this node.
 *
 * <p>Invariant: {@code contested} holds at most {@value #MAX_CONTESTED} requests, each under the
 * leaf that has the id which the joining node claims; that leaf is under probe.
 */
final class JoinHandler {
  private static final int MAX_CONTESTED = 16;

  /** Further hops are not recorded; prefix routing needs far fewer. */
  private static final int MAX_PATH = Id.DIGITS;

  private final MembershipContext node;
  private final Map<Peer, RingMessage.JoinRequest> contested = new LinkedHashMap<>();
  NextHopFinder nextHopFinder;

  JoinHandler(MembershipContext node) {
    this.node = node;
    this.nextHopFinder = (target, usable) -> node.leaves().closerLeaf(target, usable);
  }

  /** Forwards the request, answers it, or holds it until it is known whether the id is free. */
  void handle(RingMessage.JoinRequest request, Id ringId) {
    Peer joiner = request.joiner();
    if (joiner.equals(node.self)) {
      return;
    }
    if (joiner.id().equals(node.self.id())) {
      refuseTaken(joiner, node.self);
      return;
    }
    Optional<Peer> holder =
        node.leaves().find(joiner.id()).filter(leaf -> !leaf.endpoint().equals(joiner.endpoint()));
    if (holder.isPresent()) {
      duplicateCheck(holder.get(), request);
    } else {
      forward(request, ringId);
    }
  }

  private void duplicateCheck(Peer holder, RingMessage.JoinRequest request) {
    if (contested.size() < MAX_CONTESTED || contested.containsKey(holder)) {
      contested.put(holder, request);
      node.probes.begin(holder);
    } else {
      refuse(
          request.joiner(),
          "this node is busy checking other joining nodes whose ids may be taken; retry later");
    }
  }

  /** Refuses the joining node that claims the id of a peer that has responded. */
  void onAlive(Peer holder) {
    RingMessage.JoinRequest request = contested.remove(holder);
    if (request != null) {
      refuseTaken(request.joiner(), holder);
    }
  }

  /** Resumes the join request that claims the id of a peer that was found dead. */
  void onDead(Peer holder, Id ringId) {
    RingMessage.JoinRequest request = contested.remove(holder);
    if (request != null) {
      handle(request, ringId);
    }
  }

  private void forward(RingMessage.JoinRequest request, Id ringId) {
    Id target = request.joiner().id();
    Optional<Peer> next =
        nextHopFinder.towards(
            target,
            peer ->
                !peer.id().equals(target)
                    && !request.path().contains(peer)
                    && !node.probes.isInFlight(peer));
    if (next.isEmpty()) {
      answer(request, ringId);
    } else if (request.hopsLeft() <= 0) {
      refuse(
          request.joiner(),
          "the join request was forwarded too many times without reaching the joining node's place"
              + " in the ring; it stopped at "
              + node.self);
    } else {
      node.traffic.send(next.get(), step(request));
    }
  }

  private void answer(RingMessage.JoinRequest request, Id ringId) {
    Peer joiner = request.joiner();
    Optional<Subnet> full = node.leaves().fullSubnetOf(joiner);
    if (full.isPresent()) {
      refuse(
          joiner,
          "too many of the nodes next to this id on the ring are already in the IP subnet "
              + full.get()
              + ": join with another id, or from another network");
    } else {
      List<Peer> leaves = new ArrayList<>(node.leaves().peers());
      leaves.removeIf(leaf -> leaf.id().equals(joiner.id()));
      node.traffic.send(joiner, new RingMessage.JoinReply(ringId, leaves, request.path()));
    }
  }

  /** Tells a client about the members around this node. Keeps nothing about the client. */
  void answer(Peer client, RingMessage.LeavesRequest request, Id ringId) {
    long digest = node.leaves().digestOfAll();
    List<Peer> members = new ArrayList<>();
    if (digest != request.digest()) {
      members.add(node.self);
      members.addAll(node.leaves().peers());
      nextHopFinder
          .towards(client.id(), any -> true)
          .filter(next -> !members.contains(next))
          .ifPresent(members::add);
    }
    node.traffic.send(client, new RingMessage.LeavesReply(ringId, digest, members));
  }

  private RingMessage.JoinRequest step(RingMessage.JoinRequest request) {
    List<Peer> path = new ArrayList<>(request.path());
    if (path.size() < MAX_PATH) {
      path.add(node.self);
    }
    return new RingMessage.JoinRequest(request.joiner(), request.hopsLeft() - 1, path);
  }

  /** Refuses a joining node temporarily; it may retry. */
  void refuse(Peer joiner, String reason) {
    node.traffic.send(joiner, new RingMessage.JoinRefused(false, reason));
  }

  private void refuseTaken(Peer joiner, Peer holder) {
    String reason = "the id " + joiner.id() + " is taken by the live node at " + holder.endpoint();
    node.traffic.send(joiner, new RingMessage.JoinRefused(true, reason));
  }
}
