package io.kringle.sim.overlay;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.DeliveryHandler;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts key lookups in a simulation, and records where and when they arrive. */
public final class LookupHistory {
  private final Simulation simulation;
  private final List<Entry> entries = new ArrayList<>();

  /** One delivery of a lookup, which may be repeated. */
  public record Arrival(Peer at, long nanos) {}

  /**
   * One lookup.
   *
   * @param owner the node that the lookup must reach
   * @param arrivals the deliveries so far, oldest first
   */
  public record Entry(Peer origin, Id key, Id owner, long begunNanos, List<Arrival> arrivals) {
    /** Returns the time until the first delivery at any node. */
    public Optional<Duration> latency() {
      return arrivals.stream().findFirst().map(this::latency);
    }

    /** Returns the time until the first delivery at the owner. */
    public Optional<Duration> latencyToOwner() {
      return arrivals.stream().filter(this::isAtOwner).findFirst().map(this::latency);
    }

    /** Returns a node that got the lookup although it is not the owner. */
    public Optional<Peer> misdeliveredTo() {
      return arrivals.stream().filter(each -> !isAtOwner(each)).map(Arrival::at).findFirst();
    }

    private boolean isAtOwner(Arrival arrival) {
      return arrival.at().id().equals(owner);
    }

    private Duration latency(Arrival arrival) {
      return Duration.ofNanos(arrival.nanos() - begunNanos);
    }
  }

  public LookupHistory(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Starts a lookup at a node that is in a ring. */
  public Entry start(OverlayNode from, Id key, Id owner) {
    Entry entry = new Entry(from.ring().self(), key, owner, simulation.now(), new ArrayList<>());
    entries.add(entry);
    from.startLookup(key, new Lookup(entries.size() - 1));
    return entry;
  }

  /** Returns the handler that records the lookups that a node gets. */
  public DeliveryHandler<Lookup> handlerAt(Peer node) {
    return (delivery, lookup, responder) ->
        entries.get(lookup.number()).arrivals().add(new Arrival(node, simulation.now()));
  }
}
