package io.kringle.node;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.LeaveProgress;
import io.kringle.RingMember;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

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
  private final Platform platform;
  private final NodeServices services;
  private final Runnable end;
  private volatile boolean isHandedOver;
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
  LeaveOperation(CallQueue calls, Platform platform, NodeServices services, Runnable end) {
    this.calls = calls;
    this.platform = platform;
    this.services = services;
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
    // A move to another id leaves without an attempt.
    if (attempt.state() == LeaveProgress.State.DRAINING
        || MembersLayer.of(stack).state() == RingMember.State.LEAVING) {
      done.accept(Result.failed(Failure.Kind.REFUSED, "the node is already leaving"));
      return;
    }
    List<String> obstacles = stack.lifecycle().obstaclesToLeaving();
    if (!obstacles.isEmpty() && !forced) {
      String message =
          "Cannot leave: " + String.join("; ", obstacles) + ". Add a node or use --force.";
      done.accept(Result.failed(Failure.Kind.REFUSED, message));
      return;
    }
    int arcs = stack.records().arcs().size();
    attempt = new Attempt(LeaveProgress.State.DRAINING, arcs, obstacles, "", drained);
    stack.lifecycle().leave(forced, within, depart -> handedOver(stack, depart), this::ended);
    done.accept(Result.ok(progress(stack)));
  }

  /**
   * Finishes the work while the node can still reach the ring, to report results and release
   * leases. It starts on a handler thread, because it may run the application's code.
   */
  private void handedOver(ProtocolStack stack, Runnable depart) {
    isHandedOver = true;
    Runnable stopLayers = () -> calls.enter(stack, () -> stack.layers().stop(depart));
    Runnable close = () -> offLoop(services::closeFeatures, stopLayers);
    // A feature can delete its files only while it is open.
    offLoop(services::quiesce, () -> calls.enter(stack, () -> stack.layers().erase(close)));
  }

  private void offLoop(Supplier<CompletionStage<Void>> work, Runnable next) {
    platform.handlers().run("leaving the ring", () -> work.get().thenRun(next));
  }

  private void ended(Result<Integer> result) {
    if (result instanceof Result.Failed<Integer> failed) {
      stays(ApiFailures.of(failed.failure()));
    } else {
      left();
    }
  }

  private void left() {
    attempt = attempt.now(LeaveProgress.State.LEFT, "");
    attempt.drained().complete(null);
    var _ = platform.loopClock().after(LINGER, end);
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

  /** Ends the attempt after a restart. A node that has begun to stop its work cannot stay. */
  void restarted() {
    if (isHandedOver && attempt.state() == LeaveProgress.State.DRAINING) {
      left();
    }
    interrupted(
        "the node restarted while it was leaving the ring, so the leave was abandoned and the"
            + " node stays");
  }

  boolean hasLeft() {
    return attempt.state() == LeaveProgress.State.LEFT;
  }

  KringleFuture<LeaveProgress> progress() {
    return CallQueue.harmless(calls.read(this::progress));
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
    return calls.read(stack -> {
      stack.lifecycle().stay();
      return progress(stack);
    });
  }
}
