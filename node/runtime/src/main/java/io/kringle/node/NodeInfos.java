package io.kringle.node;

import static java.util.stream.Collectors.toMap;

import io.kringle.ArcRecovery;
import io.kringle.Health;
import io.kringle.NodeInfo;
import io.kringle.node.NodeMessage.Resources;
import io.kringle.node.config.SharedSettings;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Recovery;
import io.kringle.ring.Peer;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/** Converts the internal status of a node and its replicas to the public {@code NodeInfo}. */
final class NodeInfos {
  private NodeInfos() {}

  static NodeInfo of(NodeMessage.NodeDescription node) {
    return new NodeInfo(
        node.profile().toMember(node.self()),
        node.ringId().map(Object::toString),
        node.active(),
        node.from().toString(),
        node.to().toString(),
        members(node.clockwise()),
        members(node.counterClockwise()),
        node.arcs().stream().map(NodeInfos::of).toList(),
        node.resources().stream()
            .collect(toMap(Resources::kind, Resources::names, (first, repeated) -> first)),
        of(node.vitals()),
        new SharedSettings(node.settings()).values(),
        Math.max(2, node.format()));
  }

  private static NodeInfo.Vitals of(NodeMessage.NodeVitals vitals) {
    return new NodeInfo.Vitals(
        new Health(
            true,
            vitals.ready(),
            vitals.problems(),
            vitals.risks(),
            vitals.actions(),
            vitals.warnings()),
        known(vitals.storedBytes()),
        known(vitals.freeDiskBytes()),
        known(vitals.certificateExpiryMillis()).stream().mapToObj(Instant::ofEpochMilli).findAny());
  }

  private static OptionalLong known(long value) {
    return value < 0 ? OptionalLong.empty() : OptionalLong.of(value);
  }

  static NodeInfo.Replica of(ArcStatus arc) {
    return new NodeInfo.Replica(
        "%016x".formatted(arc.number()),
        arc.arc().from().toString(),
        arc.arc().to().toString(),
        arc.generation(),
        arc.term(),
        arc.leader().map(Object::toString),
        members(arc.members()),
        members(arc.learners()),
        arc.records(),
        arc.applied(),
        arc.lags().stream()
            .map(lag -> new NodeInfo.Lag(lag.member().toString(), lag.entries()))
            .toList(),
        arc.health().state().name().toLowerCase(Locale.ROOT),
        arc.health().problems());
  }

  static ArcRecovery of(Recovery found) {
    return new ArcRecovery(
        of(found.arc()),
        found.lastIndex(),
        found.lastTerm(),
        found.complete(),
        found.members().stream()
            .map(each -> new ArcRecovery.Member(member(each.peer()), each.state()))
            .toList(),
        found.continued().stream().map(ArcBacklog::range).toList(),
        found.obstacles(),
        found.recovered());
  }

  private static List<NodeInfo.Member> members(List<Peer> peers) {
    return peers.stream().map(NodeInfos::member).toList();
  }

  private static NodeInfo.Member member(Peer peer) {
    return new NodeInfo.Member(peer.id().toString(), peer.endpoint().toString());
  }
}
