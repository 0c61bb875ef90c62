package io.kringle.leases.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Lease;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases count towards the memory of their leader. */
final class LeaseMemoryTest extends LeaseRing {
  private static final String USED = "leader_memory_used_bytes";

  @Test
  @Tag("integration")
  void leasesTakeLeaderMemoryUntilTheyAreReleased() {
    start(1);
    List<Lease> leases =
        IntStream.range(0, 100).mapToObj(i -> acquire(0, "n".repeat(250) + i)).toList();
    double held = metric(0, USED);

    leases.forEach(lease -> get(lease.release()));
    assertThat(held - metric(0, USED)).isBetween(150_000.0, 400_000.0);
    assertThat(metric(0, USED)).as("only the shards remain").isLessThan(100 * 2_048.0);
    assertThat(metric(0, "leader_memory_limit_bytes")).isEqualTo(53_687_091.0);
  }
}
