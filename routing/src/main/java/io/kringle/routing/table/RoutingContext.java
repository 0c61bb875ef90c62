package io.kringle.routing.table;

import io.kringle.common.Deadlines;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.messages.SequenceGenerator;
import java.time.Duration;

/** Holds what the parts of a router share: its environment, its table and its measurements. */
public final class RoutingContext {
  public final World world;
  public final RingView ring;
  public final RoundTrips trips;
  public final RoutingTable table;
  public final Deadlines deadlines;
  public final SequenceGenerator sequences;

  /** Creates an empty table; {@code ackDelay} is the time for which a peer may delay an ack. */
  public RoutingContext(World world, RingView ring, Duration ackDelay) {
    this.world = world;
    this.ring = ring;
    this.trips = new RoundTrips(ackDelay);
    this.table = new RoutingTable(ring.self().id(), trips);
    this.deadlines = new Deadlines(world);
    this.sequences = new SequenceGenerator(world.random());
  }
}
