package io.kringle.ring.membership;

import io.kringle.common.BackOff;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Detects and heals network partitions. Sends a join request for this node's own id through a seed
 * or a remembered peer that is not a leaf. In a whole ring the reply names no new peer. After a
 * partition it names the neighbours on the other side, and the two sides merge from there.
 *
 * <p>The search runs often after many leaves were lost together, and backs off while replies name
 * no new peer. It alternates between endpoints that recently failed, which may be beyond a
 * partition, and endpoints that responded. In a large ring each node searches less often, so the
 * ring's total rate is independent of its size: once one node finds the other side, its neighbours
 * follow.
 *
 * <p>Invariant: {@code asked} holds the endpoints of this round, so that each gets a turn.
 */
final class PartitionSearch {
  /** The factor by which a healthy ring searches less often than one that has lost leaves. */
  private static final int HEALTHY_FACTOR = 6;

  /** The maximum factor by which a large ring lengthens the interval. */
  private static final int MAX_SIZE_FACTOR = 32;

  /** The maximum factor by which the interval grows while the leaf set is not full. */
  private static final int SMALL_RING_FACTOR = 2;

  /** Losing one leaf in this many within {@link #LOSS_WINDOW} is more than normal churn. */
  private static final int ONE_IN = 4;

  /** The maximum number of a name's new addresses that are asked out of turn. */
  private static final int MAX_NEW_ADDRESSES = 3;

  private static final Duration LOSS_WINDOW = Duration.ofSeconds(30);

  private final MembershipContext node;
  private final OtherRings otherRings;
  private final RingMessage.JoinRequest request;
  private final Set<Endpoint> asked = new LinkedHashSet<>();
  private Duration interval;

  /** The endpoint of the last request, until its outcome is known. */
  private Optional<Endpoint> latest = Optional.empty();

  private boolean elsewhereIsNext;

  /** The times of the leaf losses within {@link #LOSS_WINDOW}; at most a leaf set's worth. */
  private final Deque<Long> losses = new ArrayDeque<>();

  private Timer timer = Timer.NONE;
  private boolean running;

  PartitionSearch(MembershipContext node, OtherRings otherRings) {
    this.otherRings = otherRings;
    this.node = node;
    this.request = RingMessage.JoinRequest.of(node.self, Optional.empty());
    this.interval = node.config.partitionHealing();
  }

  /** Starts searching: soon if the node has no leaves, otherwise at the longest interval. */
  void start() {
    running = true;
    interval = node.leaves().peers().isEmpty() ? node.config.partitionHealing() : maxInterval();
    schedule();
  }

  void stop() {
    running = false;
    timer.cancel();
  }

  /** Records the loss of a leaf. Many recent losses suggest a partition. */
  void lost() {
    losses.addLast(node.world.now());
    while (node.world.now() - losses.getFirst() > LOSS_WINDOW.toNanos()
        || losses.size() > node.config.leafSetSize()) {
      losses.removeFirst();
    }
    int left = node.leaves().peers().size();
    if (losses.size() * ONE_IN >= left + losses.size()) {
      searchSoon();
    }
  }

  private void searchSoon() {
    boolean wasSlow = interval.compareTo(node.config.partitionHealing()) > 0;
    interval = node.config.partitionHealing();
    if (running && wasSlow) {
      schedule();
    }
  }

  /** Handles a join reply; {@code news} if it named a new peer. */
  void answered(boolean news) {
    latest.ifPresent(node.remembered::reachedAt);
    latest.ifPresent(otherRings::forget);
    latest = Optional.empty();
    if (news) {
      searchSoon();
    } else {
      slowDown(maxInterval());
    }
  }

  void failed(Endpoint endpoint) {
    node.remembered.failed(endpoint);
    latest = latest.filter(contactPoint -> !contactPoint.equals(endpoint));
    slowDown(maxInterval().dividedBy(2));
  }

  private void slowDown(Duration max) {
    interval = BackOff.grow(interval, 2, max);
  }

  private void schedule() {
    timer.cancel();
    long half = interval.toNanos() / 2;
    timer =
        node.world.after(Duration.ofNanos(half + node.world.random().nextLong(half)), this::search);
  }

  private void search() {
    schedule();
    asked.retainAll(node.contacts.all());
    List<Endpoint> before = node.contacts.seeds.addresses();
    node.contacts.seeds.refresh(name -> !isLeafAt(name), () -> askNewAddresses(before));
    elsewhereIsNext = !elsewhereIsNext;
    next(elsewhereIsNext).or(() -> next(!elsewhereIsNext)).ifPresent(this::ask);
  }

  /** After all nodes have changed their addresses, only the seed names lead to the others. */
  private void askNewAddresses(List<Endpoint> before) {
    if (running && node.leaves().isWholeRing()) {
      seeds().stream()
          .filter(address -> !before.contains(address) && !isLeafAt(address))
          .limit(MAX_NEW_ADDRESSES)
          .forEach(this::ask);
    }
  }

  private List<Endpoint> seeds() {
    return node.contacts.others(node.contacts.seeds.addresses(this::isLeafAt).stream());
  }

  private boolean isLeafAt(Endpoint endpoint) {
    return node.leaves().peers().stream().anyMatch(leaf -> leaf.endpoint().equals(endpoint));
  }

  private void ask(Endpoint contactPoint) {
    asked.add(contactPoint);
    latest = Optional.of(contactPoint);
    node.world.contact(contactPoint, request);
  }

  /** Returns the next endpoint that recently failed ({@code elsewhere}), or that did not. */
  private Optional<Endpoint> next(boolean elsewhere) {
    Set<Endpoint> contactPoints = new LinkedHashSet<>(elsewhere ? seeds() : List.of());
    for (RememberedPeers.Remembered known : node.remembered.snapshot()) {
      if (elsewhere == known.failures() > 0) {
        contactPoints.add(known.peer().endpoint());
      } else {
        contactPoints.remove(known.peer().endpoint());
      }
    }
    contactPoints.removeIf(node.contacts::isSelf);
    node.leaves().peers().forEach(leaf -> contactPoints.remove(leaf.endpoint()));
    if (asked.containsAll(contactPoints)) {
      asked.removeAll(contactPoints);
    }
    return contactPoints.stream().filter(contactPoint -> !asked.contains(contactPoint)).findFirst();
  }

  /** A node whose leaf set is not full may be in a partition, and searches often. */
  private Duration maxInterval() {
    return node.leaves().isWholeRing()
        ? node.config.partitionHealing().multipliedBy(SMALL_RING_FACTOR)
        : node.config.partitionHealing().multipliedBy(HEALTHY_FACTOR).multipliedBy(factor());
  }

  /** Estimates the size of the ring in leaf sets, from the density of the leaves. */
  private int factor() {
    double span = node.leaves().span();
    return span == 0 ? 1 : (int) Math.max(1, Math.min(MAX_SIZE_FACTOR, 1 / span));
  }
}
