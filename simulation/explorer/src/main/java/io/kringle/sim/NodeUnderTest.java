package io.kringle.sim;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.RingView;
import java.util.List;
import java.util.function.Consumer;

/** The protocol code of one node in a simulation of thousands of nodes ({@link LargeRing}). */
public interface NodeUnderTest extends Inbound {
  /** Creates a ring. */
  void create(Id ringId);

  /** Joins a ring for the first time. */
  void join(List<Endpoint> seeds, Consumer<Result<Id>> done);

  /** Returns the node's view of the ring. */
  RingView ring();

  default Id id() {
    return ring().self().id();
  }

  /** Throws an {@link IllegalStateException} if an invariant is broken. */
  void checkInvariants();
}
