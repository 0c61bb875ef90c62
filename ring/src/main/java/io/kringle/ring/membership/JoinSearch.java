package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Sends join requests to seed nodes and remembered peers until it is stopped. It tries these
 * contact points a few at a time, in rounds with back-off.
 *
 * <p>Invariants: while running, exactly one timer is set; {@code waiting} holds the contact points
 * that this round has not tried yet.
 */
final class JoinSearch {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
  private static final int DOUBLINGS = 4;
  private static final Duration MIN_CUT_OFF_TIME = Duration.ofSeconds(6);

  /** The maximum number of reasons kept from nodes that only received a forwarded request. */
  private static final int MAX_OTHERS = 16;

  private final World world;
  private final RingMessage request;
  private final Strategy strategy;
  private final List<Endpoint> contactPoints;

  /** The latest failure reason of each contact point. */
  private final Map<Endpoint, String> reasons = new LinkedHashMap<>();

  /** The contact points that cannot reach this node. */
  private final Map<Endpoint, CutOff> cutOff = new LinkedHashMap<>();

  private final Deque<Endpoint> waiting = new ArrayDeque<>();
  private Timer timer = Timer.NONE;
  private int rounds;
  private int outstanding;
  private boolean isReached;
  private Optional<Runnable> insteadOfRetry = Optional.empty();

  private record CutOff(boolean certain, long since) {}

  /**
   * The order and pace of join requests.
   *
   * @param shuffled whether contact points are tried in random order
   * @param concurrency the number of concurrent requests
   * @param timeout the time until the next contact points are tried
   */
  record Strategy(boolean shuffled, int concurrency, Duration timeout) {}

  JoinSearch(World world, RingMessage request, Strategy strategy, List<Endpoint> contactPoints) {
    this.world = world;
    this.request = request;
    this.strategy = strategy;
    this.contactPoints = new ArrayList<>(contactPoints);
  }

  void start() {
    rounds++;
    List<Endpoint> order = new ArrayList<>(contactPoints);
    if (strategy.shuffled()) {
      shuffle(order);
    }
    waiting.addAll(order);
    ask();
  }

  /** Fisher-Yates, with the node's own random generator. */
  private void shuffle(List<Endpoint> order) {
    for (int i = order.size() - 1; i > 0; i--) {
      Collections.swap(order, i, world.random().nextInt(i + 1));
    }
  }

  private void ask() {
    outstanding = Math.min(strategy.concurrency(), waiting.size());
    for (int i = 0; i < outstanding; i++) {
      world.contact(waiting.remove(), request);
    }
    setTimer(strategy.timeout(), this::next);
  }

  /** Makes the search end after this round, with a call of {@code failed}. */
  void withoutRetry(Runnable failed) {
    insteadOfRetry = Optional.of(failed);
  }

  private void next() {
    if (!waiting.isEmpty()) {
      ask();
      return;
    } else if (insteadOfRetry.isPresent()) {
      insteadOfRetry.get().run();
      return;
    }
    long longest = FIRST_PAUSE.toNanos() << Math.min(rounds - 1, DOUBLINGS);
    outstanding = 0;
    setTimer(Duration.ofNanos(longest / 2 + world.random().nextLong(longest / 2)), this::start);
  }

  private void setTimer(Duration delay, Runnable task) {
    timer.cancel();
    timer = world.after(delay, task);
  }

  /** Records a refusal by a contact point that has accepted this node's connection. */
  void answered(Endpoint contactPoint, String reason) {
    isReached = true;
    refused(contactPoint, reason);
  }

  void cannotReach(Endpoint contactPoint, boolean certain, String reason) {
    CutOff before = cutOff.get(contactPoint);
    cutOff.put(contactPoint, new CutOff(certain, before == null ? world.now() : before.since()));
    refused(contactPoint, reason);
  }

  /**
   * Whether all contact points were tried, and none that responded can reach this node. A failure
   * that may be transient, such as an unknown host name, must persist for some time.
   */
  boolean isCutOff() {
    long now = world.now();
    return !isReached
        && !cutOff.isEmpty()
        && (rounds > 1 || outstanding == 0 && waiting.isEmpty())
        && cutOff.values().stream()
            .allMatch(each -> each.certain() || now - each.since() > MIN_CUT_OFF_TIME.toNanos());
  }

  /**
   * Records a temporary failure. When all outstanding requests have failed, sends the next ones.
   */
  void refused(Endpoint contactPoint, String reason) {
    if (contactPoints.contains(contactPoint)
        || reasons.size() < contactPoints.size() + MAX_OTHERS) {
      reasons.put(contactPoint, reason);
    }
    if (outstanding > 0) {
      outstanding--;
      if (outstanding == 0) {
        next();
      }
    }
  }

  /** Drops a contact point that is an alias of this node. */
  void isSelf(Endpoint contactPoint) {
    contactPoints.remove(contactPoint);
    waiting.remove(contactPoint);
  }

  /** Sends a request out of turn to a member that has probed this node. */
  void ask(Peer member) {
    world.send(member, request);
  }

  /** Stops sending, and ignores outstanding requests. {@link #start} may be called again. */
  void stop() {
    timer.cancel();
    waiting.clear();
    outstanding = 0;
  }

  String reasons() {
    Map<Endpoint, String> all = new LinkedHashMap<>();
    contactPoints.forEach(contactPoint -> all.put(contactPoint, "no response"));
    all.putAll(reasons);
    return all.entrySet().stream()
        .map(each -> each.getKey() + ": " + each.getValue())
        .collect(Collectors.joining("; "));
  }

  List<Endpoint> contactPoints() {
    return List.copyOf(contactPoints);
  }
}
