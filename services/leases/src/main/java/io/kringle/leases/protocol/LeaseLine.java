package io.kringle.leases.protocol;

import io.kringle.leases.messages.LeaseItem.Ticket;
import io.kringle.ring.Invariant;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The resources, holders and waiters of one pool. A plain lease is a pool whose only resource is
 * its own name.
 */
final class LeaseLine {

  final String name;
  final boolean isPool;
  final NavigableSet<String> resources = new TreeSet<>();

  /** Invariant: the resources that have no holder. */
  final NavigableSet<String> free = new TreeSet<>();

  /** By resource. A removed resource stays here until its lease ends. */
  final NavigableMap<String, Ticket> holders = new TreeMap<>();

  /** By token, which is the order of arrival. */
  final NavigableMap<Long, Ticket> waiters = new TreeMap<>();

  LeaseLine(String name, boolean isPool) {
    this.name = name;
    this.isPool = isPool;
    if (!isPool) {
      add(name);
    }
  }

  void add(String resource) {
    resources.add(resource);
    if (!holders.containsKey(resource)) {
      free.add(resource);
    }
  }

  void add(Ticket ticket) {
    if (ticket.isHeld()) {
      String resource = ticket.resource().orElseThrow();
      Invariant.holds(holders.put(resource, ticket) == null, "a resource has two holders");
      free.remove(resource);
    } else {
      waiters.put(ticket.token(), ticket);
    }
  }

  void remove(String resource) {
    resources.remove(resource);
    free.remove(resource);
  }

  void remove(Ticket ticket) {
    waiters.remove(ticket.token());
    ticket.resource().ifPresent(holders::remove);
    ticket.resource().filter(resources::contains).ifPresent(free::add);
  }

  /** Returns the first waiter, if a resource is free. */
  Optional<Ticket> next() {
    return free.isEmpty() || waiters.isEmpty()
        ? Optional.empty()
        : Optional.of(waiters.firstEntry().getValue());
  }

  boolean isUnused() {
    return holders.isEmpty() && waiters.isEmpty() && (!isPool || resources.isEmpty());
  }

  void checkInvariants() {
    Invariant.holds(!isUnused(), "an unused lease is still in memory");
    for (String resource : resources) {
      Invariant.holds(
          free.contains(resource) != holders.containsKey(resource),
          "a resource is both free and held, or neither");
    }
    for (Ticket holder : holders.values()) {
      Invariant.holds(waiters.headMap(holder.token()).isEmpty(), "a holder has overtaken a waiter");
    }
  }
}
