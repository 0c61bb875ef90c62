package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.ring.membership.RingMessage.IdReply;
import io.kringle.ring.membership.RingMessage.IdRequest;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import io.kringle.ring.placement.EvenIds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A new node asks a ring for its id before it joins. */
final class IdRequestTest extends OneNode {
  private List<IdRequest> requestsToSeed() {
    return world.take(NEAR, JoinRequest.class).stream()
        .flatMap(request -> request.idRequest().stream())
        .toList();
  }

  @Test
  void theNodeReceivesThePositionOfItsIdAndStaysOutside() {
    ring.requestId(List.of(NEAR.endpoint()), 0, outcomes::add);
    assertThat(requestsToSeed()).containsExactly(new IdRequest("", 0));

    ring.received(NEAR, new IdReply(Optional.of(Id.MAX), ""));

    assertThat(outcomes).containsExactly(Result.ok(EvenIds.at(Id.MAX, SELF.id())));
    assertThat(ring.isActive()).isFalse();
    assertThat(world.timers()).isZero();
  }

  @Test
  void theNodeKeepsItsIdIfTheRingAssignsNone() {
    ring.requestId(List.of(NEAR.endpoint()), 0, outcomes::add);

    ring.received(NEAR, new RingMessage.JoinReply(RING_ID, List.of(), List.of()));

    assertThat(outcomes).containsExactly(Result.ok(SELF.id()));
    assertThat(ring.probing()).isZero();
  }

  @Test
  void aFounderTellsTheNumberOfSeeds() {
    ring.requestId(List.of(SELF.endpoint(), NEAR.endpoint()), 2, outcomes::add);

    assertThat(requestsToSeed()).containsExactly(new IdRequest("", 2));
  }

  @Test
  void aSingleRequestFailsWithinTwoSeconds() {
    ring.requestIdOnce(List.of(NEAR.endpoint()), outcomes::add);

    world.pass(Duration.ofSeconds(2));

    assertThat(outcomes).singleElement().isInstanceOf(Result.Failed.class);
    assertThat(requestsToSeed()).hasSize(1);
  }
}
