package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchPosition;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Watches beyond those that poll for themselves. */
final class SharedWatchTest {
  private static final Duration SOON = Duration.ofSeconds(1);

  private final Cluster cluster =
      new Cluster(1, ReplicationConfig.DEFAULT.withReplaceAfter(Duration.ofHours(1)));

  private void grow(int nodes) {
    cluster.grow(nodes);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    cluster.run(Duration.ofSeconds(5));
    cluster.live().forEach(WatchObserver::takeAllPolls);
  }

  private WatchObserver watch(String prefix) {
    return new WatchObserver(cluster.node(0), WatchTarget.prefix(prefix));
  }

  private List<WatchObserver> watchCustomers(int count) {
    List<WatchObserver> all =
        IntStream.range(0, count).mapToObj(i -> watch("orders/" + i + "/")).toList();
    cluster.run(() -> all.getLast().isCurrent, Duration.ofMinutes(1));
    cluster.run(Duration.ofSeconds(5));
    assertThat(all).allMatch(each -> each.isCurrent);
    return all;
  }

  private long messagesOf(Runnable work) {
    long before = cluster.simulation.messages();
    work.run();
    return cluster.simulation.messages() - before;
  }

  private void putForEach(int customers, String value) {
    IntStream.range(0, customers).forEach(i -> cluster.node(1).put("orders/" + i + "/a", value));
    cluster.run(Duration.ofSeconds(5));
  }

  @Test
  void changesCostNoMoreMessagesWithThousandsOfPrefixes() {
    grow(3);
    List<WatchObserver> few = watchCustomers(200);
    long withFew = messagesOf(() -> putForEach(200, "one"));
    few.forEach(each -> each.watch.close());
    List<WatchObserver> many = watchCustomers(3_000);

    long withMany = messagesOf(() -> putForEach(200, "two"));

    assertThat(withMany).isLessThan(withFew * 5 / 4);
    for (int i = 0; i < many.size(); i++) {
      assertThat(many.get(i).events).hasSize(i < 200 ? 3 : 1);
      assertThat(many.get(i).value("orders/" + i + "/a")).isEqualTo(i < 200 ? "two" : "none");
    }
  }

  @Test
  void changesDuringTheFirstReadArriveOnce() {
    grow(3);
    List<WatchObserver> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(watch("orders/1/"));
      cluster.node(1).put("orders/1/" + i % 7, "v" + i);
    }
    cluster.run(SOON);

    assertThat(all)
        .allSatisfy(each -> {
          assertThat(each.last).hasSize(7).isEqualTo(all.getFirst().last);
          assertThat(each.value("orders/1/1")).isEqualTo("v99");
          assertThat(each.resets).isZero();
        });
  }

  @Test
  void slowListenerGetsTheLatestStateAndDelaysNoOther() {
    grow(3);
    WatchObserver slow = watch("orders/");
    WatchObserver quick = watch("orders/1/");
    cluster.run(SOON);
    slow.beSlow();
    IntStream.range(0, 20).forEach(i -> cluster.node(1).put("orders/1/a", "v" + i));
    cluster.run(SOON);
    assertThat(quick.value("orders/1/a")).isEqualTo("v19");

    cluster.node(0).later(Duration.ZERO, slow::beQuickAgain);
    cluster.run(SOON);

    assertThat(slow.value("orders/1/a")).isEqualTo("v19");
    assertThat(slow.events).hasSize(3);
  }

  @Test
  void listenerThatFallsBehindByItsShareOfTheHeapStartsOver() {
    grow(1);
    Cluster.Node node = cluster.node(0);
    node.put("orders/gone", "x");
    WatchObserver slow = watch("orders/");
    WatchObserver quick = watch("orders/");
    cluster.run(SOON);
    slow.beSlow();
    int count = (int) (HeapShares.WATCH_BACKLOGS.of(node.world.maxHeapBytes()) / 200_000) + 3;
    for (int i = 0; i < count; i++) {
      node.put("orders/" + i, "x".repeat(200_000));
      cluster.run(Duration.ofMillis(100));
    }
    node.delete("orders/gone");
    cluster.run(SOON);

    node.later(Duration.ZERO, slow::beQuickAgain);
    cluster.run(Duration.ofSeconds(5));

    assertThat(slow.resets).isOne();
    assertThat(slow.isCurrent).isTrue();
    assertThat(slow.last.values()).filteredOn(WatchEvent.Changed::isPresent).hasSize(count);
    assertThat(slow.value("orders/gone")).isEqualTo("none");
    assertThat(quick.resets).isZero();
    assertThat(quick.last).hasSize(count + 1);
  }

  private WatchPosition positionAfterOneChange() {
    WatchObserver first =
        new WatchObserver(cluster.node(0), WatchTarget.prefix("orders/1/").resumable());
    cluster.run(SOON);
    cluster.node(1).put("orders/1/a", "seen");
    cluster.run(SOON);
    first.watch.close();
    assertThat(first.value("orders/1/a")).isEqualTo("seen");
    return ((WatchEvent.Reached) first.events.getLast()).position();
  }

  @Test
  void resumesOnAnotherNodeWithTheMissedChanges() {
    grow(3);
    WatchPosition position = positionAfterOneChange();
    cluster.node(1).put("orders/1/b", "missed");

    WatchObserver resumed =
        new WatchObserver(cluster.node(2), WatchTarget.prefix("orders/1/").from(position));
    cluster.run(SOON);

    assertThat(resumed.last).containsOnlyKeys("orders/1/b");
    assertThat(resumed.resets).isZero();
  }

  @Test
  void resumingFromFarBehindResetsInsteadOfScanningTheArc() {
    grow(1);
    cluster.node(0).put("orders/1/a", "old");
    WatchObserver first =
        new WatchObserver(cluster.node(0), WatchTarget.prefix("orders/1/").resumable());
    cluster.run(SOON);
    WatchPosition position = ((WatchEvent.Reached) first.events.getLast()).position();
    IntStream.rangeClosed(0, RecordChanges.MAX_KEYS)
        .forEach(i -> cluster.node(0).put("k" + i, "v"));

    WatchObserver resumed =
        new WatchObserver(cluster.node(0), WatchTarget.prefix("orders/1/").from(position));
    cluster.run(SOON);

    assertThat(resumed.resets).isPositive();
    assertThat(resumed.isCurrent).isTrue();
    assertThat(resumed.value("orders/1/a")).isEqualTo("old");
  }

  @Test
  void keyWatchIgnoresLongerKeys() {
    grow(1);
    IntStream.range(0, WatchClient.MAX_POLLING)
        .forEach(i -> new WatchObserver(cluster.node(0), WatchTarget.key("other" + i)));
    WatchObserver observer = new WatchObserver(cluster.node(0), WatchTarget.key("k"));
    cluster.run(Duration.ofSeconds(5));
    cluster.node(0).put("k2", "v");
    cluster.node(0).put("k", "v");
    cluster.run(Duration.ofSeconds(5));

    assertThat(observer.last).containsOnlyKeys("k");
    assertThat(observer.value("k")).isEqualTo("v");
  }

  @Test
  void closingAllWatchesEndsTheirPolls() {
    grow(3);
    watchCustomers(300).forEach(each -> each.watch.close());
    cluster.run(Duration.ofSeconds(5));
    List<Object> polls = new ArrayList<>();
    cluster.tap =
        message -> {
          if (message instanceof FakeRouting.Request request
              && Cluster.codec().decode(request.body().array()) instanceof WatchMessage poll) {
            polls.add(poll);
          }
        };

    putForEach(20, "v");

    assertThat(polls).isEmpty();
  }

  @Test
  void tooManyWatchesAreRefusedUntilOthersAreClosed() {
    grow(1);
    Records records = cluster.node(0).replication.records();
    WatchListener deaf = (events, taken) -> taken.run();
    List<Result<Watch>> opened =
        IntStream.range(0, SharedWatches.MAX_WATCHES)
            .mapToObj(i -> records.watch(WatchTarget.prefix(Id.ofKey("k" + i).toString()), deaf))
            .toList();
    Result<Watch> beyond = records.watch(WatchTarget.prefix("q"), deaf);

    assertThat(opened).allMatch(Result::isOk);
    assertThat(beyond.<Object>fold(watch -> watch, Failure::kind))
        .isEqualTo(Failure.Kind.OVERLOADED);
    assertThat(
            records.watch(WatchTarget.prefix("cached").changesOnly().withoutValues(), deaf).isOk())
        .as("a near cache")
        .isTrue();
    opened.getFirst().fold(watch -> watch, failure -> null).close();
    assertThat(records.watch(WatchTarget.prefix("q"), deaf).isOk()).isTrue();
  }
}
