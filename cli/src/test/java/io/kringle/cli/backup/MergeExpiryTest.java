package io.kringle.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Merges backups whose records have expired or were deleted into a ring in use. */
final class MergeExpiryTest {
  private static final Duration TTL = Duration.ofSeconds(40);
  private static final Duration HOUR = Duration.ofHours(1);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start();
  private final KringleStore store = ring.node(0).store();
  private final SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private void write(int count, Optional<Duration> ttl) {
    for (int from = 0; from < count; from += 500) {
      IntStream.range(from, from + 500)
          .mapToObj(
              i -> store.put("k/" + i, new byte[1], WriteCondition.NONE, ttl, Optional.empty()))
          .toList()
          .forEach(KringleFuture::await);
    }
  }

  /** A leader tracks fewer deadlines than this, so some expired values are still stored. */
  @Test
  @Tag("long")
  void backupOmitsExpiredRecords() throws IOException {
    write(70_000, Optional.of(TTL));
    ring.run(TTL.plusSeconds(5));
    byte[] file = endpoint.backup();
    IntStream.range(65_000, 70_000)
        .mapToObj(i -> store.put("k/" + i, "live"))
        .toList()
        .forEach(KringleFuture::await);

    long merged = endpoint.merge(file, "k/");
    ring.run(Duration.ofSeconds(5));

    assertThat(store.count("k/").await()).isEqualTo(5_000);
    assertThat(merged).isZero();
    assertThat(SimulatedEndpoint.verify(file).contents().counts().records()).isZero();
    assertThat(file.length).isLessThan(100_000);
  }

  @Test
  void mergeSkipsRecordsThatExpiredSinceBackup() throws IOException {
    store.put("rewritten", "old", TTL).await();
    store.put("gone", "old", TTL).await();
    store.put("lasting", "old", HOUR).await();
    byte[] file = endpoint.backup();
    store.delete("lasting").await();
    ring.run(Duration.ofMinutes(1));
    store.put("rewritten", "new").await();

    assertThat(endpoint.merge(file, "")).isEqualTo(1);

    assertThat(store.get("rewritten").await().text()).contains("new");
    assertThat(store.get("gone").await().isPresent()).isFalse();
    assertThat(store.get("lasting").await().timeToLive().orElseThrow())
        .isBetween(Duration.ofMinutes(58), Duration.ofMinutes(59));
  }

  @Test
  void mergeNeverShortensTimeToLive() throws IOException {
    store.put("permanent", "old", TTL).await();
    store.put("extended", "old", TTL).await();
    byte[] file = endpoint.backup();
    store.put("permanent", "new").await();
    store.put("extended", "new", HOUR).await();

    assertThat(endpoint.merge(file, "")).isEqualTo(2);
    ring.run(Duration.ofMinutes(1));

    assertThat(store.get("permanent").await().text()).contains("old");
    assertThat(store.get("permanent").await().timeToLive()).isEmpty();
    assertThat(store.get("extended").await().timeToLive()).isPresent();
  }

  @Test
  void mergeTakesOnlyFenceFromDeletedRecord() throws IOException {
    store.guardedBy(7).delete("fenced").await();
    byte[] file = endpoint.backup();

    try (SimulatedRing<Kringle> other = SimulatedRing.builder().nodes(1).start()) {
      long version = other.node(0).store().put("fenced", "live").await().version();
      assertThat(new SimulatedEndpoint(other).merge(file, "")).isZero();

      StoreEntry entry = other.node(0).store().get("fenced").await();
      assertThat(entry.text()).contains("live");
      assertThat(entry.version()).isEqualTo(version);
      assertThat(entry.fence()).hasValue(7);
    }
  }
}
