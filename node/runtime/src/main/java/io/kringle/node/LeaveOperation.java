package io.kringle.node;

import io.kringle.KringleClock;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.LeaveProgress;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Removes a node from its ring permanently, and reports the progress. Thread-safe.
 *
 * <p>Invariant: {@code attempt} is the latest attempt, and its stage completes once.
 */
final class LeaveOperation {
  /**
   * The node keeps responding for this long after it has left, so that a client can see the result.
   */
  private static final Duration LINGER = Duration.ofSeconds(1);

  private final CallQueue calls;
  private final KringleClock clock;
  private final Runnable end;
  private volatile Attempt attempt = Attempt.NONE;

  private record Attempt(
      LeaveProgress.State state,
      int arcs,
      List<String> obstacles,
      String detail,
      CompletableFuture<Void> drained) {
    static final Attempt NONE =
        new Attempt(LeaveProgress.State.NOT_LEAVING, 0, List.of(), "", new CompletableFuture<>());

    Attempt now(LeaveProgress.State next, String why) {
      return new Attempt(next, arcs, obstacles, why, drained);
    }
  }

  /** Creates the operation; {@code end} stops the node after it has left. */
  LeaveOperation(CallQueue calls, KringleClock clock, Runnable end) {
    this.calls = calls;
    this.clock = clock;
    this.end = end;
  }

  /**
   * Begins to leave.
   *
   * @param drained completes when the node has left the ring, and fails if it stays
   * @return the progress at the beginning; fails with {@code REFUSED} if there are obstacles and
   *     {@code forced} is false
   */
  KringleFuture<LeaveProgress> begin(
      boolean forced, Duration within, CompletableFuture<Void> drained) {
    return calls.<LeaveProgress>ask((stack, done) -> begin(stack, forced, within, drained, done));
  }

  private void begin(
      ProtocolStack stack,
      boolean forced,
      Duration within,
      CompletableFuture<Void> drained,
      Consumer<Result<LeaveProgress>> done) {
    if (attempt.state() == LeaveProgress.State.DRAINING) {
      done.accept(Result.failed(Failure.Kind.REFUSED, "the node is already leaving"));
      return;
    }
    List<String> obstacles = stack.obstaclesToLeaving();
    if (!obstacles.isEmpty() && !forced) {
      String message =
          "Cannot leave: " + String.join("; ", obstacles) + ". Add a node or use --force.";
      done.accept(Result.failed(Failure.Kind.REFUSED, message));
      return;
    }
    int arcs = stack.records().arcs().size();
    attempt = new Attempt(LeaveProgress.State.DRAINING, arcs, obstacles, "", drained);
    stack.leave(forced, within, this::ended);
    done.accept(Result.ok(progress(stack)));
  }

  private void ended(Result<Integer> result) {
    if (result instanceof Result.Failed<Integer> failed) {
      stays(ApiFailures.of(failed.failure()));
    } else {
      attempt = attempt.now(LeaveProgress.State.LEFT, "");
      attempt.drained().complete(null);
      var unused = clock.after(LINGER, end);
    }
  }

  private void stays(KringleException why) {
    attempt = attempt.now(LeaveProgress.State.STAYS, String.valueOf(why.getMessage()));
    attempt.drained().completeExceptionally(why);
  }

  /** Ends the attempt, because the stack that was leaving has ended. */
  void interrupted(String reason) {
    if (attempt.state() == LeaveProgress.State.DRAINING) {
      stays(new KringleException(KringleException.Kind.CLOSED, reason));
    }
  }

  KringleFuture<LeaveProgress> progress() {
    return calls.read(this::progress);
  }

  private LeaveProgress progress(ProtocolStack stack) {
    Attempt latest = attempt;
    Optional<Id> self = Optional.of(stack.ring().self().id());
    List<ArcStatus> arcs = stack.records().arcs();
    int leading = (int) arcs.stream().filter(arc -> arc.leader().equals(self)).count();
    return new LeaveProgress(
        latest.state(), latest.arcs(), arcs.size(), leading, latest.obstacles(), latest.detail());
  }

  /** Cancels the attempt if the node has not left yet, and returns the progress. */
  KringleFuture<LeaveProgress> cancel() {
    return calls.read(
        stack -> {
          stack.stay();
          return progress(stack);
        });
  }
}
