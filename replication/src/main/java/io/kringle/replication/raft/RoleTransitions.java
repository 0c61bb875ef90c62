package io.kringle.replication.raft;

import io.kringle.ring.Peer;
import java.util.Optional;

/** Switches a Raft server between its roles (Ongaro, Ousterhout 2014, figure 4). */
public interface RoleTransitions {
  /** Becomes a follower in {@code term}, which is at least the current one (section 5.1). */
  void follow(long term, Optional<Peer> leader);

  /** Starts a later term, and votes for itself. */
  void beginTerm(long term);

  /** Becomes the leader. */
  void lead(Mandate mandate);

  /** Sends a heartbeat to a member, if this node leads. */
  void sendHeartbeat(Peer member);
}
