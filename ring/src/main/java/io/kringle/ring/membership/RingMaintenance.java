package io.kringle.ring.membership;

import io.kringle.common.Periodic;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts and stops the periodic membership tasks of a node that has joined the ring. */
final class RingMaintenance {
  private static final Duration HOUR = Duration.ofHours(1);

  private final World world;
  private final FailureDetector detector;
  private final Gossip gossip;
  private final GapSearch gapSearch;
  private final PartitionSearch partitionSearch;
  private final RememberedPeers remembered;
  private final ReturnAnnouncer returnAnnouncer;
  private final SeedWatch seedWatch;
  private final List<Timer> timers = new ArrayList<>();

  RingMaintenance(
      World world,
      FailureDetector detector,
      Gossip gossip,
      GapSearch gapSearch,
      PartitionSearch partitionSearch,
      RememberedPeers remembered,
      ReturnAnnouncer returnAnnouncer,
      SeedWatch seedWatch) {
    this.seedWatch = seedWatch;
    this.world = world;
    this.detector = detector;
    this.gossip = gossip;
    this.gapSearch = gapSearch;
    this.partitionSearch = partitionSearch;
    this.remembered = remembered;
    this.returnAnnouncer = returnAnnouncer;
  }

  void start(List<Endpoint> seeds, List<Endpoint> contactPoints) {
    timers.add(detector.start());
    timers.add(Periodic.every(world, () -> HOUR, remembered::anHourPassed));
    gapSearch.start();
    partitionSearch.start(contactPoints);
    seedWatch.start(seeds);
    returnAnnouncer.start();
  }

  void stop() {
    timers.forEach(Timer::cancel);
    timers.clear();
    gossip.stop();
    gapSearch.stop();
    partitionSearch.stop();
    seedWatch.stop();
    returnAnnouncer.stop();
  }
}
