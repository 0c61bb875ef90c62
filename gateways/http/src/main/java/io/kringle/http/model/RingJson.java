package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kringle.ArcRecovery;
import io.kringle.IdRange;
import io.kringle.MemberPage;
import io.kringle.NodeInfo;
import io.kringle.RingHealth;
import io.kringle.RingMember;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The JSON documents that describe nodes, key ranges and health. */
public final class RingJson {
  private RingJson() {}

  /**
   * The response of {@code GET /v1/ring/nodes}: see {@link MemberPage}. The {@code absent} members
   * did not respond.
   */
  public record Ring(
      List<NodeInfo> nodes,
      List<RingMember> absent,
      List<NodeInfo.Replica> arcs,
      List<IdRange> gaps,
      Optional<String> next,
      int total,
      boolean partial,
      RingHealth health) {
    public static Ring of(MemberPage ring) {
      Set<String> responded = ring.reports().stream().map(NodeInfo::id).collect(Collectors.toSet());
      return new Ring(
          ring.reports(),
          ring.members().stream().filter(member -> !responded.contains(member.id())).toList(),
          ring.arcs(),
          ring.gaps(),
          ring.next(),
          ring.total(),
          ring.partial(),
          ring.health());
    }
  }

  /** The request of {@code POST /v1/arcs/{arc}/recover}. */
  public record RecoveryRequest(boolean acceptDataLoss, boolean acceptIncomplete) {}

  /** The response of {@code POST /v1/ring/recover}, which takes a {@link RecoveryRequest}. */
  public record Recoveries(List<ArcRecovery> arcs) {}

  /** The request of {@code POST /v1/gaps/recover}. */
  public record GapRequest(
      @JsonProperty(required = true) String from,
      @JsonProperty(required = true) String to,
      boolean acceptDataLoss) {}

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

  /** The response of {@code GET /v1/gateways}. */
  public record Gateways(List<String> urls) {}
}
