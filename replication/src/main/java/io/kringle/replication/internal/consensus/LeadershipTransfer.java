package io.kringle.replication.internal.consensus;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How a leader hands over: it takes no more writes, and asks its successor to stand once that has
 * everything (Ongaro 2014, section 3.10). Given up after a second. Writes that come meanwhile wait
 * until it is over, and are sent to the successor then, or go on here if there is none: a caller
 * that is turned away earlier would only ask in vain, with growing pauses.
 *
 * <p>Invariant: at most {@value #MAX_HELD} writes wait; more are turned away.
 */
public final class LeadershipTransfer {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  private static final int MAX_HELD = 1_024;

  private final Replica replica;
  private final List<Held> held = new ArrayList<>();
  private final Quorum members;
  private final LeaderLease lease;
  private Optional<Peer> successor = Optional.empty();
  private long since;

  /** A write that waits: it is begun here after all, or the caller is sent elsewhere. */
  private record Held(Runnable goOn, Consumer<ClientMessage.Reply> caller) {}

  LeadershipTransfer(Replica replica, Quorum members, LeaderLease lease) {
    this.replica = replica;
    this.members = members;
    this.lease = lease;
  }

  public boolean isInFlight() {
    return successor.isPresent();
  }

  void begin(Peer peer) {
    successor = Optional.of(peer);
    since = replica.node.world.now();
    replica.touch();
  }

  /**
   * A write came, of which nothing was begun, while this is under way or the arc is about to be
   * merged.
   *
   * @param goOn begins it if this node leads on
   */
  public void hold(Runnable goOn, Consumer<ClientMessage.Reply> caller) {
    if (held.size() < MAX_HELD) {
      held.add(new Held(goOn, caller));
    } else {
      caller.accept(ClientMessage.NotLeader.UNKNOWN);
    }
  }

  /** This node leads no more. */
  void end() {
    ClientMessage.NotLeader elsewhere = new ClientMessage.NotLeader(successor, List.of());
    takeHeld().forEach(write -> write.caller().accept(elsewhere));
  }

  /** This node leads on. */
  private void abort() {
    takeHeld().forEach(write -> write.goOn().run());
  }

  private List<Held> takeHeld() {
    successor = Optional.empty();
    List<Held> waiting = List.copyOf(held);
    held.clear();
    return waiting;
  }

  /** At the end of a turn: asks the successor if it is ready, or gives up. */
  void advance() {
    if (successor.isEmpty() && replica.configuration().merging().isPresent()) {
      return;
    }
    Optional<MemberProgress> next = successor.flatMap(members::progress);
    if (next.isEmpty() || replica.node.world.now() - since > TIMEOUT_NANOS) {
      abort();
    } else if (next.get().match == replica.log.last()
        && next.get().knownCommit == replica.commit()) {
      lease.release();
      replica.node.send(
          next.get().peer,
          new ElectionMessage.TimeoutNow(replica.arc, replica.generation(), replica.term()));
    }
  }
}
