package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Several nodes tell of one arc. */
class ReplicaReportsTest {
  private static NodeInfo node(String id, NodeInfo.Replica... arcs) {
    return new NodeInfo(
        new RingMember(id, id + ":1", id, List.of(), "1", RingMember.State.UP),
        Optional.empty(),
        true,
        "0",
        "0",
        List.of(),
        List.of(),
        List.of(arcs),
        Map.of(),
        new NodeInfo.Vitals(
            new Health(true, true, List.of(), List.of(), List.of(), List.of()),
            OptionalLong.empty(),
            OptionalLong.empty(),
            Optional.empty()),
        Map.of(),
        3);
  }

  private static NodeInfo.Replica arc(
      String number, String from, long term, String leader, String health, String... problems) {
    return new NodeInfo.Replica(
        number,
        from,
        "ff",
        1,
        term,
        Optional.of(leader).filter(known -> !known.isEmpty()),
        List.of(),
        List.of(),
        1,
        term,
        List.of(),
        health,
        List.of(problems));
  }

  /** An arc of three members, as one of its keepers sees it. */
  private static NodeInfo.Replica group(
      long generation, long applied, String leader, List<String> members, String health) {
    return new NodeInfo.Replica(
        "01",
        "00",
        "ff",
        generation,
        7,
        Optional.of(leader).filter(known -> !known.isEmpty()),
        members.stream().map(id -> new NodeInfo.Member(id, id + ":1")).toList(),
        List.of(),
        1,
        applied,
        List.of(),
        health,
        List.of());
  }

  private static NodeInfo.Replica met(NodeInfo... nodes) {
    return new MemberList(List.of(), List.of(nodes), false).arcs().get(0);
  }

  @Test
  void staleLearnerReportDoesNotMakeArcHealthy() {
    List<String> members = List.of("a", "b", "c");

    NodeInfo.Replica arc =
        met(
            node("b", group(4, 20, "", members, "unavailable")),
            node("x", group(4, 30, "a", members, "ok")));

    assertThat(arc.health()).isEqualTo("unavailable");
    assertThat(arc.leader()).isEmpty();
    assertThat(arc.problems()).contains("only 1 of the 3 replicas of this key range responded");
  }

  @Test
  void aLearnerAloneDoesNotMakeAnArcOk() {
    NodeInfo.Replica arc = met(node("x", group(4, 30, "a", List.of("a", "b", "c"), "ok")));

    assertThat(arc.health()).isEqualTo("unavailable");
  }

  @Test
  void reportsOfRemovedMembersDoNotMakeArcHealthy() {
    NodeInfo.Replica arc =
        met(
            node("x", group(2, 90, "x", List.of("x", "y", "z"), "ok")),
            node("y", group(2, 90, "x", List.of("x", "y", "z"), "ok")),
            node("b", group(4, 20, "", List.of("a", "b", "c"), "unavailable")));

    assertThat(arc.health()).isEqualTo("unavailable");
    assertThat(arc.members()).extracting(NodeInfo.Member::id).containsExactly("a", "b", "c");
  }

  @Test
  void arcIsDegradedIfMajorityRespondsButLeaderDoesNot() {
    List<String> members = List.of("a", "b", "c");

    NodeInfo.Replica arc =
        met(
            node("b", group(4, 20, "a", members, "ok")),
            node("c", group(4, 20, "a", members, "ok")));

    assertThat(arc.health()).isEqualTo("degraded");
    assertThat(arc.problems()).containsExactly("the leader of this key range, a, did not respond");
  }

  @Test
  void mergesReportOfNewestLeaderWithProblemsOfMembers() {
    List<NodeInfo.Replica> arcs =
        new MemberList(
                List.of(),
                List.of(
                    node("a", arc("01", "00", 3, "a", "ok")),
                    node("b", arc("01", "00", 4, "b", "ok")),
                    node("c", arc("01", "00", 4, "b", "degraded", "the disk of c is full")),
                    node("d", arc("01", "00", 5, "", "unavailable", "no leader is known at d"))),
                false)
            .arcs();
    assertThat(arcs).containsExactly(arc("01", "00", 4, "b", "degraded", "the disk of c is full"));
  }

  @Test
  void combinesProblemsOfAllMembersWithoutLeader() {
    List<NodeInfo.Replica> arcs =
        new MemberList(
                List.of(),
                List.of(
                    node("a", arc("02", "80", 3, "", "unavailable", "no majority")),
                    node("b", arc("02", "80", 4, "", "unavailable", "no majority", "b is empty"))),
                false)
            .arcs();
    assertThat(arcs)
        .containsExactly(arc("02", "80", 4, "", "unavailable", "no majority", "b is empty"));
  }

  @Test
  void arcsAreSortedByStartId() {
    List<NodeInfo.Replica> arcs =
        new MemberList(
                List.of(),
                List.of(node("a", arc("01", "80", 1, "a", "ok"), arc("02", "00", 1, "a", "ok"))),
                false)
            .arcs();
    assertThat(arcs).extracting(NodeInfo.Replica::number).containsExactly("02", "01");
  }
}
