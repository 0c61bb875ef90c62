package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kringle.ArcRecovery;
import io.kringle.GapRecovery;
import io.kringle.IdRange;
import io.kringle.KeyLocation;
import io.kringle.MemberPage;
import io.kringle.NodeInfo;
import io.kringle.RingHealth;
import io.kringle.RingMember;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** The JSON documents that describe nodes, arcs and health. */
public final class RingJson {
  private RingJson() {}

  /**
   * The response of {@code GET /v1/ring/nodes}: see {@link MemberPage}. The {@code absent} members
   * did not respond.
   */
  public record Ring(
      List<Node> nodes,
      List<Absent> absent,
      List<Replica> arcs,
      List<Range> gaps,
      Optional<String> next,
      int total,
      boolean partial,
      Verdict health) {
    public static Ring of(MemberPage ring) {
      Set<String> responded = ring.reports().stream().map(NodeInfo::id).collect(Collectors.toSet());
      return new Ring(
          ring.reports().stream().map(Node::of).toList(),
          ring.members().stream()
              .filter(member -> !responded.contains(member.id()))
              .map(Absent::of)
              .toList(),
          replicas(ring.arcs()),
          Range.of(ring.gaps()),
          ring.next(),
          ring.total(),
          ring.partial(),
          Verdict.of(ring.health()));
    }
  }

  /** The health of a ring; {@code status} is ok only if any one node can be lost. */
  public record Verdict(
      String status,
      List<String> problems,
      List<String> risks,
      List<String> actions,
      List<String> warnings) {
    private static Verdict of(RingHealth health) {
      return new Verdict(
          health.state().name().toLowerCase(Locale.ROOT),
          health.problems(),
          health.risks(),
          health.actions(),
          health.warnings());
    }
  }

  /** A node that did not respond, but still has a place in the ring or in a replica group. */
  public record Absent(
      String id,
      String endpoint,
      String name,
      List<String> tags,
      String version,
      String state,
      Optional<String> zone) {
    private static Absent of(RingMember member) {
      return new Absent(
          member.id(),
          member.endpoint(),
          member.name(),
          member.tags(),
          member.version(),
          stateOf(member),
          Optional.of(member.zone()));
    }
  }

  /** The response of {@code GET /v1/ring}. A client reports no {@code zone}. */
  public record Node(
      String id,
      String endpoint,
      String name,
      List<String> tags,
      String version,
      String state,
      Optional<String> ringId,
      boolean active,
      Range arc,
      Leaves leafSet,
      List<Replica> arcs,
      boolean ready,
      List<String> problems,
      List<String> risks,
      List<String> actions,
      List<String> warnings,
      OptionalLong storedBytes,
      OptionalLong freeDiskBytes,
      Optional<Instant> certificateExpiry,
      boolean client,
      Optional<String> zone) {
    public static Node of(NodeInfo node) {
      return new Node(
          node.id(),
          node.endpoint(),
          node.member().name(),
          node.member().tags(),
          node.member().version(),
          stateOf(node.member()),
          node.ringId(),
          node.active(),
          new Range(node.from(), node.to(), Optional.empty()),
          new Leaves(node.clockwise(), node.counterClockwise()),
          replicas(node.arcs()),
          node.vitals().health().isReady(),
          node.vitals().health().problems(),
          node.vitals().health().risks(),
          node.vitals().health().actions(),
          node.vitals().health().warnings(),
          node.vitals().storedBytes(),
          node.vitals().freeDiskBytes(),
          node.vitals().certificateExpiry(),
          node.isClient(),
          Optional.of(node.member().zone()).filter(zone -> !node.isClient()));
    }
  }

  /** A range of ids, with its number if it is a replicated arc. */
  public record Range(String from, String to, Optional<String> number) {
    public static List<Range> of(List<IdRange> ranges) {
      return ranges.stream()
          .map(each -> new Range(each.from(), each.to(), Optional.empty()))
          .toList();
    }

    public IdRange toApi() {
      return new IdRange(from, to);
    }
  }

  /** The leaf set of a node. */
  public record Leaves(List<NodeInfo.Member> clockwise, List<NodeInfo.Member> counterClockwise) {}

  /** A member of an arc's group, with its lag if the leader knows it. */
  public record Member(String id, String endpoint, OptionalLong lag) {}

  /** One node's view of an arc; {@code leader} is a node id. */
  public record Replica(
      String from,
      String to,
      String number,
      long term,
      Optional<String> leader,
      List<Member> members,
      List<Member> learners,
      long records,
      long applied,
      String health,
      List<String> problems) {
    private static Replica of(NodeInfo.Replica arc) {
      return new Replica(
          arc.from(),
          arc.to(),
          arc.number(),
          arc.term(),
          arc.leader(),
          withLag(arc, arc.members()),
          withLag(arc, arc.learners()),
          arc.records(),
          arc.applied(),
          arc.health(),
          arc.problems());
    }
  }

  /** The response of {@code GET /v1/locate}. */
  public record Location(
      String key,
      String id,
      Range arc,
      long term,
      Optional<NodeInfo.Member> leader,
      List<Member> members,
      List<Member> learners,
      String health,
      List<String> problems,
      OptionalInt hops) {
    public static Location of(KeyLocation location) {
      NodeInfo.Replica arc = location.replica();
      return new Location(
          location.key(),
          location.id(),
          new Range(arc.from(), arc.to(), Optional.of(arc.number())),
          arc.term(),
          arc.members().stream()
              .filter(member -> arc.leader().equals(Optional.of(member.id())))
              .findFirst(),
          withLag(arc, arc.members()),
          withLag(arc, arc.learners()),
          arc.health(),
          arc.problems(),
          location.hops());
    }
  }

  /** The request of {@code POST /v1/arcs/{arc}/recover}. */
  public record RecoveryRequest(boolean acceptDataLoss, boolean acceptIncomplete) {}

  /** The response of {@code POST /v1/arcs/{arc}/recover}. */
  public record Recovery(
      String number,
      String from,
      String to,
      long term,
      long records,
      long lastIndex,
      long lastTerm,
      boolean caughtUp,
      List<MemberState> members,
      List<String> obstacles,
      boolean recovered) {
    public static Recovery of(ArcRecovery recovery) {
      NodeInfo.Replica arc = recovery.arc();
      List<MemberState> members =
          recovery.members().stream()
              .map(each -> new MemberState(each.node().id(), each.node().endpoint(), each.state()))
              .toList();
      return new Recovery(
          arc.number(),
          arc.from(),
          arc.to(),
          arc.term(),
          arc.records(),
          recovery.lastIndex(),
          recovery.lastTerm(),
          recovery.caughtUp(),
          members,
          recovery.obstacles(),
          recovery.recovered());
    }
  }

  /** The request of {@code POST /v1/gaps/recover}. */
  public record GapRequest(
      @JsonProperty(required = true) String from,
      @JsonProperty(required = true) String to,
      boolean acceptDataLoss) {}

  /** The response of {@code POST /v1/gaps/recover}. */
  public record RecoveredGap(
      String from, String to, List<Absent> absent, List<String> obstacles, boolean recovered) {
    public static RecoveredGap of(GapRecovery gap) {
      return new RecoveredGap(
          gap.range().from(),
          gap.range().to(),
          gap.absent().stream().map(Absent::of).toList(),
          gap.obstacles(),
          gap.recovered());
    }
  }

  /** A member of an arc that is being recovered. */
  public record MemberState(String id, String endpoint, String state) {}

  /** The request of {@code POST /v1/leave}; {@code timeout} is a duration such as {@code 10m}. */
  public record LeaveRequest(boolean force, Optional<String> timeout) {}

  /** The request of {@code POST /v1/moves/{node}}; {@code target} is the new id. */
  public record MoveRequest(Optional<String> target, Optional<String> timeout) {}

  /** The response of the health endpoints. Only a monitor gets the lists. */
  public record Probe(
      String status,
      boolean live,
      boolean ready,
      Optional<List<String>> problems,
      Optional<List<String>> risks,
      Optional<List<String>> actions,
      Optional<List<String>> warnings) {}

  private static String stateOf(RingMember member) {
    return member.state().name().toLowerCase(Locale.ROOT);
  }

  private static List<Replica> replicas(List<NodeInfo.Replica> arcs) {
    return arcs.stream().map(Replica::of).toList();
  }

  private static List<Member> withLag(NodeInfo.Replica arc, List<NodeInfo.Member> members) {
    return members.stream()
        .map(each -> new Member(each.id(), each.endpoint(), arc.lagOf(each.id())))
        .toList();
  }
}
