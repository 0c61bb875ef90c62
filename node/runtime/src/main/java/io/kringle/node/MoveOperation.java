package io.kringle.node;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.RingHealth;
import io.kringle.RingMember;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.node.NodeMessage.MoveRequest;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Id;
import io.kringle.spi.MoveService;
import io.kringle.spi.MoveService.State;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Moves this node to another id: it takes a ring-wide lease, leaves the ring, restarts with the new
 * id, and waits until the ring is healthy again. Thread-safe.
 *
 * <p>Invariant: the id changes only while the node has no replica. So a crash needs no recovery:
 * the node returns with its old id as after a cancelled leave, or with its new id as a new member.
 */
final class MoveOperation {

  private static final Logger LOG = Logs.get(MoveOperation.class);
  private static final Duration LEASE_TTL = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Lets the move's own timeout pass before that of its leave. */
  private static final Duration LEAVE_MARGIN = Duration.ofSeconds(15);

  /** The time for the application's calls to finish before the restart fails them. */
  private static final Duration QUIET_TIME = Duration.ofMillis(500);

  private final LiveNode node;
  private final CallQueue calls;
  private final Platform platform;
  private final int replicas;
  private final Id target;
  private final Duration timeout;

  private volatile State state = State.LEAVING;
  private volatile String failure = "";
  private volatile long deadline;

  MoveOperation(LiveNode node, CallQueue calls, Platform platform, int replicas, MoveRequest move) {
    this.node = node;
    this.calls = calls;
    this.platform = platform;
    this.replicas = replicas;
    target = move.target();
    timeout = Duration.ofMillis(move.timeoutMillis());
  }

  /** Starts the move, and returns this. */
  MoveOperation begin(Runnable changeId) {
    String holder = "%s to %s".formatted(node.members().self().name(), target.brief());
    deadline = now() + timeout.toNanos();
    node.leases()
        .acquireDetached(MoveService.LEASE, holder, LEASE_TTL, Duration.ZERO)
        .onLoop()
        .thenCompose(lease -> move(lease.token(), changeId))
        .onLoop()
        .whenComplete((moved, thrown) -> end(thrown));
    return this;
  }

  private CompletionStage<MemberList> move(long token, Runnable changeId) {
    supervise(token);
    CompletionStage<MemberList> moved =
        awaitHealth(deadline, 1, 0)
            .thenCompose(ring -> calls.<Integer>ask((stack, done) -> leave(stack, ring, done)))
            // A forced leave also ends, with replicas, if all other nodes have gone.
            .thenCompose(kept -> node.supervisor.restart(kept == 0 ? changeId : () -> {}))
            .thenCompose(joined -> awaitHealth(now() + timeout.toNanos(), 2, 0));
    return moved
        .exceptionally(thrown -> null)
        .thenCompose(any -> node.leases().release(MoveService.LEASE, token))
        .exceptionally(expiresAnyway -> null)
        .thenCompose(released -> moved);
  }

  /** Renews the lease, and cancels the leave without it or after the timeout. */
  private void supervise(long token) {
    node.leases()
        .renew(MoveService.LEASE, token)
        .onLoop()
        .whenComplete((renewed, thrown) -> {
          if (thrown != null && ApiFailures.of(thrown).kind() == Kind.NOT_HELD) {
            stay("the node has lost the lease " + MoveService.LEASE);
          } else if (now() - deadline > 0) {
            stay(
                "the node timed out while it waited for a healthy ring, or handed over its"
                    + " data");
          }
          if (isInFlight()) {
            after(POLL_INTERVAL).thenRun(() -> supervise(token));
          }
        });
  }

  private void stay(String reason) {
    var _ =
        calls.probe(stack -> {
          if (state == State.LEAVING) {
            failure = reason;
            stack.lifecycle().stay();
          }
          return state;
        });
  }

  /**
   * A ring without a spare node needs a forced leave. That accepts too few copies of blobs after
   * half of its timeout, so it gets a longer one.
   */
  private void leave(ProtocolStack stack, MemberList ring, Consumer<Result<Integer>> done) {
    if (!failure.isEmpty() || MembersLayer.of(stack).state() != RingMember.State.UP) {
      done.accept(Result.failed(Failure.Kind.REFUSED, "the node is leaving or stopping"));
      return;
    }
    LOG.info("moving to the id {}: handing over all arcs", target);
    Mailbox instance = node.supervisor.mailbox();
    stack
        .lifecycle()
        .leave(
            ring.members().size() <= replicas,
            timeout.plus(LEAVE_MARGIN).multipliedBy(2),
            depart -> {
              state = State.JOINING;
              calls.hold();
              after(QUIET_TIME).thenRun(() -> instance.tell(same -> depart.run()));
            },
            left -> done.accept(explained(left)));
  }

  /** The advice of a refused leave is for an operator who removes the node. */
  private static Result<Integer> explained(Result<Integer> left) {
    return left.hasFailed(Failure.Kind.REFUSED)
        ? Result.failed(Failure.Kind.REFUSED, "too few nodes were reachable to take over its data")
        : left;
  }

  /** Members change one by one, so a ring may look complete once between two changes. */
  private CompletionStage<MemberList> awaitHealth(long until, int timesInARow, int seen) {
    return node.members()
        .list()
        .onLoop()
        .exceptionally(unreachable -> new MemberList(List.of(), List.of(), true))
        .onLoop()
        .thenCompose(ring -> {
          if (state == State.LEAVING && !failure.isEmpty()) {
            throw new KringleException(Kind.REFUSED, failure);
          }
          Optional<String> problem = problem(ring, replicas);
          int inARow = problem.isEmpty() ? seen + 1 : 0;
          if (problem.isPresent() && now() - until > 0) {
            throw new KringleException(Kind.REFUSED, "the ring is unhealthy: " + problem.get());
          }
          return inARow == timesInARow
              ? CompletableFuture.completedFuture(ring)
              : after(pauseAfter(ring)).thenCompose(due -> awaitHealth(until, timesInARow, inARow));
        });
  }

  private static Duration pauseAfter(MemberList ring) {
    return Collections.max(List.of(POLL_INTERVAL, MemberList.pollInterval(ring.members().size())));
  }

  /** Returns the first reason why no node should start to move. */
  static Optional<String> problem(MemberList ring, int replicas) {
    for (RingMember member : ring.members()) {
      if (member.state() != RingMember.State.UP) {
        return Optional.of("%s is %s".formatted(member.name(), member.state()));
      } else if (!member.version().equals(ring.members().get(0).version())) {
        return Optional.of("%s runs version %s".formatted(member.name(), member.version()));
      }
    }
    for (NodeInfo report : ring.reports()) {
      if (report.arcs().isEmpty()) {
        return Optional.of(report.member().name() + " stores no arc yet");
      }
    }
    int wanted = Math.min(replicas, ring.members().size());
    for (NodeInfo.Replica arc : ring.arcs()) {
      if (!arc.problems().isEmpty()) {
        return Optional.of("arc %s: %s".formatted(arc.number(), arc.problems().get(0)));
      } else if (arc.members().size() != wanted || !arc.learners().isEmpty()) {
        return Optional.of("arc %s is changing its members".formatted(arc.number()));
      }
    }
    if (ring.partial()) {
      return Optional.of("some nodes did not respond");
    }
    RingHealth health = ring.health();
    return Stream.concat(health.problems().stream(), RingHealth.passing(health.risks()).stream())
        .findFirst();
  }

  private void end(@Nullable Throwable thrown) {
    if (thrown == null && node.id().equals(target.toString())) {
      LOG.info("the node has moved to the id {}", target);
      state = State.IDLE;
      return;
    }
    if (thrown == null) {
      failure = "no other node was left to take the data";
    } else if (failure.isEmpty()) {
      KringleException cause = ApiFailures.of(thrown);
      failure =
          switch (cause.kind()) {
            case TIMEOUT -> "another node is moving, or the ring does not respond";
            case CLOSED -> MoveService.CANCELLED;
            default -> String.valueOf(cause.getMessage());
          };
    }
    LOG.warn("the move to the id {} has failed: {}", target, failure);
    state = State.FAILED;
  }

  private long now() {
    return platform.clock().nanos();
  }

  private CompletionStage<Void> after(Duration delay) {
    CompletableFuture<Void> due = new CompletableFuture<>();
    var _ = platform.loopClock().after(delay, () -> due.complete(null));
    return due;
  }

  Id target() {
    return target;
  }

  State state() {
    return state;
  }

  boolean isInFlight() {
    return state == State.LEAVING || state == State.JOINING;
  }

  /** Returns why the move has failed, or an empty text. */
  String failure() {
    return state == State.FAILED ? failure : "";
  }
}
