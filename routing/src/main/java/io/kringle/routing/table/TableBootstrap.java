package io.kringle.routing.table;

import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Optional;

/**
 * Fills the routing table of a node that has just joined. Requests the shared rows from its ring
 * neighbours, and then the first row from the nearest known node, repeatedly while that finds a
 * nearer one: the entries of near nodes are near.
 */
final class TableBootstrap {
  /** The maximum number of requests to a nearest node. */
  private static final int MAX_SEARCHES = 6;

  /** Long enough for a row and the pings that follow. */
  private static final Duration BETWEEN_SEARCHES = Duration.ofSeconds(2);

  private final RoutingContext node;
  private final Pings pings;
  private final Runnable whenDone;
  private int searches;
  private boolean done;

  TableBootstrap(RoutingContext node, Pings pings, Runnable whenDone) {
    this.node = node;
    this.pings = pings;
    this.whenDone = whenDone;
  }

  void start() {
    Peer successor = node.ring.leafSet().successor();
    Peer predecessor = node.ring.leafSet().predecessor();
    askForCommonRows(successor, 0);
    if (!predecessor.equals(successor)) {
      askForCommonRows(predecessor, 1);
    }
    node.world.after(BETWEEN_SEARCHES, () -> search(Optional.empty()));
  }

  /** Requests the shared rows, deepest first. */
  private void askForCommonRows(Peer neighbour, int from) {
    int shared = Digits.shared(node.ring.self().id(), neighbour.id());
    for (int row = Math.min(shared, Digits.COUNT - 1); row >= from; row--) {
      pings.askForRow(neighbour, row);
    }
  }

  /** Whether the search for near nodes has ended. */
  boolean isDone() {
    return done;
  }

  private void search(Optional<Peer> before) {
    Optional<Peer> nearest = nearest();
    if (nearest.isEmpty() || nearest.equals(before) || searches == MAX_SEARCHES) {
      done = true;
      whenDone.run();
      return;
    }
    searches++;
    pings.askForRow(nearest.get(), 0);
    node.world.after(BETWEEN_SEARCHES, () -> search(nearest));
  }

  /** Returns the nearest measured entry. */
  private Optional<Peer> nearest() {
    return node.table.peersFrom(0).stream()
        .filter(peer -> node.trips.isMeasured(peer.id()))
        .reduce((best, peer) -> node.trips.isNearer(peer.id(), best.id()) ? peer : best);
  }
}
