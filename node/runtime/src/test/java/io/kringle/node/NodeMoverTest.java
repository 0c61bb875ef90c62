package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException.Kind;
import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.spi.MoveService;
import io.kringle.spi.MoveService.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first node asks the second to move to another id. */
final class NodeMoverTest {
  private static final String TARGET = "7".repeat(40);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private VirtualRing ring;
  private String before;

  private void start(int members) {
    ring = new VirtualRing(members);
    before = ring.node(1).id();
  }

  private MoveService moves() {
    return ring.node(0).feature(MoveService.class);
  }

  private StubFeature.Leases leases() {
    return ring.node(1).feature(StubFeature.Leases.class);
  }

  private StubFeature.Data data() {
    return ring.stack(1).layer(StubFeature.Data.class);
  }

  private MoveService.Status status() {
    return ring.get(moves().status(ring.node(1).id()));
  }

  private void move(int seconds) {
    ring.get(moves().start(before, TARGET, TIMEOUT));
    ring.run(seconds);
  }

  private void assertStays(String reason) {
    assertThat(status().state()).isEqualTo(State.FAILED);
    assertThat(status().detail()).contains(reason);
    assertThat(ring.node(1).id()).isEqualTo(before);
    assertThat(ring.node(1).members().self().state()).isEqualTo(RingMember.State.UP);
    assertThat(leases().isHeld).isFalse();
    // The arcs did not wait for the other data, and return when the notice of the leave expires.
    ring.run(30);
    assertThat(status().arcs()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void aMoveChangesTheIdKeepsTheRecordsAndReleasesItsLease(int members) {
    start(members);
    ring.put("key", "value");
    assertThat(status().state()).isEqualTo(State.IDLE);

    assertThat(ring.get(moves().start(before, TARGET, TIMEOUT)).state()).isEqualTo(State.LEAVING);
    assertThat(leases().isHeld).isTrue();
    assertThat(ring.simulation().runUntil(() -> !leases().isHeld, VirtualRing.LIMIT)).isTrue();

    assertThat(ring.node(1).id()).isEqualTo(TARGET);
    assertThat(status().state()).isEqualTo(State.IDLE);
    assertThat(status().detail()).isEmpty();
    assertThat(ring.get(ring.node(0).members().list()).health().problems()).isEmpty();
    assertThat(ring.read("key")).contains("value");
    assertThat(ring.failure(moves().status(before)).kind()).isEqualTo(Kind.NOT_FOUND);
  }

  @Test
  void aMovingNodeAcceptsItsTargetAgainButNoOtherMoveOrLeave() {
    start(4);
    data().pending = Optional.of("blobs");
    move(5);

    assertThat(ring.get(moves().start(before, TARGET, TIMEOUT)).state()).isEqualTo(State.LEAVING);
    assertThat(ring.failure(moves().start(before, "8".repeat(40), TIMEOUT)))
        .hasMessageContaining("already moving to 77777777");
    assertThat(ring.failure(ring.node(1).leave())).hasMessageContaining("already leaving");
  }

  @Test
  void aMoveThatThePlatformRejectsIsRefused() {
    start(2);

    assertThat(ring.failure(moves().start(before, before, TIMEOUT)))
        .hasMessageContaining("cannot move: it already has this id");
    assertThat(status().state()).isEqualTo(State.IDLE);
  }

  @Test
  void aClientCannotMoveNodes() {
    start(2);

    assertThat(
            ring.failure(
                ring.addClient().feature(MoveService.class).start(before, TARGET, TIMEOUT)))
        .hasMessageContaining("move nodes through a member");
  }

  @Test
  void aNodeStaysWhileAnotherHoldsTheLease() {
    start(2);
    leases().failures.put("acquireDetached", Kind.TIMEOUT);
    move(5);

    assertStays("another node is moving");
  }

  @Test
  void aNodeStaysIfItLosesTheLeaseButNotIfARenewalTimesOut() {
    start(4);
    data().pending = Optional.of("blobs");
    leases().failures.put("renew", Kind.TIMEOUT);
    move(5);
    assertThat(status().state()).isEqualTo(State.LEAVING);
    assertThat(status().detail()).isEmpty();

    leases().failures.put("renew", Kind.NOT_HELD);
    ring.run(5);

    assertStays("has lost the lease");
  }

  @Test
  void aNodeWithoutASpareStaysIfItsDataIsNotHandedOverInTime() {
    start(3);
    data().pending = Optional.of("blobs");
    move(19);
    assertThat(status().state()).isEqualTo(State.LEAVING);
    ring.run(5);

    assertStays("timed out");
  }

  @Test
  void cancellingTheLeaveCancelsTheMoveAndALaterMoveSucceeds() {
    start(4);
    data().pending = Optional.of("blobs");
    move(5);
    ring.get(ring.node(1).cancelLeave());
    ring.run(1);
    assertStays(MoveService.CANCELLED);

    data().pending = Optional.empty();
    move(30);

    assertThat(ring.node(1).id()).isEqualTo(TARGET);
  }

  @Test
  void aNodeDoesNotStartToLeaveWhileAnotherIsLeaving() {
    start(4);
    ring.stack(2).layer(StubFeature.Data.class).pending = Optional.of("blobs");
    ring.get(ring.node(2).startLeave(false, VirtualRing.LIMIT));
    move(10);
    assertThat(data().isLeaving).isFalse();
    ring.run(15);

    assertStays("");
  }

  @Test
  void onlyACompleteRingOfOneVersionIsHealthyEnoughForAMove() {
    start(3);
    MemberList healthy = ring.get(ring.node(0).members().list());
    List<RingMember> mixed = new ArrayList<>(healthy.members());
    mixed.set(1, new RingMember("1", "a:1", "a", List.of(), "99.0.0", RingMember.State.UP));
    List<RingMember> stopped = new ArrayList<>(healthy.members());
    stopped.set(1, stopped.get(1).withState(RingMember.State.STOPPED));

    assertThat(MoveOperation.problem(healthy, 3)).isEmpty();
    assertThat(MoveOperation.problem(healthy, 5)).isEmpty();
    assertThat(MoveOperation.problem(healthy, 2).orElseThrow()).endsWith("is changing its members");
    assertThat(MoveOperation.problem(new MemberList(mixed, healthy.reports(), false), 3))
        .contains("a runs version 99.0.0");
    assertThat(
            MoveOperation.problem(new MemberList(stopped, healthy.reports(), false), 3)
                .orElseThrow())
        .endsWith("is STOPPED");
    assertThat(MoveOperation.problem(new MemberList(healthy.members(), healthy.reports(), true), 3))
        .contains("some nodes did not respond");
  }
}
