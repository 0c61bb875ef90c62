package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleService;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.TestSize;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Services that need room, on a ring where some nodes have less of it. */
@Tag("long")
class SimulatedAdmissionTest {
  private static final Duration TAKES = Duration.ofMillis(5);
  private static final int SLOWED = 10;

  /** Longer than the timeout of a call, so that a growing queue would show. */
  private static final int OVERLOAD_SECONDS = TestSize.of(3, 10);

  private final Map<String, Integer> handled = new HashMap<>();
  private final List<String> failures = new ArrayList<>();
  private int answered;

  private KringleService<Integer, Integer> offer(Kringle node, boolean isAnywhere) {
    KringleService<Integer, Integer> service =
        node.services()
            .service("resize", Integer.class, Integer.class)
            .needs(ResourceRequest.cpu(1));
    // The first node to be started is slow.
    Duration takes = handled.isEmpty() ? TAKES.multipliedBy(SLOWED) : TAKES;
    handled.put(node.id(), 0);
    (isAnywhere ? service.anywhere() : service)
        .handleAsync((image, call) -> {
          handled.merge(node.id(), 1, Integer::sum);
          CompletableFuture<Integer> done = new CompletableFuture<>();
          node.clock().after(takes, () -> done.complete(image));
          return done;
        });
    return service;
  }

  private SimulatedRing<KringleService<Integer, Integer>> ring(boolean isAnywhere) {
    return SimulatedRing.builder()
        .inlineHandlers()
        .nodes(5)
        .seed(5)
        .set("capacity.cpu", "1")
        .service(node -> offer(node, isAnywhere))
        .start();
  }

  /** So many requests a second, each with a key of its own. */
  private void load(
      SimulatedRing<KringleService<Integer, Integer>> ring, int perSecond, int seconds) {
    for (int i = 0; i < seconds * perSecond; i++) {
      ring.service(i % 5)
          .call("key " + i, i, CallOptions.timeout("1s"))
          .handle((answer, failure) ->
              failure == null ? answered++ : failures.add(failure.getMessage()));
      ring.run(Duration.ofNanos(1_000_000_000L / perSecond));
    }
    ring.run(Duration.ofSeconds(2));
  }

  @Test
  void otherNodesHandleOverflowOfSlowNode() {
    try (SimulatedRing<KringleService<Integer, Integer>> ring = ring(true)) {
      load(ring, 300, 10);
      assertThat(answered).as("%s", failures).isGreaterThan(3_000 * 95 / 100);
      assertThat(handled.values().stream().mapToInt(count -> count).sum()).isEqualTo(answered);
      assertThat(answered - handled.get(ring.node(0).id()))
          .as("on others")
          .isGreaterThanOrEqualTo(3_000 * 95 / 100);
      assertThat(count(ring, "kringle.service.retries")).isBetween(1.0, 300.0);
    }
  }

  @Test
  void fivefoldOverloadIsShedAndThroughputIsKept() {
    try (SimulatedRing<KringleService<Integer, Integer>> ring = ring(false)) {
      load(ring, 4_000, OVERLOAD_SECONDS);
      // Four nodes handle 200 a second each, the slow one 20.
      assertThat(answered).isGreaterThan(OVERLOAD_SECONDS * 820 * 8 / 10);
      assertThat(
              failures.stream().filter(failure -> !failure.contains("is overloaded and rejected")))
          .isEmpty();
    }
  }

  private static double count(SimulatedRing<?> ring, String meter) {
    return IntStream.range(0, ring.size())
        .boxed()
        .flatMap(node -> ring.node(node).meters().get(meter).counters().stream())
        .mapToDouble(Counter::count)
        .sum();
  }

  @Test
  void retriesStayBelowTenPercentWhenAllNodesAreFull() {
    try (SimulatedRing<KringleService<Integer, Integer>> ring = ring(true)) {
      load(ring, 1_600, OVERLOAD_SECONDS);
      double arrived = answered + count(ring, "kringle.refused");
      assertThat(arrived)
          .isLessThanOrEqualTo(1.1 * count(ring, "kringle.service.first.tries") + 5 * 10);
      assertThat(answered).isGreaterThan(OVERLOAD_SECONDS * 820 * 9 / 10);
    }
  }

  @Test
  void refusalHasRetryAfterAndHigherPriorityCallSucceeds() {
    try (SimulatedRing<KringleService<Integer, Integer>> ring = ring(false)) {
      CallOptions how = CallOptions.timeout("2s");
      KringleService<Integer, Integer> service = ring.service(0);
      String key =
          IntStream.range(0, 100)
              .mapToObj(i -> "key " + i)
              .filter(each -> {
                ring.get(service.call(each, 0, how), how.timeout());
                return handled.get(ring.node(0).id()) > 0;
              })
              .findFirst()
              .orElseThrow();
      service.call(key, 1, how);
      service.call(key, 2, how);
      assertThatThrownBy(() -> ring.get(service.call(key, 3, how), how.timeout()))
          .isInstanceOfSatisfying(
              KringleException.class,
              refused ->
                  assertThat(refused.retryAfter().orElseThrow().toMillis()).isBetween(45L, 55L));
      assertThat(ring.get(service.call(key, 4, how.priority(0)), how.timeout())).isEqualTo(4);
    }
  }

  /** Found by seed 1000214 of {@code sim services}. */
  @Test
  void callHandledByCrashedOwnerIsNotReportedAsRefused() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().inlineHandlers().nodes(3).seed(5).service(node -> node).start()) {
      for (int node = 0; node < ring.size(); node++) {
        pay(ring.node(node), node == 1);
      }
      expectDoubt(ring, () -> ring.crash(1));
    }
  }

  /** Found by seed 7001853 of {@code sim services}. */
  @Test
  void callHandledBeforeRestartIsNotReportedAsRefused() {
    try (SimulatedRing<Registration> ring =
        SimulatedRing.builder()
            .inlineHandlers()
            .nodes(3)
            .seed(5)
            .service(node -> pay(node, answered == 0))
            .start()) {
      expectDoubt(
          ring,
          () -> {
            ring.crash(1);
            ring.restart(1);
          });
    }
  }

  private Registration pay(Kringle node, boolean hasRoom) {
    return node.services()
        .service("pay", byte[].class, byte[].class)
        .needs(hasRoom ? ResourceRequest.cpu(0.5) : ResourceRequest.of("gpu", 1))
        .handleAsync((order, call) -> {
          answered++;
          return new CompletableFuture<>();
        });
  }

  private void expectDoubt(SimulatedRing<?> ring, Runnable whileNodeOneHandles) {
    Duration timeout = Duration.ofSeconds(30);
    CompletionStage<byte[]> call =
        ring.node(0).services().askId(ring.node(1).id(), "pay", new byte[0], timeout);
    ring.run(Duration.ofMillis(500));
    assertThat(answered).isOne();

    whileNodeOneHandles.run();

    assertThatThrownBy(() -> ring.get(call, timeout))
        .isInstanceOfSatisfying(
            KringleException.class,
            failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.OUTCOME_UNKNOWN));
  }

  @Test
  void ownersBeyondTheLeafSetHandleEachCallOnce() {
    try (SimulatedRing<KringleService<Integer, Integer>> ring =
        SimulatedRing.builder()
            .inlineHandlers()
            .nodes(TestSize.of(24, 40))
            .seed(5)
            .service(node -> offer(node, false))
            .start()) {
      load(ring, 5, 10);

      assertThat(failures).isEmpty();
      assertThat(handled.values().stream().mapToInt(count -> count).sum()).isEqualTo(50);
    }
  }
}
