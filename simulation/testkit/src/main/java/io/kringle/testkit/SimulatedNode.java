package io.kringle.testkit;

import io.kringle.common.Timer;
import io.kringle.common.access.Grant;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Resolver;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One instance of a node in a {@link Simulation}, from its start to its crash. */
public final class SimulatedNode {
  private final Simulation simulation;
  private final Peer peer;
  private final RandomGenerator random;
  private final Clock clock;
  private final Map<Id, SimulatedLink> links = new LinkedHashMap<>();
  private @Nullable Inbound stack;
  private boolean up = true;
  private long sent;
  private long wakesAt;

  SimulatedNode(Simulation simulation, Peer peer, Clock clock, RandomGenerator random) {
    this.simulation = simulation;
    this.peer = peer;
    this.clock = clock;
    this.random = random;
  }

  void assemble(Function<World, Inbound> assemble) {
    stack = assemble.apply(new SimulatedWorld());
  }

  public Peer peer() {
    return peer;
  }

  public boolean isUp() {
    return up;
  }

  /** Returns the number of messages that the node has sent. */
  public long sent() {
    return sent;
  }

  void pauseUntil(long time) {
    wakesAt = Math.max(wakesAt, time);
  }

  long wakesAt() {
    return up ? wakesAt : 0;
  }

  void halt() {
    up = false;
  }

  /** Returns the instance with this id to which a connection is open, if any. */
  @Nullable SimulatedNode connected(Id to) {
    SimulatedLink link = links.get(to);
    return link == null ? null : link.to();
  }

  /** Returns the link to a node. Opens it if necessary, replacing a link to an earlier instance. */
  SimulatedLink link(SimulatedNode to) {
    SimulatedLink link = links.get(to.peer.id());
    if (link == null || link.to() != to) {
      link = new SimulatedLink(to, simulation.direct(peer.id(), to.peer.id()));
      links.put(to.peer.id(), link);
    }
    return link;
  }

  List<Peer> connections() {
    return links.values().stream().map(link -> link.to().peer()).toList();
  }

  void receive(Peer from, Message message) {
    stack().received(from, message);
  }

  void connectionLost(Peer other, String reason) {
    SimulatedLink link = links.remove(other.id());
    if (link != null) {
      link.close();
    }
    stack().unreachable(other, reason);
  }

  void tunnelFailed(Peer other, String reason) {
    stack().tunnelFailed(other, reason);
  }

  void contactFailed(Endpoint endpoint, String reason) {
    stack().contactFailed(endpoint, reason);
  }

  private Inbound stack() {
    if (stack == null) {
      throw new IllegalStateException(peer + " was sent a message while it was being assembled");
    }
    return stack;
  }

  private final class SimulatedWorld implements World, Links {
    @Override
    public Links links() {
      return this;
    }

    @Override
    public Optional<Endpoint> entryAddress(Id member) {
      return Optional.of(SimulatedBalancer.ADDRESS)
          .filter(any -> simulation.balancer().confines(peer.endpoint()));
    }

    @Override
    public Optional<Id> entryMember(Id member) {
      return simulation.balancer().entry(peer.id(), member);
    }

    @Override
    public Grant grant(Peer other) {
      return simulation.grant(other);
    }

    @Override
    public long now() {
      return clock.at(simulation.now());
    }

    @Override
    public long clock() {
      return now();
    }

    @Override
    public long wallClock() {
      return simulation.timeOfDay(peer.id());
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public Timer after(Duration delay, Runnable task) {
      long passes = clock.delay(simulation.now(), delay.toNanos());
      EventCalendar.Event event = simulation.schedule(passes, SimulatedNode.this, task);
      return () -> simulation.cancel(event);
    }

    @Override
    public boolean send(Peer to, Message message) {
      sent++;
      simulation.transmit(SimulatedNode.this, to, message);
      return true;
    }

    @Override
    public Resolver resolver() {
      return simulation.dns().resolver(peer, this);
    }

    @Override
    public void contain(String where, RuntimeException fault) {
      simulation.contain(fault);
    }

    @Override
    public void contact(Endpoint to, Message message) {
      sent++;
      simulation.transmit(SimulatedNode.this, to, message);
    }
  }
}
