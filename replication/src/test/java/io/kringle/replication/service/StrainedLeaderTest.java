package io.kringle.replication.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.CollectionKind;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Operator;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node whose leadership changes under load visits the shards of a service. */
final class StrainedLeaderTest {
  private static final CollectionKind KIND = new CollectionKind(200);

  private final Operator ring = Operator.ofRing(1);
  private int visits;

  @ParameterizedTest
  @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
  void onlyAColdNodeDefersTheVisitAndOnlyIfTheServiceAllowsIt(
      boolean isCompiling, boolean mayDefer, boolean isDeferred) {
    Cluster.Node node = ring.node();
    node.isCompiling = isCompiling;
    node.kill();
    node.restart();
    ServiceBuilder<ServiceState> service =
        ReplicatedService.<ServiceState>of(KIND, context -> new ServiceState() {})
            .sharded(new Shards(KIND, 16), "the shards", (items, term) -> ++visits < 0);
    ReplicatedService<ServiceState> started =
        (mayDefer ? service.mayDeferLoading() : service).start(node.serviceHost());
    ring.settle();
    for (int i = 0; i < 500; i++) {
      assertThat(node.put("key", "value").isOk()).isTrue();
    }
    visits = 0;

    ring.cluster().grow(2);
    ring.cluster().run(Duration.ofSeconds(4));
    assertThat(visits == 0).isEqualTo(isDeferred);
    assertThat(started.wasDeferringWithin(Duration.ZERO)).isEqualTo(isDeferred);

    ring.cluster().run(Duration.ofSeconds(6));
    assertThat(visits).isPositive();
    assertThat(started.wasDeferringWithin(Duration.ofMinutes(1))).isEqualTo(isDeferred);
  }
}
