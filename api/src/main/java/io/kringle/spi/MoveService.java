package io.kringle.spi;

import io.kringle.KringleFuture;
import java.time.Duration;
import java.util.Optional;

/**
 * Changes the id of any node of the ring, one node at a time, to balance the data. The command
 * {@code rebalance} is built on it, and adds the plan. Obtain it with {@code
 * node.feature(MoveService.class)}, on a member. Thread-safe.
 *
 * <p>The member hands over its arcs, restarts within its process, and joins with the new id. It
 * needs nothing more from the caller. Ids have 40 hexadecimal digits. A call fails with {@code
 * INVALID} if an id is malformed, and with {@code NOT_FOUND} if no member has the id.
 */
public interface MoveService {

  /** The lease that a member holds while it moves. */
  String LEASE = "kringle-move";

  /** The {@linkplain Status#detail detail} of a move that an operator has cancelled. */
  String CANCELLED = "the move was cancelled";

  /** The maximum timeout of a move. */
  Duration MAX_TIMEOUT = Duration.ofDays(30);

  /** Returns the status of a member. After {@link State#LEAVING}, ask for its new id. */
  KringleFuture<Status> status(String node);

  /**
   * Starts a move. Repeating the call during the move has no further effect.
   *
   * @param target the new id; only its first 8 digits may differ, so that the member's key or
   *     certificate still proves it
   * @param timeout for the leave, after which the member stays, and again for the join; positive
   * @return the status at the start; fails with {@code REFUSED} if the member cannot move there
   */
  KringleFuture<Status> start(String node, String target, Duration timeout);

  /** The stages of a move. */
  enum State {
    /** The member is not moving. Its last move since its start, if any, has succeeded. */
    IDLE,
    /** The member is handing over its arcs, or is about to. */
    LEAVING,
    /** The member is joining with its new id, and waits until the ring is healthy. */
    JOINING,
    /** The last move has ended early. */
    FAILED
  }

  /**
   * A member's part in moves.
   *
   * @param detail why the move has failed; otherwise empty
   * @param arcs the number of arcs that the member stores now
   * @param obstacle why this member cannot move at all
   * @param replicas the setting {@code kringle.replicas}
   * @param leafSetSize the setting {@code kringle.ring.leaf-set-size}
   */
  record Status(
      State state,
      String detail,
      int arcs,
      Optional<String> obstacle,
      int replicas,
      int leafSetSize) {}
}
