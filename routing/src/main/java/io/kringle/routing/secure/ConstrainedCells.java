package io.kringle.routing.secure;

import io.kringle.ring.Id;
import io.kringle.routing.table.Digits;
import io.kringle.routing.table.RoutingTable;

/**
 * Defines the entries of a routing table so that hostile nodes cannot easily take them over. This
 * is the constrained table of Castro, Druschel, Ganesh, Rowstron and Wallach, "Secure routing for
 * structured peer-to-peer overlay networks", OSDI 2002, section 4.
 *
 * <p>Each cell keeps the peer nearest to a fixed point: this node's id with one digit changed. The
 * default table prefers short round trips, which a hostile node can fake. It cannot fake its id, so
 * hostile nodes get no larger share of these entries than of the ring.
 */
public final class ConstrainedCells {
  private final Id self;
  private final int maxPerSubnet;

  public ConstrainedCells(Id self, int maxPerSubnet) {
    this.self = self;
    this.maxPerSubnet = maxPerSubnet;
  }

  public RoutingTable table() {
    return new RoutingTable(self, this::isNearerToThePoint, maxPerSubnet);
  }

  public Id point(int row, int column) {
    return Digits.with(self, row, column);
  }

  private boolean isNearerToThePoint(Id candidate, Id held) {
    int row = Digits.shared(self, candidate);
    return point(row, Digits.at(candidate, row)).isCloserTo(candidate, held);
  }
}
