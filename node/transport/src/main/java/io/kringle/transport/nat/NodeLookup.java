package io.kringle.transport.nat;

import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.function.Consumer;

/** Finds any node of the ring, member or client, by its id alone. */
@FunctionalInterface
public interface NodeLookup {

  /**
   * Looks for a node. The answer is a claim of other nodes, which only a handshake proves.
   *
   * @param done runs once, in a later step, with the node, or {@code NOT_FOUND} if the members
   *     closest to the id do not know it, or {@code UNAVAILABLE} if no member responds
   */
  void find(Id id, Consumer<Result<Peer>> done);
}
