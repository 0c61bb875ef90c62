package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.ScanOptions;
import io.kringle.StoreWrite;
import io.kringle.common.access.Grant;
import io.kringle.testing.SimulatedRing;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operation fails as closed or denied only if it had no effect. */
final class ClosedNodeTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(1).set("stop-timeout", "1s").start();
  private final KringleStore member = ring.node(0).store();
  private final int client = ring.addClient();
  private final KringleStore store = ring.get(ring.joined(client), MINUTE).store();

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private static void assertFails(KringleFuture<?> call, Kind kind, String message) {
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(call::await)
        .withMessageContaining(message)
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }

  @Test
  void writesInProgressFailWithAnUnknownOutcome() {
    store.put("counter", "0").await();
    ring.cut(0, client);
    List<KringleFuture<?>> calls =
        List.of(
            store.increment("counter", 1),
            store.commit(Map.of(), List.of(StoreWrite.put("key", new byte[1]))));

    ring.get(ring.stop(client), MINUTE);

    assertThat(member.get("counter").await().text()).contains("1");
    assertThat(member.get("key").await().isPresent()).isTrue();
    calls.forEach(call -> assertFails(call, Kind.OUTCOME_UNKNOWN, "closed during the call"));
    assertFails(store.increment("counter", 1), Kind.CLOSED, "the node is closed");
  }

  @Test
  void prefixDeletionThatIsClosedBetweenPagesFailsWithAnUnknownOutcome() {
    ring.get(ring.stop(client), MINUTE);

    assertFails(
        deleteSecondPageThrough(store),
        Kind.OUTCOME_UNKNOWN,
        "stopped after deleting 1 keys: the node is closed");
  }

  @Test
  void prefixDeletionThatIsDeniedBetweenPagesFailsWithAnUnknownOutcome() {
    KringleStore denied = ring.get(ring.joined(ring.addClient(Grant.NOTHING)), MINUTE).store();

    assertFails(deleteSecondPageThrough(denied), Kind.OUTCOME_UNKNOWN, "after deleting 1 keys");
  }

  /** The first page is listed and deleted through the member. */
  private KringleFuture<?> deleteSecondPageThrough(KringleStore second) {
    member.put("old/1", "value").await();
    member.put("old/2", "value").await();
    Queue<KringleStore> steps = new ArrayDeque<>(List.of(member, member, second));
    KringleStore changing =
        (KringleStore)
            Proxy.newProxyInstance(
                KringleStore.class.getClassLoader(),
                new Class<?>[] {KringleStore.class},
                (proxy, method, arguments) -> method.invoke(steps.remove(), arguments));
    ScanOptions options = ScanOptions.prefix("old/").withLimit(1);
    return PrefixDeletion.start(changing, ((LiveStore) member).calls(), options, true);
  }
}
