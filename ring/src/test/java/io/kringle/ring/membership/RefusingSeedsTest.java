package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.JoinReply;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import io.kringle.ring.membership.RingMessage.Probe;
import io.kringle.ring.membership.RingMessage.ProbeReply;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A refusal by a seed is reported while it lasts, however the seed and its node are named. */
class RefusingSeedsTest extends OneNode {
  private static final Endpoint ADDRESS = FAR.endpoint();
  private static final Endpoint NAME = new Endpoint("seed.example", 7400);
  private static final Endpoint OTHER_NAME = new Endpoint("pod.example", 7400);

  static Stream<Endpoint> seeds() {
    return Stream.of(ADDRESS, NAME);
  }

  /** Returns the configured seed, what its node advertises, and the kind of refusal. */
  static Stream<Arguments> setUps() {
    return seeds()
        .flatMap(seed ->
            Stream.of(ADDRESS, NAME, OTHER_NAME)
                .flatMap(advertised ->
                    Stream.of(true, false)
                        .map(isOtherRing -> Arguments.of(seed, advertised, isOtherRing))));
  }

  private void start(Endpoint seed, boolean isOtherRing) {
    world.publish(NAME, ADDRESS);
    ring.create(RING_ID, List.of(seed));
    world.pass(Duration.ofSeconds(10));
    forget(FAR);
    refuse(isOtherRing);
    assertThat(isOtherRing ? ring.otherRings() : ring.refusingSeeds())
        .containsExactly("the seed " + ADDRESS + " refuses this node: no");
  }

  private void refuse(boolean isOtherRing) {
    if (isOtherRing) {
      ring.otherRing(ADDRESS, new OtherRing(Id.ofKey("other"), false), "no");
    } else {
      ring.contactRefused(ADDRESS, "no");
    }
  }

  /** Plays a seed that is a healthy member of this ring. */
  private void accept(Peer member) {
    ring.received(member, new Probe(true, List.of(), ""));
    for (int second = 0; second < 30; second++) {
      world.pass(Duration.ofSeconds(1));
      ring.received(member, new ProbeReply(true, List.of(SELF), ""));
      if (!world.take(FAR, JoinRequest.class).isEmpty()) {
        ring.received(member, new JoinReply(RING_ID, List.of(), List.of()));
      }
    }
  }

  private void assertNothingIsReported() {
    assertThat(ring.otherRings()).isEmpty();
    assertThat(ring.refusingSeeds()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("setUps")
  void aRefusalEndsWhenTheSeedAccepts(Endpoint seed, Endpoint advertised, boolean isOtherRing) {
    start(seed, isOtherRing);
    accept(new Peer(FAR.id(), advertised, 1));
    assertNothingIsReported();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRefusalEndsWhenTheSeedIsStopped(boolean isOtherRing) {
    start(NAME, isOtherRing);
    ring.contactFailed(ADDRESS, "connection refused");
    assertNothingIsReported();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aRefusalThatArrivesAfterItsSeedHasJoinedIsIgnored(Endpoint seed) {
    start(seed, false);
    ring.received(new Peer(FAR.id(), seed, 1), new Probe(true, List.of(), ""));
    refuse(false);
    assertNothingIsReported();
  }
}
