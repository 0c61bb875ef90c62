package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.VirtualRing;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.entry.RingMemory;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.OtherRing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node gives up its ring for another only if that loses no record. */
final class ProvisionalRingTest {
  private static final Endpoint SEED = new Endpoint("10.0.1.1", 7400);
  private static final Map<String, ?> MAY_START = Map.of("may-start-ring", true);
  private static final Optional<OtherRing> ESTABLISHED = Optional.of(new OtherRing(Id.MAX, false));

  private final List<Integer> abandoned = new ArrayList<>();

  private ProvisionalRing of(VirtualRing ring, int node, Map<String, ?> settings) {
    return new ProvisionalRing(
        ring.stack(node),
        NodeConfig.load(Optional.empty(), settings),
        RingMemory.blank(),
        () -> abandoned.add(node));
  }

  private boolean isProvisional(VirtualRing ring) {
    return of(ring, 0, MAY_START).isProvisional();
  }

  @Test
  void aRingIsProvisionalOnlyIfItWasStartedForLackOfSeedsAndIsEmpty() {
    VirtualRing ring = new VirtualRing(1);
    assertThat(isProvisional(ring)).isTrue();
    assertThat(of(ring, 0, Map.of("expect", 1, "seeds", List.of(SEED.toString()))).isProvisional())
        .isTrue();
    assertThat(of(ring, 0, Map.of()).isProvisional()).isFalse();

    ring.put("key", "value");
    assertThat(isProvisional(ring)).isFalse();
  }

  @Test
  void aRingIsNotProvisionalIfOtherNodesMayHaveRecords() {
    VirtualRing three = new VirtualRing(3);
    assertThat(isProvisional(three)).isTrue();
    assertThat(isProvisional(new VirtualRing(4))).isFalse();

    three.crash(1, 2);
    three.run(60);
    assertThat(isProvisional(three)).isFalse();
  }

  @Test
  void ofTwoProvisionalRingsTheOneWithTheHigherIdIsAbandonedOnce() {
    VirtualRing ring = new VirtualRing(1);
    ProvisionalRing own = of(ring, 0, MAY_START);

    own.anotherRing(SEED, Optional.of(new OtherRing(Id.MAX, true)), "");
    ring.run(5);
    assertThat(abandoned).isEmpty();

    own.anotherRing(SEED, Optional.of(new OtherRing(Id.ZERO, true)), "");
    own.anotherRing(SEED, ESTABLISHED, "");
    ring.run(5);
    assertThat(abandoned).containsExactly(0);
  }

  @Test
  void theNodeWithTheHighestIdLeavesFirst() {
    VirtualRing ring = new VirtualRing(2);

    of(ring, 0, MAY_START).anotherRing(SEED, ESTABLISHED, "");
    of(ring, 1, MAY_START).anotherRing(SEED, ESTABLISHED, "");
    ring.run(30);

    assertThat(abandoned).containsExactly(ring.id(0).compareTo(ring.id(1)) > 0 ? 0 : 1);
  }

  @Test
  void aRingWithRecordsIsNeverAbandoned() {
    VirtualRing ring = new VirtualRing(1);
    ring.put("key", "value");
    ProvisionalRing own = of(ring, 0, MAY_START);

    own.anotherRing(SEED, ESTABLISHED, "");
    own.claimed(SEED, "");
    ring.run(5);

    assertThat(abandoned).isEmpty();
    assertThat(ring.read("key")).contains("value");
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 0"})
  void onlyALoneNodeGivesWayToAClaimOfItsAddress(int members, int expected) {
    VirtualRing ring = new VirtualRing(members);

    of(ring, 0, Map.of()).claimed(SEED, "");
    ring.run(30);

    assertThat(abandoned).hasSize(expected);
  }
}
