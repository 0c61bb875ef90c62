package io.kringle.routing.table;

import io.kringle.common.Deadline;
import io.kringle.common.Invariant;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.Ping;
import io.kringle.routing.messages.RoutingMessage.RowRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Pings peers, or requests a row of their routing table, and measures the round trip. Retries once
 * after a timeout, in case the request was lost.
 *
 * <p>Invariants: at most {@value #MAX_PINGS} are outstanding, all distinct; each has a deadline.
 */
public final class Pings {
  /** Further pings are skipped. */
  public static final int MAX_PINGS = 64;

  /** Marks a plain ping. */
  private static final int NO_ROW = -1;

  private static final long TIMEOUT = Duration.ofSeconds(2).toNanos();
  private static final int TRIES = 2;

  private final RoutingContext node;
  private final Outcome outcome;
  private final Map<Long, PendingPing> bySequence = new LinkedHashMap<>();
  private final Set<Target> asked = new LinkedHashSet<>();

  private record Target(Peer peer, int row) {}

  /** Receives the outcome of a ping. */
  interface Outcome {
    /** {@code nanos} is the round-trip time. */
    void answered(Peer peer, long nanos);

    void silent(Peer peer);
  }

  Pings(RoutingContext node, Outcome outcome) {
    this.node = node;
    this.outcome = outcome;
  }

  /**
   * Pings a peer, unless it is dead, is already being pinged, or too many pings are outstanding.
   */
  void ask(Peer peer) {
    askForRow(peer, NO_ROW);
  }

  /** Like {@link #ask(Peer)}, and also requests one of the peer's rows. */
  void askForRow(Peer peer, int row) {
    Target request = new Target(peer, row);
    boolean isSelf = peer.id().equals(node.ring.self().id());

    boolean isPossible =
        node.ring.isBetweenMembers(peer)
            && !isSelf
            && !node.ring.isFailed(peer.id())
            && asked.size() < MAX_PINGS;
    if (isPossible && !asked.contains(request)) {
      ask(request, 1);
    }
  }

  private void ask(Target request, int attempt) {
    PendingPing ping = new PendingPing(node.sequences.next(), request, node.world.now(), attempt);
    RoutingMessage message =
        request.row == NO_ROW
            ? new Ping(ping.sequence)
            : new RowRequest(ping.sequence, request.row);
    if (node.world.send(request.peer, message)) {
      bySequence.put(ping.sequence, ping);
      asked.add(request);
      node.deadlines.set(ping, TIMEOUT);
    }
  }

  /** Completes the ping with this sequence number, if there is one. */
  void acknowledged(Peer from, long sequence) {
    PendingPing ping = bySequence.get(sequence);
    if (ping != null && ping.request.peer.id().equals(from.id())) {
      end(ping);
      node.deadlines.cancel(ping);
      outcome.answered(from, node.world.now() - ping.at);
    }
  }

  private void end(PendingPing ping) {
    bySequence.remove(ping.sequence);
    asked.remove(ping.request);
  }

  void checkInvariants() {
    Invariant.holds(
        bySequence.size() <= MAX_PINGS,
        "more pings are waiting for a response than the limit allows");
    Invariant.holds(
        bySequence.size() == asked.size(),
        "two pings to the same node are waiting for a response, but only one is allowed");
    for (PendingPing ping : bySequence.values()) {
      Invariant.holds(ping.isSet(), "a ping that waits for a response has no timeout");
    }
  }

  private final class PendingPing extends Deadline {
    private final long sequence;
    private final Target request;
    private final long at;
    private final int attempt;

    PendingPing(long sequence, Target request, long at, int attempt) {
      this.sequence = sequence;
      this.request = request;
      this.at = at;
      this.attempt = attempt;
    }

    @Override
    protected void expire() {
      end(this);
      if (attempt < TRIES) {
        ask(request, attempt + 1);
      } else {
        outcome.silent(request.peer);
      }
    }
  }
}
