package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Id;
import io.kringle.ring.Ids;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.RingMessage.Failed;
import io.kringle.ring.membership.RingMessage.Heartbeat;
import io.kringle.ring.membership.RingMessage.Probe;
import io.kringle.ring.membership.RingMessage.ProbeReply;
import io.kringle.ring.membership.RingMessage.Suspected;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** When a node takes another for dead, how it makes sure, and which peers it tells. */
class RingFailureTest extends OneNode {
  @Test
  void dropsSuspectAfterSixProbesAndNotifiesLeaves() {
    activeWith(NEAR, FAR);
    ring.suspect(NEAR);
    for (int i = 0; i < 6; i++) {
      assertThat(world.take(NEAR, Probe.class)).hasSize(1);
      world.pass(RingConfig.DEFAULT.probeTimeout().minusMillis(1));
      assertThat(world.take(NEAR, Probe.class)).isEmpty();
      assertThat(ring.leafSet().contains(NEAR.id())).isTrue();
      assertThat(ring.probing()).isEqualTo(1);
      world.pass(Duration.ofMillis(1));
    }
    assertThat(ring.leafSet().contains(NEAR.id())).isFalse();
    assertThat(ring.isFailed(NEAR.id())).isTrue();
    assertThat(world.take(FAR, Failed.class)).containsExactly(new Failed(List.of(NEAR)));
  }

  @Test
  void dropsPeerReportedDeadAfterTwoProbes() {
    activeWith(NEAR, FAR);
    ring.received(FAR, new Failed(List.of(NEAR)));
    world.pass(RingConfig.DEFAULT.probeTimeout().multipliedBy(2).minusMillis(1));
    assertThat(ring.leafSet().contains(NEAR.id())).isTrue();
    world.pass(Duration.ofMillis(1));
    assertThat(ring.leafSet().contains(NEAR.id())).isFalse();
    assertThat(world.take(NEAR, Probe.class)).hasSize(2);
  }

  @Test
  void suspectingLeafAsksItsNeighboursToProbeItToo() {
    activeWith(NEAR, FAR);
    ring.suspect(NEAR);
    assertThat(world.take(FAR, Suspected.class)).containsExactly(new Suspected(NEAR));
    ring.suspect(NEAR);
    assertThat(world.take(FAR, Suspected.class)).as("while it is being looked at").isEmpty();
    ring.received(NEAR, new Suspected(FAR));
    assertThat(world.take(FAR, Probe.class)).hasSize(1);
    assertThat(world.take(NEAR, Suspected.class)).as("no peer is asked in turn").isEmpty();
  }

  @Test
  void keepsSuspectThatSendsAnyMessage() {
    activeWith(NEAR);
    ring.suspect(NEAR);
    world.pass(Duration.ofSeconds(1));
    ring.received(NEAR, new Heartbeat(0));
    world.pass(Duration.ofSeconds(3));
    assertThat(ring.leafSet().contains(NEAR.id())).isTrue();
  }

  @Test
  void declaresPeerDeadAfterSecondConnectionFailure() {
    activeWith(NEAR);
    ring.unreachable(NEAR, "connection reset");
    assertThat(world.take(NEAR, Probe.class)).hasSize(1);
    assertThat(ring.leafSet().contains(NEAR.id())).isTrue();
    ring.unreachable(NEAR, "connection refused");
    assertThat(ring.leafSet().contains(NEAR.id())).isFalse();
  }

  @Test
  void dropsPeerReportedDeadOnlyAfterOwnConnectionFails() {
    activeWith(NEAR, FAR);
    ring.received(FAR, new Failed(List.of(NEAR)));
    assertThat(ring.leafSet().contains(NEAR.id())).isTrue();
    assertThat(world.take(NEAR, Probe.class)).hasSize(1);
    ring.unreachable(NEAR, "connection refused");
    assertThat(ring.leafSet().contains(NEAR.id())).isFalse();
  }

  @Test
  void nodeIgnoresReportsOfItsOwnDeath() {
    activeWith(NEAR, FAR);
    List<Peer> lost = new ArrayList<>();
    ring.listen(
        new RingListener() {
          @Override
          public void lost(Peer peer) {
            lost.add(peer);
          }
        });
    ring.received(FAR, new Failed(List.of(SELF)));
    ring.received(FAR, new Suspected(SELF));
    ring.checkInvariants();
    assertThat(world.take(SELF, Probe.class)).isEmpty();
    world.pass(RingConfig.DEFAULT.probeTimeout().multipliedBy(6));
    assertThat(lost).isEmpty();
    assertThat(ring.failed()).isZero();
  }

  @Test
  void gossipDoesNotReviveDeadPeerButDirectMessageDoes() {
    activeWith(NEAR, FAR);
    ring.unreachable(NEAR, "connection reset");
    ring.unreachable(NEAR, "connection refused");
    forget(NEAR);
    ring.received(FAR, new ProbeReply(true, List.of(NEAR), ""));
    assertThat(world.take(NEAR, Probe.class)).isEmpty();
    ring.received(NEAR, new Probe(false, List.of(), ""));
    assertThat(ring.isFailed(NEAR.id())).isFalse();
    assertThat(ring.leafSet().contains(NEAR.id())).isTrue();
  }

  @Test
  void deadPeersAreForgottenAfterTimeout() {
    activeWith(NEAR);
    ring.unreachable(NEAR, "connection reset");
    ring.unreachable(NEAR, "connection refused");
    assertThat(ring.failed()).isEqualTo(1);
    world.pass(RingConfig.REMEMBER_DEAD.plusSeconds(8));
    assertThat(ring.failed()).isZero();
  }

  @Test
  void probesLongSilentLeafMissingFromNeighbourLeafSet() {
    activeWith(NEAR, FAR);
    ring.received(FAR, new Heartbeat(0));
    world.pass(Duration.ofSeconds(14));
    ring.received(NEAR, new ProbeReply(true, List.of(SELF), ""));
    assertThat(ring.probing()).isZero();
    while (ring.probing() == 0) {
      world.pass(Duration.ofMillis(100));
      ring.received(NEAR, new Heartbeat(0));
    }
    ring.received(FAR, new ProbeReply(true, List.of(SELF, NEAR), ""));
    ring.received(NEAR, new ProbeReply(true, List.of(SELF, FAR), ""));
    assertThat(ring.probing()).isZero();
    world.pass(RingConfig.DEFAULT.silence().minusMillis(100));
    ring.received(NEAR, new ProbeReply(true, List.of(SELF), ""));
    assertThat(ring.probing()).as("it spoke up not long ago").isZero();
    forget(FAR);
    world.pass(Duration.ofMillis(200));
    ring.received(NEAR, new ProbeReply(true, List.of(SELF), ""));
    assertThat(world.take(FAR, Probe.class)).hasSize(1);
  }

  @Test
  void probesLeafMissingFromNeighbourLeafSetInUnevenRing() {
    Peer self = at(0x9a);
    Ring uneven = new Ring(world, RingConfig.DEFAULT, self, new RememberedPeers());
    uneven.create(RING_ID);
    List<Peer> clockwise = at(0xa0, 0xa3, 0xab, 0xac, 0xad, 0xae, 0xb0, 0xc6);
    List<Peer> counterClockwise = at(0x94, 0x81, 0x7d, 0x6f, 0x38, 0x00, 0xde, 0xdc);
    clockwise.forEach(leaf -> uneven.received(leaf, new Probe(false, List.of(self), "")));
    counterClockwise.forEach(leaf -> uneven.received(leaf, new Probe(false, List.of(self), "")));
    assertThat(uneven.leafSet().clockwise()).isEqualTo(clockwise);
    assertThat(uneven.leafSet().counterClockwise()).isEqualTo(counterClockwise);
    world.pass(RingConfig.DEFAULT.silence().plusMillis(1));

    forget(at(0x38));
    List<Peer> known = new ArrayList<>(at(0x9a, 0xa0, 0xa3, 0xab, 0xac, 0xad, 0xae, 0xb0));
    known.addAll(at(0x81, 0x7d, 0x6f, 0x00, 0xde, 0xdc, 0xda, 0xd4));
    uneven.received(at(0x94), new ProbeReply(true, known, ""));

    assertThat(world.take(at(0x38), Probe.class)).hasSize(1);
  }

  /** A peer with an id of this byte and zeros. */
  private static Peer at(int firstByte) {
    return Ids.peer(Id.fromWords((long) firstByte << 56, 0, 0));
  }

  private static List<Peer> at(Integer... firstBytes) {
    return Stream.of(firstBytes).map(RingFailureTest::at).toList();
  }
}
