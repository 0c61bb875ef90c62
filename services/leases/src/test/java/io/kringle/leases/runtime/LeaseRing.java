package io.kringle.leases.runtime;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleLeases;
import io.kringle.Lease;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.ring.Id;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterEach;

/** The simulated ring that tests of leases share, and their shortcuts. */
abstract class LeaseRing {

  static final Duration TTL = Duration.ofSeconds(5);
  static final Duration LIMIT = Duration.ofSeconds(30);

  SimulatedRing<Kringle> ring;

  /** Starts a ring, and lets its arcs settle. */
  void start(int nodes) {
    ring =
        SimulatedRing.builder()
            .nodes(nodes)
            .set("leases.max-per-node", 300)
            .set("leases.recovery-delay", "20s")
            .start();
    run(10);
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  void run(double seconds) {
    ring.run(Duration.ofMillis(Math.round(1_000 * seconds)));
  }

  KringleLeases at(int node) {
    return ring.node(node).leases();
  }

  <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, LIMIT);
  }

  Lease acquire(int node, String name) {
    return get(at(node).acquire(name, TTL, LIMIT));
  }

  /** Starts to wait for a lease, and returns once the waiter is in line. */
  CompletableFuture<Lease> enqueue(int node, String name) {
    CompletableFuture<Lease> waiter =
        at(node).acquire(name, TTL, KringleLeases.FOREVER).toCompletableFuture();
    run(1);
    return waiter;
  }

  /** Returns the node that leads the shard of a name. */
  int leaderOf(String name) {
    // A key whose id is this near to the shard lies in its arc.
    Id shard = LeaseShards.ALL.collectionOf(name);
    String key =
        IntStream.iterate(0, n -> n + 1)
            .mapToObj(n -> "key-" + n)
            .filter(each -> Id.ofKey(each).bits(0, 14) == shard.bits(0, 14))
            .findFirst()
            .orElseThrow();
    int any = IntStream.range(0, ring.size()).filter(ring::isUp).findFirst().orElseThrow();
    String leader = get(ring.node(any).locate(key)).replica().leader().orElseThrow();
    return IntStream.range(0, ring.size())
        .filter(node -> ring.isUp(node) && ring.node(node).id().equals(leader))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the node that is {@code distance} numbers after the given one. */
  int after(int node, int distance) {
    return (node + distance) % ring.size();
  }

  double metric(int node, String name) {
    return get(ring.node(node).metrics())
        .lines()
        .filter(line -> line.startsWith("kringle_" + name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
        .findFirst()
        .orElseThrow();
  }

  ThrowableAssertAlternative<KringleException> assertFails(
      KringleException.Kind kind, CompletionStage<?> stage) {
    return assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> get(stage))
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }
}
