package io.kringle.replication.ledgers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Ledgers.Appended;
import io.kringle.replication.Ledgers.Item;
import io.kringle.replication.Ledgers.Page;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.protocol.Cluster;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Ledgers: numbered without gap or reuse, each item once, the oldest going. */
final class LedgerTest {
  private static final String NAME = "news";
  private static final LedgerName LEDGER_NAME = LedgerName.of(NAME);
  private static final Id LEDGER = LEDGER_NAME.id();

  private final Cluster cluster =
      new Cluster(
          3,
          ReplicationConfig.DEFAULT
              .withAuditEvery(Duration.ofSeconds(30))
              .withTombstoneAge(Duration.ofMinutes(1)));

  private void grow(int nodes) {
    cluster.grow(nodes);
    settle();
  }

  private void settle() {
    assertThat(cluster.settles(Duration.ofMinutes(2))).as(cluster::describe).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  private Cluster.Node anyNode() {
    return cluster.live().get(0);
  }

  private Cluster.Node leader() {
    return cluster.live().stream()
        .filter(node -> node.replication.ledgers().leads(LEDGER))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Answer<Appended> begin(Cluster.Node at, String payload) {
    Cluster.Answer<Appended> answer = new Cluster.Answer<>();
    at.later(
        Duration.ZERO,
        () ->
            at.replication
                .ledgers()
                .append(LEDGER_NAME, Bytes.utf8(payload), Cluster.TIMEOUT, answer));
    return answer;
  }

  private long append(Cluster.Node at, String payload) {
    return valueOf(
            at.<Appended>call(answer ->
                at.replication
                    .ledgers()
                    .append(LEDGER_NAME, Bytes.utf8(payload), Cluster.TIMEOUT, answer)))
        .sequence();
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

  private void retain(Retention retention) {
    Cluster.Node at = anyNode();
    assertThat(
            at.<Retention>call(answer ->
                at.replication.ledgers().retain(LEDGER_NAME, retention, Cluster.TIMEOUT, answer)))
        .isEqualTo(Result.ok(retention));
  }

  private static String outcome(Result<?> result) {
    return result.fold(value -> "done", failure -> failure.kind().name());
  }

  private static <T> T valueOf(Result<T> result) {
    return result.fold(
        value -> value,
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private static Item item(long sequence, String payload) {
    return new Item(sequence, Bytes.utf8(payload), 0);
  }

  @Test
  void itemsAreNumberedFromOneAndReadAnywhere() {
    grow(5);
    assertThat(read(anyNode(), 0)).isEqualTo(new Page(1, 0, List.of(), LedgerEpochs.NONE));
    assertThat(append(cluster.node(1), "one")).isEqualTo(1);
    assertThat(append(cluster.node(4), "two")).isEqualTo(2);
    for (Cluster.Node node : cluster.live()) {
      assertThat(read(node, 0))
          .isEqualTo(new Page(1, 2, List.of(item(1, "one"), item(2, "two")), LedgerEpochs.NONE));
      assertThat(read(node, 1))
          .isEqualTo(new Page(1, 2, List.of(item(2, "two")), LedgerEpochs.NONE));
      assertThat(read(node, 2)).isEqualTo(new Page(1, 2, List.of(), LedgerEpochs.NONE));
    }
  }

  @Test
  void sequenceNumbersContinueAfterLeaderDies() {
    grow(6);
    for (int i = 1; i <= 4; i++) {
      assertThat(append(anyNode(), "item " + i)).isEqualTo(i);
      leader().kill();
      cluster.run(Duration.ofSeconds(30));
    }
    assertThat(read(anyNode(), 0).items())
        .containsExactly(
            item(1, "item 1"), item(2, "item 2"), item(3, "item 3"), item(4, "item 4"));
  }

  private long appendOnce(Cluster.Node at, LedgerName ledger, String key, String payload) {
    return valueOf(
            at.<Appended>call(answer ->
                at.replication
                    .ledgers()
                    .append(
                        ledger,
                        Ledgers.NewItem.of(Bytes.utf8(payload), Optional.of(key)),
                        Cluster.TIMEOUT,
                        answer)))
        .sequence();
  }

  @Test
  void idempotencyKeyDeduplicatesAppendsAcrossNodes() {
    grow(6);
    assertThat(appendOnce(cluster.node(1), LEDGER_NAME, "a", "one")).isEqualTo(1);
    assertThat(append(anyNode(), "two")).isEqualTo(2);
    assertThat(appendOnce(cluster.node(4), LEDGER_NAME, "a", "other")).isEqualTo(1);
    assertThat(appendOnce(cluster.node(4), LEDGER_NAME, "b", "three")).isEqualTo(3);
    assertThat(appendOnce(cluster.node(4), LedgerName.of("other news"), "a", "one")).isEqualTo(1);
    leader().kill();
    cluster.run(Duration.ofSeconds(30));
    assertThat(appendOnce(anyNode(), LEDGER_NAME, "a", "one")).isEqualTo(1);
    assertThat(read(anyNode(), 0).items())
        .containsExactly(item(1, "one"), item(2, "two"), item(3, "three"));
  }

  private Cluster.Node otherThan(Cluster.Node leader) {
    return cluster.live().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  /** The leader takes the item "once" as the second one, and cannot tell the client. */
  private Cluster.Answer<Appended> appendUnanswered(Cluster.Node leader, Cluster.Node client) {
    cluster.simulation.network().cut(leader.peer.id(), client.peer.id());
    Cluster.Answer<Appended> answer = begin(client, "once");
    cluster.run(Duration.ofMillis(500));
    assertThat(read(leader, 0).last()).isEqualTo(2);
    assertThat(answer.isReachable()).isFalse();
    return answer;
  }

  private void assertAppendedOnce(Cluster.Answer<Appended> answer) {
    cluster.simulation.network().heal();
    cluster.run(answer::isReachable, Duration.ofSeconds(10));
    assertThat(answer.get()).isEqualTo(Result.ok(new Appended(2, 0)));
    assertThat(read(anyNode(), 0).items()).containsExactly(item(1, "before"), item(2, "once"));
  }

  @Test
  void retriedAppendIsAppliedOnce() {
    grow(3);
    append(anyNode(), "before");
    Cluster.Node leader = leader();
    Cluster.Answer<Appended> answer = appendUnanswered(leader, otherThan(leader));
    cluster.run(Duration.ofSeconds(1));
    assertAppendedOnce(answer);
  }

  @Test
  void appendRetriedAtNewLeaderIsAppliedOnce() {
    grow(3);
    append(anyNode(), "before");
    Cluster.Node leader = leader();
    Cluster.Answer<Appended> answer = appendUnanswered(leader, otherThan(leader));
    leader.kill();
    assertAppendedOnce(answer);
  }

  @Test
  void retentionByCountDropsOldestItems() {
    grow(3);
    retain(new Retention(3, 1_000, Duration.ofDays(1)));
    for (int i = 1; i <= 10; i++) {
      append(anyNode(), "item " + i);
    }
    assertThat(read(anyNode(), 0))
        .isEqualTo(
            new Page(
                8,
                10,
                List.of(item(8, "item 8"), item(9, "item 9"), item(10, "item 10")),
                LedgerEpochs.NONE));
    settle();
    assertThat(anyNode().disk.records()).as("three items and their ledger").isEqualTo(4);
  }

  @Test
  void retentionByBytesDropsOldestItemsButKeepsNewest() {
    grow(3);
    retain(new Retention(1_000, 10, Duration.ofDays(1)));
    append(anyNode(), "1234");
    append(anyNode(), "5678");
    assertThat(read(anyNode(), 0).first()).isEqualTo(1);
    append(anyNode(), "abc");
    assertThat(read(anyNode(), 0).items()).containsExactly(item(2, "5678"), item(3, "abc"));
    append(anyNode(), "longer than that");
    assertThat(read(anyNode(), 0).items()).containsExactly(item(4, "longer than that"));
  }

  @Test
  void retentionByAgeHidesExpiredItemsAndLaterDeletesThem() {
    grow(3);
    retain(new Retention(1_000, 1_000, Duration.ofSeconds(10)));
    append(anyNode(), "old");
    cluster.run(Duration.ofSeconds(6));
    append(anyNode(), "new");
    cluster.run(Duration.ofSeconds(6));
    assertThat(read(anyNode(), 0))
        .isEqualTo(new Page(2, 2, List.of(item(2, "new")), LedgerEpochs.NONE));
    cluster.run(Duration.ofSeconds(6));
    assertThat(read(anyNode(), 0)).isEqualTo(new Page(3, 2, List.of(), LedgerEpochs.NONE));
    cluster.run(Duration.ofMinutes(1));
    assertThat(anyNode().disk.records()).as("only the ledger").isEqualTo(1);
    assertThat(append(anyNode(), "next")).as("no number comes twice").isEqualTo(3);
  }

  /** Each takes the place of the oldest. */
  private long readsFor400Items(int atATime) {
    long before = leader().disk.reads();
    for (int begun = 0; begun < 400; begun += atATime) {
      List<Cluster.Answer<Appended>> answers = new ArrayList<>();
      for (int i = 0; i < atATime; i++) {
        answers.add(begin(anyNode(), "another"));
      }
      cluster.run(() -> answers.stream().allMatch(Cluster.Answer::isReachable), Cluster.TIMEOUT);
      assertThat(answers).allMatch(each -> each.get() instanceof Result.Ok);
    }
    return leader().disk.reads() - before;
  }

  @Test
  void batchedAppendsNeedNoMoreDiskReadsThanSingleAppends() {
    grow(3);
    retain(new Retention(200, 100_000, Duration.ofHours(1)));
    readsFor400Items(1);
    long oneByOne = readsFor400Items(1);
    assertThat(oneByOne).as("the head twice, and the oldest items in steps").isLessThan(3 * 400);
    assertThat(readsFor400Items(100)).isBetween(1L, oneByOne);
  }

  @Test
  void aNarrowerRetentionTakesEffectAtOnce() {
    grow(3);
    for (int i = 1; i <= 20; i++) {
      append(anyNode(), "item " + i);
    }
    retain(new Retention(5, 1_000, Duration.ofDays(1)));
    cluster.run(Duration.ofSeconds(1));
    assertThat(read(anyNode(), 0).first()).isEqualTo(16);
    assertThat(anyNode().disk.records()).isEqualTo(6);
  }

  @Test
  void listenerOnLeaderReceivesEachItemOnceInOrder() {
    grow(3);
    List<Item> heard = new ArrayList<>();
    Cluster.Node leader = leader();
    leader
        .replication
        .ledgers()
        .listen(
            new Ledgers.Listener() {
              @Override
              public int onAppended(Id ledger, List<Item> items) {
                assertThat(ledger).isEqualTo(LEDGER);
                heard.addAll(items);
                return 7;
              }

              @Override
              public int audience(Id ledger) {
                return 8;
              }

              @Override
              public void onLeadershipChanged() {}
            });
    List<Cluster.Answer<Appended>> answers = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      answers.add(begin(cluster.node(i % 3), "item " + i));
    }
    cluster.run(Duration.ofSeconds(2));
    assertThat(heard).extracting(Item::sequence).containsExactlyElementsOf(sequence(1, 20));
    assertThat(answers).allMatch(each -> valueOf(each.get()).audience() == 7);
    assertThat(leader.replication.ledgers().readLocal(LEDGER, 0).orElseThrow().items())
        .isEqualTo(heard);
  }

  /** Otherwise a desk would miss the items of a member that leads the other half for a moment. */
  @Test
  void listenerIsNotifiedWhenSplitMovesLedgerToAnotherArc() {
    grow(3);
    Cluster.Node leader = leader();
    Ledgers ledgers = leader.replication.ledgers();
    List<Boolean> leads = new ArrayList<>();
    ledgers.listen(
        new Ledgers.Listener() {
          @Override
          public int onAppended(Id ledger, List<Item> items) {
            return 0;
          }

          @Override
          public int audience(Id ledger) {
            return 0;
          }

          @Override
          public void onLeadershipChanged() {
            leads.add(ledgers.leads(LEDGER));
          }
        });
    RaftGroup group =
        leader.groups().stream()
            .filter(each -> each.replica.range().contains(LEDGER))
            .findFirst()
            .orElseThrow();

    leader.later(
        Duration.ZERO,
        () ->
            group.leadership().orElseThrow().change(new Entry.Split(group.replica.term(), LEDGER)));
    cluster.run(Duration.ofSeconds(2));

    assertThat(leads).startsWith(false).endsWith(true);
  }

  private static List<Long> sequence(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  @Test
  void ledgerSurvivesRingGrowthAndNodeLeaving() {
    grow(1);
    for (int i = 1; i <= 30; i++) {
      append(anyNode(), "item " + i);
    }
    grow(6);
    cluster.node(0).leave();
    settle();
    assertThat(read(anyNode(), 0).items()).hasSize(30);
    assertThat(append(anyNode(), "next")).isEqualTo(31);
  }

  /** The leader has logged it when it is cut off; who wins the next election decides. */
  @Test
  void appendOnIsolatedLeaderFailsWithUnknownOutcome() {
    grow(3);
    append(anyNode(), "before");
    Cluster.Node leader = leader();
    cluster.partition(List.of(leader));
    Cluster.Answer<Appended> item = begin(leader, "item");
    Cluster.Answer<Retention> bound = new Cluster.Answer<>();
    leader.later(
        Duration.ZERO,
        () ->
            leader
                .replication
                .ledgers()
                .retain(LEDGER_NAME, Retention.DEFAULT, Cluster.TIMEOUT, bound));
    cluster.run(Cluster.TIMEOUT.plusSeconds(1));
    assertThat(List.of(outcome(item.get()), outcome(bound.get())))
        .containsOnly(Failure.Kind.OUTCOME_UNKNOWN.name());
  }

  @Test
  void recordAndLedgerWithSameNameAreIndependent() {
    grow(3);
    assertThat(anyNode().put(NAME, "a record")).isInstanceOf(Result.Ok.class);
    append(anyNode(), "an item");
    assertThat(anyNode().get(NAME))
        .isEqualTo(Result.ok(new Versioned(1, Optional.of(Bytes.utf8("a record")))));
    Cluster.Node at = anyNode();
    KeyScan all = new KeyScan("", "", 100, false);
    KeyScan.Page page =
        valueOf(at.call(done -> at.replication.records().scan(all, Cluster.TIMEOUT, done)));
    assertThat(page.records()).extracting(KeyScan.Listed::key).containsExactly(NAME);
  }

  @Test
  void rejectsPutToReservedLedgerKey() {
    grow(1);
    String outcome =
        anyNode()
            .put(StorageKeys.ofLedger(LEDGER), "no")
            .fold(WriteOutcome::toString, failure -> failure.kind().name());
    assertThat(outcome).isEqualTo(Failure.Kind.INVALID.name());
  }

  @Test
  void repairsCorruptItemInLargeLedger() {
    grow(3);
    for (int i = 1; i <= 20; i++) {
      append(anyNode(), "x".repeat(100_000) + i);
    }
    settle();
    Cluster.Node leader = leader();
    Cluster.Node follower = cluster.live().stream().filter(n -> n != leader).findFirst().get();
    follower.disk.rot(StorageKeys.ofItem(LEDGER, 13));
    leader.disk.rot(StorageKeys.ofItem(LEDGER, 3));
    assertThat(cluster.replicasAgree()).isFalse();
    cluster.run(Duration.ofMinutes(2));
    settle();
    List<Item> all = new ArrayList<>();
    while (all.size() < 20) {
      all.addAll(read(anyNode(), all.size()).items());
    }
    assertThat(all).extracting(Item::sequence).containsExactlyElementsOf(sequence(1, 20));
    assertThat(all).allMatch(each -> each.payload().size() > 100_000);
  }
}
