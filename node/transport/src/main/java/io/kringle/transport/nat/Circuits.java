package io.kringle.transport.nat;

import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits and tracks the connections that a node relays for others, and their one-time tickets. A
 * circuit counts against its caller alone, so that nobody can use up another node's share.
 */
final class Circuits {
  /**
   * The circuits from one caller to one target that may wait for an end. Each occupies one of the
   * target's few connection attempts until the caller comes or its ticket expires.
   */
  static final int MAX_WAITING = 8;

  private final NatContext context;
  private final RelayConfig config;
  private final Set<Circuit> open = new LinkedHashSet<>();
  private final Map<Id, Circuit> tickets = new LinkedHashMap<>();

  Circuits(NatContext context, RelayConfig config) {
    this.context = context;
    this.config = config;
  }

  Optional<String> refusal(Id caller, Id target) {
    long own = open.stream().filter(circuit -> circuit.caller.equals(caller)).count();
    if (own >= config.maxCircuitsPerPeer()) {
      return Optional.of("the caller has " + own + " circuits (relay.max-circuits-per-peer)");
    }
    long waiting =
        tickets.values().stream()
            .filter(circuit -> circuit.caller.equals(caller) && circuit.target.equals(target))
            .distinct()
            .count();
    if (waiting >= MAX_WAITING) {
      return Optional.of(
          "the caller has " + waiting + " circuits to this node with unused tickets");
    }
    return open.size() >= config.maxCircuits()
        ? Optional.of("the relay has " + open.size() + " circuits (relay.max-circuits)")
        : Optional.empty();
  }

  /** Opens a circuit, and returns its two tickets. */
  List<Id> open(Id caller, Id target) {
    Circuit circuit = new Circuit(caller, target, config);
    List<Id> pair = List.of(context.sockets().newTicket(), context.sockets().newTicket());
    open.add(circuit);
    pair.forEach(ticket -> tickets.put(ticket, circuit));
    context.world.after(
        Circuit.TICKET_LIFETIME,
        () -> {
          if (pair.stream().anyMatch(tickets::containsKey)) {
            closed(circuit);
          }
        });
    return pair;
  }

  Optional<Circuit> redeem(Id ticket) {
    return Optional.ofNullable(tickets.remove(ticket));
  }

  void closed(Circuit circuit) {
    open.remove(circuit);
    tickets.values().removeIf(circuit::equals);
  }

  int size() {
    return open.size();
  }

  void checkInvariants() {
    Invariant.holds(open.size() <= config.maxCircuits(), "the relay has too many circuits");
    Invariant.holds(open.containsAll(tickets.values()), "a ticket has outlived its circuit");
  }
}
