package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.EnqueuedTask;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.LeaseStatus;
import io.kringle.RingClient;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.config.Release;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The members of a simulated ring list its clients, and count their operations. */
@Tag("long")
class VisibleClientsTest {
  private static final Duration TTL = Duration.ofHours(1);
  private static final List<Integer> MEMBERS = List.of(0, 1, 2);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(51).start();

  @AfterEach
  void close() {
    ring.close();
  }

  private int client(String name) {
    int client = ring.add(Map.of("client", true, "name", name));
    ring.joined(client).await();
    return client;
  }

  private void run(int seconds) {
    ring.run(Duration.ofSeconds(seconds));
  }

  private List<String> names(int asked) {
    return ring.node(asked).members().clients().await().clients().stream()
        .map(RingClient::name)
        .toList();
  }

  /** Sums the operations of clients over the members, as the dashboard does. */
  private long count(String... tags) {
    return MEMBERS.stream()
        .map(member -> ring.node(member).meters().find("kringle.operation"))
        .flatMap(search -> search.tag("origin", "client").tags(tags).timers().stream())
        .mapToLong(Timer::count)
        .sum();
  }

  @Test
  void aClientIsListedOnceUntilItIsClosedOrHasBeenSilent() {
    int closed = client("closed");
    int dead = client("dead");
    int idle = client("idle");
    IntStream.range(0, 20).forEach(i -> ring.node(dead).store().put("key" + i, "v").await());
    assertThat(names(0)).containsExactly("closed", "dead", "idle");
    assertThat(names(idle)).isEqualTo(names(0));

    ring.stop(closed).await();
    ring.vanish(dead);
    assertThat(names(0)).containsExactly("dead", "idle");

    run(31);
    assertThat(names(0)).containsExactly("idle");
  }

  @Test
  void clientsStayListedThroughARollingRestart() {
    List<String> all = List.of("a", "b", "c", "d", "e", "f");
    all.forEach(this::client);
    for (int member : MEMBERS) {
      int other = (member + 1) % MEMBERS.size();
      ring.stop(member).await();
      run(5);
      assertThat(names(other)).isEqualTo(all);

      ring.restart(member);
      ring.await(ring::isWhole, Duration.ofMinutes(1));
      run(5);
      assertThat(names(other)).isEqualTo(all);
      assertThat(MEMBERS.stream().mapToDouble(this::reporting).sum()).isEqualTo(all.size());
    }
  }

  private double reporting(int member) {
    ring.node(member).metrics().await();
    return ring.node(member).meters().get("kringle.clients.reporting").gauge().value();
  }

  @Test
  void eachOperationIsCountedOnceDespiteDuplicatesAndAlsoJustBeforeTheEnd() {
    int client = client("shop");
    Kringle shop = ring.node(client);
    ring.duplicate(0.5);
    for (int i = 0; i < 10; i++) {
      run(1);
      shop.store().put("key" + i, "v").await();
    }
    shop.topics().publish("news", "hello").await();
    shop.tasks().queue("mail", String.class).enqueue("hello").await();
    shop.sagas().saga("trip", String.class).start("1", "Ada").await();
    shop.leases().acquire("report", TTL, TTL).await();
    assertThatThrownBy(() -> shop.leases().acquire("report", TTL, Duration.ofMillis(50)).await())
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.TIMEOUT);
    ring.stop(client).await();
    run(1);

    assertThat(count("operation", "put")).isEqualTo(10);
    assertThat(List.of("publish", "enqueue", "saga_start"))
        .allSatisfy(operation -> assertThat(count("operation", operation)).isEqualTo(1));
    assertThat(count("operation", "lease_acquire", "outcome", "ok")).isEqualTo(2);
  }

  @Test
  void failuresOfACutOffClientAreCountedWhenItIsBack() {
    int client = client("shop");
    ring.partition(List.of(client), MEMBERS);
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> ring.node(client).store().get("key").await())
          .isInstanceOf(KringleException.class);
    }
    ring.heal();
    run(15);

    assertThat(count("operation", "get")).isEqualTo(3);
    assertThat(count("outcome", "ok")).isZero();
  }

  @Test
  void aLeaseAndATaskShowTheirClientAndItsTokenEvenAfterItsDeath() {
    // A new leader would not know the name of a worker that has died.
    run(20);
    String token = "8b576770366f4d4f";
    int client =
        ring.addClient(
            new Grant(token, "shop", Set.of(Role.WORK), Grant.ALL, Grant.ALL, Optional.empty()));
    Kringle shop = ring.joined(client).await();
    RingClient expected =
        new RingClient(
            shop.id(),
            "client3",
            Release.VERSION,
            Optional.of(new RingClient.Credential(token, "shop")));
    shop.leases().acquire("report", TTL, TTL).await();
    shop.tasks().queue("mail", String.class).workAsync((task, run) -> new CompletableFuture<>(), 1);
    KringleQueue<String> mail = ring.node(0).tasks().queue("mail", String.class);
    EnqueuedTask task = mail.enqueue("hello").await();
    run(1);
    assertThat(mail.find(task.id()).await().orElseThrow().reason()).contains(expected.describe());

    assertThat(ring.node(0).members().clients().await().clients()).containsExactly(expected);

    ring.vanish(client);
    run(40);

    LeaseStatus lease = ring.node(0).leases().status("report").await().orElseThrow();
    assertThat(lease.holder()).isEqualTo(expected.name());
    assertThat(lease.client()).contains(expected);
    assertThat(mail.find(task.id()).await().orElseThrow().reason()).contains(expected.describe());
  }
}
