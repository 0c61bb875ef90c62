package io.kringle.workloads.leases;

import io.kringle.common.Result;
import io.kringle.leases.protocol.LeaseSpec;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.leases.protocol.LocalLease;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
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

  private final RunContext context;
  private final boolean isFaultless;
  private final Map<String, Holder> latest = new HashMap<>();
  private final List<Wait> waits = new ArrayList<>();
  private long calls;

  /** The holder of one lease. */
  interface Holder {
    /** Returns whether the holder believes, at this moment of true time, that it has the lease. */
    boolean isValid();

    long token();
  }

  /** A call that has not completed, and its true start time. */
  record Wait(long number, LeaseSpec spec, long since) {}

  LeaseChecker(RunContext context, boolean isFaultless) {
    this.context = context;
    this.isFaultless = isFaultless;
  }

  Wait requested(LeaseSpec spec) {
    Wait wait = new Wait(calls++, spec, context.now());
    waits.add(wait);
    return wait;
  }

  /**
   * Sends a request in a step of its node, and checks the grant. The result is empty without one.
   */
  void acquire(SimulatedProcess<StackNode> process, Wait wait, Consumer<Optional<Belief>> done) {
    Consumer<Result<Optional<LocalLease>>> check =
        result -> {
          waits.remove(wait);
          Optional<LocalLease> lease =
              result.fold(granted -> granted, failure -> Optional.<LocalLease>empty());
          Optional<Belief> belief = lease.map(granted -> new Belief(process, granted));
          belief.ifPresent(holder -> granted(wait, holder));
          done.accept(belief);
        };
    process.runningNode().layer(LeasesLayer.class).client().acquire(wait.spec(), check);
  }

  private void granted(Wait wait, Belief belief) {
    context.count(GRANTS);
    String name = wait.spec().name();
    String resource = belief.lease.granted().resource();
    String what = wait.spec().isPool() ? resource + " of " + name : name;
    follows(what, belief);
    // Leases of several resources can overtake each other on their way to the waiters.
    if (isFaultless
        && !wait.spec().isPool()
        && waits.stream()
            .anyMatch(
                other ->
                    other.spec().name().equals(name)
                        && wait.since() - other.since() > IN_LINE_NANOS)) {
      context.fail("%s is granted to %s, ahead of an earlier waiter".formatted(what, belief));
    }
  }

  /** Checks a new holder against the previous one of the same lease, resource or slot. */
  void follows(String what, Holder belief) {
    context.log(what + " is granted to " + belief);
    Holder previous = latest.put(what, belief);
    if (previous != null && previous.isValid()) {
      context.fail("%s has two holders: %s and %s".formatted(what, previous, belief));
    } else if (previous != null && previous.token() >= belief.token()) {
      context.fail(
          "the fencing token of %s does not rise: %s after %s".formatted(what, belief, previous));
    }
  }

  /** Records that a holder finds its lease gone when it wants to release it. */
  void lost(Belief belief, boolean mayBeRevoked) {
    context.count(LOST);
    if (isFaultless && !mayBeRevoked) {
      context.fail(belief + " lost its lease without any fault");
    }
  }
}
