package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleService;
import io.kringle.calls.protocol.IdempotencyStore;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.SpaceLevel;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a deduplicated service stores, and for how long. */
final class StoredResponsesTest {
  private static final CallOptions CALL = CallOptions.timeout("10s");

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(1).inlineHandlers().start();
  private final KringleService<Integer, byte[]> service =
      ring.node(0).services().service("render", Integer.class, byte[].class);
  private int handled;

  @BeforeEach
  void host() {
    service
        .deduplicated(Duration.ofDays(1))
        .handle(size -> {
          handled++;
          return new byte[size];
        });
  }

  @AfterEach
  void close() {
    ring.close();
  }

  private byte[] call(int size, CallOptions options) {
    return service.call("ann", size, options).await();
  }

  private List<ItemCollections.Item> items() {
    return RingInspector.stack(ring, 0)
        .services()
        .collections()
        .items(IdempotencyStore.KIND.collection("ann"), "", Integer.MAX_VALUE);
  }

  @Test
  void repeatsLargeResponse() {
    for (int i = 0; i < 2; i++) {
      assertThat(call(900 * 1024, CALL.idempotencyKey("first"))).hasSize(900 * 1024);
    }
    assertThat(handled).isOne();
  }

  @Test
  void responseWithoutKeyIsRemovedSoonAfterItsCall() {
    call(1, CALL.idempotencyKey("first"));
    List<ItemCollections.Item> keyed = items();
    call(1, CALL);
    assertThat(items()).hasSizeGreaterThan(keyed.size());

    ring.run(Duration.ofMinutes(25));

    assertThat(items()).isEqualTo(keyed);
  }

  @Test
  void fullStoreRejectsNewKeysAndAnswersKnownOnes() {
    call(1, CALL.idempotencyKey("first"));
    RingInspector.disk(ring, 0).spaceLevel(SpaceLevel.LOW);
    ring.run(Duration.ofMinutes(1));

    assertThatThrownBy(() -> call(1, CALL.idempotencyKey("second")))
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.UNAVAILABLE);
    assertThat(call(1, CALL.idempotencyKey("first"))).hasSize(1);
    assertThat(handled).isOne();
  }
}
