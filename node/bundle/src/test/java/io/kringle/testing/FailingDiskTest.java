package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Finding;
import io.kringle.GroupOptions;
import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.RingHealth;
import io.kringle.StoreChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client writes to a ring of three while disks are full, slow or stalled. */
@Tag("long")
class FailingDiskTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration QUICK = Duration.ofMillis(1);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(3).inlineHandlers().start();
  private final Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
  private final List<String> acknowledged = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private int calls;

  @BeforeEach
  void settle() {
    ring.run(Duration.ofSeconds(15));
  }

  @AfterEach
  void close() {
    ring.close();
  }

  /** Keeps a number of puts in flight. */
  private void write(int concurrency, int seconds) {
    for (int tick = 0; tick < 4 * seconds; tick++) {
      while (calls - acknowledged.size() - failures.size() < concurrency) {
        String key = "key" + calls++;
        var _ =
            client
                .store()
                .put(key, key)
                .whenComplete((version, thrown) -> {
                  if (thrown == null) {
                    acknowledged.add(key);
                  } else {
                    failures.add(thrown);
                  }
                });
      }
      ring.run(TICK);
    }
  }

  private Health health(int node) {
    return ring.get(ring.node(node).health(), LIMIT);
  }

  private RingHealth status() {
    return ring.get(ring.node(2).members().list(), LIMIT).health();
  }

  private long arcsLedBy(int node) {
    String id = ring.node(node).id();
    return ring.get(ring.node(node).describe(), LIMIT).arcs().stream()
        .filter(arc -> arc.leader().filter(id::equals).isPresent())
        .count();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void nodesServeAgainAfterTheirDisksWereFullForAMoment(int nodes) {
    write(8, 2);
    IntStream.range(0, nodes).forEach(node -> ring.fullDisk(node, true));
    write(8, 3);
    IntStream.range(0, nodes).forEach(node -> ring.fullDisk(node, false));
    write(8, 25);

    assertThat(status().isOk()).isTrue();
    IntStream.range(0, 3).forEach(node -> assertThat(arcsLedBy(node)).isPositive());
    assertThat(ring.get(client.store().getAll(acknowledged), LIMIT))
        .hasSameSizeAs(acknowledged)
        .allSatisfy(read -> assertThat(read.get().text()).contains(read.key()));
  }

  @Test
  void aNodeWhoseStorageHasFailedNamesTheErrorAndIsNotLive() {
    ring.fullDisk(0, true);
    write(8, 20);

    assertThat(health(0).isLive()).isFalse();
    assertThat(status().problems())
        .anyMatch(line -> line.contains("no space left on disk") && line.contains("storage-failed"))
        .noneMatch(line -> line.contains("nearly full"));
    assertThat(arcsLedBy(0)).isZero();

    ring.fullDisk(0, false);
    ring.run(Duration.ofSeconds(15));
    assertThat(health(0).isReady()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 900, 3_000, 20_000})
  void aNodeWithASlowDiskLeadsNothingUntilItIsFastAndNoCallFails(int millis) {
    write(128, 1);
    ring.slowDisk(0, Duration.ofMillis(millis));
    write(128, 7);
    assertThat(failures).isEmpty();

    for (int second = 0; second < 30; second++) {
      assertThat(arcsLedBy(0)).isZero();
      ring.run(Duration.ofSeconds(1));
    }
    String name = ring.node(0).members().self().name();
    assertThat(status().warnings())
        .filteredOn(line -> line.endsWith(Finding.DISK_SLOW.tag("")))
        .singleElement()
        .matches(line -> line.startsWith(name));

    ring.slowDisk(0, QUICK);
    ring.run(Duration.ofSeconds(20).plusMillis(millis));
    assertThat(arcsLedBy(0)).isPositive();
    assertThat(status().warnings()).isEmpty();
    assertThat(failures).isEmpty();
  }

  @Test
  void aNodeWhoseWritesDoNotReturnIsNamedAndIsNotLiveUntilTheyDo() {
    ring.slowDisk(0, Duration.ofSeconds(40));
    write(8, 25);

    assertThat(health(0).isLive()).isFalse();
    String name = ring.node(0).members().self().name();
    assertThat(status().problems())
        .anyMatch(line -> line.startsWith(name) && line.contains(Finding.DISK_STALLED.code()));

    ring.slowDisk(0, QUICK);
    write(8, 60);
    assertThat(health(0).isReady()).isTrue();
    assertThat(status().isOk()).isTrue();
    assertThat(failures).isEmpty();
  }

  @Test
  void aSlowReplicaCatchesUpAndServesWhenAFastOneFails() {
    ring.slowDisk(0, Duration.ofMillis(200));
    write(8, 10);
    ring.crash(1);
    write(4, 10);

    int before = acknowledged.size();
    write(4, 5);
    assertThat(acknowledged.size() - before).isGreaterThan(15);
  }

  @Test
  void theOwnersKeepTheLeadershipIfAllDisksAreSlow() {
    IntStream.range(0, 3).forEach(node -> ring.slowDisk(node, Duration.ofMillis(200)));
    write(4, 20);

    IntStream.range(0, 3).forEach(node -> assertThat(arcsLedBy(node)).isEqualTo(1));
    assertThat(failures).isEmpty();
  }

  @Test
  void whatIsOpenedWhileTheNodeRestartsIsNotOpenedAgain() {
    Kringle node = ring.node(1);
    ring.fullDisk(1, true);
    write(4, 2);
    ring.fullDisk(1, false);
    ring.await(() -> ring.log(1).toString().contains("storage-reopening"), LIMIT);
    List<List<String>> heard = new ArrayList<>();
    List<KringleFuture<?>> opened = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      List<String> changes = new ArrayList<>();
      List<String> messages = new ArrayList<>();
      opened.add(
          node.store()
              .watch(
                  "news",
                  change -> {
                    if (change instanceof StoreChange.Entry entry && entry.version() > 0) {
                      changes.add(entry.key());
                    }
                  })
              .thenRun(() -> heard.add(changes)));
      opened.add(
          node.topics()
              .subscribe("news", message -> messages.add(message.text()))
              .thenRun(() -> heard.add(messages)));
      ring.run(Duration.ofMillis(2));
    }
    ring.await(() -> opened.stream().allMatch(each -> each.toCompletableFuture().isDone()), LIMIT);
    ring.run(Duration.ofSeconds(10));

    ring.get(client.store().put("news", "news"), LIMIT);
    ring.get(client.topics().publish("news", "news"), LIMIT);
    ring.run(Duration.ofSeconds(5));

    assertThat(heard).hasSizeGreaterThan(100).containsOnly(List.of("news"));
  }

  @Test
  void whatIsClosedWhileTheNodeRestartsCompletes() {
    Kringle node = ring.node(1);
    List<Supplier<KringleFuture<?>>> closers = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      closers.add(ring.get(node.topics().subscribe("news", message -> {}), LIMIT)::cancel);
      closers.add(
          ring.get(node.topics().join("news", "all", message -> {}, GroupOptions.DEFAULT), LIMIT)
              ::leave);
      closers.add(ring.get(node.store().watch("news", change -> {}), LIMIT)::cancel);
    }
    ring.fullDisk(1, true);
    write(4, 2);
    ring.fullDisk(1, false);
    ring.await(() -> ring.log(1).toString().contains("storage-reopening"), LIMIT);

    List<CompletableFuture<?>> closed = new ArrayList<>();
    for (Supplier<KringleFuture<?>> closer : closers) {
      closed.add(closer.get().toCompletableFuture());
      ring.run(Duration.ofMillis(1));
    }
    ring.run(LIMIT);

    assertThat(closed).allMatch(CompletableFuture::isDone);
  }
}
