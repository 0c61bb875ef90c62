package io.kringle.node.operations;

import io.kringle.RingMember;
import io.kringle.spi.MoveService;
import java.time.Duration;
import java.util.List;

/**
 * Gives a {@link Rebalancer} blocking access to a ring and to time. A request that may succeed
 * later throws a {@link TransientFailure}.
 */
public interface RebalanceEndpoint {
  /** A failure that may pass by itself. */
  final class TransientFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates a failure with a reason for the operator. */
    public TransientFailure(String reason) {
      super(reason, null, false, false);
    }
  }

  /**
   * The members of a ring, and its health.
   *
   * @param nodes the members that have responded
   * @param total the number of all members
   */
  record Survey(List<RingMember> nodes, int total, List<String> problems, List<String> risks) {}

  /** Returns whether some member holds the {@linkplain MoveService#LEASE lease of moves}. */
  boolean isMoving();

  /** Asks all members. */
  Survey survey();

  /** Calls {@link MoveService#status}. */
  MoveService.Status status(String node);

  /** Calls {@link MoveService#start}. */
  MoveService.Status start(String node, String target, Duration timeout);

  /** Returns the exception that ends the rebalancing, because a moving member stays silent. */
  RuntimeException unavailable(String reason);

  /** Returns a monotonic time in nanoseconds. */
  long nanos();

  /** Blocks for a time. */
  void sleep(Duration time);

  /** Tells the operator what the rebalancing does, or waits for. */
  void progress(String line);

  /** Called with the first plan that is applied. */
  default void applying(RebalancePlan plan) {}

  /** Called with the members of a healthy ring, before each move and after the last. */
  default void healthy(List<RingMember> members) {}
}
