package io.kringle.node;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.DetachedLease;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleFuture;
import io.kringle.Lease;
import io.kringle.LeaveProgress;
import io.kringle.SingletonOptions;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes stay in their ring, and notice when it has been replaced. */
@Tag("long")
final class RingIdentityTest {
  private static final Duration TTL = Duration.ofHours(1);

  private final String address = FreeAddresses.of(1).get(0);
  private final List<Kringle> nodes = new ArrayList<>();

  @AfterEach
  void closeAll() {
    nodes.forEach(Kringle::close);
  }

  private Kringle start(KringleBuilder builder) {
    Kringle node = builder.startAndWait();
    nodes.add(0, node);
    return node;
  }

  private static String ring(Kringle node) {
    return node.describe()
        .handle((info, failed) -> failed == null ? info.ringId().orElse("") : "")
        .await();
  }

  private static void restartInternally(Kringle node) {
    ((LiveNode) node).supervisor.restart(() -> {}).toCompletableFuture().join();
  }

  @Test
  void aFounderWithoutADirectoryKeepsItsRingThoughNoPeerResponds(@TempDir Path data) {
    Kringle founder = start(Kringle.builder().set("ring.resume-alone", "100ms"));
    String ring = ring(founder);
    start(Kringle.builder().seeds(founder.endpoint()).data(data)).close();

    restartInternally(founder);
    restartInternally(founder);

    assertThat(ring(founder)).isEqualTo(ring);
    assertThat(founder.health().await().isReady()).isFalse();
  }

  @Test
  void aFounderThatReturnsEmptyAtItsAddressJoinsItsRing() {
    Kringle founder = start(Kringle.builder().listen(address));
    String ring = ring(founder);
    start(Kringle.builder().seeds(address));
    founder.close();

    assertThat(ring(start(Kringle.builder().listen(address)))).isEqualTo(ring);
  }

  @Test
  void lateDiscoveredFounderJoinsIfEmptyElseReportsNotReady(@TempDir Path data) {
    String other = FreeAddresses.of(1).get(0);
    KringleBuilder member =
        Kringle.builder()
            .data(data)
            .seeds(address, other)
            .mayStartRing()
            .set("start-timeout", "200ms")
            .set("ring.resume-alone", "1ms")
            .set("ring.partition-healing", "200ms");
    try (Kringle first = member.startAndWait()) {
      first.store().put("key", "old").await();
    }
    Kringle empty = start(Kringle.builder().listen(address));
    Kringle used = start(Kringle.builder().listen(other));
    used.store().put("key", "new").await();

    String ring = ring(start(member.seeds(address, other, "127.0.0.1:1")));

    await().until(() -> ring(empty).equals(ring));
    await().until(() -> !used.health().await().isReady());
    assertThat(used.health().await().problems()).anyMatch(line -> line.contains(ring));
    assertThat(used.store().get("key").await().text()).contains("new");
  }

  @Test
  void aClientWhoseRingIsReplacedLosesItsLeasesAndEnds(@TempDir Path data) {
    Kringle member = start(Kringle.builder().listen(address));
    KringleBuilder builder = Kringle.builder().client().seeds(address).data(data);
    Kringle client = start(builder);
    List<String> seen = new CopyOnWriteArrayList<>();
    Lease lease = client.leases().acquire("a", TTL, Await.LIMIT).await();
    lease.onLost(() -> seen.add("lost"));
    client
        .singletons()
        .run(
            "job",
            1,
            SingletonOptions.DEFAULT.withTtl(TTL),
            slot -> {
              seen.add("started");
              return () -> seen.add("stopped");
            });
    await().until(() -> seen.contains("started"));

    member.close();
    Kringle replacement = start(Kringle.builder().listen(address));

    assertThatThrownBy(() -> client.ended().await(Await.LIMIT))
        .hasMessageContaining("has been replaced");
    assertThat(seen).contains("lost", "stopped");
    assertThat(lease.isValid()).isFalse();
    assertThat(client.health().await().isLive()).isFalse();
    assertThat(ring(start(builder))).isEqualTo(ring(replacement));
  }

  @Test
  void aLoneMemberThatLosesItsDataEndsTheLeasesOfItsEarlierRing() {
    Kringle node = start(Kringle.builder());
    Lease lease = node.leases().acquire("a", TTL, Await.LIMIT).await();
    DetachedLease old = node.leases().acquireDetached("b", "old", TTL, Await.LIMIT).await();
    List<Boolean> validAtFounding = new CopyOnWriteArrayList<>();

    ((LiveNode) node)
        .supervisor.restart(() -> {
          var _ =
              node.leases()
                  .acquire("a", TTL, Await.LIMIT)
                  .thenRun(() -> validAtFounding.add(lease.isValid()));
        });

    await().until(() -> !validAtFounding.isEmpty());
    assertThat(validAtFounding).containsExactly(false);
    DetachedLease again = node.leases().acquireDetached("b", "new", TTL, Await.LIMIT).await();
    assertThat(again.token()).isEqualTo(old.token());
    assertThatThrownBy(() -> node.leases().renew("b", old.token(), old.ring()).await())
        .hasMessageContaining("another ring");
    assertThatThrownBy(() -> node.leases().release("b", old.token(), old.ring()).await())
        .hasMessageContaining("another ring");
    node.leases().renew("b", again.token(), again.ring()).await();
  }

  @Test
  void aNodeThatHasLeftStartsOnlyWithoutItsMarker(@TempDir Path data) throws IOException {
    Kringle founder = start(Kringle.builder());
    KringleBuilder builder = Kringle.builder().seeds(founder.endpoint()).data(data);
    Kringle leaver = start(builder);
    leaver.startLeave(true, Await.LIMIT).await();
    await()
        .until(() ->
            leaver
                .leaveProgress()
                .handle((now, closed) -> closed != null || now.state() == LeaveProgress.State.LEFT)
                .await());
    leaver.close();

    assertThatThrownBy(() -> start(builder)).hasMessageContainingAll("has left", "left.txt");

    Files.delete(data.resolve("left.txt"));
    assertThat(ring(start(builder))).isEqualTo(ring(founder));
  }

  @Test
  void aMemberThatHasLeftStandsByWhileItsLeaveMarkerExists(@TempDir Path data, @TempDir Path pod)
      throws IOException {
    Path marker = pod.resolve("left.txt");
    Kringle founder = start(Kringle.builder());
    KringleBuilder builder =
        Kringle.builder()
            .seeds(founder.endpoint())
            .data(data)
            .set("leave-marker", marker.toString());
    start(builder).leave(true, Await.LIMIT).await();

    CompletableFuture<Kringle> opened = new CompletableFuture<>();
    KringleFuture<Kringle> started = builder.beforeJoin(opened::complete).start();
    Kringle standby = Await.join(opened);
    await().until(() -> standby.health().await().isLive());
    assertThat(standby.health().await().problems())
        .contains("the node is not part of a ring [not-in-ring]");
    assertThat(founder.members().list().await().members()).hasSize(1);
    started.toCompletableFuture().cancel(false);
    Await.join(standby.ended().exceptionally(failure -> null));

    Files.delete(marker);
    assertThat(ring(start(builder))).isEqualTo(ring(founder));
  }
}
