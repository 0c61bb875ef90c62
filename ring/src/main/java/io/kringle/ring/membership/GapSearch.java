package io.kringle.ring.membership;

import io.kringle.common.BackOff;
import io.kringle.common.Invariant;
import io.kringle.common.Timer;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Searches for overlooked nodes when the nearest known ring neighbour is improbably far away.
 *
 * <p>When all leaves of one side die together, a node asks its remaining leaves for the next peers
 * around the circle. It may then adopt a neighbour although live nodes lie in between. If those
 * nodes do the same, two consistent rings exist, and the only symptom is the gap. So a node next to
 * a wide gap probes the peers that it remembers in the gap, and the next hop towards an id in it. A
 * live node found there becomes a leaf, and knows the nodes around it.
 *
 * <p>With random ids, about one gap in ten million is {@value #WIDE} times the median. For a real
 * gap, the search backs off.
 *
 * <p>Invariant: while a wide gap exists, a timer is set.
 */
final class GapSearch implements RingListener {
  /** The minimum width of a suspicious gap, as a multiple of the median distance between leaves. */
  private static final int WIDE = 24;

  /** With fewer leaves, the ring is too small for meaningful distances. */
  private static final int MIN_LEAVES = 8;

  /** The number of remembered peers in a gap that are probed concurrently, nearest first. */
  private static final int CONCURRENCY = 4;

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(60);

  private final MembershipContext node;
  private final JoinHandler joinHandler;
  private Optional<Timer> timer = Optional.empty();
  private Duration interval = MIN_INTERVAL;
  private boolean running;

  GapSearch(MembershipContext node, JoinHandler joinHandler) {
    this.node = node;
    this.joinHandler = joinHandler;
  }

  @Override
  public void leafSetChanged(LeafSet before, LeafSet after) {
    boolean others =
        !before.successor().equals(after.successor())
            || !before.predecessor().equals(after.predecessor());
    if (running && (others || timer.isEmpty())) {
      interval = MIN_INTERVAL;
      schedule();
    }
  }

  void start() {
    running = true;
    schedule();
  }

  void stop() {
    running = false;
    timer.ifPresent(Timer::cancel);
    timer = Optional.empty();
  }

  /** Schedules a search if there is a wide gap. */
  private void schedule() {
    timer.ifPresent(Timer::cancel);
    timer =
        wideGaps().isEmpty()
            ? Optional.empty()
            : Optional.of(node.world.after(interval, this::search));
  }

  private void search() {
    for (Gap gap : wideGaps()) {
      node.remembered.snapshot().stream()
          .map(RememberedPeers.Remembered::peer)
          .filter(gap::holds)
          .sorted(Comparator.comparing(gap::distance))
          .limit(CONCURRENCY)
          .forEach(node.probes::begin);
      joinHandler
          .nextHopFinder
          .towards(gap.somewhere(node.world.random()), gap::holds)
          .ifPresent(node.probes::begin);
    }
    interval = BackOff.grow(interval, 2, MAX_INTERVAL);
    schedule();
  }

  /** The ids between this node and its successor ({@code clockwise}) or predecessor. */
  private record Gap(Id self, Id neighbour, boolean clockwise) {
    Id length() {
      return clockwise ? neighbour.minus(self) : self.minus(neighbour);
    }

    Id distance(Peer peer) {
      return clockwise ? peer.id().minus(self) : self.minus(peer.id());
    }

    boolean holds(Peer peer) {
      Id walked = distance(peer);
      return !walked.equals(Id.ZERO) && walked.compareTo(length()) < 0;
    }

    Id somewhere(RandomGenerator generator) {
      Id first = clockwise ? self : neighbour;
      Id random = Id.random(generator);
      while (random.compareTo(length()) >= 0) {
        random = random.half();
      }
      return first.plus(random);
    }
  }

  private List<Gap> wideGaps() {
    LeafSet leaves = node.leaves();
    if (leaves.peers().size() < MIN_LEAVES) {
      return List.of();
    }
    Gap after = new Gap(node.self.id(), leaves.successor().id(), true);
    Gap before = new Gap(node.self.id(), leaves.predecessor().id(), false);
    double max = WIDE * medianDistance(leaves);
    return Stream.of(after, before).filter(gap -> gap.length().fraction() > max).toList();
  }

  /** Returns the median distance between adjacent leaves of the same side. */
  private static double medianDistance(LeafSet leaves) {
    List<Double> distances = new ArrayList<>();
    for (List<Peer> side : List.of(leaves.clockwise(), leaves.counterClockwise())) {
      for (int i = 1; i < side.size(); i++) {
        distances.add(side.get(i).id().distanceTo(side.get(i - 1).id()).fraction());
      }
    }
    Collections.sort(distances);
    return distances.get(distances.size() / 2);
  }

  void checkInvariants() {
    Invariant.holds(
        !running || timer.isPresent() || wideGaps().isEmpty(),
        "there is a suspiciously wide gap between known node ids, but no search for missing nodes"
            + " is scheduled");
  }
}
