package io.kringle.replication.service.collections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.kringle.RecoveryConsent;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.CountingHandler;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.testkit.Latencies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Items that change together, and the handler at their leader. */
final class ItemCollectionsTest {
  private static final Id COLLECTION = CountingHandler.KIND.collection("collection");
  private static final Duration LONG = Duration.ofSeconds(60);

  private final Cluster cluster = new Cluster(5);

  private void grow(int nodes) {
    cluster.grow(nodes);
    settle();
  }

  private void settle() {
    assertThat(cluster.settles(LONG)).as(cluster::describe).isTrue();
  }

  private static ItemCollections collections(Cluster.Node node) {
    return node.replication.collections();
  }

  private Cluster.Node leader() {
    return cluster.live().stream()
        .filter(node -> collections(node).term(COLLECTION).isPresent())
        .findFirst()
        .orElseThrow();
  }

  private static Item item(String key, String value) {
    return new Item(key, Bytes.utf8(value));
  }

  /** Changes, and lets time pass until that is decided. */
  private Optional<Failure> change(Cluster.Node at, List<Item> puts, String... removed) {
    List<Boolean> decided = new ArrayList<>();
    Optional<Failure> refusal =
        collections(at).change(COLLECTION, new Change(puts, List.of(removed)), decided::add);
    if (refusal.isEmpty()) {
      assertThat(cluster.run(() -> !decided.isEmpty(), LONG)).isTrue();
      assertThat(decided).containsExactly(true);
    }
    return refusal;
  }

  private static List<Item> all(Cluster.Node node) {
    return collections(node).items(COLLECTION, "", 1 << 20);
  }

  @Test
  void itemsAreListedInKeyOrderAndRemovedWithoutResidue() {
    grow(4);
    Cluster.Node leader = leader();
    long before = leader.groups().get(0).replica.node.storage.count(Arc.CIRCLE);
    assertThat(change(leader, List.of(item("b", "2"), item("a", "1"), item("ü", "3")))).isEmpty();
    assertThat(all(leader)).containsExactly(item("a", "1"), item("b", "2"), item("ü", "3"));
    assertThat(collections(leader).items(COLLECTION, "a", 1)).containsExactly(item("b", "2"));
    assertThat(collections(leader).item(COLLECTION, "b")).contains(Bytes.utf8("2"));

    assertThat(change(leader, List.of(item("c", "4")), "a", "none")).isEmpty();
    assertThat(all(leader)).containsExactly(item("b", "2"), item("c", "4"), item("ü", "3"));
    assertThat(change(leader, List.of(), "b", "c", "ü")).isEmpty();
    assertThat(all(leader)).isEmpty();
    assertThat(leader.groups().get(0).replica.node.storage.count(Arc.CIRCLE)).isEqualTo(before);
  }

  @Test
  void rejectsChangeOnNonLeaderAndOversizedChange() {
    grow(4);
    Cluster.Node other =
        cluster.live().stream()
            .filter(node -> collections(node).term(COLLECTION).isEmpty())
            .findFirst()
            .orElseThrow();
    assertThat(change(other, List.of(item("a", "1"))))
        .get()
        .extracting(Failure::kind)
        .isEqualTo(Failure.Kind.UNAVAILABLE);
    assertThat(change(leader(), List.of(new Item("large", Bytes.of(new byte[1 << 20])))))
        .get()
        .extracting(Failure::kind)
        .isEqualTo(Failure.Kind.TOO_LARGE);
  }

  /** Its arc is split, handed over, led by others and merged again meanwhile. */
  @Test
  void itemsSurviveSplitsMergesAndLeaderChanges() {
    grow(1);
    List<Item> items =
        IntStream.range(100, 400).mapToObj(i -> item("item " + i, "v".repeat(i))).toList();
    assertThat(change(leader(), items)).isEmpty();
    grow(7);
    assertThat(all(leader())).isEqualTo(items);
    LeaderTerm term = collections(leader()).term(COLLECTION).orElseThrow();
    leader().kill();
    cluster.run(Duration.ofSeconds(30));
    assertThat(all(leader())).isEqualTo(items);
    assertThat(collections(leader()).term(COLLECTION)).isPresent().isNotEqualTo(Optional.of(term));
    cluster.restartAll();
    settle();
    assertThat(cluster.replicasAgree()).isTrue();
    assertThat(all(leader())).isEqualTo(items);
  }

  private Cluster.Answer<Message> ask(Cluster.Node at, long request) {
    Cluster.Answer<Message> answer = new Cluster.Answer<>();
    at.later(
        Duration.ZERO,
        () ->
            collections(at)
                .request(
                    COLLECTION,
                    CountingHandler.request(request),
                    ItemCollections.RequestOptions.within(Cluster.TIMEOUT),
                    answer));
    return answer;
  }

  /** Each question is numbered once, although leaders die while many are under way. */
  @Test
  void handlerAppliesEachRequestOnceDespiteLeaderCrashes() {
    cluster.assembled = node -> CountingHandler.register(node.collections());
    grow(5);
    List<Cluster.Answer<Message>> answers = new ArrayList<>();
    for (int request = 0; request < 400; request++) {
      answers.add(ask(cluster.live().get(request % cluster.live().size()), request / 2));
      cluster.run(Duration.ofMillis(20));
      if (request == 100 || request == 300) {
        leader().kill();
      } else if (request == 200) {
        cluster.restartAll();
      }
    }
    cluster.run(LONG);
    Set<Long> numbers = new LinkedHashSet<>();
    for (int request = 0; request < answers.size(); request += 2) {
      List<Long> both = new ArrayList<>();
      for (Cluster.Answer<Message> answer : answers.subList(request, request + 2)) {
        if (answer.isReachable() && answer.get() instanceof Result.Ok<Message> ok) {
          both.add(CountingHandler.answered(ok.value()));
        }
      }
      assertThat(new LinkedHashSet<>(both)).as("question %d", request / 2).hasSizeLessThan(2);
      both.stream().limit(1).forEach(number -> assertThat(numbers.add(number)).isTrue());
    }
    assertThat(numbers).hasSizeGreaterThan(120);
    assertThat(all(leader())).hasSizeGreaterThan(numbers.size());
  }

  /** Seed 754 of the services: a task was run again that had its outcome elsewhere. */
  @Test
  void handlerOnDeposedLeaderAnswersNoRequest() {
    cluster.assembled = node -> CountingHandler.register(node.collections());
    grow(3);
    Cluster.Answer<Message> first = ask(leader(), 7);
    assertThat(cluster.run(first::isReachable, LONG)).isTrue();
    Cluster.Node old = leader();
    cluster.partition(List.of(old));
    List<Cluster.Answer<Message>> late = new ArrayList<>();
    int both = 0;
    for (int i = 0; i < 200; i++) {
      long leaders =
          cluster.live().stream()
              .filter(node -> collections(node).term(COLLECTION).isPresent())
              .count();
      both += leaders == 2 ? 1 : 0;
      if (cluster.live().stream()
          .anyMatch(node -> node != old && collections(node).term(COLLECTION).isPresent())) {
        late.add(ask(old, 7));
      }
      cluster.run(Duration.ofMillis(50));
    }
    assertThat(both).as("times at which two take themselves for the leader").isPositive();
    cluster.run(LONG);
    assertThat(late).noneMatch(answer -> answer.isReachable() && answer.get().isOk());
  }

  /** Its first entry takes longer than it takes to look for item collections. */
  @Test
  void handlerDiscoversCollectionSoonAfterSlowLeaderBecomesReady() {
    Latencies slow = (from, to) -> Duration.ofMillis(30).toNanos();
    Cluster distant = new Cluster(5, ReplicationConfig.DEFAULT, slow);
    List<CountingHandler> handlers = new ArrayList<>();
    distant.assembled =
        node -> {
          handlers.add(CountingHandler.register(node.collections()));
        };
    distant.grow(3);
    distant.settles(LONG);
    Cluster.Node leader =
        distant.live().stream()
            .filter(node -> collections(node).term(COLLECTION).isPresent())
            .findFirst()
            .orElseThrow();
    assertThat(
            collections(leader)
                .change(COLLECTION, new Change(List.of(item("a", "1")), List.of()), decided -> {}))
        .isEmpty();
    distant.run(Duration.ofSeconds(5));
    handlers.clear();
    List.copyOf(distant.live()).forEach(Cluster.Node::kill);
    distant.restartAll();
    distant.run(Duration.ofSeconds(15));
    assertThat(handlers).anyMatch(handler -> handler.found.contains(COLLECTION));
  }

  @Test
  void handlerOnNewLeaderDiscoversExistingCollection() {
    grow(3);
    assertThat(change(leader(), List.of(item("a", "1")))).isEmpty();
    leader().kill();
    cluster.run(Duration.ofSeconds(20));
    CountingHandler handler = CountingHandler.register(collections(leader()));
    cluster.run(Duration.ofMinutes(11));
    assertThat(handler.found).containsExactly(COLLECTION);
  }

  @ParameterizedTest(name = "at the leader: {0}")
  @ValueSource(booleans = {true, false})
  @Tag("integration")
  void auditRepairsCorruptAndMissingItems(boolean isAtLeader) {
    grow(3);
    List<Item> items = List.of(item("a", "1"), item("b", "2"));
    change(leader(), items);
    settle();
    Cluster.Node damaged =
        cluster.live().stream()
            .filter(node -> node.equals(leader()) == isAtLeader)
            .findFirst()
            .orElseThrow();
    damaged.disk.rot(StorageKeys.ofCollectionItem(COLLECTION, "a"));
    damaged.disk.forget(StorageKeys.ofCollectionItem(COLLECTION, "b"));
    assertThat(cluster.replicasAgree()).isFalse();
    cluster.run(ReplicationConfig.DEFAULT.auditEvery().multipliedBy(2));
    assertThat(cluster.replicasAgree()).isTrue();
    assertThat(all(leader())).isEqualTo(items);
  }

  @Test
  void lastSurvivorKeepsItemsAfterForcedRecovery() {
    grow(3);
    change(leader(), List.of(item("a", "1"), item("b", "2")));
    change(leader(), List.of(), "a");
    settle();
    cluster.node(1).kill();
    cluster.node(2).kill();
    cluster.run(Duration.ofSeconds(3));
    Cluster.Node last = cluster.node(0);
    last.groups().forEach(group -> last.recover(group.replica.arc, RecoveryConsent.LOSE_WRITES));
    cluster.run(Duration.ofSeconds(3));
    assertThat(change(last, List.of(item("c", "3")))).isEmpty();
    assertThat(all(last)).containsExactly(item("b", "2"), item("c", "3"));
  }

  @Test
  void aHandlerSeesOnlyCollectionsOfItsKind() {
    grow(1);
    ItemCollections collections = collections(leader());
    CollectionKind otherKind = new CollectionKind(8);
    Id other = otherKind.collection("collection");
    CountingHandler first = CountingHandler.register(collections);
    CountingHandler second = CountingHandler.register(collections, otherKind);
    change(leader(), List.of(item("a", "1")));
    collections.change(other, new Change(List.of(item("a", "2")), List.of()), decided -> {});

    cluster.run(Duration.ofMinutes(11));

    assertThat(all(leader())).containsExactly(item("a", "1"));
    assertThat(first.found).containsExactly(COLLECTION);
    assertThat(second.found).containsExactly(other);
    assertThatIllegalStateException()
        .isThrownBy(() -> collections.register(otherKind, first, first));
  }
}
