package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Ids;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.RingMessage.LeavesReply;
import io.kringle.ring.membership.RingMessage.LeavesRequest;
import io.kringle.ring.membership.RingMessage.Probe;
import io.kringle.ring.membership.RingMessage.Suspected;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A member's treatment of clients, of other rings, and of a duplicate of itself. */
final class RingVisitorsTest extends OneNode {
  private static final Peer CLIENT = new Peer(Ids.id(9000), Endpoint.ofClient(Ids.id(9000)), 1);

  private LeavesReply poll(long digest) {
    ring.received(CLIENT, new LeavesRequest(digest));
    return world.take(CLIENT, LeavesReply.class).get(0);
  }

  private List<String> duplicates() {
    List<String> reasons = new ArrayList<>();
    ring.listen(
        new RingListener() {
          @Override
          public void duplicateDetected(String reason) {
            reasons.add(reason);
          }
        });
    return reasons;
  }

  @Test
  void aClientGetsTheMembersOnlyIfTheyHaveChanged() {
    activeWith(NEAR);
    LeavesReply first = poll(0);
    assertThat(first.members()).containsExactly(SELF, NEAR);
    assertThat(poll(first.digest()).members()).isEmpty();

    ring.received(FAR, new Probe(true, List.of(), ""));

    assertThat(poll(first.digest()).members()).containsExactlyInAnyOrder(SELF, NEAR, FAR);
  }

  @Test
  void aClientLearnsTheNextHopTowardsItsId() {
    activeWith(NEAR);
    ring.nextHopFinder((target, usable) -> Optional.of(FAR));

    assertThat(poll(0).members()).containsExactly(SELF, NEAR, FAR);
  }

  @Test
  void aClientNeverBecomesALeafAndIsNeverProbed() {
    activeWith(NEAR);

    ring.received(CLIENT, new Probe(true, List.of(FAR), ""));
    ring.suspect(CLIENT);

    assertThat(ring.leafSet().peers()).containsExactly(NEAR);
    assertThat(ring.probing()).isZero();
  }

  @Test
  void aClientCanHaveOnlyLeavesProbed() {
    activeWith(NEAR);

    ring.received(CLIENT, new Suspected(FAR));
    ring.received(CLIENT, new Suspected(NEAR));

    assertThat(world.take(FAR, Probe.class)).isEmpty();
    assertThat(world.take(NEAR, Probe.class)).hasSize(1);
  }

  @Test
  void theClosestMemberIsAUsableLeaf() {
    activeWith(NEAR, FAR);

    assertThat(ring.closestMember(CLIENT.id(), any -> true)).contains(FAR);
    assertThat(ring.closestMember(CLIENT.id(), NEAR::equals)).contains(NEAR);
  }

  @Test
  void theClaimOfAnotherRingIsReportedByAnActiveNodeForTwoMinutes() {
    ring.claimed(FAR.endpoint(), "ring id mismatch");
    assertThat(ring.claim()).isEmpty();
    ring.create(RING_ID);

    ring.claimed(FAR.endpoint(), "ring id mismatch");
    world.pass(Duration.ofSeconds(119));
    assertThat(ring.claim().orElseThrow()).startsWith(FAR.endpoint().toString());

    world.pass(Duration.ofSeconds(1));
    assertThat(ring.claim()).isEmpty();
  }

  @Test
  void aDuplicateEndsOnlyAMemberWithoutLeaves() {
    List<String> reasons = duplicates();
    ring.create(RING_ID);

    ring.duplicateDetected("alone");
    ring.received(NEAR, new Probe(true, List.of(), ""));
    ring.duplicateDetected("with a leaf");

    assertThat(reasons).containsExactly("alone");
  }

  @Test
  void aDuplicateEndsAJoinWithoutAFarewell() {
    ring.join(List.of(NEAR.endpoint()), outcomes::add);
    ring.received(NEAR, new RingMessage.JoinReply(RING_ID, List.of(FAR), List.of()));
    ring.received(NEAR, new RingMessage.ProbeReply(true, List.of(FAR), ""));

    ring.duplicateDetected("in use");

    assertThat(outcomes).containsExactly(Result.failed(Failure.Kind.REFUSED, "in use"));
    assertThat(world.take(NEAR, RingMessage.Leaving.class)).isEmpty();
    ring.checkInvariants();
  }
}
