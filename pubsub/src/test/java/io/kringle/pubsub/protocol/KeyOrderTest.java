package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.SubscribeOptions;
import io.kringle.common.Bytes;
import io.kringle.node.spi.Envelope;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.protocol.Cluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group handles the messages of one ordering key in order, one at a time. */
final class KeyOrderTest {
  private static final GroupName GROUP = new GroupName(TOPIC, "shipping");
  private static final GroupOptions OPTIONS =
      GroupOptions.DEFAULT.concurrency(4).ackTimeout(Duration.ofMinutes(5)).maxAttempts(1_000);

  private Cluster cluster = Cluster.fixed(1, 4);
  private final Map<String, Integer> published = new HashMap<>();

  /** The steps of each key, counted from 0, in the order in which they were handled. */
  private final Map<String, List<Integer>> handled = new HashMap<>();

  private final Set<String> running = new HashSet<>();
  private final List<String> overlaps = new ArrayList<>();
  private final Set<Node> workers = new HashSet<>();
  private Predicate<String> fails = key -> false;
  private Map<String, Duration> work = Map.of();

  private void join(int count, GroupOptions options, Consumer<TopicOperations.Membership> joined) {
    cluster.live().stream()
        .filter(node -> !node.equals(cluster.ownerOf(GROUP.id())))
        .limit(count)
        .forEach(node ->
            node.topics.join(
                TOPIC,
                GROUP.group(),
                (event, done) -> handle(node, event, done),
                options,
                result -> joined.accept(result.fold(member -> member, _ -> null))));
    cluster.run(3);
  }

  private void join(int count) {
    join(count, OPTIONS, _ -> {});
  }

  private void handle(Node node, TopicOperations.Event event, Consumer<Boolean> done) {
    Headers headers = Envelope.headers(event.payload());
    String key = headers.get(Headers.ORDERING_KEY).orElseThrow();
    workers.add(node);
    if (!running.add(key)) {
      overlaps.add(key);
    }
    cluster.simulation.at(
        work.getOrDefault(key, Duration.ofMillis(5)),
        () -> {
          boolean succeeds = !fails.test(key);
          running.remove(key);
          if (succeeds) {
            steps(key).add(Integer.valueOf(headers.get("step").orElseThrow()));
          }
          done.accept(succeeds);
        });
  }

  private List<Integer> steps(String key) {
    return handled.computeIfAbsent(key, _ -> new ArrayList<>());
  }

  private void publish(String key, int count, int bytes) {
    for (int i = 0; i < count; i++) {
      Headers headers =
          Headers.orderingKey(key).with("step", "" + (published.merge(key, 1, Integer::sum) - 1));
      List<Boolean> results = new ArrayList<>();
      cluster
          .live()
          .getFirst()
          .topics
          .publish(
              TOPIC,
              Envelope.seal(headers, Bytes.of(new byte[bytes])),
              result -> results.add(result.isOk()));
      cluster.simulation.runUntil(() -> !results.isEmpty(), Duration.ofSeconds(30));
      assertThat(results).containsExactly(true);
    }
  }

  private void publish(String key, int count) {
    publish(key, count, 1);
  }

  private void assertHandledOnceInOrder(String key) {
    assertThat(steps(key))
        .as(key)
        .isEqualTo(IntStream.range(0, published.get(key)).boxed().toList());
    assertThat(overlaps).isEmpty();
  }

  /** A key may start again from an earlier message, but then leaves out none. */
  private void assertHandledInOrder(String key) {
    int previous = -1;
    for (int step : steps(key)) {
      assertThat(step).as("%s, %s: %s", cluster, key, steps(key)).isLessThanOrEqualTo(previous + 1);
      previous = step;
    }
    assertThat(previous)
        .as("%s, %s: %s", cluster, key, steps(key))
        .isEqualTo(published.get(key) - 1);
    assertThat(overlaps).isEmpty();
  }

  @Test
  void keepsTheOrderOfEachKeyThroughRetriesAndUsesAllMembers() {
    int[] calls = {0};
    fails = key -> ++calls[0] % 4 == 0;
    join(3);

    IntStream.range(0, 200).forEach(i -> publish("order/" + i % 10, 1));
    cluster.run(60);

    published.keySet().forEach(this::assertHandledOnceInOrder);
    assertThat(workers).hasSize(3);
  }

  @Test
  void hundredsOfFailingKeysHoldUpNoOtherAndCatchUpAfterAFailover() {
    cluster = Cluster.real(1, 4);
    fails = key -> key.startsWith("stuck/");
    IntStream.range(0, 1_600).forEach(i -> publish("stuck/" + i % 400, 1));
    publish("other", 3);

    GroupOptions patient = OPTIONS.concurrency(256).retryDelay(Duration.ofSeconds(10));
    join(2, patient.from(new SubscribeOptions.Start.Oldest()), _ -> {});
    cluster.run(5);
    assertHandledOnceInOrder("other");

    cluster.simulation.kill(cluster.ownerOf(GROUP.id()).peer.id());
    cluster.run(20);
    fails = _ -> false;
    cluster.run(180);
    published.keySet().forEach(this::assertHandledInOrder);
  }

  @Test
  void aFailingKeyHoldsUpNoOtherAndThenCatchesUp() {
    fails = "stuck"::equals;
    join(2);

    publish("stuck", 3_000);
    publish("other", 3);
    cluster.run(2);
    assertHandledOnceInOrder("other");
    assertThat(steps("stuck")).isEmpty();

    fails = key -> false;
    cluster.run(300);
    assertHandledOnceInOrder("stuck");
  }

  @Test
  void aKeyWhoseHandlerHangsHoldsUpNoOther() {
    work = Map.of("stuck", Duration.ofMinutes(4));
    join(2);

    publish("stuck", 1_500);
    publish("other", 3);
    cluster.run(3);

    assertHandledOnceInOrder("other");
    assertThat(steps("stuck")).isEmpty();
  }

  @Test
  void aKeyGoesOnAfterADeadLetter() {
    int[] calls = {0};
    fails = key -> ++calls[0] <= 2;
    join(2, OPTIONS.maxAttempts(2), _ -> {});

    publish("order", 40);
    cluster.run(30);

    assertThat(steps("order")).isEqualTo(IntStream.range(1, 40).boxed().toList());
  }

  @Test
  void ordersLargeMessagesToo() {
    fails = key -> true;
    join(2);

    for (int i = 0; i < 20; i++) {
      publish("order", 1, i % 6 == 0 ? 1_200_000 : 1);
    }
    fails = key -> false;
    cluster.run(60);

    assertHandledOnceInOrder("order");
  }

  @Test
  void aLeavingMemberFinishesItsMessageFirst() {
    work = Map.of("order", Duration.ofSeconds(2));
    List<TopicOperations.Membership> members = new ArrayList<>();
    join(1, OPTIONS, members::add);
    publish("order", 6);
    join(2);

    members.getFirst().leave(() -> {});
    cluster.run(30);

    assertHandledOnceInOrder("order");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aNewDispatcherGoesOnInOrderAndResumesAParkedKey(long seed) {
    cluster = Cluster.real(seed, 6);
    fails = "stuck"::equals;
    work = Map.of("slow", Duration.ofSeconds(15), "quick", Duration.ofMillis(300));
    join(3);
    publish("stuck", 50);
    publish("quick", 60);
    publish("slow", 3);

    cluster.simulation.kill(cluster.ownerOf(GROUP.id()).peer.id());
    cluster.run(20);
    publish("stuck", 2);
    fails = key -> false;
    cluster.run(120);

    published.keySet().forEach(this::assertHandledInOrder);
  }
}
