package io.kringle.store.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.routing.Routing;
import io.kringle.testing.SimulatedRing;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FormatCheckTest {
  private static final Routing UNUSED =
      (Routing)
          Proxy.newProxyInstance(
              Routing.class.getClassLoader(), new Class<?>[] {Routing.class}, (_, _, _) -> null);

  @Test
  void failsUntilTheLastServerIsUpgradedAndThenListsNoMore() {
    MemberList upgraded;
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).start()) {
      upgraded = ring.node(0).members().list().await();
    }
    NodeInfo old = inFormat5(upgraded.reports().getLast());
    MemberList mixed =
        new MemberList(upgraded.members(), List.of(upgraded.reports().getFirst(), old), false);
    List<MemberList> listings = new ArrayList<>(List.of(mixed, upgraded));
    FormatCheck check = new FormatCheck(UNUSED, Id.ZERO);
    check.listWith(done -> done.accept(Result.ok(listings.removeFirst())));

    List<String> outcomes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      check.require(result -> outcomes.add(result.fold(_ -> "passed", Failure::message)));
    }

    assertThat(outcomes.getFirst()).endsWith("format 6; upgrade " + old.member().name());
    assertThat(outcomes).hasSize(3).endsWith("passed", "passed");
  }

  private static NodeInfo inFormat5(NodeInfo node) {
    return new NodeInfo(
        node.member(),
        node.ringId(),
        node.active(),
        node.from(),
        node.to(),
        node.clockwise(),
        node.counterClockwise(),
        node.arcs(),
        node.resources(),
        node.vitals(),
        node.settings(),
        5);
  }
}
