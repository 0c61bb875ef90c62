package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Ids;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.Leaving;
import io.kringle.ring.membership.RingMessage.Probe;
import io.kringle.ring.membership.RingMessage.ProbeReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a node learns the zones of other nodes. */
class PeerZonesTest extends OneNode {
  @Test
  void probesAndRepliesCarryTheZone() {
    Ring zoned = new Ring(world, RingConfig.DEFAULT.withZone("a"), SELF, new RememberedPeers());
    zoned.create(RING_ID);

    zoned.received(NEAR, new Probe(false, List.of(FAR), "b"));
    zoned.received(FAR, new ProbeReply(false, List.of(), "c"));

    assertThat(world.take(NEAR, ProbeReply.class)).extracting(ProbeReply::zone).containsOnly("a");
    assertThat(world.take(FAR, Probe.class)).extracting(Probe::zone).containsOnly("a");
    assertThat(List.of(SELF, NEAR, FAR)).map(zoned::zoneOf).containsExactly("a", "b", "c");
  }

  @Test
  void aStoppedNodeKeepsItsZoneUntilItReturnsWithAnother() {
    activeWith();
    ring.received(NEAR, new Probe(false, List.of(), "b"));

    ring.received(NEAR, new Leaving(List.of(), false));
    assertThat(ring.zoneOf(NEAR)).isEqualTo("b");

    ring.received(NEAR, new Probe(false, List.of(), "c"));
    assertThat(ring.zoneOf(NEAR)).isEqualTo("c");
  }

  @Test
  void missingOrMalformedZoneDefaultsToHost() {
    activeWith();
    for (String zone : List.of("", "\033[2J", "a\nb", "x".repeat(65))) {
      ring.received(NEAR, new Probe(false, List.of(), "b"));
      ring.received(NEAR, new Probe(false, List.of(), zone));
      assertThat(ring.zoneOf(NEAR)).isEqualTo(NEAR.endpoint().host());
    }
  }

  @Test
  void aPublicRingIgnoresZones() {
    Ring open = new Ring(world, RingConfig.DEFAULT.withZone("a"), SELF, new RememberedPeers(), 2);
    open.create(RING_ID);

    open.received(NEAR, new Probe(false, List.of(), "mine"));

    assertThat(List.of(SELF, NEAR)).map(open::zoneOf).containsOnly("");
  }

  @Test
  void manyNonLeafPeersDoNotEvictZoneOfLeaf() {
    PeerZones zones = new PeerZones();
    LeafSet leaves = LeafSet.alone(SELF, 2).with(NEAR);
    zones.heard(NEAR, "b", leaves);
    zones.heard(FAR, "c", leaves);

    for (int i = 0; i < PeerZones.CAPACITY; i++) {
      Peer stranger = Ids.peer(Ids.id(10_000 + i));
      zones.heard(stranger, "d", leaves);
    }

    assertThat(zones.of(NEAR)).isEqualTo("b");
    assertThat(zones.of(FAR)).isEqualTo(FAR.endpoint().host());
  }
}
