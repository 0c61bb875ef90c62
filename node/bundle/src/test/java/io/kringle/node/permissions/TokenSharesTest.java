package io.kringle.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.CacheStatus;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.Schedule;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.caches.protocol.CacheLayout;
import io.kringle.calls.protocol.IdempotencyStore;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.protocol.admin.TopicIndex;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.service.ServiceHost;
import io.kringle.sagas.messages.SagaQueues;
import io.kringle.sagas.protocol.SagaClient;
import io.kringle.tasks.protocol.support.Partitions;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedMisses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever one token stores, other tokens can still store everything. */
@Tag("long")
final class TokenSharesTest {
  /** The leader memory that is left for the test, so that a flood is short. */
  private static final long ROOM_BYTES = 600_000;

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Grant GREEDY = grant("greedy");
  private static final Grant MODEST = grant("modest");

  /** The kinds of collections that no caller can fill with stored data, and why. */
  private static final Map<CollectionKind, String> NOT_FLOODED =
      Map.of(
          IdempotencyStore.KIND, "takes memory only while a handler runs",
          SagaQueues.KIND, "is filled through sagas",
          TopicIndex.KIND, "keeps nothing in memory",
          ConsumerMessage.KIND, "takes memory only while a group has members; flooded below",
          CacheLayout.KIND, "keeps entries on disk; TokenSharesHttpTest floods their names");

  private final GuardedRing guarded =
      new GuardedRing(ring -> ring.set("topics.max-topics", "16").set("caches.budget", "1 MiB"));

  /** A way to take leader memory, with a new name each time. */
  enum Flood {
    DETACHED_LEASES(
        LeaseShards.KIND,
        "leases",
        (node, name) -> node.leases().acquireDetached(name, "h", HOUR, Duration.ZERO)),
    POOLS(LeaseShards.KIND, "pools", (node, name) -> node.leases().pool(name).add("resource")),
    TASKS(
        Partitions.KIND,
        "queues",
        (node, name) -> node.tasks().queue(name, String.class).enqueue("task")),
    SCHEDULES(
        Partitions.KIND,
        "queues",
        (node, name) ->
            node.tasks()
                .queue(name, String.class)
                .schedules()
                .put("s", Schedule.every("1h"), "task")),
    SAGAS(
        SagaClient.KIND,
        "sagas",
        (node, name) -> node.sagas().saga(name, String.class).start("id", "input")),
    BLOBS(
        CatalogShards.KIND,
        "blobs",
        (node, name) -> node.blobs().put(Path.of(name), BlobOptions.DEFAULT.name(name).copies(1)));

    // Justification: a record of one number.
    @SuppressWarnings("ImmutableEnumChecker")
    final CollectionKind kind;

    final String routes;

    // Justification: the functions have no state.
    @SuppressWarnings("ImmutableEnumChecker")
    final BiFunction<Kringle, String, CompletionStage<?>> store;

    Flood(
        CollectionKind kind, String routes, BiFunction<Kringle, String, CompletionStage<?>> store) {
      this.kind = kind;
      this.routes = routes;
      this.store = store;
    }
  }

  private static Grant grant(String name) {
    return new Grant(
        name + "-id", name, Set.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());
  }

  @AfterEach
  void close() {
    guarded.close();
  }

  @Test
  void everyKindOfCollectionIsFlooded() {
    ServiceHost services = RingInspector.stack(guarded.ring, 0).services();
    assertThat(
            IntStream.range(0, 256)
                .mapToObj(CollectionKind::new)
                .filter(kind -> services.client(kind).isPresent())
                .filter(kind -> !NOT_FLOODED.containsKey(kind)))
        .hasSameElementsAs(Arrays.stream(Flood.values()).map(flood -> flood.kind).toList());
  }

  static Stream<Arguments> floods() {
    return Arrays.stream(Flood.values())
        .flatMap(flood -> Stream.of(Arguments.of(flood, "client"), Arguments.of(flood, "gateway")));
  }

  @ParameterizedTest
  @MethodSource("floods")
  void aFloodLeavesRoomForEveryFeatureOfOtherTokens(Flood flood, String via) {
    leaveLittleRoom();
    Kringle node = via.equals("client") ? guarded.client(GREEDY) : guarded.member();
    GatewayCallers gateway = node.feature(GatewayCallers.class);

    String rejection =
        untilRejected(name ->
            gateway.run(GREEDY, flood.routes + "/" + name, () -> flood.store.apply(node, name)));

    assertOthersHaveRoom();
    assertThat(rejection).contains("'greedy' (greedy-id) has had its share");
    assertHealthNamesGreedy();
  }

  @ParameterizedTest
  @EnumSource(Flood.class)
  void theNextLeaderChargesTheSameToken(Flood flood) {
    guarded.get(flood.store.apply(guarded.client(GREEDY), "name"));

    guarded.ring.crash(0);
    guarded.ring.restart(0);
    guarded.run(Duration.ofSeconds(10));

    leaveLittleRoom();
    assertHealthNamesGreedy();
  }

  @Test
  void workersOfEmptyQueuesLeaveRoomForOtherTokens() {
    leaveLittleRoom();
    Kringle client = guarded.client(GREEDY);
    for (int i = 0; i < 150; i++) {
      client.tasks().queue("empty" + i, String.class).work(task -> {});
    }
    guarded.run(Duration.ofSeconds(2));

    assertOthersHaveRoom();
    assertHealthNamesGreedy();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void subscribersAndGroupsOfOneTokenLeaveRoomForOthers(boolean inGroups) {
    BiFunction<Kringle, String, CompletionStage<?>> consume =
        (node, name) ->
            inGroups
                ? node.topics().join("topic", name, message -> {}, GroupOptions.DEFAULT)
                : node.topics().subscribe(name, message -> {});
    // Each client has the same maximum as the member.
    for (Kringle client : List.of(guarded.client(GREEDY), guarded.client(GREEDY))) {
      for (int i = 0; i < 10; i++) {
        var _ = consume.apply(client, client.id() + i);
      }
    }
    guarded.run(Duration.ofSeconds(2));

    assertThat(guarded.get(consume.apply(guarded.client(MODEST), "modest"))).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 40})
  void theCachesOfOneTokenDoNotEvictTheSmallCacheOfAnother(int caches) {
    String value = "x".repeat(10_000);
    KringleCache<String> modest = guarded.client(MODEST).caches().cache("modest", String.class);
    for (int i = 0; i < 10; i++) {
      guarded.get(modest.put("key" + i, value));
    }

    Kringle greedy = guarded.client(GREEDY);
    for (int i = 0; i < 400; i++) {
      guarded.get(greedy.caches().cache("greedy" + i % caches, String.class).put("key" + i, value));
    }

    for (int i = 0; i < 10; i++) {
      assertThat(guarded.get(modest.get("key" + i))).isPresent();
    }
    assertThat(
            guarded.get(greedy.caches().list("greedy")).stream()
                .mapToLong(CacheStatus::entries)
                .sum())
        .isBetween(70L, 95L);
  }

  private String untilRejected(Function<String, CompletionStage<?>> store) {
    for (int i = 0; i < 2_000; i++) {
      Optional<Throwable> failure =
          guarded.get(
              store
                  .apply("n".repeat(100) + i)
                  .handle((value, thrown) -> Optional.ofNullable(thrown)));
      if (failure.isPresent()) {
        return failure.get().getMessage();
      }
    }
    throw new AssertionError("the flood was never rejected");
  }

  private void assertOthersHaveRoom() {
    Kringle modest = guarded.client(MODEST);
    for (Flood each : Flood.values()) {
      guarded.get(each.store.apply(modest, "modest-" + each));
    }
  }

  private void assertHealthNamesGreedy() {
    List<String> actions = guarded.get(guarded.member().health()).actions();
    assertThat(actions).anyMatch(text -> text.contains("'greedy' (greedy-id) holds the most"));
  }

  private void leaveLittleRoom() {
    SimulatedMisses.inStep(
        guarded.ring,
        0,
        services -> {
          LeaderMemory memory = services.memory();
          memory.open(new Ballast(memory.limitBytes() - ROOM_BYTES)).touch();
        });
  }

  private record Ballast(long requiredBytes) implements LeaderMemory.MemoryUser {
    @Override
    public long cachedBytes() {
      return 0;
    }

    @Override
    public void dropCached() {}

    @Override
    public boolean canUnload() {
      return false;
    }

    @Override
    public void unload() {}
  }
}
