package io.kringle.replication.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import org.junit.jupiter.api.Test;

/** How long the word of a node that leaves is good for. */
final class LeavingPeersTest {
  private final Peer self = new Peer(Id.ofKey("self"), new Endpoint("10.0.0.1", 1), 1);
  private final Peer leaver = new Peer(Id.ofKey("leaver"), new Endpoint("10.0.0.1", 2), 1);
  private final LeafSet without = LeafSet.alone(self, 16);
  private final LeavingPeers leavingPeers = new LeavingPeers();

  @Test
  void noticeExpiresIfPeerIsStillInLeafSet() {
    leavingPeers.add(leaver, 10);
    leavingPeers.expire(without.with(leaver), 10);
    assertThat(leavingPeers.contains(leaver)).isTrue();
    leavingPeers.expire(without.with(leaver), 11);
    assertThat(leavingPeers.contains(leaver)).isFalse();
  }

  @Test
  void noticeDoesNotExpireOncePeerHasLeftLeafSet() {
    leavingPeers.add(leaver, 10);
    leavingPeers.expire(without, 1_000);
    assertThat(leavingPeers.contains(leaver)).isTrue();
  }

  @Test
  void noticeDoesNotApplyToAnotherIncarnation() {
    leavingPeers.add(leaver, 10);
    assertThat(leavingPeers.contains(new Peer(leaver.id(), leaver.endpoint(), 2))).isFalse();
  }

  @Test
  void theOldestNoticeIsDroppedAtTheLimit() {
    leavingPeers.add(leaver, 0);
    for (int i = 1; i <= LeavingPeers.MAX_NOTICES; i++) {
      assertThat(leavingPeers.contains(leaver)).isTrue();
      leavingPeers.add(new Peer(Id.ofKey("peer " + i), leaver.endpoint(), 1), i);
    }

    assertThat(leavingPeers.contains(leaver)).isFalse();
  }
}
