package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A call for many keys fails if one of them does, unless it returns each result. */
final class FailedBatchesTest {
  private static final byte[] SMALL = new byte[1];
  private static final byte[] TOO_LARGE = new byte[1 << 20];
  private static final String TOO_LONG = "k".repeat(1_025);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final KringleStore store = ring.node(0).store();
  private final KringleMap<byte[]> map = store.map("m", byte[].class);

  @AfterEach
  void close() {
    ring.close();
  }

  private static KringleException failure(KringleFuture<?> call) {
    KringleException failure = catchThrowableOfType(KringleException.class, call::await);
    assertThat(failure).isNotNull();
    return failure;
  }

  @Test
  void aPartlyWrittenBatchDoesNotDenyItsEffect() {
    Map<String, byte[]> values = Map.of("good", SMALL, "bad", TOO_LARGE);
    for (KringleFuture<?> call : List.of(store.putAll(values), map.putAll(values))) {
      KringleException failure = failure(call);

      assertThat(failure.kind()).isEqualTo(Kind.OUTCOME_UNKNOWN);
      assertThat(failure).hasMessageContainingAll("1 of 2 keys failed, and 1 were written", "bad");
      assertThat(((KringleException) failure.getCause()).kind()).isEqualTo(Kind.TOO_LARGE);
    }
  }

  @Test
  void aBatchWithoutEffectFailsWithTheKindOfItsKey() {
    assertThat(failure(store.putAll(Map.of("bad", TOO_LARGE))).kind()).isEqualTo(Kind.TOO_LARGE);
    assertThat(failure(store.getAll(List.of("good", TOO_LONG))).kind()).isEqualTo(Kind.INVALID);
    assertThat(failure(map.getAll(List.of("good", TOO_LONG))).kind()).isEqualTo(Kind.INVALID);
  }

  @Test
  void batchesFailDuringAnOutage() {
    // Until the new ring has added its replicas, one node may be a majority.
    ring.run(Duration.ofSeconds(10));
    ring.crash(1);
    ring.crash(2);
    ring.run(Duration.ofSeconds(10));

    assertThat(failure(store.writeAll(List.of(StoreWrite.delete("a")))).kind())
        .isIn(Kind.UNAVAILABLE, Kind.OUTCOME_UNKNOWN);
    assertThat(failure(store.getAll(List.of("a"))).kind()).isEqualTo(Kind.UNAVAILABLE);
  }

  @Test
  void aConditionThatDoesNotHoldIsNoFailure() {
    StoreWrite write = StoreWrite.put("absent", SMALL).when(WriteCondition.PRESENT);

    assertThat(store.writeAll(List.of(write)).await().getFirst().get().written()).isFalse();
  }

  @Test
  void aCallerCanAskForEachResult() {
    Map<String, byte[]> values = new TreeMap<>(Map.of("bad", TOO_LARGE, "good", SMALL));
    List<String> keys = List.of(TOO_LONG, "good");

    assertThat(
            List.of(
                store.putEach(values).await(),
                map.putEach(values).await(),
                store.getEach(keys).await(),
                map.getEach(keys).await()))
        .allSatisfy(results ->
            assertThat(results)
                .map(each -> each.failure().isPresent())
                .containsExactly(true, false));
  }
}
