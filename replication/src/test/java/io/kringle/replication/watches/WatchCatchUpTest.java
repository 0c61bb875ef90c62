package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.watches.WatchMessage.Change;
import io.kringle.replication.watches.WatchMessage.WatchReply;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A watcher that is so far behind that the leader reads all records of its arc. */
final class WatchCatchUpTest {
  private static final String LARGE = "x".repeat(100_000);
  private static final List<String> OWN = IntStream.range(0, 12).mapToObj(i -> "own" + i).toList();

  private static Cluster withOwnKeys() {
    Cluster cluster = new Cluster(1, ReplicationConfig.DEFAULT);
    cluster.grow(1);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    OWN.forEach(key -> cluster.node(0).put(key, LARGE));
    return cluster;
  }

  private static void addForeignKeys(Cluster cluster) {
    IntStream.range(0, 30).forEach(i -> cluster.node(0).put("other" + i, LARGE + LARGE));
  }

  /** Sends a poll several times at once. Its target makes the leader read all records. */
  private static List<Message> poll(Cluster cluster, Id at, Id to, int times) {
    WatchRequest request = new WatchRequest(at, to, "own", false, true, 1, 1_000, false, "", 0);
    AskOptions once = new AskOptions(Cluster.TIMEOUT, Cluster.TIMEOUT);
    Cluster.Node node = cluster.node(0);
    List<Result<Message>> results = new ArrayList<>();
    node.later(
        Duration.ZERO,
        () ->
            IntStream.range(0, times)
                .forEach(i -> node.routing.ask(node.peer, request, once, results::add)));
    cluster.run(Duration.ofSeconds(1));
    return results.stream().map(result -> ((Result.Ok<Message>) result).value()).toList();
  }

  private static List<WatchReply> pages(Cluster cluster, Id from, Id to) {
    List<WatchReply> pages = new ArrayList<>();
    Id at = from;
    do {
      WatchReply page = (WatchReply) poll(cluster, at, to, 1).get(0);
      pages.add(page);
      at = page.end();
    } while (!at.equals(to));
    return pages;
  }

  @Test
  void pagesAndCursorsDoNotDependOnOtherKeys() {
    Cluster bare = withOwnKeys();
    Cluster shared = withOwnKeys();
    addForeignKeys(shared);
    Id guess = Id.ofKey("other0");

    List<WatchReply> pages = pages(shared, Id.ZERO, Id.ZERO);

    assertThat(pages).hasSize(6).isEqualTo(pages(bare, Id.ZERO, Id.ZERO));
    assertThat(pages)
        .flatMap(WatchReply::changes)
        .map(Change::key)
        .containsExactlyInAnyOrderElementsOf(OWN);
    assertThat(pages(shared, guess, guess.next().next()))
        .isEqualTo(pages(bare, guess, guess.next().next()));
  }

  @Test
  void aSenderGetsHalfOfTheScansAndTheyAreReleased() {
    Cluster cluster = withOwnKeys();
    addForeignKeys(cluster);
    Id guess = Id.ofKey("other0");
    for (int round = 0; round < 2; round++) {
      assertThat(poll(cluster, guess, guess.next().next(), 20))
          .filteredOn(ClientMessage.Busy.class::isInstance)
          .hasSize(12);
    }
  }

  @Test
  void aWatcherFarBehindGetsEveryChangeAndDeletionWithoutAReset() {
    Cluster cluster = withOwnKeys();
    Cluster.Node node = cluster.node(0);
    WatchObserver observer = new WatchObserver(node, WatchTarget.prefix("own"));
    cluster.run(Duration.ofSeconds(1));
    observer.beSlow();
    // The watcher stops polling once it has buffered a few replies.
    IntStream.range(0, 10).forEach(i -> node.put("own0", "v" + i));
    OWN.forEach(key -> node.put(key, LARGE + key));
    node.delete("own0");
    addForeignKeys(cluster);
    IntStream.range(0, 1_100).forEach(i -> node.put("small" + i, "v"));

    node.later(Duration.ZERO, observer::beQuickAgain);
    cluster.run(Duration.ofSeconds(5));

    assertThat(observer.resets).isZero();
    assertThat(observer.events).doesNotHaveDuplicates();
    assertThat(observer.last.get("own0").isPresent()).isFalse();
    assertThat(OWN.subList(1, OWN.size()))
        .allMatch(key -> (LARGE + key).equals(observer.value(key)));
  }
}
