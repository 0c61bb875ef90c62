package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.Timer;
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
 * Sends join requests to the endpoints of seeds and remembered peers (<em>doors</em>), a few at a
 * time, round after round with growing pauses, until {@link #stop}.
 *
 * <p>Invariants: while it runs there is exactly one timer; {@code waiting} holds the doors that
 * were not asked in this round yet.
 */
final class JoinSearch {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
  private static final int DOUBLINGS = 4;
  private static final Duration LASTING = Duration.ofSeconds(6);

  /**
   * How many reasons are kept from nodes that are no doors themselves, but answered a forwarded
   * request.
   */
  private static final int MAX_OTHERS = 16;

  private final World world;
  private final RingMessage.JoinRequest request;
  private final Manner manner;
  private final List<Endpoint> doors;

  /** The latest reason for a failure at each door that has answered, in the order of the doors. */
  private final Map<Endpoint, String> reasons = new LinkedHashMap<>();

  /** The doors at which a node answers that cannot reach this one. */
  private final Map<Endpoint, CutOff> cutOff = new LinkedHashMap<>();

  private final Deque<Endpoint> waiting = new ArrayDeque<>();
  private Optional<Timer> timer = Optional.empty();
  private int rounds;
  private int outstanding;
  private boolean isReached;

  private record CutOff(boolean certain, long since) {}

  /**
   * How to ask.
   *
   * @param shuffled whether doors are asked in random order rather than in the given one
   * @param concurrency how many doors are asked at the same time
   * @param timeout how long to wait before the next are asked
   */
  record Manner(boolean shuffled, int concurrency, Duration timeout) {}

  JoinSearch(World world, RingMessage.JoinRequest request, Manner manner, List<Endpoint> doors) {
    this.world = world;
    this.request = request;
    this.manner = manner;
    this.doors = new ArrayList<>(doors);
  }

  void start() {
    rounds++;
    List<Endpoint> order = new ArrayList<>(doors);
    if (manner.shuffled()) {
      shuffle(order);
    }
    waiting.addAll(order);
    ask();
  }

  /** Fisher and Yates, with the node's own random generator. */
  private void shuffle(List<Endpoint> order) {
    for (int i = order.size() - 1; i > 0; i--) {
      Collections.swap(order, i, world.random().nextInt(i + 1));
    }
  }

  private void ask() {
    outstanding = Math.min(manner.concurrency(), waiting.size());
    for (int i = 0; i < outstanding; i++) {
      world.contact(waiting.remove(), request);
    }
    setTimer(manner.timeout(), this::next);
  }

  private void next() {
    if (!waiting.isEmpty()) {
      ask();
      return;
    }
    long longest = FIRST_PAUSE.toNanos() << Math.min(rounds - 1, DOUBLINGS);
    outstanding = 0;
    setTimer(Duration.ofNanos(longest / 2 + world.random().nextLong(longest / 2)), this::start);
  }

  private void setTimer(Duration delay, Runnable task) {
    timer.ifPresent(Timer::cancel);
    timer = Optional.of(world.after(delay, task));
  }

  /** The node at a door has answered, over a connection that it let this node make. */
  void answered(Endpoint door, String reason) {
    isReached = true;
    refused(door, reason);
  }

  /** The node at a door cannot reach this one. */
  void cannotReach(Endpoint door, boolean certain, String reason) {
    CutOff before = cutOff.get(door);
    cutOff.put(door, new CutOff(certain, before == null ? world.now() : before.since()));
    refused(door, reason);
  }

  /**
   * Whether each door was asked, and no node that answered can reach this one. Where that may
   * change, as with a host name that is not known everywhere yet, it has to last for some time.
   */
  boolean isCutOff() {
    long now = world.now();
    return !isReached
        && !cutOff.isEmpty()
        && (rounds > 1 || outstanding == 0 && waiting.isEmpty())
        && cutOff.values().stream()
            .allMatch(each -> each.certain() || now - each.since() > LASTING.toNanos());
  }

  /**
   * A door does not answer, or its node refuses for now. When all doors that were asked have
   * failed, the next ones are asked.
   */
  void refused(Endpoint door, String reason) {
    if (doors.contains(door) || reasons.size() < doors.size() + MAX_OTHERS) {
      reasons.put(door, reason);
    }
    if (outstanding > 0) {
      outstanding--;
      if (outstanding == 0) {
        next();
      }
    }
  }

  /** This node itself listens at a door, under another host name: the door is dropped. */
  void isSelf(Endpoint door) {
    doors.remove(door);
    waiting.remove(door);
  }

  /** Asks a member at once, out of turn: it has probed this node, so it is in the ring. */
  void ask(Peer member) {
    world.send(member, request);
  }

  /**
   * Sends no more requests, and ignores the outcome of those under way; {@link #start} begins anew.
   */
  void stop() {
    timer.ifPresent(Timer::cancel);
    timer = Optional.empty();
    waiting.clear();
    outstanding = 0;
  }

  /** The latest reason at each door, for an operator. */
  String reasons() {
    Map<Endpoint, String> all = new LinkedHashMap<>();
    doors.forEach(door -> all.put(door, "no answer"));
    all.putAll(reasons);
    return all.entrySet().stream()
        .map(each -> each.getKey() + ": " + each.getValue())
        .collect(Collectors.joining("; "));
  }

  List<Endpoint> doors() {
    return List.copyOf(doors);
  }
}
