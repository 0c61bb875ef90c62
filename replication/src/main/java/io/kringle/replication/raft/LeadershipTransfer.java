package io.kringle.replication.raft;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ElectionMessage.TimeoutNow;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Transfers leadership (Ongaro 2014, section 3.10): the leader stops taking writes, and sends
 * TimeoutNow once the successor has caught up. It aborts after a timeout. Writes wait meanwhile,
 * and are then redirected, or resumed after an abort; rejecting them earlier would only cause
 * futile retries with growing back-off.
 *
 * <p>Invariant: at most {@value #MAX_HELD} writes wait; more are rejected.
 */
public final class LeadershipTransfer {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  /** The writes of a slow disk may delay each turn, and an abort would keep it in the way. */
  private static final long SLOW_DISK_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  private static final int MAX_HELD = 1_024;

  private final Replica replica;
  private final List<Held> held = new ArrayList<>();
  private final Quorum members;
  private final LeaderLease lease;
  private Optional<Peer> successor = Optional.empty();
  private long since;

  /** A waiting write, which is either resumed here or redirected. */
  private record Held(Runnable resume, Consumer<ClientMessage.Reply> caller) {}

  LeadershipTransfer(Replica replica, Quorum members, LeaderLease lease) {
    this.replica = replica;
    this.members = members;
    this.lease = lease;
  }

  public boolean isInFlight() {
    return successor.isPresent();
  }

  public void begin(Peer peer) {
    successor = Optional.of(peer);
    since = replica.node.world.now();
    replica.touch();
  }

  /** Holds a write during a transfer or merge, to be resumed or redirected. */
  public void hold(Runnable resume, Consumer<ClientMessage.Reply> caller) {
    if (held.size() < MAX_HELD) {
      held.add(new Held(resume, caller));
    } else {
      caller.accept(ClientMessage.NotLeader.UNKNOWN);
    }
  }

  /** Redirects the waiting writes after the step-down. */
  void end() {
    ClientMessage.NotLeader elsewhere =
        new ClientMessage.NotLeader(successor.map(replica.node::current), List.of());
    takeHeld().forEach(write -> write.caller().accept(elsewhere));
  }

  private List<Held> takeHeld() {
    successor = Optional.empty();
    List<Held> waiting = List.copyOf(held);
    held.clear();
    return waiting;
  }

  /** Sends TimeoutNow if the successor is ready, or aborts. Called at the end of a turn. */
  void advance() {
    if (successor.isEmpty() && (held.isEmpty() || replica.configuration().merging().isPresent())) {
      return;
    }
    Optional<MemberProgress> next = successor.flatMap(members::progress);
    long timeout = replica.node.pressure.isSlow() ? SLOW_DISK_TIMEOUT_NANOS : TIMEOUT_NANOS;
    if (next.isEmpty() || replica.node.world.now() - since > timeout) {
      // This node stays the leader.
      takeHeld().forEach(write -> write.resume().run());
    } else if (next.get().match == replica.log.last()
        && next.get().knownCommit == replica.commit()) {
      lease.release();
      replica.node.send(
          next.get().peer, new TimeoutNow(replica.arc, replica.generation(), replica.term()));
    }
  }
}
