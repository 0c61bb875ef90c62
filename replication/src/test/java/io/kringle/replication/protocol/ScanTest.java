package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Write;
import io.kringle.replication.messages.RecordMessage;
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

/** The scans in id order that nodes from before 0.5.0 request. */
class ScanTest {
  private final Cluster cluster = new Cluster(1);

  private static List<String> inOrderOfIds(List<String> keys) {
    return keys.stream().sorted(Comparator.comparing(Id::ofKey)).toList();
  }

  private List<String> fill(int nodes, int count) {
    cluster.grow(nodes);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    cluster.run(Duration.ofSeconds(6));
    List<String> keys = IntStream.range(0, count).mapToObj(i -> "key " + i).toList();
    keys.forEach(key -> assertThat(cluster.node(0).put(key, "of " + key).isOk()).isTrue());
    return keys;
  }

  private List<String> walk(String prefix, int limit) {
    List<String> met = new ArrayList<>();
    Optional<Id> at = Optional.of(Id.ZERO);
    String key = "";
    while (at.isPresent()) {
      RecordMessage.ScanReply page =
          (RecordMessage.ScanReply)
              cluster
                  .node(0)
                  .askLeader(
                      at.get(),
                      new RecordMessage.ScanRequest(
                          at.get(), key, prefix, limit, Optional.empty()));
      assertThat(page.records()).hasSizeLessThanOrEqualTo(limit);
      for (KeyScan.Listed each : page.records()) {
        met.add(each.key());
        assertThat(each.value()).isEqualTo(Bytes.utf8("of " + each.key()));
      }
      at = page.next();
      key = page.nextKey();
    }
    return met;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void eachKeyIsListedOnceInTheOrderOfIdsEvenBetweenLedgers(int nodes) {
    List<String> keys = fill(nodes, 60);
    Cluster.Node at = cluster.node(0);
    for (int i = 0; i < 18; i++) {
      Id ledger = Id.ofKey("ledger " + i % 6);
      Bytes item = Bytes.of(new byte[60_000]);
      assertThat(
              at.<Ledgers.Appended>call(
                      done -> at.replication.ledgers().append(ledger, item, Cluster.TIMEOUT, done))
                  .isOk())
          .isTrue();
    }
    for (int limit : List.of(1, 7, 1_000)) {
      assertThat(walk("", limit)).isEqualTo(inOrderOfIds(keys));
    }
  }

  @Test
  void onlyKeysWithThePrefixAndAValueAreListed() {
    List<String> keys = fill(3, 30);
    cluster.node(1).delete("key 2");
    Optional<Duration> brief = Optional.of(Duration.ofMillis(100));
    cluster
        .node(1)
        .write(
            new Write("key 20", WriteCondition.NONE, Optional.of(Bytes.EMPTY), brief),
            Cluster.TIMEOUT);
    cluster.run(Duration.ofSeconds(1));
    assertThat(walk("key 2", 4)).isEqualTo(inOrderOfIds(keys.subList(21, 30)));
  }
}
