package io.kringle.workloads.leases;

import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Checks in a simulation that the lease of a dead holder is granted to another client in time.
 *
 * <p>The limit is the time to live plus {@link #GRACE}, counted from when the ring has healed and
 * these leases can be read. Half of the leases are renewed by their nodes, which are killed before
 * that moment. The others are detached, and their holders fall silent at that moment. Nodes then
 * join, so that leaders keep changing.
 */
final class ReclaimCheck {
  static final Duration TTL = Duration.ofSeconds(20);

  private static final Duration GRACE = Duration.ofSeconds(2);
  private static final Duration MAX_WAIT = TTL.multipliedBy(3);
  private static final Duration ACQUIRE_INTERVAL = Duration.ofSeconds(5);
  private static final Duration JOIN_INTERVAL = Duration.ofSeconds(6);

  private final RingContext context;
  private final LeaseChecker checker;
  private final List<String> names;
  private final List<Belief> detached = new ArrayList<>();
  private final List<Belief> attached = new ArrayList<>();

  /** The nodes of the attempts to acquire that have not completed. */
  private final List<Application> acquiring = new ArrayList<>();

  ReclaimCheck(RingContext context, LeaseChecker checker, UnaryOperator<String> naming) {
    this.context = context;
    this.checker = checker;
    names = IntStream.range(0, 6).mapToObj(number -> naming.apply("orphan " + number)).toList();
  }

  /** Lets a random node acquire those leases that are free, until the faults end. */
  void begin() {
    if (!context.haveFaultsEnded()) {
      context.anyCaller().ifPresent(node -> names.forEach(name -> acquire(node, name)));
      context.after(ACQUIRE_INTERVAL, this::begin);
    }
  }

  private void acquire(Application node, String name) {
    boolean isDetached = names.indexOf(name) % 2 == 1;
    acquiring.add(node);
    checker.acquire(
        new LeaseRequest(context, node, name, false, isDetached, TTL, Duration.ZERO),
        granted -> {
          acquiring.remove(node);
          granted.ifPresent((isDetached ? detached : attached)::add);
        });
  }

  private void killAttachedHolders() {
    context.faultBegins(Duration.ZERO);
    for (Belief holder : attached) {
      if (holder.isValid()) {
        holder.node.machine().kill();
        holder.node.machine().startIfDown();
      }
    }
    context.await(() -> context.fleet().disagreement().or(context.replicas()::disagreement));
  }

  /** Ends the holders, and blocks until their leases have passed on. */
  void measure() {
    context.await(() ->
        acquiring.stream()
            .filter(Application::isRunning)
            .findFirst()
            .map(node -> "an attempt to acquire a lease has not completed on " + node));
    killAttachedHolders();
    names.forEach(name ->
        context.insist("the read of " + name, node -> node.kringle().leases().status(name)));
    long healed = context.now();
    context.log("the lease holders are dead; measuring how soon their leases are granted again");
    detached.forEach(Belief::end);
    Map<String, Long> grantedAt = new HashMap<>();
    // Two nodes wait, as a node may still restart to reopen a disk that was full.
    for (Application node : context.random().some(context.fleet().callers(), 2)) {
      for (String name : names) {
        checker.acquire(
            new LeaseRequest(context, node, name, false, false, TTL, MAX_WAIT),
            next -> next.ifPresent(holder -> grantedAt.putIfAbsent(name, context.now())));
      }
    }
    for (int i = 1; i <= 3; i++) {
      context.after(JOIN_INTERVAL.multipliedBy(i), context.fleet()::grow);
    }
    var _ =
        context.runUntil(() -> grantedAt.size() == names.size(), TTL.plus(GRACE.multipliedBy(2)));
    for (String name : names) {
      Duration late =
          Duration.ofNanos(grantedAt.getOrDefault(name, context.now()) - healed).minus(TTL);
      context.count(LeaseChecker.RECLAIMED);
      context.measured().max(LeaseChecker.MAX_RECLAIM_DELAY, Math.max(0, late.toMillis()));
      if (late.compareTo(GRACE) > 0) {
        context.fail(
            "the lease %s of a dead holder was still not granted %d ms after it should have expired in the healed ring"
                .formatted(name, late.toMillis()));
      }
    }
  }
}
