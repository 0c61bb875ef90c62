package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.LeaveProgress.State;
import io.kringle.RingMember;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A node leaves only after its features have handed over their data. */
final class LeaveOperationTest {
  private static final Duration WITHIN = Duration.ofSeconds(40);

  private final VirtualRing ring = new VirtualRing(4);
  private final Kringle node = ring.node(1);
  private final StubFeature.Data data = ring.stack(1).layer(StubFeature.Data.class);

  private State state() {
    return ring.get(node.leaveProgress()).state();
  }

  private void assertStays() {
    assertThat(state()).isEqualTo(State.STAYS);
    assertThat(node.members().self().state()).isEqualTo(RingMember.State.UP);
    assertThat(data.isLeaving).isFalse();
    assertThat(data.isErased).isFalse();
  }

  @Test
  void aLeaveWaitsForTheHandOverAndThenErasesTheData() {
    data.pending = Optional.of("blobs");
    assertThat(state()).isEqualTo(State.NOT_LEAVING);
    KringleFuture<Void> left = node.leave(false, WITHIN);
    ring.run(25);
    assertThat(state()).isEqualTo(State.DRAINING);
    assertThat(data.isLeaving).isTrue();
    assertThat(ring.failure(node.startLeave(true, WITHIN))).hasMessageContaining("already leaving");

    data.pending = Optional.empty();
    ring.get(left);

    assertThat(data.isErased).isTrue();
    assertThat(node.members().self().state()).isEqualTo(RingMember.State.LEFT);
  }

  @Test
  void aLeaveTimesOutAndNamesThePendingData() {
    data.pending = Optional.of("blobs");

    assertThat(ring.failure(node.leave(false, WITHIN)))
        .hasMessageContaining("blobs were not yet handed over");
    assertStays();
  }

  @Test
  void aForcedLeaveWaitsForPendingDataForHalfOfItsTime() {
    data.pending = Optional.of("blobs");
    KringleFuture<Void> left = node.leave(true, WITHIN);
    ring.run(19);
    assertThat(state()).isEqualTo(State.DRAINING);

    ring.get(left);
    assertThat(data.isErased).isTrue();
  }

  @Test
  void aForcedLeaveNeverDropsALastCopy() {
    data.last = Optional.of("blobs");

    assertThat(ring.failure(node.leave(true, WITHIN)))
        .hasMessageContaining("last copy of some blobs");
    assertStays();
  }

  @Test
  void aCancelledLeaveFailsAndTheNodeStays() {
    data.pending = Optional.of("blobs");
    KringleFuture<Void> left = node.leave(false, WITHIN);
    ring.run(1);

    ring.get(node.cancelLeave());

    assertThat(ring.failure(left).kind()).isEqualTo(Kind.CLOSED);
    assertStays();
  }

  @Test
  void aRestartAbandonsALeave() {
    data.pending = Optional.of("blobs");
    KringleFuture<Void> left = node.leave(false, WITHIN);
    ring.run(1);

    ring.get(((LiveNode) node).supervisor.restart(() -> {}));

    assertThat(ring.failure(left)).hasMessageContaining("the leave was abandoned");
    assertThat(state()).isEqualTo(State.STAYS);
  }

  @Test
  void aClientLeavesAtOnce() {
    Kringle client = ring.addClient();

    ring.get(client.leave());

    assertThat(client.members().self().state()).isEqualTo(RingMember.State.LEFT);
    assertThat(ring.get(client.health()).isLive()).isFalse();
  }
}
