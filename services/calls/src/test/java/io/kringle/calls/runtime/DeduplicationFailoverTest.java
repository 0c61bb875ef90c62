package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A service of all nodes handles each request once, though the node that owns its key is killed.
 */
class DeduplicationFailoverTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** How often each order was charged. */
  private final Map<String, Integer> charged = new HashMap<>();

  private final Map<String, Integer> answers = new LinkedHashMap<>();
  private String owner = "";

  private KringleService<String, Integer> offer(Kringle node) {
    KringleService<String, Integer> service =
        node.services().service("charge", String.class, Integer.class);
    service
        .deduplicated(Duration.ofHours(1))
        .handleAsync((order, call) -> {
          charged.merge(order, 1, Integer::sum);
          owner = node.id();
          CompletableFuture<Integer> answer = new CompletableFuture<>();
          node.clock().after(Duration.ofMillis(50), () -> answer.complete(order.length()));
          return answer;
        });
    return service;
  }

  private void charge(SimulatedRing<KringleService<String, Integer>> ring, int at, String order) {
    CompletionStage<Integer> answer =
        ring.service(at).call("ann", order, CallOptions.timeout("5s").idempotencyKey(order));
    answer.thenAccept(length -> assertThat(answers.putIfAbsent(order, length)).isIn(null, length));
  }

  @Test
  @Tag("integration")
  void fortyDeduplicatedCallsAreEachHandledOnceDespiteCrashes() {
    try (SimulatedRing<KringleService<String, Integer>> ring =
        SimulatedRing.builder().nodes(5).seed(11).service(this::offer).start()) {
      int owner = owner(ring);
      List<Integer> others = new ArrayList<>(List.of(0, 1, 2, 3, 4));
      others.remove(Integer.valueOf(owner));
      for (int i = 0; i < 40; i++) {
        charge(ring, others.get(i % 4), "order " + i);
        ring.run(Duration.ofMillis(20));
        if (i == 20) {
          ring.crash(owner);
        }
      }
      ring.run(MINUTE);
      int before = answers.size();
      assertThat(before).isGreaterThan(30);
      for (int again = 0; again < 3; again++) {
        for (int i = 0; i < 40; i++) {
          charge(ring, others.get(i % 3), "order " + i);
        }
        ring.run(Duration.ofSeconds(20));
      }
      assertThat(charged.values()).containsOnly(1);
      assertThat(charged).as("one may have been lost before it was handled").hasSizeBetween(40, 41);
      assertThat(answers).hasSizeBetween(before, 41);

      for (int node = 0; node < 5; node++) {
        if (ring.isUp(node)) {
          ring.crash(node);
        }
      }
      for (int node = 0; node < 5; node++) {
        ring.restart(node);
      }
      ring.await(ring::isWhole, MINUTE);
      for (String order : List.copyOf(answers.keySet())) {
        charge(ring, 1, order);
      }
      ring.run(MINUTE);
      assertThat(charged.values()).as("after every process has ended").containsOnly(1);
    }
  }

  /** The node that answers for the key. */
  private int owner(SimulatedRing<KringleService<String, Integer>> ring) {
    charge(ring, 0, "first order");
    ring.await(() -> answers.size() == 1, MINUTE);
    for (int node = 0; node < ring.size(); node++) {
      if (ring.node(node).id().equals(owner)) {
        return node;
      }
    }
    throw new AssertionError("no node has answered");
  }
}
