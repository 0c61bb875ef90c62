package io.kringle.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KeyLocation;
import io.kringle.NodeInfo;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.FakeGateway;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LocateRouteTest {
  private final FakeGateway gateway = new FakeGateway();

  private long recordsSeenWith(List<String> keys, Role... roles) {
    gateway.callAs(new Grant("id", "name", Set.of(roles), keys, Grant.ALL, Optional.empty()));
    return gateway.send("GET /v1/locate/a", "").json().path("records").asLong(-1);
  }

  @Test
  void onlyAMonitorOfTheWholeRingSeesTheNumberOfRecords() {
    NodeInfo.Replica arc =
        new NodeInfo.Replica(
            "1",
            "a",
            "b",
            1,
            1,
            Optional.empty(),
            List.of(),
            List.of(),
            7,
            9,
            List.of(),
            "ok",
            List.of());
    gateway.node.returns("locate", new KeyLocation("a", "a", arc, OptionalInt.empty()));

    assertThat(recordsSeenWith(Grant.ALL, Role.READ, Role.MONITOR)).isEqualTo(7);
    assertThat(recordsSeenWith(Grant.ALL, Role.READ)).isZero();
    assertThat(recordsSeenWith(List.of("a"), Role.READ, Role.MONITOR)).isZero();
  }
}
