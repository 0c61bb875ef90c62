package io.kringle.blobs.protocol.swarm;

import static io.kringle.blobs.protocol.swarm.ScriptedHost.blob;
import static io.kringle.blobs.protocol.swarm.ScriptedHost.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Peer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class TrackerTest {
  private final Tracker tracker = new Tracker(200);
  private final SplittableRandom random = new SplittableRandom(1);
  private long now;

  private List<Peer> announce(int peer, boolean complete) {
    List<Peer> sample = tracker.announce(blob(1), peer(peer), complete, true, now, random);
    tracker.checkInvariants();
    return sample;
  }

  @Test
  void samplesCoverAllOtherPeersAndEndWithASource() {
    for (int i = 0; i < 150; i++) {
      announce(i, i == 0);
    }
    Set<Peer> seen = new HashSet<>();
    for (int i = 0; i < 50; i++) {
      List<Peer> sample = announce(1, false);
      assertThat(sample).hasSize(Tracker.SAMPLE_SIZE).doesNotHaveDuplicates().endsWith(peer(0));
      seen.addAll(sample);
    }
    assertThat(seen).hasSize(149).doesNotContain(peer(1));
  }

  @Test
  void aCompletePeerGetsOnlyIncompletePeersThatCanBeDialled() {
    announce(1, false);
    announce(2, false);
    announce(2, true);
    assertThat(tracker.announce(blob(1), peer(3), false, false, now, random)).hasSize(2);
    assertThat(announce(4, true)).containsExactly(peer(1));
  }

  @Test
  void anEntryExpiresUnlessItIsRenewed() {
    announce(1, true);
    announce(2, true);
    now += Tracker.LIFETIME.toNanos();
    announce(1, true);
    now++;
    assertThat(announce(3, false)).containsExactly(peer(1));
  }

  @Test
  void aFullTableDropsItsOldestEntry() {
    for (int i = 0; i <= 200; i++) {
      announce(i, false);
    }
    assertThat(tracker.peers(blob(1), false, now)).hasSize(200).doesNotContain(peer(0));
  }
}
