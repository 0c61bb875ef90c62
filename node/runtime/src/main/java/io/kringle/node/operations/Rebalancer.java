package io.kringle.node.operations;

import io.kringle.DurationText;
import io.kringle.MemberList;
import io.kringle.RingHealth;
import io.kringle.node.operations.RebalanceEndpoint.Survey;
import io.kringle.node.operations.RebalanceEndpoint.TransientFailure;
import io.kringle.node.operations.RebalancePlan.Step;
import io.kringle.ring.Id;
import io.kringle.spi.MoveService;
import io.kringle.spi.MoveService.State;
import io.kringle.spi.MoveService.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Plans the moves that even out the nodes' shares of the keys, and has the nodes make them. It
 * waits out faults until a timeout has passed without progress. Not thread-safe.
 */
public final class Rebalancer {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final RebalanceEndpoint ring;
  private final Duration timeout;

  /** The most members that a healthy ring has had so far. */
  private int mostMembers;

  private int latestMembers;

  /**
   * Creates an instance for one rebalancing.
   *
   * @param timeout for a node to hand over its data, and again to catch up; also the longest wait
   *     for an unhealthy or unreachable ring
   */
  public Rebalancer(RebalanceEndpoint ring, Duration timeout) {
    this.ring = ring;
    this.timeout = timeout;
  }

  /**
   * Returns the plan, and moves nothing.
   *
   * @throws TransientFailure if the ring does not respond
   */
  public RebalancePlan plan() {
    return RebalancePlan.of(survey(), List.of(), ring::status);
  }

  /**
   * Makes moves until none is left or a lasting problem prevents it, and returns the last plan.
   *
   * @throws OperationFailure if a move is cancelled, or the timeout passes
   */
  public RebalancePlan apply() {
    List<Step> rest = List.of();
    boolean isAnnounced = false;
    long progressNanos = ring.nanos();
    while (true) {
      try {
        RebalancePlan plan = RebalancePlan.of(healthy(survey()), rest, ring::status);
        if (plan.moves().isEmpty() || !plan.problems().isEmpty()) {
          return plan;
        }
        if (!isAnnounced) {
          ring.applying(plan);
          isAnnounced = true;
        }
        rest = plan.moves();
        move(rest.get(0), RebalancePlan.count(rest.size(), "move") + " left: ");
        rest = rest.subList(1, rest.size());
        progressNanos = ring.nanos();
      } catch (TransientFailure failure) {
        await(failure, progressNanos);
      }
    }
  }

  /** Pauses for longer in a larger ring, since each attempt asks all members. */
  private void await(TransientFailure failure, long progressNanos) {
    if (ring.nanos() - progressNanos >= timeout.toNanos()) {
      throw new OperationFailure(
          "cannot rebalance the ring within %s: %s; run this command again when 'kringle status' shows no problem"
              .formatted(DurationText.of(timeout), failure.getMessage()));
    }
    ring.progress("waiting: " + failure.getMessage());
    ring.sleep(Collections.max(List.of(RETRY_INTERVAL, MemberList.pollInterval(latestMembers))));
  }

  /** Waits for a move that another command has started, since the ring lacks that node. */
  private Survey survey() {
    while (isMoving()) {
      ring.sleep(POLL_INTERVAL);
    }
    Survey survey = ring.survey();
    latestMembers = survey.total();
    if (survey.nodes().isEmpty()) {
      throw new TransientFailure("no member of the ring has responded");
    }
    return isMoving() ? survey() : survey;
  }

  private boolean isMoving() {
    boolean isMoving = ring.isMoving();
    if (isMoving) {
      ring.progress("waiting for a move that is in progress");
    }
    return isMoving;
  }

  /** A node that is cut off between its two ids has left the ring, so health does not miss it. */
  private Survey healthy(Survey survey) {
    List<String> obstacles = new ArrayList<>(survey.problems());
    obstacles.addAll(RingHealth.passing(survey.risks()));
    if (survey.nodes().size() < mostMembers) {
      obstacles.add(
          "only %d of %d nodes are in the ring".formatted(survey.nodes().size(), mostMembers));
    }
    if (!obstacles.isEmpty()) {
      throw new TransientFailure(obstacles.get(0));
    }
    mostMembers = survey.nodes().size();
    ring.healthy(survey.nodes());
    return survey;
  }

  private void move(Step step, String left) {
    String label = "%s%s to %s: ".formatted(left, step.name(), Id.ofHex(step.to()).brief());
    Status status = ring.start(step.from(), step.to(), timeout);
    while (status.state() == State.LEAVING || status.state() == State.JOINING) {
      String stage = status.state() == State.LEAVING ? "leaving" : "joining";
      ring.progress(label + stage + ", stores " + RebalancePlan.count(status.arcs(), "arc"));
      status = nextStatus(step);
    }
    if (status.state() == State.FAILED) {
      String reason = "the move of %s has failed: %s".formatted(step.name(), status.detail());
      throw status.detail().equals(MoveService.CANCELLED)
          ? new OperationFailure(reason)
          : new TransientFailure(reason);
    }
  }

  private Status nextStatus(Step step) {
    long deadline = ring.nanos() + timeout.toNanos();
    while (ring.nanos() - deadline < 0) {
      ring.sleep(POLL_INTERVAL);
      Optional<Status> status = status(step.from()).or(() -> status(step.to()));
      if (status.isPresent()) {
        return status.get();
      }
    }
    throw ring.unavailable(step.name() + " does not respond: start it, and run this command again");
  }

  /** Returns empty while the member, or the node that is asked, restarts. */
  private Optional<Status> status(String id) {
    try {
      return Optional.of(ring.status(id));
    } catch (TransientFailure absent) {
      return Optional.empty();
    }
  }
}
