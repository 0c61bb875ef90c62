package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ArcRecovery;
import io.kringle.RecoveryConsent;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One call recovers all unavailable arcs. */
final class RingRecoveryTest {
  private final VirtualRing ring = new VirtualRing(5, Map.of("replicas", 5));

  private List<ArcRecovery> recoverAll(int node, RecoveryConsent consent) {
    return ring.get(ring.node(node).recoverAll(consent));
  }

  private void put(int node, String value) {
    Write write = new Write("key", WriteCondition.NONE, Optional.of(Bytes.utf8(value)));
    CompletableFuture<Result<WriteOutcome>> done = new CompletableFuture<>();
    ring.stack(node).records().write(write, Duration.ofSeconds(30), done::complete);
    assertThat(ring.get(done).isOk()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void eachArcContinuesFromItsBestReplica(int outdated) {
    List<Id> others = Stream.of(1 - outdated, 2, 3, 4).map(ring::id).toList();
    ring.simulation().network().partition(List.of(ring.id(outdated)), others);
    ring.run(10);
    put(1 - outdated, "latest");
    ring.crash(2, 3, 4);
    ring.simulation().network().heal();
    ring.run(60);

    assertThat(recoverAll(outdated, RecoveryConsent.DRY_RUN))
        .isNotEmpty()
        .allMatch(arc -> arc.obstacles().isEmpty() && !arc.recovered());
    assertThat(recoverAll(outdated, RecoveryConsent.LOSE_WRITES))
        .isNotEmpty()
        .allMatch(ArcRecovery::recovered);

    ring.run(30);
    assertThat(ring.get(ring.node(outdated).members().list()).unavailableRanges()).isEmpty();
    assertThat(ring.read("key")).contains("latest");
  }

  @Test
  void availableArcsAreLeftAlone() {
    ring.crash(4);
    ring.run(30);

    assertThat(recoverAll(0, RecoveryConsent.LOSE_RECORDS)).isEmpty();
  }
}
