package io.kringle.node.entry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.Fakes;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.Lifecycle;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.membership.RememberedPeers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node founds a ring only if it knows of none that may still exist. */
final class RingEntryTest {
  private static final Endpoint SEED = new Endpoint("10.0.0.2", 7400);
  private static final Id RING = Id.ofKey("ring");
  private static final Map<String, ?> MAY_START = Map.of("may-start-ring", true);

  private Peer self = new Peer(Id.MAX, new Endpoint("10.0.0.1", 7400), 1);
  private RingMemory memory = RingMemory.blank();
  private Result<Id> joined = Result.ok(RING);
  private boolean keepsRecords;
  private boolean isNewAddress = true;

  /** Returns the methods of the life cycle that the entry calls. */
  // Justification: the last argument of these methods is such a callback.
  @SuppressWarnings("unchecked")
  private List<String> enter(Map<String, ?> settings, Endpoint... seeds) {
    List<String> steps = new ArrayList<>();
    Lifecycle lifecycle =
        Fakes.of(
            Lifecycle.class,
            (method, arguments) -> {
              steps.add(method);
              ((Consumer<Result<Id>>) arguments[arguments.length - 1])
                  .accept(method.equals("join") ? joined : Result.ok(RING));
              return null;
            });
    Map<String, Object> parts =
        Map.of(
            "lifecycle",
            lifecycle,
            "drawId",
            RING,
            "ring",
            Fakes.of(RingView.class, (method, none) -> self));
    List<Result<Id>> results = new ArrayList<>();
    new RingEntry(
            NodeConfig.load(Optional.empty(), settings),
            List.of(seeds),
            memory,
            keepsRecords,
            isNewAddress)
        .enter(
            Fakes.of(ProtocolStack.class, (method, none) -> parts.get(method)),
            UnaryOperator.identity(),
            results::add);
    assertThat(results).hasSize(1);
    return steps;
  }

  @ParameterizedTest
  @CsvSource({"true, create", "false, found"})
  void aNodeWithoutSeedsCreatesARingAtOnceOnlyAtANewAddress(boolean isNew, String step) {
    isNewAddress = isNew;

    assertThat(enter(Map.of())).containsExactly(step);
    assertThat(memory.ring()).contains(RING);
  }

  @ParameterizedTest
  @CsvSource({
    "true, UNAVAILABLE, join create",
    "true, INVALID, join found",
    "true, REFUSED, join",
    "false, UNAVAILABLE, join"
  })
  void aFailedJoinFoundsARingOnlyIfThatIsAllowedAndNoRingResponded(
      boolean mayStart, Failure.Kind kind, String steps) {
    isNewAddress = false;
    joined = Result.failed(kind, "failed");

    assertThat(String.join(" ", enter(Map.of("may-start-ring", mayStart), SEED))).isEqualTo(steps);
    assertThat(memory.ring().isEmpty()).isEqualTo(steps.equals("join"));
  }

  @Test
  void aSuccessfulJoinFoundsNoRing() {
    assertThat(enter(MAY_START, SEED)).containsExactly("join");
  }

  @Test
  void expectedFoundersVote() {
    assertThat(enter(Map.of("expect", 1, "seeds", List.of(SEED.toString())), SEED))
        .containsExactly("found");
  }

  @Test
  void aClientNeverFoundsARing() {
    self = new Peer(Id.MAX, Endpoint.ofClient(Id.MAX), 1);
    joined = Result.failed(Failure.Kind.UNAVAILABLE, "failed");

    assertThat(enter(MAY_START, SEED)).containsExactly("join");
  }

  @ParameterizedTest
  @CsvSource({"true, false, resume", "false, true, resume", "false, false, create"})
  void aRingIsResumedWhileARecordOrAPeerRemains(boolean hasRecords, boolean hasPeer, String step) {
    memory = new RingMemory(Optional.of(RING), new RememberedPeers());
    keepsRecords = hasRecords;
    if (hasPeer) {
      memory.peers().reached(new Peer(Id.ZERO, SEED, 1));
    }

    assertThat(enter(Map.of())).containsExactly(step);
  }

  @Test
  void aClaimedNodeForgetsItsRingAndJoinsTheClaimant() {
    memory = new RingMemory(Optional.of(Id.ZERO), new RememberedPeers());
    keepsRecords = true;
    memory.claimedBy(SEED);
    memory.forget();

    assertThat(enter(Map.of())).containsExactly("join");
    assertThat(memory.claimant()).isEmpty();
  }
}
