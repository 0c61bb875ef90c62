package io.kringle.workloads.leases;

import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.protocol.LeaseSpec;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Checks in a simulation that the lease of a crashed holder is granted to another client in time.
 * The limit is the time to live plus {@link #GRACE}, counted from when the ring has healed. The
 * ring counts as healed once its nodes agree and these leases can be read. Half of the holders die
 * when the faults end and half at that moment. Nodes then join, so that leaders keep changing.
 */
final class ReclaimCheck {

  static final Duration TTL = Duration.ofSeconds(20);
  private static final Duration GRACE = Duration.ofSeconds(2);
  private static final Duration MAX_WAIT = TTL.multipliedBy(3);
  private static final Duration JOIN_INTERVAL = Duration.ofSeconds(6);

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private final LeaseChecker checker;
  private final List<String> names;
  private final List<Belief> holders = new ArrayList<>();

  /** Whether the node of each unfinished attempt to acquire is still running. */
  private final Map<LeaseChecker.Wait, BooleanSupplier> unfinished = new HashMap<>();

  private final Set<String> readable = new LinkedHashSet<>();

  ReclaimCheck(
      RunContext context,
      SimulatedCluster<StackNode> ring,
      LeaseChecker checker,
      UnaryOperator<String> naming) {
    names = IntStream.range(0, 6).mapToObj(number -> naming.apply("orphan " + number)).toList();
    this.context = context;
    this.ring = ring;
    this.checker = checker;
  }

  /** Lets random nodes acquire those leases that are free. */
  void acquireAll() {
    if (!ring.awake().isEmpty()) {
      names.forEach(
          name -> acquire(context.random().pick(ring.awake()), name, Duration.ZERO, holders::add));
    }
  }

  private void acquire(
      SimulatedProcess<StackNode> process, String name, Duration wait, Consumer<Belief> granted) {
    LeaseSpec spec = new LeaseSpec(name, false, TTL, wait, Optional.empty());
    LeaseChecker.Wait call = checker.requested(spec);
    StackNode node = process.runningNode();
    unfinished.put(call, () -> process.runs(node));
    node.after(
        Duration.ZERO,
        () ->
            checker.acquire(
                process,
                call,
                belief -> {
                  unfinished.remove(call);
                  belief.ifPresent(granted);
                }));
  }

  private static void inStep(SimulatedProcess<StackNode> process, Consumer<LeasesLayer> task) {
    StackNode node = process.runningNode();
    node.after(Duration.ZERO, () -> task.accept(node.layer(LeasesLayer.class)));
  }

  void killHalf() {
    holders.stream()
        .filter(holder -> names.indexOf(holder.lease.spec().name()) % 2 == 0)
        .forEach(Belief::end);
  }

  /** Reads the leases that have not been read yet, and names one of them. */
  Optional<String> unreadable() {
    if (unfinished.values().stream().anyMatch(BooleanSupplier::getAsBoolean)) {
      return Optional.of("an attempt to acquire a lease has not completed");
    }
    List<String> unread = names.stream().filter(name -> !readable.contains(name)).toList();
    for (String name : unread) {
      LeaseMessage.ListNames query =
          new LeaseMessage.ListNames(LeaseMessage.Kind.LEASE, name, "", 1);
      Consumer<Result<LeaseMessage.Listing>> done = page -> page.map(rows -> readable.add(name));
      context
          .random()
          .some(ring.awake(), 1)
          .forEach(at -> inStep(at, layer -> layer.call(name, query, done)));
    }
    return unread.stream().findFirst().map(name -> name + " cannot be read");
  }

  /** Kills the remaining holders, and times the succession. */
  Optional<String> violation() {
    long healed = context.now();
    context.log(
        "the faults have ended and the lease holders are dead; measuring how soon their leases are"
            + " granted again");
    holders.forEach(Belief::end);
    Map<String, Long> grantedAt = new HashMap<>();
    // Two nodes wait, as a node may still restart to replace an outdated disk.
    for (SimulatedProcess<StackNode> process :
        context.random().some(ring.awake().stream().filter(p -> !p.isLeaving()).toList(), 2)) {
      for (String name : names) {
        acquire(process, name, MAX_WAIT, next -> grantedAt.putIfAbsent(name, context.now()));
      }
    }
    for (int i = 1; i <= 3; i++) {
      context.after(JOIN_INTERVAL.multipliedBy(i), ring::grow);
    }
    context.simulation().runUntil(() -> grantedAt.size() == names.size(), MAX_WAIT);
    for (String name : names) {
      long waited = grantedAt.getOrDefault(name, context.now()) - healed;
      Duration late = Duration.ofNanos(waited).minus(TTL);
      context.count(LeaseChecker.RECLAIMED);
      context.measured().max(LeaseChecker.MAX_RECLAIM_DELAY, Math.max(0, late.toMillis()));
      if (late.compareTo(GRACE) > 0) {
        return Optional.of(
            "the lease %s of a dead holder was still not granted %d ms after it should have expired in the healed ring"
                .formatted(name, late.toMillis()));
      }
    }
    return Optional.empty();
  }
}
