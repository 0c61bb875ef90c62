package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.RingMember.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The verdict on a ring of three, whose leader {@code a} sees nothing wrong. */
class RingDiagnosisTest {
  private static final String ZERO = "0".repeat(40);
  private static final NodeInfo.Replica ARC =
      new NodeInfo.Replica(
          "01",
          ZERO,
          ZERO,
          1,
          1,
          Optional.of("a"),
          Stream.of("a", "b", "c").map(id -> new NodeInfo.Member(id, id + ":1")).toList(),
          List.of(),
          1,
          1,
          List.of(),
          "ok",
          List.of());

  private static NodeInfo node(
      String id, State state, List<NodeInfo.Replica> arcs, String... risks) {
    return node(
        id, state, arcs, new Health(true, true, List.of(), List.of(risks), List.of(), List.of()));
  }

  private static NodeInfo node(String id, State state, List<NodeInfo.Replica> arcs, Health health) {
    return node(id, "1", state, arcs, health);
  }

  private static NodeInfo node(
      String id, String version, State state, List<NodeInfo.Replica> arcs, Health health) {
    return new NodeInfo(
        new RingMember(id, id + ":1", id, List.of(), version, state),
        Optional.empty(),
        true,
        ZERO,
        ZERO,
        List.of(),
        List.of(),
        arcs,
        Map.of(),
        new NodeInfo.Vitals(health, OptionalLong.empty(), OptionalLong.empty(), Optional.empty()),
        Map.of(),
        3);
  }

  private static RingHealth healthWith(NodeInfo third) {
    List<NodeInfo> nodes =
        List.of(node("a", State.UP, List.of(ARC)), node("b", State.UP, List.of(ARC)), third);
    return new MemberList(nodes.stream().map(NodeInfo::member).toList(), nodes, false).health();
  }

  @Test
  void threeIntactVotersAreOk() {
    assertThat(healthWith(node("c", State.UP, List.of(ARC))).isOk()).isTrue();
  }

  @Test
  void warnsOfMixedFormatsWithinOneVersion() {
    NodeInfo c = node("c", State.UP, List.of(ARC));
    NodeInfo earlier =
        new NodeInfo(
            c.member(),
            c.ringId(),
            true,
            ZERO,
            ZERO,
            List.of(),
            List.of(),
            c.arcs(),
            Map.of(),
            c.vitals(),
            Map.of(),
            2);

    assertThat(healthWith(earlier).warnings())
        .singleElement()
        .asString()
        .contains("1 (format 2), 1 (format 3)");
  }

  @Test
  void theRiskOfAnyNodeDegradesTheRing() {
    RingHealth health = healthWith(node("c", State.UP, List.of(ARC), "a blob has one copy"));

    assertThat(health.state()).isEqualTo(RingHealth.State.DEGRADED);
    assertThat(health.risks()).containsExactly("c: a blob has one copy");
  }

  @Test
  void actionsLeaveTheVerdictAndPastEventsAreTheLastWarnings() {
    String pause = RingHealth.RECENT + "a pause";
    List<NodeInfo> nodes =
        List.of(
            node(
                "a",
                State.UP,
                List.of(ARC),
                new Health(true, true, List.of(), List.of(), List.of(), List.of(pause))),
            node("b", State.UP, List.of(ARC)),
            node(
                "c",
                State.UP,
                List.of(ARC),
                new Health(
                    true,
                    true,
                    List.of(),
                    List.of(),
                    List.of("dead tasks"),
                    List.of("d is dead"))));

    RingHealth health =
        new MemberList(nodes.stream().map(NodeInfo::member).toList(), nodes, false).health();

    assertThat(health.isOk()).isTrue();
    assertThat(health.actions()).containsExactly("c: dead tasks");
    assertThat(health.warnings()).containsExactly("c: d is dead", "a: " + pause);
  }

  @Test
  void differentVersionsAreAWarningUntilAllNodesHaveOne() {
    Health well = new Health(true, true, List.of(), List.of(), List.of(), List.of());

    assertThat(healthWith(node("c", "2", State.UP, List.of(ARC), well)).warnings())
        .containsExactly("the nodes run different versions: 1, 2 [mixed-versions]");
    assertThat(healthWith(node("c", "1", State.UP, List.of(ARC), well)).warnings()).isEmpty();
  }

  @Test
  void aVoterWithoutItsReplicaIsARisk() {
    assertThat(healthWith(node("c", State.UP, List.of())).risks())
        .containsExactly("c lacks replicas that it is expected to have [replicas-catching-up]");
  }

  @Test
  void listingResourcesFailsWhileRangeLacksMajority() {
    NodeInfo survivor = node("a", State.UP, List.of(ARC));
    MemberList ring = new MemberList(List.of(survivor.member()), List.of(survivor), false);

    assertThatThrownBy(() -> ring.resources("queues"))
        .hasMessageContaining("cannot list all queues");
  }

  @Test
  void aLeavingMemberIsARisk() {
    assertThat(healthWith(node("c", State.LEAVING, List.of(ARC))).risks())
        .containsExactly("c at c:1 is leaving [node-in-transition]");
  }
}
