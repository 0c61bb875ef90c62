package io.kringle.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.Entities;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.StoreWrite;
import io.kringle.blobs.runtime.MemoryEngine;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.replication.StorageSpace;
import io.kringle.testing.RingInspector;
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
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The token that fills the members' space is rejected while other tokens can still write. */
@Tag("long")
final class SpaceSharesOfTokensTest {
  private static final int MEMBERS = 3;
  private static final long LIMIT = 1_200_000;
  private static final String VALUE = "x".repeat(10_000);
  private static final Grant GREEDY = grant("greedy");

  private final GuardedRing guarded = new GuardedRing();
  private long used = LIMIT / 2;

  /** A way to take space, with a new name each time. */
  enum Flood {
    RECORDS("kv", (node, name) -> node.store().put(name, VALUE)),
    BATCHES(
        "kv",
        (node, name) ->
            node.store()
                .writeAll(
                    List.of(
                        StoreWrite.put(name, new byte[VALUE.length()]), StoreWrite.delete("other")))
                .thenAccept(results ->
                    results
                        .get(0)
                        .failure()
                        .ifPresent(failure -> {
                          throw failure;
                        }))),
    TRANSACTIONS(
        "kv",
        (node, name) ->
            node.store()
                .commit(
                    Map.of(),
                    List.of(
                        StoreWrite.put(name, new byte[VALUE.length()]), StoreWrite.delete("other")),
                    List.of())),
    TOPICS("topics", (node, name) -> node.topics().topic(name, String.class).publish(VALUE)),
    TASKS("queues", (node, name) -> node.tasks().queue(name, String.class).enqueue(VALUE)),
    SAGAS("sagas", (node, name) -> node.sagas().saga(name, String.class).start("id", VALUE));

    final String routes;

    // Justification: the functions have no state.
    @SuppressWarnings("ImmutableEnumChecker")
    final BiFunction<Kringle, String, CompletionStage<?>> store;

    Flood(String routes, BiFunction<Kringle, String, CompletionStage<?>> store) {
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

  static Stream<Arguments> floods() {
    return Arrays.stream(Flood.values())
        .flatMap(flood -> Stream.of(Arguments.of(flood, "client"), Arguments.of(flood, "gateway")));
  }

  @ParameterizedTest
  @MethodSource("floods")
  void aFloodLeavesSpaceForOtherTokensAndMayDelete(Flood flood, String via) {
    Kringle node = via.equals("client") ? guarded.client(GREEDY) : guarded.member();
    GatewayCallers gateway = node.feature(GatewayCallers.class);
    Function<String, CompletionStage<?>> store =
        name -> gateway.run(GREEDY, flood.routes + "/" + name, () -> flood.store.apply(node, name));
    guarded.get(node.store().put("old", "value"));

    assertThat(untilRejected(store)).contains("'greedy' (greedy-id) has had its share");

    assertThat(used).isBetween(LIMIT * 68 / 100, LIMIT * 73 / 100);
    assertThat(guarded.get(guarded.member().health()).actions())
        .anyMatch(text -> text.contains("'greedy' (greedy-id) has taken the most"));
    Kringle modest = guarded.client(grant("modest"));
    for (Flood each : Flood.values()) {
      guarded.get(each.store.apply(modest, "modest-" + each));
    }
    guarded.get(modest.caches().cache("prices", String.class).put("key", "value"));
    guarded.get(gateway.run(GREEDY, "kv/old", () -> node.store().delete("old")));
    use(-LIMIT / 10);
    guarded.get(store.apply("again"));
  }

  @ParameterizedTest
  @CsvSource({"client, state", "client, task", "gateway, state", "gateway, task"})
  void theEffectsOfAnEntityCountForItsHost(String via, String command) {
    EntityType<String, String> type = EntityType.of("orders", String.class, String.class);
    Kringle host = via.equals("client") ? guarded.client(GREEDY) : guarded.member();
    var _ =
        host.feature(GatewayCallers.class)
            .begin(GREEDY.label(), List.of(GatewayCallers.hosting("orders")));
    host.entities()
        .register(
            DurableEntity.of(
                type,
                String.class,
                "",
                (state, what, effect) ->
                    switch (what) {
                      case "state" -> effect.persist(VALUE);
                      case "task" -> effect.enqueue("orders-" + effect.key(), String.class, VALUE);
                      default -> effect.delete();
                    }));
    guarded.run(Duration.ofSeconds(5));
    Entities<String, String> orders = guarded.member().entities().of(type);

    assertThat(untilRejected(name -> orders.ref(name).tell(command)))
        .contains("'greedy' (greedy-id) has had its share");

    guarded.get(guarded.client(grant("modest")).store().put("modest", VALUE));
    guarded.get(orders.ref("name0").tell("delete"));
  }

  @Test
  void aGatewayTellsTheLeadersOnOtherMembersItsCallersToken() {
    while (guarded.ring.size() < MEMBERS) {
      guarded.get(guarded.ring.joined(guarded.ring.add()));
    }
    guarded.run(Duration.ofSeconds(30));
    Kringle node = guarded.member();
    GatewayCallers gateway = node.feature(GatewayCallers.class);
    Function<String, CompletionStage<?>> store =
        name -> gateway.run(GREEDY, "kv/" + name, () -> node.store().put(name, VALUE));

    for (int i = 0; i < 70; i++) {
      failureOf(store.apply("key" + i)).ifPresentOrElse(rejected -> {}, () -> use(VALUE.length()));
    }

    assertThat(used).isLessThan(LIMIT * 75 / 100);
    for (int member = 0; member < MEMBERS; member++) {
      assertThat(guarded.get(guarded.ring.node(member).health()).actions())
          .anyMatch(text -> text.contains("'greedy' (greedy-id) has taken the most"));
    }
  }

  @Test
  void aRestartGivesAFloodNoNewShare() {
    Kringle greedy = guarded.client(GREEDY);
    untilRejected(name -> greedy.store().put(name, VALUE));
    guarded.run(Duration.ofSeconds(2));

    guarded.ring.crash(0);
    guarded.ring.restart(0);
    guarded.get(guarded.ring.joined(0));
    use(0);

    assertThat(failureOf(guarded.client(GREEDY).store().put("more", VALUE)).orElseThrow())
        .hasMessageContaining("has had its share");
    guarded.get(guarded.client(grant("modest")).store().put("modest", VALUE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"client", "gateway"})
  void blobsLeaveAQuarterOfTheDiskForOtherTokensEvenAfterARestart(String via) {
    guarded.disk(guarded.member()).capacity(4_050);
    Supplier<Kringle> caller =
        () -> via.equals("client") ? guarded.client(GREEDY) : guarded.member();
    Kringle before = caller.get();
    // A member keeps any copy that it finds while it starts, also that of a failed put.
    guarded.run(Duration.ofSeconds(15));

    assertThat(putBlob(before, 4_000, 0).orElseThrow()).hasMessageContaining("three quarters");
    guarded.run(Duration.ofSeconds(2));
    int stored = 0;
    while (stored < 30 && putBlob(before, 200, stored).isEmpty()) {
      stored++;
    }

    assertThat(stored).isEqualTo(15);
    assertThat(guarded.get(guarded.member().health()).actions())
        .anyMatch(
            text -> text.contains("'greedy' (greedy-id) holds the most of this node's space"));
    guarded.ring.crash(0);
    guarded.ring.restart(0);
    guarded.get(guarded.ring.joined(0));
    guarded.run(Duration.ofSeconds(15));
    Kringle after = caller.get();
    assertThat(putBlob(after, 200, 100)).isPresent();
    guarded.get(guarded.client(grant("modest")).blobs().put(blob(200, 101)));
    guarded.get(after.blobs().delete(MemoryEngine.manifest(blob(200, 0).toString()).id().hex()));
    guarded.get(after.blobs().delete(MemoryEngine.manifest(blob(200, 1).toString()).id().hex()));
    guarded.run(Duration.ofSeconds(15));
    assertThat(putBlob(after, 200, 102)).isEmpty();
  }

  @Test
  void findingAboutBlobSpaceEndsWhenTheDiskGrows() {
    guarded.disk(guarded.member()).capacity(4_050);
    Kringle greedy = guarded.client(GREEDY);
    for (int number = 0; number < 15; number++) {
      assertThat(putBlob(greedy, 200, number)).isEmpty();
    }
    assertThat(guarded.get(guarded.member().health()).actions())
        .anyMatch(text -> text.contains("space for blobs"));

    guarded.disk(guarded.member()).capacity(40_000);
    guarded.run(Duration.ofSeconds(15));

    assertThat(guarded.get(guarded.member().health()).actions())
        .noneMatch(text -> text.contains("space for blobs"));
  }

  @Test
  void concurrentPutsOfBlobsGetNoMoreThanTheShare() {
    guarded.disk(guarded.member()).capacity(4_050);
    Kringle greedy = guarded.client(GREEDY);

    List<? extends CompletionStage<?>> puts =
        IntStream.range(0, 30).mapToObj(number -> greedy.blobs().put(blob(200, number))).toList();

    assertThat(puts.stream().filter(put -> failureOf(put).isEmpty()).count()).isBetween(12L, 15L);
  }

  private Optional<Throwable> putBlob(Kringle node, int length, int number) {
    return failureOf(
        node.feature(GatewayCallers.class)
            .run(GREEDY, "blobs/", () -> node.blobs().put(blob(length, number))));
  }

  /** The path is the content. */
  private static Path blob(int length, int number) {
    return Path.of(("%0" + length + "d").formatted(number));
  }

  @Test
  void aMemberWithoutATokenMayFillAllTheSpace() {
    assertThat(untilRejected(name -> guarded.member().store().put(name, VALUE)))
        .contains("reached the memory limit");
    assertThat(used).isGreaterThanOrEqualTo(LIMIT);
  }

  private String untilRejected(Function<String, CompletionStage<?>> store) {
    for (int i = 0; i < 100; i++) {
      use(VALUE.length());
      Optional<Throwable> failure = failureOf(store.apply("name" + i));
      if (failure.isPresent()) {
        return failure.get().getMessage();
      }
    }
    throw new AssertionError("the flood was never rejected");
  }

  private Optional<Throwable> failureOf(CompletionStage<?> write) {
    return guarded.get(write.handle((value, thrown) -> Optional.ofNullable(thrown)));
  }

  /** Changes the used space of all members, and lets them measure it. */
  private void use(long bytes) {
    used += bytes;
    for (int member = 0; member < guarded.ring.size(); member++) {
      RingInspector.disk(guarded.ring, member)
          .space(new StorageSpace.Memory(used, LIMIT, 2 * LIMIT));
    }
    guarded.run(Duration.ofMillis(500));
  }
}
