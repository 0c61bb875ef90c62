package io.kringle.workloads.leases;

import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks in a simulation that no lease has two holders at once, and that fencing tokens increase. A
 * belief never resumes once it has ended, so two beliefs overlap exactly if the earlier one is
 * still valid when the later one begins.
 */
final class LeaseChecker {

  static final Figure GRANTS = Figure.total("grants", "leases granted");
  static final Figure LOST =
      Figure.total("lost", "leases that were lost before their holder released them");
  static final Figure REVOKED = Figure.total("revoked", "leases revoked");
  static final Figure RECLAIMED =
      Figure.total("reclaimed", "leases whose handover from a dead holder was measured");
  static final Figure INSTANCES = Figure.total("instances", "singleton instances started");
  static final Figure MAX_RECLAIM_DELAY =
      Figure.maximum(
          "max_reclaim_delay_ms", "longest wait for a dead holder's lease after its time to live");
  static final List<Figure> FIGURES =
      List.of(
          GRANTS,
          LOST,
          REVOKED,
          RECLAIMED,
          INSTANCES,
          MAX_RECLAIM_DELAY,
          FenceChecker.GUARDED,
          FenceChecker.FENCED,
          Figure.MESSAGES);

  /** Without faults, a request is in line after this time. */
  private static final long IN_LINE_NANOS = Duration.ofSeconds(2).toNanos();

  private final RingContext context;
  private final Map<String, Belief> latest = new HashMap<>();
  private final List<Wait> waits = new ArrayList<>();
  private long calls;

  /** A request that has not completed, and its true start time. */
  private record Wait(long number, Application node, String name, long since) {}

  LeaseChecker(RingContext context) {
    this.context = context;
  }

  /** Sends a request, and checks the grant. The result is empty without one. */
  void acquire(LeaseRequest request, Consumer<Optional<Belief>> done) {
    Wait wait = new Wait(calls++, request.node(), request.name(), context.now());
    waits.add(wait);
    request.send(belief -> {
      waits.remove(wait);
      belief.ifPresent(holder -> granted(request, wait, holder));
      done.accept(belief);
    });
  }

  private void granted(LeaseRequest request, Wait wait, Belief belief) {
    context.count(GRANTS);
    String name = wait.name();

    String what = request.isPool() ? belief.resource + " of " + name : name;
    follows(what, belief);
    // Leases of several resources can overtake each other on their way to the waiters.
    if (context.isUndisturbed()
        && !request.isPool()
        && waits.stream()
            .anyMatch(other ->
                other.name().equals(name)
                    && other.node().isRunning()
                    && wait.since() - other.since() > IN_LINE_NANOS)) {
      context.fail("%s is granted to %s, ahead of an earlier waiter".formatted(what, belief));
    }
  }

  /** Checks a new holder against the previous one of the same lease, resource or slot. */
  void follows(String what, Belief belief) {
    context.log(what + " is granted to " + belief);
    Belief previous = latest.put(what, belief);
    if (previous != null && previous.isValid()) {
      context.fail("%s has two holders: %s and %s".formatted(what, previous, belief));
    } else if (previous != null && previous.token >= belief.token) {
      context.fail(
          "the fencing token of %s does not rise: %s after %s".formatted(what, belief, previous));
    }
  }

  /** Records that a holder finds its lease gone when it wants to release it. */
  void lost(Belief belief, boolean mayBeRevoked) {
    context.count(LOST);
    if (context.isUndisturbed() && !mayBeRevoked) {
      context.fail(belief + " lost its lease without any fault");
    }
  }
}
