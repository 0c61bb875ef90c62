package io.kringle.testing;

import io.kringle.replication.service.ServiceHost;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Lets the reads of a simulated ring miss the cache, for the tests of a feature. */
public final class SimulatedMisses {

  private static final long SEED_WITH_MISSES = 3;

  private SimulatedMisses() {}

  /** Restarts all members with empty caches, and returns before they have elected leaders. */
  public static void restartCold(SimulatedRing<?> ring) {
    IntStream.range(0, ring.size()).forEach(ring::crash);
    for (int node = 0; node < ring.size(); node++) {
      RingInspector.disk(ring, node).drawCacheMisses(SEED_WITH_MISSES, node);
      ring.restart(node);
    }
    ring.run(Duration.ofMillis(1));
  }

  /** Returns the services of a running member, to observe them between steps. */
  public static ServiceHost services(SimulatedRing<?> ring, int node) {
    return ring.member(node).instance().stack().services();
  }

  /** Uses the services of a member in a step, so that a request can precede their loads. */
  public static void inStep(SimulatedRing<?> ring, int node, Consumer<ServiceHost> action) {
    ring.member(node).instance().inStep(stack -> action.accept(services(ring, node)));
  }

  /** Returns the number of cache misses that would have blocked real nodes. */
  public static long blockingReads(SimulatedRing<?> ring) {
    return IntStream.range(0, ring.size())
        .mapToLong(node -> RingInspector.disk(ring, node).blockingReads())
        .sum();
  }
}
