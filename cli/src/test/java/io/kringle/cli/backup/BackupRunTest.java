package io.kringle.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleStore;
import io.kringle.node.operations.BackupRun;
import io.kringle.spi.BackupService;
import io.kringle.testing.SimulatedRing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backs up a simulated ring while it changes. */
@Tag("long")
final class BackupRunTest {
  private static final int KEYS = 40;

  /** Gives every key the same number. The values are so large that an arc has several pages. */
  private static void writeRound(KringleStore store, int round) {
    byte[] value = ByteBuffer.allocate(96 << 10).putInt(round).array();
    for (int i = 0; i < KEYS; i++) {
      store.put("key/" + i, value).await();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void backupIsOneMomentWhileArcsSplitMergeAndChangeLeaders(long seed) throws IOException {
    Map<Optional<String>, Integer> roundOfCut = new LinkedHashMap<>();
    byte[] file;
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(4).seed(seed).start()) {
      KringleStore store = ring.node(0).store();
      AtomicInteger round = new AtomicInteger();
      writeRound(store, 0);
      Random random = new Random(seed);
      SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
      endpoint.afterRead =
          page -> {
            roundOfCut.putIfAbsent(page.cut(), round.get());
            if (round.get() < 6) {
              disturb(ring, round.get(), random);
              writeRound(store, round.incrementAndGet());
            }
          };
      file = endpoint.backup();
    }
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      new SimulatedEndpoint(ring).restore(file);
      int expected = List.copyOf(roundOfCut.values()).getLast();
      for (int i = 0; i < KEYS; i++) {
        byte[] value = ring.node(0).store().get("key/" + i).await().value().orElseThrow();
        assertThat(ByteBuffer.wrap(value).getInt()).isEqualTo(expected);
      }
    }
  }

  private static void disturb(SimulatedRing<Kringle> ring, int round, Random random) {
    int victim = 1 + random.nextInt(ring.size() - 1);
    if (round % 3 == 0) {
      ring.add();
    } else if (ring.isUp(victim) && round % 3 == 1) {
      ring.crash(victim);
      ring.run(Duration.ofSeconds(5));
      ring.restart(victim);
    } else if (ring.isUp(victim)) {
      ring.leave(victim).await();
    }
    ring.run(Duration.ofSeconds(15));
  }

  @Test
  void aStalledBackupLosesItsSnapshotAndStartsAgain() throws IOException {
    byte[] file;
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      Kringle node = ring.node(0);
      writeRound(node.store(), 0);
      Set<String> starts = new HashSet<>();
      SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
      endpoint.afterRead =
          page -> {
            if (page.first() && starts.add(page.from())) {
              assertThat(node.metrics().await()).containsPattern("replication_backups 1");
              for (int i = 1; i < KEYS; i++) {
                node.store().delete("key/" + i).await();
              }
              ring.run(Duration.ofSeconds(61));
              assertThat(node.metrics().await()).containsPattern("replication_backups 0");
            }
          };
      file = endpoint.backup();
    }
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      new SimulatedEndpoint(ring).restore(file);
      assertThat(ring.node(0).store().forEach("", entry -> {}).await()).isEqualTo(1);
    }
  }

  @Test
  void aNodeServesEightBackupsAndRejectsMalformedCursors() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      BackupService service = ring.node(0).feature(BackupService.class);
      writeRound(ring.node(0).store(), 0);
      for (int i = 0; i < 8; i++) {
        service.read(Optional.empty()).await();
      }
      assertThatThrownBy(service.read(Optional.empty())::await).hasMessageContaining("8 backups");
      assertThatThrownBy(service.read(Optional.of("AAAA"))::await).hasMessageContaining("cursor");
    }
  }

  @Test
  void aBackupThatMissesAnArcFailsAndIsNotAccepted() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      ring.run(Duration.ofSeconds(10));
      SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
      endpoint.afterRead =
          page -> {
            ring.crash(1);
            ring.crash(2);
          };
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      assertThatThrownBy(() -> BackupRun.write(endpoint, Optional.empty(), file, bytes -> {}))
          .hasMessageContaining("no leader");
      assertThatThrownBy(() -> SimulatedEndpoint.verify(file.toByteArray()))
          .hasMessageContaining("truncated");
    }
  }
}
