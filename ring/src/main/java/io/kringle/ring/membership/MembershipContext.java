package io.kringle.ring.membership;

import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.function.Supplier;

/** Holds what the parts of the membership protocol share: the node's environment and neighbours. */
final class MembershipContext {
  final World world;
  final RingConfig config;
  final Peer self;
  final RememberedPeers remembered;
  final ContactPoints contacts;
  final LeafTraffic traffic;
  final FailedPeers failedPeers = new FailedPeers();
  final LiveLeafSet leafSet;
  final Probes probes;
  final LeafReporter reporter;
  final PeerZones zones = new PeerZones();

  MembershipContext(
      World world,
      RingConfig config,
      LeafSet alone,
      RememberedPeers remembered,
      Supplier<RingMessage.Probe> probe,
      Probes.Verdict verdict) {
    this.world = world;
    this.config = config;
    this.self = alone.self();
    this.remembered = remembered;
    this.contacts =
        new ContactPoints(self.endpoint(), new Seeds(world, self.endpoint()), remembered);
    this.traffic = new LeafTraffic(world);
    this.leafSet = new LiveLeafSet(world, config, alone);
    this.probes = new Probes(world, config, traffic, probe, verdict);
    this.reporter = new LeafReporter(world);
  }

  LeafSet leaves() {
    return leafSet.leaves();
  }
}
