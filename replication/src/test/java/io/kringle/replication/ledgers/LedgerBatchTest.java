package io.kringle.replication.ledgers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.Appended;
import io.kringle.replication.Ledgers.Item;
import io.kringle.replication.Ledgers.NewItem;
import io.kringle.replication.Ledgers.Page;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.protocol.Cluster;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Items that one node appends in one turn: one entry of the log, and one record. */
final class LedgerBatchTest {
  private static final LedgerName LEDGER_NAME = LedgerName.of("news");
  private static final Id LEDGER = LEDGER_NAME.id();

  private final Set<String> keys = new HashSet<>();
  private final Cluster cluster =
      new Cluster(4, ReplicationConfig.DEFAULT.withAuditEvery(Duration.ofSeconds(30)));

  @BeforeEach
  void grow() {
    cluster.grow(3);
    settle();
    appendAll(leader(), "first");
  }

  private void settle() {
    assertThat(cluster.settles(Duration.ofMinutes(2))).as(cluster::describe).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  private Cluster.Node leader() {
    return cluster.live().stream()
        .filter(node -> node.replication.ledgers().leads(LEDGER))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node follower() {
    Cluster.Node leader = leader();
    return cluster.live().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  /** Each key that was appended has a receipt. */
  private long rowsWithoutReceipts() {
    return (long) leader().disk.records() - keys.size();
  }

  /** Each is known by its text. */
  private List<Cluster.Answer<Appended>> begin(Cluster.Node at, List<String> texts) {
    keys.addAll(texts);
    return begin(at, texts.stream().map(text -> NewItem.of(Bytes.utf8(text), Optional.of(text))));
  }

  private List<Cluster.Answer<Appended>> begin(Cluster.Node at, Stream<NewItem> items) {
    List<NewItem> all = items.toList();
    List<Cluster.Answer<Appended>> answers = new ArrayList<>();
    all.forEach(item -> answers.add(new Cluster.Answer<>()));
    at.later(
        Duration.ZERO,
        () -> {
          for (int i = 0; i < all.size(); i++) {
            at.replication
                .ledgers()
                .append(LEDGER_NAME, all.get(i), Cluster.TIMEOUT, answers.get(i));
          }
        });
    return answers;
  }

  private static NewItem newItem(Optional<String> key) {
    return NewItem.of(Bytes.utf8("item"), key);
  }

  private List<Long> numbers(List<Cluster.Answer<Appended>> answers) {
    cluster.run(() -> answers.stream().allMatch(Cluster.Answer::isReachable), Cluster.TIMEOUT);
    return answers.stream().map(each -> valueOf(each.get()).sequence()).toList();
  }

  private List<Long> appendAll(Cluster.Node at, String... texts) {
    return numbers(begin(at, List.of(texts)));
  }

  /** Reads a page, whose times are those of the leader's clock, and returns it without them. */
  private Page read(Cluster.Node at, long after) {
    Page page =
        valueOf(
            at.<Page>call(answer ->
                at.replication.ledgers().read(LEDGER_NAME, after, Cluster.TIMEOUT, answer)));
    assertThat(page.items()).allMatch(item -> item.time() > 0);
    return new Page(
        page.first(),
        page.last(),
        page.items().stream().map(item -> new Item(item.sequence(), item.payload(), 0)).toList(),
        page.epochs());
  }

  private static <T> T valueOf(Result<T> result) {
    return result.fold(
        value -> value,
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private static List<String> texts(String prefix, int count) {
    return LongStream.rangeClosed(1, count).mapToObj(i -> prefix + i).toList();
  }

  private static Item item(long sequence, String payload) {
    return new Item(sequence, Bytes.utf8(payload), 0);
  }

  @Test
  void batchedItemsAreNumberedInOrderAndStoredAsOneRecord() {
    assertThat(appendAll(follower(), "a", "b", "c")).containsExactly(2L, 3L, 4L);
    settle();
    assertThat(rowsWithoutReceipts()).as("the ledger, the first, and the others").isEqualTo(3);
    for (Cluster.Node node : cluster.live()) {
      assertThat(read(node, 0))
          .isEqualTo(
              new Page(
                  1,
                  4,
                  List.of(item(1, "first"), item(2, "a"), item(3, "b"), item(4, "c")),
                  LedgerEpochs.NONE));
      assertThat(read(node, 2).items()).containsExactly(item(3, "b"), item(4, "c"));
      assertThat(read(node, 3).items()).containsExactly(item(4, "c"));
    }
  }

  @Test
  void duplicateItemsAreNotAppendedAgain() {
    assertThat(appendAll(follower(), "a", "first", "b", "a")).containsExactly(2L, 1L, 3L, 2L);
    assertThat(appendAll(leader(), "b", "c")).containsExactly(3L, 4L);
    assertThat(read(leader(), 1).items()).containsExactly(item(2, "a"), item(3, "b"), item(4, "c"));
  }

  @Test
  void rejectedBatchAppendsNoneOfItsItems() {
    cluster.grow(6);
    settle();
    Cluster.Node stranger = cluster.node(5);
    appendAll(stranger, "the leader is known");
    numbers(begin(leader(), Stream.generate(() -> newItem(Optional.empty())).limit(2_000)));

    // The leader rejects the item without a key at first, since its log position is too old.
    var answers =
        begin(stranger, Stream.of(newItem(Optional.empty()), newItem(Optional.of("key"))));

    assertThat(numbers(answers)).containsExactly(2_003L, 2_004L);
  }

  @Test
  void retentionHidesExcessItemsAndDeletesWholeBatches() {
    Retention three = new Retention(3, 1_000, Duration.ofDays(1));
    leader()
        .<Retention>call(answer ->
            leader().replication.ledgers().retain(LEDGER_NAME, three, Cluster.TIMEOUT, answer));
    numbers(begin(follower(), texts("a", 5)));
    assertThat(read(follower(), 0))
        .isEqualTo(
            new Page(
                4, 6, List.of(item(4, "a3"), item(5, "a4"), item(6, "a5")), LedgerEpochs.NONE));
    numbers(begin(follower(), texts("b", 2)));
    assertThat(read(follower(), 0).items())
        .containsExactly(item(6, "a5"), item(7, "b1"), item(8, "b2"));
    appendAll(follower(), "c");
    settle();
    assertThat(rowsWithoutReceipts()).as("the ledger, those of b, and c").isEqualTo(3);
  }

  @Test
  void singleItemsAreTrimmedInStepsAndTheExcessIsNotServed() {
    Retention eighty = new Retention(80, 1 << 20, Duration.ofDays(1));
    leader()
        .<Retention>call(answer ->
            leader().replication.ledgers().retain(LEDGER_NAME, eighty, Cluster.TIMEOUT, answer));
    Set<Long> stored = new TreeSet<>();
    for (long last = 2; last <= 120; last++) {
      appendAll(follower(), "a" + last);
      if (last > 80) {
        stored.add(rowsWithoutReceipts() - 1L);
        assertThat(read(follower(), 0).first()).isEqualTo(last - 79);
      }
    }
    assertThat(stored).containsExactlyElementsOf(LongStream.range(80, 90).boxed().toList());
    settle();
  }

  @Test
  void itemsAreAppendedOnceIfLeaderDiesBeforeReplying() {
    Cluster.Node client = follower();
    Cluster.Node leader = leader();
    cluster.simulation.network().cut(leader.peer.id(), client.peer.id());
    List<Cluster.Answer<Appended>> answers = begin(client, texts("a", 20));
    cluster.run(Duration.ofMillis(500));
    assertThat(read(leader, 0).last()).isEqualTo(21);
    leader.kill();
    cluster.simulation.network().heal();
    assertThat(numbers(answers))
        .containsExactlyElementsOf(LongStream.rangeClosed(2, 21).boxed().toList());
    assertThat(read(client, 0).last()).isEqualTo(21);
  }

  @Test
  void keepsAppendOrderWithThousandsOfItemsInFlight() {
    Cluster.Node client = follower();
    List<Cluster.Answer<Appended>> answers = new ArrayList<>();
    for (int turn = 0; turn < 12; turn++) {
      answers.addAll(begin(client, texts("turn " + turn + ", ", 500)));
      cluster.run(Duration.ofNanos(50_000));
    }
    assertThat(numbers(answers))
        .containsExactlyElementsOf(LongStream.rangeClosed(2, 6_001).boxed().toList());
  }

  @Test
  void keepsAppendOrderWhileLocatingLeader() {
    cluster.grow(6);
    settle();
    Cluster.Node stranger = cluster.node(5);
    assertThat(stranger.replication.ledgers().leader(LEDGER)).isEmpty();
    assertThat(numbers(begin(stranger, texts("a", 100))))
        .containsExactlyElementsOf(LongStream.rangeClosed(2, 101).boxed().toList());
  }

  @Test
  void laterAppendDoesNotOvertakeLostRequest() {
    Cluster.Node client = follower();
    appendAll(client, "the leader is known");
    cluster.simulation.network().cut(client.peer.id(), leader().peer.id());
    List<Cluster.Answer<Appended>> answers = begin(client, List.of("lost"));
    cluster.run(Duration.ofMillis(30));
    cluster.simulation.network().heal();
    answers.addAll(begin(client, List.of("later")));

    assertThat(numbers(answers)).containsExactly(3L, 4L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSteadyStreamKeepsItsOrderWhenTheLeaderChanges(boolean isKilled) {
    Cluster.Node client = follower();
    Cluster.Node leader = leader();
    List<Cluster.Answer<Appended>> answers = new ArrayList<>();
    for (String text : texts("a", 400)) {
      answers.addAll(begin(client, List.of(text)));
      if (answers.size() == 50) {
        cluster.schedule(Duration.ZERO, isKilled ? leader::kill : leader::stopGracefully);
      }
      cluster.run(Duration.ofMillis(5));
    }

    assertThat(numbers(answers))
        .containsExactlyElementsOf(LongStream.rangeClosed(2, 401).boxed().toList());
    assertThat(leader()).isNotSameAs(leader);
  }

  @Test
  void aSteadyStreamKeepsUpWithALeaderThatIsFarAway() {
    long oneWay = Duration.ofMillis(100).toNanos();
    Cluster far = new Cluster(4, ReplicationConfig.DEFAULT, (from, to) -> oneWay);
    far.grow(3);
    assertThat(far.settles(Duration.ofMinutes(2))).as(far::describe).isTrue();
    Cluster.Node client =
        far.live().stream()
            .filter(node -> !node.replication.ledgers().leads(LEDGER))
            .findFirst()
            .orElseThrow();
    List<Cluster.Answer<Appended>> answers = new ArrayList<>();
    for (String text : texts("a", 2_000)) {
      answers.addAll(begin(client, List.of(text)));
      far.run(Duration.ofMillis(10));
    }
    far.run(Duration.ofSeconds(1));

    assertThat(answers).allMatch(Cluster.Answer::isReachable);
    assertThat(numbers(answers)).isSorted();
  }

  @Test
  @Tag("integration")
  void eachNodeKeepsItsOrderWhenSeveralAppendMuch() {
    List<List<Cluster.Answer<Appended>>> answers = new ArrayList<>();
    for (Cluster.Node node : cluster.live()) {
      answers.add(begin(node, texts(node.peer + ", ", 3_000)));
    }
    List<Long> all = new ArrayList<>();
    for (List<Cluster.Answer<Appended>> each : answers) {
      List<Long> numbers = numbers(each);
      assertThat(numbers).isSorted();
      all.addAll(numbers);
    }
    assertThat(all)
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(2, 9_001).boxed().toList());
  }

  @Test
  void eachAppendFailsAtItsOwnTimeoutWithoutMajority() {
    Cluster.Node client = follower();
    cluster.live().stream().filter(node -> node != client).forEach(Cluster.Node::kill);
    List<Cluster.Answer<Appended>> early = begin(client, texts("early ", 1_000));
    cluster.run(Cluster.TIMEOUT.dividedBy(2));
    List<Cluster.Answer<Appended>> late = begin(client, texts("late ", 1_000));
    cluster.run(Cluster.TIMEOUT.dividedBy(2).plusMillis(10));
    assertThat(early).allMatch(Cluster.Answer::isReachable);
    assertThat(late).noneMatch(Cluster.Answer::isReachable);
    cluster.run(Cluster.TIMEOUT.dividedBy(2));
    assertThat(late)
        .allMatch(answer -> answer.isReachable() && answer.get() instanceof Result.Failed);
  }
}
