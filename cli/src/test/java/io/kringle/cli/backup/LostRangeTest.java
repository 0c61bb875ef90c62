package io.kringle.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.GapRecovery;
import io.kringle.GroupOptions;
import io.kringle.IdRange;
import io.kringle.KeyPage;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.Lease;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.RecoveryConsent;
import io.kringle.ScanOptions;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loses all replicas of some arcs, saves the rest, and declares the gap empty. */
@Tag("long")
final class LostRangeTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final List<String> KEYS =
      IntStream.range(100, 400).mapToObj(i -> "k/" + i).toList();

  private SimulatedRing<Kringle> ring;

  /** The nodes in the order of their ids. Node 0, which the commands use, is never lost. */
  private List<Integer> clockwise;

  private List<Integer> lost = List.of();

  private void start(long seed) {
    ring = SimulatedRing.builder().nodes(8).seed(seed).set("leases.recovery-delay", "30s").start();
    ring.run(MINUTE);
    clockwise =
        IntStream.range(0, 8).boxed().sorted(Comparator.comparing(i -> ring.node(i).id())).toList();
    KEYS.stream().map(key -> store().put(key, "old")).toList().forEach(KringleFuture::await);
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private Kringle node() {
    return ring.node(0);
  }

  private KringleStore store() {
    return node().store();
  }

  private MemberList members() {
    return node().members().list().await();
  }

  /** Crashes neighbours that start two places after node 0. */
  private void lose(int count) {
    int first = clockwise.indexOf(0) + 2;
    lost = IntStream.range(first, first + count).mapToObj(i -> clockwise.get(i % 8)).toList();
    lost.forEach(ring::crash);
    ring.run(MINUTE);
  }

  private List<String> keysIn(List<IdRange> ranges) {
    return KEYS.stream()
        .filter(key -> ranges.stream().anyMatch(range -> range.contains(node().ring().idOf(key))))
        .toList();
  }

  private void declare(IdRange gap) {
    assertThat(node().recoverGap(gap, RecoveryConsent.LOSE_RECORDS).await().obstacles()).isEmpty();
  }

  private void recoverMinorities() {
    for (int i : clockwise.stream().filter(ring::isUp).toList()) {
      for (NodeInfo.Replica arc : ring.node(i).describe().await().arcs()) {
        if (arc.health().equals("unavailable")) {
          ring.node(i).recover(arc.number(), RecoveryConsent.LOSE_WRITES).await();
        }
      }
    }
  }

  private void awaitOk() {
    for (int i = 0; i < 30 && !members().health().isOk(); i++) {
      ring.run(Duration.ofSeconds(10));
    }
    assertThat(members().health().isOk()).as("%s", members().health()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void partialScanAndBackupReturnAvailableKeysAndReportLostRange(int crashes) throws IOException {
    start(crashes);
    lose(crashes);
    List<IdRange> missing = members().unavailableRanges();
    List<String> healthy = new ArrayList<>(KEYS);
    assertThat(healthy.removeAll(keysIn(missing))).isTrue();
    assertThat(members().gaps()).hasSize(crashes / 4);
    assertThatThrownBy(() -> store().scan(ScanOptions.prefix("k/")).await())
        .hasMessageContaining("no leader");

    List<String> scanned = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      KeyPage page =
          store()
              .scanKeys(ScanOptions.prefix("k/").allowingPartial().withLimit(40).withAfter(cursor))
              .await();
      assertThat(page.missing()).isEqualTo(missing);
      scanned.addAll(page.keys());
      cursor = page.next();
    } while (cursor.isPresent());
    assertThat(scanned).isEqualTo(healthy);

    SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
    endpoint.reader = (service, next) -> service.readAvailable(next, false);
    Duration before = ring.now();
    byte[] file = endpoint.backup();
    assertThat(ring.now().minus(before)).isLessThan(Duration.ofSeconds(5));
    assertThat(SimulatedEndpoint.verify(file).contents().missing())
        .containsExactlyInAnyOrderElementsOf(missing);
    try (SimulatedRing<Kringle> restored = SimulatedRing.builder().nodes(1).start()) {
      new SimulatedEndpoint(restored).restore(file);
      assertThat(restored.node(0).store().count("k/").await()).isEqualTo(healthy.size());
    }
  }

  /** Node 0 lies elsewhere with each seed. The gap of seed 3 wraps around zero. */
  static LongStream gapSeeds() {
    return LongStream.rangeClosed(TestSize.of(2, 1), TestSize.of(3, 6));
  }

  @ParameterizedTest
  @MethodSource("gapSeeds")
  void aGapIsDeclaredEmptyOnceAndABackupFillsItAgain(long seed) throws IOException {
    start(seed);
    byte[] file = new SimulatedEndpoint(ring).backup();
    new SimulatedEndpoint(ring).merge(file, "");
    long version = store().put(KEYS.get(0), "old").await().version();
    lose(5);
    IdRange gap = members().gaps().get(0);

    String key = keysIn(List.of(gap)).get(0);
    assertThat(members().health().problems()).anyMatch(line -> line.contains(gap.brief()));
    assertThat(node().recoverGap(gap, RecoveryConsent.DRY_RUN).await().obstacles()).isEmpty();
    IdRange wider = new IdRange(gap.from(), node().id());
    assertThat(node().recoverGap(wider, RecoveryConsent.LOSE_RECORDS).await().obstacles())
        .anyMatch(line -> line.contains("has a replica"));
    assertThat(members().gaps()).containsExactly(gap);

    List<KringleFuture<GapRecovery>> operators =
        clockwise.stream()
            .filter(ring::isUp)
            .map(i -> ring.node(i).recoverGap(gap, RecoveryConsent.LOSE_RECORDS))
            .toList();
    assertThat(operators).filteredOn(each -> each.await().recovered()).hasSize(1);

    assertThat(store().get(key).await().isPresent()).isFalse();
    assertThat(store().put(key, "new").await().version()).isGreaterThan(version + 1_000);
    recoverMinorities();
    awaitOk();
    String healthy = keysIn(List.of(new IdRange(gap.to(), gap.from()))).get(0);
    store().put(healthy, "new").await();
    assertThat(
            new SimulatedEndpoint(ring)
                .merge(file, new Arc(Id.ofHex(gap.from()), Id.ofHex(gap.to()))))
        .isEqualTo(keysIn(List.of(gap)).size());
    assertThat(store().get(healthy).await().text()).contains("new");
    assertThat(store().count("k/").await()).isEqualTo(KEYS.size());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void replicasThatReturnServeNothingButKeepTheirData(int returning) throws IOException {
    start(returning);
    lose(5);
    IdRange gap = members().gaps().get(0);
    List<String> keys = keysIn(List.of(gap));
    declare(gap);
    recoverMinorities();
    awaitOk();
    keys.forEach(key -> store().put(key, "new").await());

    List<Integer> back = lost.subList(0, returning);
    back.forEach(ring::restart);
    back.forEach(i -> ring.joined(i).await());
    for (int i : back) {
      keys.forEach(key -> assertThat(ring.node(i).store().get(key).await().text()).contains("new"));
    }
    awaitOk();
    int keeper = back.get(0);
    ring.crash(keeper);
    ring.restart(keeper);
    awaitOk();
    keys.forEach(key -> assertThat(store().get(key).await().text()).contains("new"));

    String warning =
        ring.node(keeper).health().await().actions().stream()
            .filter(line -> line.contains("set aside"))
            .findFirst()
            .orElseThrow();
    String number = warning.replaceAll(".*discard (\\w+)'.* \\[data-set-aside]", "$1");
    BackupService service = ring.node(keeper).feature(BackupService.class);
    SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
    endpoint.reader = (ignored, cursor) -> service.readSetAside(number, cursor);
    byte[] file = endpoint.backup();
    List<String> saved = new ArrayList<>(KEYS);
    saved.removeAll(keysIn(SimulatedEndpoint.verify(file).contents().missing()));
    assertThat(endpoint.merge(file, "")).isPositive().isEqualTo(saved.size());
    saved.forEach(key -> assertThat(store().get(key).await().text()).contains("old"));

    assertThatThrownBy(() -> ring.node(keeper).leave(true, MINUTE).await())
        .hasMessageContaining("has set data aside");

    service.discardSetAside(number).await();
    assertThat(ring.node(keeper).health().await().actions()).doesNotContain(warning);
  }

  @Test
  void everyFeatureWorksInTheRangeAndLeasesWaitForTheRecoveryDelay() {
    start(2);
    List<String> names = KEYS.subList(0, 12).stream().map(key -> key.replace('/', '-')).toList();
    List<String> received = new ArrayList<>();
    List<String> watched = new ArrayList<>();
    long token = 0;
    store().watchPrefix("w/", change -> watched.add(change.toString())).await();
    for (String name : names) {
      token =
          Math.max(
              token,
              node()
                  .leases()
                  .acquireDetached(name, "old", Duration.ofSeconds(30), Duration.ZERO)
                  .await()
                  .token());
      node().topics().subscribe(name, message -> received.add("subscriber " + name)).await();
      node()
          .topics()
          .join(name, "g", message -> received.add("group " + name), GroupOptions.DEFAULT)
          .await();
      node().tasks().queue(name, String.class).work(task -> received.add("worker " + name));
      for (int i = 0; i < 3; i++) {
        node().topics().publish(name, "old").await();
        node().tasks().queue(name, String.class).enqueue("old").await();
      }
    }
    ring.run(Duration.ofSeconds(10));
    lose(5);
    recoverMinorities();
    ring.run(MINUTE);
    declare(members().gaps().get(0));

    List<KringleFuture<Lease>> leases =
        names.stream().map(name -> node().leases().acquire(name, MINUTE, MINUTE)).toList();
    ring.run(Duration.ofSeconds(25));
    List<KringleFuture<Lease>> delayed =
        leases.stream().filter(each -> !each.toCompletableFuture().isDone()).toList();
    assertThat(delayed).isNotEmpty();
    for (KringleFuture<Lease> lease : delayed) {
      assertThat(lease.await().token()).isGreaterThan(token + (15L << 42));
    }
    awaitOk();
    received.clear();
    watched.clear();
    for (String name : names) {
      node().topics().publish(name, "new").await();
      node().tasks().queue(name, String.class).enqueue("new").await();
      store().put("w/" + name, "new").await();
    }
    ring.run(MINUTE);
    for (String name : names) {
      assertThat(received).contains("subscriber " + name, "group " + name, "worker " + name);
      assertThat(watched).anyMatch(change -> change.contains("w/" + name));
    }
  }

  @Test
  void rangeLostTwiceReusesNoVersion() {
    start(1);
    String id = ring.node(clockwise.get((clockwise.indexOf(0) + 4) % 8)).id();
    String key =
        keysIn(List.of(new IdRange(id, node().id()))).stream()
            .min(Comparator.comparing(each -> Id.ofKey(each).minus(Id.ofHex(id))))
            .orElseThrow();
    long version = 0;
    for (int round = 0; round < 2; round++) {
      List<String> holders =
          node().locate(key).await().replica().members().stream().map(NodeInfo.Member::id).toList();
      List<Integer> nodes =
          clockwise.stream().filter(i -> holders.contains(ring.node(i).id())).toList();
      nodes.forEach(ring::crashAndLoseDisk);
      ring.run(MINUTE);
      nodes.forEach(ring::restart);
      ring.run(MINUTE);
      recoverMinorities();
      declare(members().gaps().get(0));
      long next = store().put(key, "v").await().version();
      assertThat(next).isGreaterThan(version);
      version = next;
      awaitOk();
    }
  }
}
