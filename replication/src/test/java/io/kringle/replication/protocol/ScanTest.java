package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.kringle.WriteCondition;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Scan;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A walk over all records, page by page. */
class ScanTest {
  private static final int MAX_PAGES = 10_000;

  private final List<String> met = new ArrayList<>();

  private static List<String> inOrderOfIds(List<String> keys) {
    return keys.stream().sorted(Comparator.comparing(Id::ofKey)).toList();
  }

  private static List<String> fill(Cluster cluster, int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> "key " + i).toList();
    keys.forEach(key -> assertThat(cluster.node(0).put(key, "of " + key).isOk()).isTrue());
    return keys;
  }

  /** Walks to the end; after each page {@code meanwhile} is told how many there were. */
  private void walk(Cluster cluster, String prefix, int limit, Runnable meanwhile) {
    Optional<Scan.Position> at = Optional.of(Scan.START);
    for (int pages = 0; at.isPresent(); pages++) {
      assertThat(pages).isLessThan(MAX_PAGES);
      Cluster.Node node = cluster.live().get(pages % cluster.live().size());
      Scan.Page page =
          node.scan(new Scan(at.get(), prefix, limit))
              .fold(found -> found, failure -> new Scan.Page(List.of(), Optional.empty()));
      assertThat(page.records().size()).isLessThanOrEqualTo(limit);
      for (Scan.Listed each : page.records()) {
        met.add(each.key());
        assertThat(each.value()).isEqualTo(Bytes.utf8("of " + each.key()));
      }
      at = page.next();
      meanwhile.run();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 1_000})
  void eachKeyOfAQuietStoreIsMetOnceInTheOrderOfIds(int limit) {
    Cluster cluster = new Cluster(1);
    cluster.grow(5);
    List<String> keys = fill(cluster, 60);
    walk(cluster, "", limit, () -> {});
    assertThat(met).isEqualTo(inOrderOfIds(keys));
  }

  @Test
  void anEmptyStoreEnds() {
    Cluster cluster = new Cluster(2);
    cluster.grow(3);
    walk(cluster, "", 10, () -> {});
    assertThat(met).isEmpty();
  }

  @Test
  void aRingOfOneIsWalkedOnce() {
    Cluster cluster = new Cluster(3);
    cluster.grow(1);
    List<String> keys = fill(cluster, 20);
    walk(cluster, "", 3, () -> {});
    assertThat(met).isEqualTo(inOrderOfIds(keys));
  }

  @Test
  void onlyKeysWithThePrefixAreMetAndNoneThatWereDeletedOrAreOver() {
    Cluster cluster = new Cluster(4);
    cluster.grow(3);
    fill(cluster, 30);
    cluster.node(1).delete("key 2");
    Write brief =
        new Write(
            "key 21",
            WriteCondition.NONE,
            Optional.of(Bytes.utf8("brief")),
            Optional.of(Duration.ofMillis(100)));
    cluster.node(1).write(brief, Cluster.TIMEOUT);
    cluster.run(Duration.ofSeconds(1));
    walk(cluster, "key 2", 4, () -> {});
    assertThat(met)
        .isEqualTo(
            inOrderOfIds(
                List.of(
                    "key 20", "key 22", "key 23", "key 24", "key 25", "key 26", "key 27", "key 28",
                    "key 29")));
  }

  @Test
  void whileArcsSplitAndLeadersDieEachKeyIsStillMetOnce() {
    Cluster cluster = new Cluster(5);
    cluster.grow(3);
    List<String> keys = fill(cluster, 60);
    int[] pages = {0};
    walk(
        cluster,
        "",
        2,
        () -> {
          pages[0]++;
          if (pages[0] == 5 || pages[0] == 10) {
            cluster.add();
            cluster.run(Duration.ofSeconds(5));
          }
          if (pages[0] == 15) {
            cluster.node(1).kill();
          }
        });
    assertThat(met).isEqualTo(inOrderOfIds(keys));
  }

  private static void append(Cluster cluster, String ledger, int items, int bytes) {
    Cluster.Node at = cluster.node(0);
    for (int i = 0; i < items; i++) {
      assertThat(
              at.<Ledgers.Appended>call(
                      answer ->
                          at.replication
                              .ledgers()
                              .append(
                                  Id.ofKey(ledger),
                                  Bytes.of(new byte[bytes]),
                                  Cluster.TIMEOUT,
                                  answer))
                  .isOk())
          .isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void aPageIsFullUnlessItIsTheLastHoweverMuchIsInLedgers(int nodes) {
    Cluster cluster = new Cluster(6);
    cluster.grow(nodes);
    List<String> keys = fill(cluster, 25);
    for (int ledger = 0; ledger < 6; ledger++) {
      append(cluster, "ledger " + ledger, 12, 60_000);
    }
    Optional<Scan.Position> at = Optional.of(Scan.START);
    for (int size : List.of(10, 10, 5)) {
      Scan.Page page =
          cluster
              .node(0)
              .scan(new Scan(at.orElseThrow(), "", 10))
              .fold(found -> found, failure -> new Scan.Page(List.of(), Optional.empty()));
      assertThat(page.records()).hasSize(size);
      page.records().forEach(each -> met.add(each.key()));
      at = page.next();
    }
    assertThat(at).isEmpty();
    assertThat(met).isEqualTo(inOrderOfIds(keys));
  }

  @Test
  void aPageIsFullWithFourMebibytesAsWell() {
    Cluster cluster = new Cluster(7);
    cluster.grow(1);
    for (int i = 0; i < 8; i++) {
      Write large =
          new Write(
              "large " + i,
              WriteCondition.NONE,
              Optional.of(Bytes.of(new byte[800_000])),
              Optional.empty());
      Cluster.Node at = cluster.node(0);
      assertThat(
              at.<WriteOutcome>call(
                      answer -> at.replication.records().write(large, Cluster.TIMEOUT, answer))
                  .isOk())
          .isTrue();
    }
    Scan.Page page =
        cluster
            .node(0)
            .scan(new Scan(Scan.START, "", 100))
            .fold(found -> found, failure -> new Scan.Page(List.of(), Optional.empty()));
    assertThat(page.records()).hasSize(6);
    assertThat(page.next()).isPresent();
  }

  @Test
  void aPageHasALimit() {
    assertThatThrownBy(() -> new Scan(Scan.START, "", 0))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new Scan(Scan.START, "", Scan.MAX_LIMIT + 1))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aCursorNamesTheLastListedKeyAndNoneOutsideThePrefix() {
    Cluster cluster = new Cluster(6);
    cluster.grow(3);
    fill(cluster, 40);
    Optional<Scan.Position> at = Optional.of(Scan.START);
    while (at.isPresent()) {
      Scan.Page page = page(cluster, new Scan(at.get(), "key 1", 1));
      page.records().forEach(each -> met.add(each.key()));
      at = page.next();
      String last = met.get(met.size() - 1);
      assertThat(at).isIn(Optional.empty(), Optional.of(new Scan.Position(Id.ofKey(last), last)));
    }
    assertThat(met).hasSize(11);
  }

  private static Scan.Page page(Cluster cluster, Scan scan) {
    return cluster.node(0).scan(scan).fold(found -> found, failure -> fail(failure.message()));
  }
}
