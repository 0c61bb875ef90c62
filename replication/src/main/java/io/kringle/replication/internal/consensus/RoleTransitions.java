package io.kringle.replication.internal.consensus;

import io.kringle.ring.Peer;
import java.util.Optional;

/** How the parts of a Raft server change its role (Ongaro, Ousterhout 2014, figure 4). */
public interface RoleTransitions {
  /**
   * Goes on as a follower in {@code term}, which is not lower than the present one (section 5.1).
   */
  void follow(long term, Optional<Peer> leader);

  /** Begins a term of its own, by voting for itself. */
  void beginTerm();

  /**
   * Leads, once it is elected.
   *
   * @param rollsBack whether only the voters of before a change have elected it: see {@link
   *     ChangeRollback}
   */
  void lead(boolean rollsBack);

  /** Shows a member that its leader lives, if that is this node. */
  void sendHeartbeat(Peer member);
}
