package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.SlowOperations;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members list their slowest operations, with the phase in which the time was spent. */
final class SlowOperationsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration STALL = Duration.ofMillis(300);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();
  private final Kringle app = client(Role.ADMIN);

  private Kringle client(Role role) {
    Grant grant =
        new Grant(
            "%016x".formatted(role.name().hashCode()),
            "shop",
            Set.of(role),
            Grant.ALL,
            Grant.ALL,
            Optional.empty());
    return ring.get(ring.joined(ring.addClient(grant)), MINUTE);
  }

  @AfterEach
  void close() {
    ring.close();
  }

  private SlowOperations.Entry slowest(String target) {
    SlowOperations listed = app.members().slowOperations().await();
    assertThat(listed.partial()).isFalse();
    assertThat(listed.operations())
        .extracting(SlowOperations.Entry::duration)
        .isSortedAccordingTo(Comparator.reverseOrder());
    assertThat(listed.operations()).extracting(SlowOperations.Entry::target).contains(target);
    return listed.operations().stream()
        .filter(each -> each.target().equals(target))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void writesToSlowDisksAreListedAsReplicating() {
    app.store().put("warm", "up").await();
    IntStream.range(0, 3).forEach(node -> ring.slowDisk(node, STALL));
    app.store().put("cart/7", "full").await();
    app.topics().publish("orders", "one").await();
    app.tasks().queue("mails", String.class).enqueue("hello").await();

    for (String target : List.of("kv/cart/7", "topics/orders", "queues/mails")) {
      SlowOperations.Entry entry = slowest(target);
      assertThat(entry.replicating()).as(target).isGreaterThanOrEqualTo(STALL.dividedBy(2));
      assertThat(entry.waiting().plus(entry.replicating())).isEqualTo(entry.duration());
      assertThat(entry.token()).contains("shop");
      assertThat(entry.client()).isEqualTo(app.members().clients().await().clients().get(0).name());
    }
    assertThat(slowest("queues/mails").operation()).isEqualTo("enqueue");
  }

  @Test
  void aSlowHandlerIsNeitherWaitingNorReplicating() {
    KringleService<String, String> service =
        app.services().service("quotes", String.class, String.class);
    service.handle(request -> {
      app.clock().sleep(STALL);
      return request;
    });
    service.call("ann", "", CallOptions.timeout(MINUTE)).await();

    SlowOperations.Entry call = slowest("services/quotes/ann");
    assertThat(call.duration().minus(call.waiting())).isGreaterThanOrEqualTo(STALL);
    assertThat(call.replicating()).isZero();
  }

  @Test
  void aCommandBehindASlowOneIsWaiting() {
    EntityType<Long, Long> type = EntityType.of("oven", Long.class, Long.class);
    app.entities()
        .register(
            DurableEntity.of(
                type,
                Long.class,
                0L,
                (state, millis, effect) -> {
                  app.clock().sleep(Duration.ofMillis(millis));
                  return effect.persist(state + 1);
                }));
    EntityRef<Long, Long> oven = app.entities().of(type).ref("one");
    oven.tell(1L).await();
    KringleFuture<Void> slow = oven.tell(2_000L);
    ring.run(Duration.ofMillis(500));
    oven.tell(1L).await();
    slow.await();

    List<SlowOperations.Entry> commands =
        app.members().slowOperations().await().operations().stream()
            .filter(each -> each.target().equals("entities/oven/one"))
            .toList();
    assertThat(commands.get(0).waiting()).isLessThan(STALL);
    assertThat(commands.get(1).waiting()).isGreaterThan(Duration.ofSeconds(1));
  }

  @Test
  @Tag("integration")
  void aMemberKeepsFewOperationsOfEachMinuteAndForgetsThem() {
    IntStream.range(0, 3).forEach(node -> ring.slowDisk(node, Duration.ofMillis(20)));
    IntStream.range(0, 200).forEach(i -> app.store().put("key", "v" + i).await());
    assertThat(app.members().slowOperations().await().operations())
        .filteredOn(each -> each.target().equals("kv/key"))
        .hasSizeBetween(10, 32);

    ring.run(Duration.ofMinutes(16));
    assertThat(app.members().slowOperations().await().operations())
        .noneMatch(each -> each.target().equals("kv/key"));
  }

  @Test
  void manyCallsOfASlowServiceDoNotHideAFasterOne() {
    KringleService<Long, Long> flood = app.services().service("flood", Long.class, Long.class);
    KringleService<Long, Long> quotes = app.services().service("quotes", Long.class, Long.class);
    for (KringleService<Long, Long> service : List.of(flood, quotes)) {
      service.handle(millis -> {
        app.clock().sleep(Duration.ofMillis(millis));
        return millis;
      });
    }
    quotes.call("key", 100L, CallOptions.timeout(MINUTE)).await();

    IntStream.range(0, 40)
        .forEach(i -> flood.call("key", 200L, CallOptions.timeout(MINUTE)).await());

    assertThat(slowest("services/quotes/key").operation()).isEqualTo("call");
  }

  @Test
  void onlyAnAdminMayListThem() {
    assertThatThrownBy(() -> client(Role.MONITOR).members().slowOperations().await())
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.PERMISSION_DENIED);
  }

  @Test
  void theLatencyThatAClientReportsNamesItsQueue() {
    app.tasks().queue("mails", String.class).enqueue("hello").await();
    ring.run(Duration.ofSeconds(5));

    assertThat(
            IntStream.range(0, 3)
                .mapToObj(node -> ring.node(node).metrics().await())
                .collect(Collectors.joining()))
        .contains(
            "kringle_operation_seconds_count{operation=\"enqueue\",origin=\"client\",outcome=\"ok\",resource=\"mails\"}"
                + " 1");
  }
}
