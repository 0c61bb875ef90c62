package io.kringle.ring.membership;

import io.kringle.common.Periodic;
import io.kringle.common.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts and stops the periodic membership tasks of a node that has joined the ring. */
final class RingMaintenance {
  private static final Duration HOUR = Duration.ofHours(1);

  final GapSearch gapSearch;
  final PartitionSearch partitionSearch;
  final ReturnAnnouncer returnAnnouncer;
  final SeedWatch seedWatch;
  final OtherRings otherRings;
  final Gossip gossip;
  private final MembershipContext node;
  private final FailureDetector detector;
  private final List<Timer> timers = new ArrayList<>();

  RingMaintenance(MembershipContext node, JoinHandler joinHandler) {
    this.node = node;
    gossip = new Gossip(node);
    detector = new FailureDetector(node);
    gapSearch = new GapSearch(node, joinHandler);
    otherRings = new OtherRings(node.world, node.contacts.seeds, node.leafSet);
    partitionSearch = new PartitionSearch(node, otherRings);
    returnAnnouncer = new ReturnAnnouncer(node);
    seedWatch = new SeedWatch(node);
    List.of(detector, gapSearch, seedWatch, otherRings).forEach(node.leafSet::listen);
  }

  void start() {
    timers.add(detector.start());
    timers.add(Periodic.every(node.world, () -> HOUR, node.remembered::anHourPassed));
    gapSearch.start();
    partitionSearch.start();
    seedWatch.start(node.contacts.seeds.configured());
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
