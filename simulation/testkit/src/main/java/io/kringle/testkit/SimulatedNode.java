package io.kringle.testkit;

import io.kringle.common.Timer;
import io.kringle.common.access.Grant;
import io.kringle.ring.Endpoint;
import io.kringle.ring.HostResolver;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.TimeOfDay;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One instance of a node in a {@link Simulation}, from its start to its crash. */
public final class SimulatedNode {
  private final Simulation simulation;
  private final Peer peer;
  private final RandomGenerator random;
  private final Clock clock;
  private final Map<Id, SimulatedLink> links = new LinkedHashMap<>();
  private final ConnectionHost host = new ConnectionHost();
  private @Nullable SimulatedConnections limited;
  private @Nullable Inbound stack;
  private final TimeOfDay timeOfDay;
  private Consumer<TimeOfDay> clockMonitor = _ -> {};
  private boolean up = true;
  private long sent;
  private long wakesAt;

  SimulatedNode(Simulation simulation, Peer peer, Clock clock, RandomGenerator random) {
    this.simulation = simulation;
    this.peer = peer;
    this.clock = clock;
    this.random = random;
    timeOfDay =
        new TimeOfDay(() -> simulation.timeOfDay(peer.id()), () -> clock.at(simulation.now()));
  }

  void startClockMonitor() {
    clockMonitor.accept(timeOfDay);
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

  /** Returns the number of open connections with members; 0 without a connection limit. */
  public int openConnections() {
    return limited == null ? 0 : limited.open();
  }

  /** Returns the number of members that the node has dialled; 0 without a connection limit. */
  public long handshakes() {
    return limited == null ? 0 : limited.handshakes();
  }

  void limitConnections(int max) {
    limited = new SimulatedConnections(host, max);
  }

  /** Notes a message for a peer. {@code target} is null if it reaches no node. */
  void useConnection(Peer to, @Nullable SimulatedNode target) {
    if (limited != null) {
      limited.sent(to, hostOf(target));
    }
    if (target != null && target.limited != null) {
      target.limited.use(peer, host);
    }
  }

  private static SimulatedConnections.@Nullable Host hostOf(@Nullable SimulatedNode node) {
    return node == null ? null : node.host;
  }

  void pauseUntil(long time) {
    wakesAt = Math.max(wakesAt, time);
  }

  long wakesAt() {
    return up ? wakesAt : 0;
  }

  void cancel(EventCalendar.Event event) {
    simulation.cancel(event);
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
    link.isReleased = false;
    return link;
  }

  List<Peer> connections() {
    return links.values().stream()
        .filter(link -> !link.isReleased)
        .map(link -> link.to().peer())
        .toList();
  }

  void connectionLost(Peer other, String reason) {
    SimulatedLink link = links.remove(other.id());
    if (link != null) {
      link.close();
    }
    if (limited != null) {
      limited.closed(other.id());
    }
    stack().unreachable(other, reason);
  }

  Inbound stack() {
    if (stack == null) {
      throw new IllegalStateException(peer + " was sent a message while it was being assembled");
    }
    return stack;
  }

  private final class ConnectionHost implements SimulatedConnections.Host {
    @Override
    public Id id() {
      return peer.id();
    }

    @Override
    public long now() {
      return simulation.now();
    }

    @Override
    public @Nullable SimulatedConnections limited() {
      return limited;
    }

    @Override
    public void release(Id other) {
      SimulatedLink link = links.get(other);
      if (link != null) {
        link.isReleased = true;
      }
      if (limited != null) {
        limited.closed(other);
      }
    }

    @Override
    public void afterRoundTrip(Id other, Runnable step) {
      simulation.schedule(2 * simulation.direct(peer.id(), other), SimulatedNode.this, step);
    }

    @Override
    public void declined(Peer member, List<Message> unsent) {
      stack().declined(member, unsent);
    }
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
    public boolean isConnected(Id other) {
      return limited == null || limited.isConnected(other);
    }

    @Override
    public boolean mayConnect(Id member) {
      return limited == null || limited.mayConnect(member);
    }

    @Override
    public void connect(Peer member) {
      if (limited != null) {
        limited.connect(member, hostOf(simulation.reach(SimulatedNode.this, member)));
      }
    }

    @Override
    public List<Peer> around(Id key, Predicate<Peer> usable) {
      return limited == null ? List.of() : limited.around(key, usable);
    }

    @Override
    public void prefer(Supplier<Collection<Peer>> pinned, Supplier<Collection<Peer>> table) {
      if (limited != null) {
        limited.prefer(pinned, table);
      }
    }

    @Override
    public Grant grant(Peer other) {
      return simulation.grant(other);
    }

    @Override
    public long tokenVersion() {
      return simulation.tokenVersion(peer().id());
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
      return timeOfDay.millis();
    }

    @Override
    public boolean isWallClockChecked() {
      return timeOfDay.isChecked();
    }

    @Override
    public void monitorTimeOfDay(Consumer<TimeOfDay> monitor) {
      clockMonitor = monitor;
      if (simulation.monitorsClocks()) {
        startClockMonitor();
      }
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public Timer after(Duration delay, Runnable task) {
      long passes = clock.delay(simulation.now(), delay.toNanos());
      return simulation.schedule(passes, SimulatedNode.this, task);
    }

    @Override
    public boolean send(Peer to, Message message) {
      if (limited == null || !limited.holds(to, message)) {
        sent++;
        simulation.transmit(SimulatedNode.this, to, message);
      }
      return true;
    }

    @Override
    public HostResolver resolver() {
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
