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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Sends join requests to seed nodes and remembered peers until it is stopped. It tries these
 * contact points a few at a time, in rounds with back-off. Each round looks the seed names up
 * again, and tries new addresses as soon as they are known.
 *
 * <p>Invariants: while running, exactly one timer is set; {@code waiting} holds the contact points
 * that this round has not tried yet, and {@code round} all that it has taken up.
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
  private final Seeds seeds;
  private final Supplier<List<Endpoint>> contactPoints;

  /** The latest failure reason of each contact point. */
  private final Map<Endpoint, String> reasons = new LinkedHashMap<>();

  /** The contact points that cannot reach this node. */
  private final Map<Endpoint, CutOff> cutOff = new LinkedHashMap<>();

  private final Deque<Endpoint> waiting = new ArrayDeque<>();
  private final Set<Endpoint> round = new LinkedHashSet<>();
  private Timer timer = Timer.NONE;
  private int rounds;
  private int outstanding;
  private boolean isRunning;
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

  JoinSearch(
      World world,
      RingMessage request,
      Strategy strategy,
      Seeds seeds,
      Supplier<List<Endpoint>> contactPoints) {
    this.world = world;
    this.request = request;
    this.strategy = strategy;
    this.seeds = seeds;
    this.contactPoints = contactPoints;
  }

  void start() {
    isRunning = true;
    rounds++;
    // The failures at addresses that the seeds no longer have are of no interest.
    contactPoints.get().forEach(round::remove);
    round.forEach(reasons::remove);
    round.forEach(cutOff::remove);
    round.clear();
    seeds.refresh(any -> true, this::lookedUp);
    takeUpNewContactPoints();
    ask();
  }

  private void takeUpNewContactPoints() {
    List<Endpoint> order = new ArrayList<>(contactPoints.get());
    order.removeIf(round::contains);
    if (strategy.shuffled()) {
      shuffle(order);
    }
    round.addAll(order);
    waiting.addAll(order);
  }

  private void lookedUp() {
    if (isRunning) {
      takeUpNewContactPoints();
      boolean isOver = insteadOfRetry.isPresent() && !seeds.isLookingUp();
      if (outstanding == 0 && (!waiting.isEmpty() || isOver)) {
        next();
      }
    }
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

  /** Whether nodes have responded, but none of them could reach this node. */
  boolean isUnreached() {
    return !isReached && !cutOff.isEmpty();
  }

  /**
   * Whether all contact points were tried, and none that responded can reach this node. A failure
   * that may be transient, such as an unknown host name, must persist for some time.
   */
  boolean isCutOff() {
    long now = world.now();
    return isUnreached()
        && (rounds > 1 || outstanding == 0 && waiting.isEmpty())
        && cutOff.values().stream()
            .allMatch(each -> each.certain() || now - each.since() > MIN_CUT_OFF_TIME.toNanos());
  }

  /**
   * Records a temporary failure. When all outstanding requests have failed, sends the next ones.
   */
  void refused(Endpoint contactPoint, String reason) {
    note(contactPoint, reason);
    if (outstanding > 0) {
      outstanding--;
      if (outstanding == 0) {
        next();
      }
    }
  }

  /** Records the state of a contact point, for {@link #reasons}. */
  void note(Endpoint contactPoint, String reason) {
    if (round.contains(contactPoint)
        || reasons.containsKey(contactPoint)
        || reasons.size() < round.size() + MAX_OTHERS) {
      reasons.put(contactPoint, reason);
    }
  }

  /** Sends a request out of turn to a member that has probed this node. */
  void ask(Peer member) {
    world.send(member, request);
  }

  /** Stops sending, and ignores outstanding requests. {@link #start} may be called again. */
  void stop() {
    isRunning = false;
    timer.cancel();
    waiting.clear();
    outstanding = 0;
  }

  /** Describes the seed names without addresses, and the latest outcome at each contact point. */
  String reasons() {
    Map<Endpoint, String> all = new LinkedHashMap<>();
    for (Endpoint contactPoint : contactPoints.get()) {
      // A node that advertises the seed name responds under that name.
      if (seeds.namesOf(contactPoint).stream().noneMatch(reasons::containsKey)) {
        all.put(contactPoint, "no response");
      }
    }
    all.putAll(reasons);
    List<String> lines = new ArrayList<>(seeds.problems());
    Map<String, String> byReason = new LinkedHashMap<>();
    all.forEach(
        (at, reason) -> byReason.merge(reason, label(at), (one, next) -> one + ", " + next));
    byReason.forEach((reason, labels) -> lines.add(labels + ": " + reason));
    return String.join("; ", lines);
  }

  private String label(Endpoint address) {
    return seeds.namesOf(address).stream()
        .findFirst()
        .map(name -> name + " at " + address)
        .orElseGet(address::toString);
  }
}
