package io.kringle.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CacheOptions;
import io.kringle.CacheStatus;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.caches.messages.CacheItem.Usage;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Codec;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backs up and restores simulated rings that have caches. */
@Tag("long")
final class CacheBackupTest {
  private static final String VALUE = "x".repeat(20_000);
  private static final int KEYS = 100;
  private static final RestorePlan PLAN = new RestorePlan(1, 0, 1);

  private final Codec codec = new KryoCodec(Schemas.all());
  private final SimulatedRing<Kringle> original = SimulatedRing.builder().nodes(2).seed(1).start();
  private final SimulatedRing<Kringle> restored = SimulatedRing.builder().nodes(3).seed(2).start();

  @AfterEach
  void checkInvariants() {
    original.close();
    restored.close();
  }

  private static KringleCache<String> cache(SimulatedRing<Kringle> ring) {
    CacheOptions options = CacheOptions.DEFAULT.withTtl(Duration.ofMinutes(1));
    return ring.node(1).caches().cache("prices", String.class, options);
  }

  private static void fill(SimulatedRing<Kringle> ring, int firstKey) {
    KringleCache<String> cache = cache(ring);
    IntStream.range(0, KEYS).forEach(i -> cache.put("key-" + (firstKey + i), VALUE).await());
  }

  private static CacheStatus status(SimulatedRing<Kringle> ring) {
    return ring.node(0).caches().list("prices").await().get(0);
  }

  private byte[] backupWithCaches() throws IOException {
    SimulatedEndpoint endpoint = new SimulatedEndpoint(original);
    endpoint.reader = (service, cursor) -> service.read(cursor, true);
    return endpoint.backup();
  }

  @Test
  void aBackupLeavesOutCachesAndNothingElse() throws IOException {
    fill(original, 0);
    IntStream.range(0, KEYS).forEach(i -> original.node(0).store().put("k" + i, "v").await());
    original.node(0).tasks().queue("mails", String.class).enqueue("welcome").await();

    byte[] file = new SimulatedEndpoint(original).backup();
    new SimulatedEndpoint(restored).restore(file);

    assertThat(file.length).isLessThan(VALUE.length());
    assertThat(restored.node(0).store().count("k").await()).isEqualTo(KEYS);
    assertThat(restored.node(0).tasks().queue("mails", String.class).status().await().waiting())
        .isOne();
    assertThat(restored.node(0).caches().list("").await()).isEmpty();
  }

  @Test
  void restoredCachesReplaceThoseOfTheRingWithTheirTotalsAndTimesToLive() throws IOException {
    original.run(Duration.ofMinutes(2));
    fill(original, 0);
    fill(restored, KEYS / 2);
    SimulatedEndpoint endpoint = new SimulatedEndpoint(restored);
    AtomicBoolean isFirstPage = new AtomicBoolean(true);
    endpoint.afterWrite =
        () -> {
          if (isFirstPage.getAndSet(false)) {
            assertThatThrownBy(cache(restored).get("key-60")::await)
                .hasMessageContaining("being restored");
          }
        };

    endpoint.restore(backupWithCaches());

    assertThat(status(restored).entries()).isEqualTo(KEYS);
    assertThat(status(restored).bytes()).isEqualTo(status(original).bytes());
    assertThat(cache(restored).get("key-0").await()).contains(VALUE);
    assertThat(cache(restored).get("key-" + KEYS).await()).isEmpty();
    restored.run(Duration.ofMinutes(1));
    assertThat(cache(restored).get("key-0").await()).isEmpty();
    assertThat(cache(restored).clear().await()).isEqualTo(KEYS);
    assertThat(status(restored).bytes()).isZero();
  }

  @Test
  void aRestoreSucceedsWhileAnApplicationKeepsFillingACache() throws IOException {
    original.node(0).store().put("price", "restored").await();
    byte[] file = new SimulatedEndpoint(original).backup();
    fill(restored, 0);
    KringleCache<String> cache = cache(restored);
    AtomicBoolean isRunning = new AtomicBoolean(true);
    IntStream.range(0, 24).forEach(i -> keepWriting(cache, "busy-" + i, isRunning));
    restored.run(Duration.ofMillis(50));

    assertThat(new SimulatedEndpoint(restored).restore(file)).isTrue();
    isRunning.set(false);

    assertThat(List.of("key-0", "key-99")).allMatch(key -> cache.get(key).await().isEmpty());
    assertThat(restored.node(0).store().get("price").await().text()).contains("restored");
  }

  private static void keepWriting(KringleCache<String> cache, String key, AtomicBoolean isRunning) {
    if (isRunning.get()) {
      cache.put(key, "v").whenComplete((done, failure) -> keepWriting(cache, key, isRunning));
    }
  }

  @Test
  void aRefusedRestoreLeavesTheCachesAlone() throws IOException {
    byte[] file = new SimulatedEndpoint(original).backup();
    fill(restored, 0);
    restored.node(0).store().put("key", "value").await();

    assertThatThrownBy(() -> new SimulatedEndpoint(restored).restore(file))
        .hasMessageContaining("it has the key");
    assertThat(status(restored).entries()).isEqualTo(KEYS);
  }

  /** Begins a restore, and writes the rows of a backup with caches. */
  private void writeRows(SimulatedEndpoint target, UnaryOperator<Row> change) {
    target.begin(PLAN);
    Optional<String> cursor = Optional.empty();
    do {
      BackupService.Page page =
          original.node(0).feature(BackupService.class).read(cursor, true).await();
      Content content = (Content) codec.decode(page.content());
      List<Row> rows = content.rows().stream().map(change).toList();
      target.write(PLAN, Optional.empty(), codec.encode(content.with(rows)));
      cursor = page.next();
    } while (cursor.isPresent());
  }

  @Test
  void aLateCopyOfTheFirstRequestLeavesRestoredEntriesAlone() {
    fill(original, 0);
    SimulatedEndpoint target = new SimulatedEndpoint(restored);
    writeRows(target, row -> row);

    target.begin(PLAN);
    target.finish(PLAN);

    assertThat(cache(restored).clear().await()).isEqualTo(KEYS);
  }

  @Test
  void forgedTotalsBreakNeitherMetricsNorTheList() {
    fill(original, 0);
    Stored huge =
        new Stored.CollectionItem(0, Bytes.of(codec.encode(new Usage(1L << 50, 1L << 50, 0))));
    SimulatedEndpoint target = new SimulatedEndpoint(restored);
    writeRows(target, row -> row.key().endsWith("u/prices") ? new Row(row.key(), huge) : row);
    target.finish(PLAN);

    assertThat(status(restored).entries()).isPositive();
    assertThat(IntStream.range(0, restored.size()))
        .allMatch(node -> restored.node(node).metrics().await().contains("kringle_caches_"));
  }
}
