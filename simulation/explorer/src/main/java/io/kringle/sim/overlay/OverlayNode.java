package io.kringle.sim.overlay;

import io.kringle.codec.WireMessages;
import io.kringle.common.Result;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.Schema;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import io.kringle.ring.membership.RingConfig;
import io.kringle.ring.membership.RingMessage;
import io.kringle.ring.membership.RingWireNumbers;
import io.kringle.routing.DeliveryHandler;
import io.kringle.routing.Router;
import io.kringle.routing.RouterConfig;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingWireNumbers;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.sim.NodeUnderTest;
import java.util.List;
import java.util.function.Consumer;

/** A simulated node that has only the ring and routing layers. */
public final class OverlayNode implements NodeUnderTest {
  private final Ring ring;
  private final Router router;

  /** Creates a node that knows no peers. */
  public OverlayNode(World world, Codec codec, Peer self, DeliveryHandler<Lookup> arrived) {
    this(world, codec, self, new RememberedPeers(), SecureRoutingConfig.NONE, arrived);
  }

  /** Creates a node with secure routing, and remembered peers that it keeps up to date. */
  public OverlayNode(
      World world,
      Codec codec,
      Peer self,
      RememberedPeers remembered,
      SecureRoutingConfig defence,
      DeliveryHandler<Lookup> arrived) {
    ring = new Ring(world, RingConfig.DEFAULT, self, remembered, defence.maxLeavesPerSubnet());
    router = new Router(world, codec, ring, RouterConfig.DEFAULT, defence);
    ring.nextHopFinder(router::towards);
    router.onDeliver(Lookup.class, arrived);
  }

  /** Returns the schema of both layers and of lookups. */
  public static Schema schema() {
    Schema schema = new Schema();
    WireMessages.register(schema);
    RingWireNumbers.register(schema);
    RoutingWireNumbers.register(schema);
    return schema.add(Lookup.WIRE_NUMBER, Lookup.class);
  }

  @Override
  public void create(Id ringId) {
    ring.create(ringId);
  }

  @Override
  public void join(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    ring.join(seeds, done);
  }

  /** Rejoins the ring that is recorded on the disk. */
  public void resume(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    ring.resume(ringId, seeds, done);
  }

  /** Stops gracefully. */
  public void leave(Runnable whenDone) {
    ring.leave(whenDone);
  }

  @Override
  public RingView ring() {
    return ring;
  }

  /** Routes a lookup to the owner of a key. The node must be in a ring. */
  public void startLookup(Id key, Lookup lookup) {
    router.route(key, lookup);
  }

  @Override
  public void received(Peer from, Message message) {
    if (message instanceof RoutingMessage routed) {
      router.received(from, routed);
    } else if (message instanceof RingMessage maintained) {
      ring.received(from, maintained);
    } else {
      throw new IllegalStateException("no layer handles " + message);
    }
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    ring.unreachable(peer, reason);
    router.unreachable(peer, reason);
  }

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    ring.contactFailed(endpoint, reason);
  }

  @Override
  public void checkInvariants() {
    ring.checkInvariants();
    router.checkInvariants();
  }
}
