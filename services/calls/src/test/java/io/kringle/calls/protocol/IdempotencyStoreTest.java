package io.kringle.calls.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests are handled once, whichever nodes they come to. */
final class IdempotencyStoreTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final IdempotencyStore.Policy MEMORY = memory(false);

  private Cluster cluster = new Cluster(1, 4);

  /** At which nodes each request was handled. */
  private final Map<String, List<Integer>> handled = new HashMap<>();

  private static IdempotencyStore.Policy memory(boolean isIdempotent) {
    return new IdempotencyStore.Policy(
        Duration.ofHours(1), isIdempotent, Duration.ofSeconds(30), 0);
  }

  /** Brings a request to a node, which takes so long to handle it. */
  private Cluster.Answer<ServiceResponse> bring(
      String request, int number, Duration takes, IdempotencyStore.Policy memory) {
    Cluster.Node node = cluster.nodes.get(number);
    return node.call(done ->
        node.replies.once(
            "photo",
            request,
            memory,
            give -> {
              handled.computeIfAbsent(request, none -> new ArrayList<>()).add(number);
              node.world.after(
                  takes,
                  () -> give.accept(Result.ok(ServiceResponse.of(Bytes.utf8("by " + number)))));
            },
            done));
  }

  private Cluster.Answer<ServiceResponse> bring(String request, int number) {
    return bring(request, number, Duration.ofMillis(100), MEMORY);
  }

  private static Failure.Kind kind(Cluster.Answer<ServiceResponse> answer) {
    return answer.result().fold(ok -> Failure.Kind.INVALID, Failure::kind);
  }

  @Test
  void duplicateRequestOnAnyNodeGetsSameResponse() {
    Cluster.Answer<ServiceResponse> first = bring("a", 1);
    Cluster.Answer<ServiceResponse> meanwhile = bring("a", 2);
    Cluster.Answer<ServiceResponse> sameNode = bring("a", 1);
    cluster.run(Duration.ofSeconds(3));
    Cluster.Answer<ServiceResponse> later = bring("a", 3);
    cluster.run(Duration.ofSeconds(3));
    assertThat(handled.get("a")).hasSize(1);
    assertThat(List.of(first, meanwhile, sameNode, later))
        .extracting(answer -> answer.value().payload().toUtf8())
        .containsOnly("by " + handled.get("a").get(0));
    bring("b", 3);
    cluster.run(Duration.ofSeconds(1));
    assertThat(handled).containsKey("b");
  }

  @Test
  void storedResponseSurvivesRestartOfAllNodes() {
    Cluster.Answer<ServiceResponse> first = bring("a", 1);
    cluster.run(Duration.ofSeconds(3));
    cluster.live().forEach(Cluster.Node::kill);
    cluster.nodes.forEach(Cluster.Node::start);
    assertThat(cluster.await(bring("a", 2))).isEqualTo(first.value());
    assertThat(handled.get("a")).hasSize(1);
  }

  @Test
  void outcomeIsUnknownIfHandlingNodeDies() {
    bring("a", 1, MINUTE, MEMORY);
    cluster.run(Duration.ofSeconds(1));
    cluster.nodes.get(1).kill();
    Cluster.Answer<ServiceResponse> again = bring("a", 2);
    cluster.run(Duration.ofSeconds(20));
    assertThat(kind(again)).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    assertThat(handled.get("a")).hasSize(1);
  }

  @Test
  void idempotentRequestIsHandledAgainIfHandlingNodeDies() {
    bring("a", 1, MINUTE, memory(true));
    cluster.run(Duration.ofSeconds(1));
    cluster.nodes.get(1).kill();
    Cluster.Answer<ServiceResponse> again = bring("a", 2, Duration.ZERO, memory(true));
    assertThat(cluster.await(again).payload().toUtf8()).isEqualTo("by 2");
    assertThat(handled.get("a")).containsExactly(1, 2);
  }

  @Test
  void duplicateWaitsForLongRunningOriginal() {
    bring("a", 1, Duration.ofSeconds(20), MEMORY);
    Cluster.Answer<ServiceResponse> other = bring("a", 2);
    cluster.run(Duration.ofSeconds(25));
    assertThat(other.value().payload().toUtf8()).isEqualTo("by 1");
  }

  /** The time counts from the answer, however long that took. */
  @Test
  void retentionPeriodStartsWhenResponseIsStored() {
    IdempotencyStore.Policy brief =
        new IdempotencyStore.Policy(Duration.ofSeconds(10), false, Duration.ofSeconds(30), 0);
    bring("a", 1, Duration.ofSeconds(20), brief);
    cluster.run(Duration.ofSeconds(27));
    assertThat(cluster.await(bring("a", 2, Duration.ZERO, brief)).payload().toUtf8())
        .isEqualTo("by 1");
    assertThat(handled.get("a")).containsExactly(1);
  }

  @Test
  void storedResponseExpiresAfterRetentionPeriod() {
    bring("a", 1);
    cluster.run(Duration.ofHours(1).plusMinutes(1));
    bring("a", 2);
    cluster.run(MINUTE);
    assertThat(handled.get("a")).containsExactly(1, 2);
  }

  /** Brings a request to a node that refuses it a second later. */
  private Cluster.Answer<ServiceResponse> refuse(String request) {
    Cluster.Node node = cluster.nodes.get(1);
    Result<ServiceResponse> refusal = Result.failed(Failure.Kind.OVERLOADED, "no room");
    return node.call(done ->
        node.replies.once(
            "photo",
            request,
            MEMORY,
            give -> node.world.after(Duration.ofSeconds(1), () -> give.accept(refusal)),
            done));
  }

  @Test
  void waitingDuplicateIsHandledWhenOriginalIsRefused() {
    cluster.collections.duplicates = 0.5;
    Cluster.Answer<ServiceResponse> refused = refuse("a");
    cluster.run(Duration.ofMillis(500));
    assertThat(cluster.await(bring("a", 2)).payload().toUtf8()).isEqualTo("by 2");
    assertThat(kind(refused)).isEqualTo(Failure.Kind.OVERLOADED);
  }

  @Test
  void responseIsStoredEvenIfCallerTimedOut() {
    bring("a", 1, Duration.ofSeconds(40), MEMORY);
    cluster.run(Duration.ofSeconds(39));
    cluster.collections.refusals = 1;
    cluster.run(Duration.ofSeconds(2));
    cluster.collections.refusals = 0;
    assertThat(cluster.await(bring("a", 2)).payload().toUtf8()).isEqualTo("by 1");
  }

  private void bringMany(int count, IdempotencyStore.Policy memory) {
    for (int i = 0; i < count; i++) {
      bring("request " + i, 1, Duration.ZERO, memory);
      cluster.run(Duration.ofMillis(1));
    }
    cluster.run(Duration.ofSeconds(1));
  }

  private static IdempotencyStore.Policy withBody(long fingerprint) {
    return new IdempotencyStore.Policy(Duration.ofHours(1), false, MINUTE, fingerprint);
  }

  @Test
  @Tag("integration")
  void keyLastsItsWholeTimeHoweverManyOthersFollow() {
    cluster.await(bring("first", 1, Duration.ZERO, withBody(100)));
    cluster.run(Duration.ofMinutes(3));
    bringMany(10_500, MEMORY);
    cluster.run(Duration.ofMinutes(50));
    cluster.collections.findAll();
    cluster.live().forEach(Cluster.Node::kill);
    cluster.nodes.forEach(Cluster.Node::start);

    assertThat(cluster.await(bring("first", 2, Duration.ZERO, withBody(100))).payload().toUtf8())
        .isEqualTo("by 1");
    Cluster.Answer<ServiceResponse> other = bring("first", 2, Duration.ZERO, withBody(900));
    cluster.run(Duration.ofSeconds(1));
    assertThat(other.result()).isEqualTo(Result.failed(Failure.Kind.INVALID, RequestKey.REUSED));
    assertThat(handled).hasSize(10_501).allSatisfy((request, at) -> assertThat(at).hasSize(1));
    assertThat(cluster.collections.items(IdempotencyStore.KIND.collection("photo")).keySet())
        .as("the requests that a leader loads")
        .filteredOn(key -> key.startsWith("q"))
        .hasSize(10_000);
  }

  @Test
  @Tag("integration")
  void keysThatExpireTogetherAreAllRemoved() {
    bringMany(11_000, MEMORY);
    cluster.run(Duration.ofMinutes(61));

    cluster.collections.findAll();
    cluster.run(MINUTE);

    assertThat(cluster.collections.everything()).isEmpty();
  }

  @Test
  @Tag("integration")
  void sweepSparesResponseOfExpiredKeyThatIsUsedAgain() {
    cluster.await(bring("first", 1));
    bringMany(10_000, MEMORY);
    cluster.run(Duration.ofMinutes(61));
    assertThat(cluster.await(bring("first", 2)).payload().toUtf8()).isEqualTo("by 2");

    cluster.collections.findAll();
    cluster.run(MINUTE);

    assertThat(cluster.await(bring("first", 3)).payload().toUtf8()).isEqualTo("by 2");
  }

  @Test
  @Tag("integration")
  void rejectsNewRequestWhileTenThousandAreRunning() {
    for (int i = 0; i < 10_000; i++) {
      bring("request " + i, 1, Duration.ofSeconds(3), MEMORY);
    }
    cluster.run(Duration.ofMillis(500));
    Cluster.Answer<ServiceResponse> excess =
        bring(
            "excess",
            1,
            Duration.ZERO,
            new IdempotencyStore.Policy(MINUTE, false, Duration.ofMillis(400), 0));
    cluster.run(Duration.ofSeconds(4));

    assertThat(kind(excess)).isEqualTo(Failure.Kind.OVERLOADED);
    assertThat(cluster.await(bring("excess", 2)).payload().toUtf8()).isEqualTo("by 2");
  }

  /** Forty requests, each brought to three nodes, while nodes die and others lead. */
  @Test
  @Tag("integration")
  void noneIsHandledTwice() {
    for (int seed = 1; seed <= 50; seed++) {
      cluster = new Cluster(seed, 4);
      handled.clear();
      cluster.collections.duplicates = 0.1;
      cluster.collections.refusals = 0.1;
      SplittableRandom random = new SplittableRandom(seed);
      Map<String, List<Cluster.Answer<ServiceResponse>>> answers = new HashMap<>();
      for (int i = 0; i < 120; i++) {
        String request = "request " + i / 3;
        int at = random.nextInt(4);
        if (cluster.nodes.get(at).isUp) {
          answers
              .computeIfAbsent(request, none -> new ArrayList<>())
              .add(bring(request, at, Duration.ofMillis(random.nextInt(300)), MEMORY));
        }
        cluster.run(Duration.ofMillis(random.nextInt(100)));
        int dice = random.nextInt(20);
        if (dice == 0) {
          cluster.collections.moveSome();
        } else if (dice == 1 && cluster.live().size() > 1) {
          cluster.live().get(0).kill();
        } else if (dice == 2) {
          cluster.nodes.stream()
              .filter(node -> !node.isUp)
              .findFirst()
              .ifPresent(Cluster.Node::start);
        }
      }
      cluster.run(MINUTE);
      assertThat(handled.values()).as("seed %d", seed).allMatch(nodes -> nodes.size() == 1);
      answers.forEach((request, each) ->
          assertThat(each.stream().flatMap(answer -> answer.ifOk().stream()).distinct())
              .as(request)
              .hasSizeLessThanOrEqualTo(1));
    }
  }

  /** The handler of another kind of collection would keep the answer for good. */
  @Test
  void anExpiredAnswerIsDeletedThoughItsKeyIsNamedLikeAQueue() {
    Cluster.Node node = cluster.nodes.get(0);
    IdempotencyStore.Policy brief = new IdempotencyStore.Policy(MINUTE, false, MINUTE, 0);
    Consumer<Consumer<Result<ServiceResponse>>> handler =
        give -> give.accept(Result.ok(ServiceResponse.of(Bytes.utf8("x"))));
    cluster.await(
        node.<ServiceResponse>call(
            done -> node.replies.once("queue/0/mail", "a", brief, handler, done)));
    cluster.run(Duration.ofSeconds(1));
    assertThat(cluster.collections.everything()).isNotEmpty();

    cluster.run(MINUTE.multipliedBy(2));
    cluster.collections.findAll();
    cluster.run(Duration.ofSeconds(1));

    assertThat(cluster.collections.everything()).isEmpty();
  }
}
