package io.kringle.sim;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.RingView;
import java.util.List;
import java.util.function.Consumer;

/** The protocol code that a simulated process runs from one start to the next stop. */
public interface NodeUnderTest extends Inbound {
  /** Creates a ring. */
  void create(Id ringId);

  /** Joins a ring for the first time. */
  void join(List<Endpoint> seeds, Consumer<Result<Id>> done);

  /** Rejoins the ring that is recorded on the disk. */
  void resume(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done);

  /** Stops gracefully. */
  void leave(Runnable whenDone);

  /**
   * Leaves the ring permanently.
   *
   * @param done receives the number of replicas that no other node could take, or the reason for
   *     staying
   */
  default void drain(Consumer<Result<Integer>> done) {
    leave(() -> done.accept(Result.ok(0)));
  }

  /**
   * Sets the listener that is called if the disk is an old copy, and the node must restart as a new
   * member.
   */
  default void onOutdated(Consumer<String> listener) {}

  /** Returns the node's view of the ring. */
  RingView ring();

  default Id id() {
    return ring().self().id();
  }

  /** Throws an {@link IllegalStateException} if an invariant is broken. */
  void checkInvariants();
}
