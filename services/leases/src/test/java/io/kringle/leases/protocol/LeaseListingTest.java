package io.kringle.leases.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.LeaseStatus;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseMessage.Kind;
import io.kringle.leases.messages.LeaseMessage.ListNames;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.messages.LeaseMessage.NamePage;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One request lists many shards of an arc. */
final class LeaseListingTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).seed(1).start();

  @AfterEach
  void stop() {
    ring.close();
  }

  private static String nameIn(int shard) {
    return IntStream.iterate(0, n -> n + 1)
        .mapToObj(n -> "lease-" + n)
        .filter(name -> LeaseShards.ALL.of(name) == shard)
        .findFirst()
        .orElseThrow();
  }

  private void acquire(String name) {
    ring.get(ring.node(0).leases().acquire(name, LIMIT, LIMIT), LIMIT);
  }

  private NamePage page(int first, int last) {
    List<Result<NamePage>> results = new ArrayList<>();
    ListNames query = new ListNames(Kind.LEASE, "", "", 10, last);
    SimulatedMisses.inStep(
        ring,
        0,
        host ->
            host.client(LeaseShards.KIND)
                .orElseThrow()
                .call(LeaseShards.ALL.collection(first), query, results::add));
    ring.await(() -> !results.isEmpty(), LIMIT);
    return ((Result.Ok<NamePage>) results.get(0)).value();
  }

  @Test
  void aPageCoversTheRequestedShardsUpToABound() {
    IntStream.of(0, 5, 6, 70).forEach(shard -> acquire(nameIn(shard)));

    assertThat(page(0, 5).rows()).map(Listed::name).containsExactlyInAnyOrder(nameIn(0), nameIn(5));
    assertThat(page(5, 0).rows()).map(Listed::name).containsExactly(nameIn(5));
    assertThat(page(0, 255).lastShard()).isEqualTo(63);
  }

  @Test
  void aPageEndsBeforeAShardWithAnUncommittedLease() {
    acquire(nameIn(0));
    ring.slowDisk(0, Duration.ofMillis(300));
    var _ = ring.node(0).leases().acquire(nameIn(5), LIMIT, LIMIT);
    ring.run(Duration.ofMillis(10));

    NamePage page = page(0, 20);

    assertThat(page.rows()).map(Listed::name).containsExactly(nameIn(0));
    assertThat(page.lastShard()).isEqualTo(4);
  }

  @Test
  @Tag("integration")
  void aListingAtTheStartOfATermFindsEveryLeaseWithoutBlocking() {
    List<String> names = IntStream.range(100, 200).mapToObj(n -> "lease-" + n).toList();
    names.forEach(this::acquire);
    SimulatedMisses.restartCold(ring);
    ring.get(ring.joined(0), LIMIT);
    long readsAtStart = SimulatedMisses.blockingReads(ring);

    assertThat(ring.get(ring.node(0).leases().list("", "", 100), LIMIT))
        .map(LeaseStatus::name)
        .isEqualTo(names);
    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
  }
}
