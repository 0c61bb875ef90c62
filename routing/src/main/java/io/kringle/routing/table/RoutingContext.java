package io.kringle.routing.table;

import io.kringle.common.Deadlines;
import io.kringle.common.DeferredCalls;
import io.kringle.ring.Codec;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.messages.SequenceGenerator;
import java.time.Duration;

/** Holds what the parts of a router share: its environment, its table and its measurements. */
public final class RoutingContext {
  public final World world;
  public final Codec codec;
  public final RingView ring;
  public final RoundTrips trips;
  public final RoutingTable table;
  public final NextHop nextHop;
  public final Deadlines deadlines;
  public final DeferredCalls deferred;
  public final SequenceGenerator sequences;

  /** Creates an empty table; {@code ackDelay} is the time for which a peer may delay an ack. */
  public RoutingContext(World world, Codec codec, RingView ring, Duration ackDelay) {
    this.world = world;
    this.codec = codec;
    this.ring = ring;
    this.trips = new RoundTrips(world::now, ackDelay);
    this.table = new RoutingTable(ring.self().id(), trips);
    this.nextHop = new NextHop(ring, table, world.links());
    this.deadlines = new Deadlines(world);
    this.deferred = new DeferredCalls(world);
    this.sequences = new SequenceGenerator(world.random());
  }
}
