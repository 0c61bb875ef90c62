package io.kringle.leases.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Id;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ColdRenewalTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void aRenewalAtTheStartOfATermLoadsAllItsShardsFirst() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).seed(1).start()) {
      for (int i = 0; i < 100; i++) {
        ring.get(ring.node(0).leases().acquire("lease-" + i, LIMIT, LIMIT), LIMIT);
      }
      SimulatedMisses.restartCold(ring);
      ServiceHost host = SimulatedMisses.services(ring, 0);
      Id first = LeaseShards.ALL.collection(0);
      ring.await(() -> host.collections().term(first).isPresent(), LIMIT);
      long readsAtStart = SimulatedMisses.blockingReads(ring);
      LeaseMessage.Renew renew =
          new LeaseMessage.Renew(
              Optional.empty(),
              IntStream.range(0, LeaseShards.ALL.count())
                  .mapToObj(shard -> new LeaseMessage.ShardTokens(shard, List.of(1L), List.of()))
                  .toList(),
              0);
      ServiceClient client = host.client(LeaseShards.KIND).orElseThrow();
      List<Result<LeaseMessage.Renewed>> results = new ArrayList<>();

      SimulatedMisses.inStep(ring, 0, services -> client.call(first, renew, results::add));
      ring.await(() -> !results.isEmpty(), LIMIT);

      assertThat(results).allMatch(Result::isOk);
      assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
    }
  }
}
