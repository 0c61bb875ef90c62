package io.kringle.leases.protocol;

import io.kringle.common.Invariant;
import io.kringle.common.RequestKey;
import io.kringle.leases.messages.LeaseItem.StoredLease;
import io.kringle.leases.messages.LeaseMessage.Acquire;
import io.kringle.leases.messages.LeaseMessage.Bid;
import io.kringle.leases.messages.LeaseMessage.Kind;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tracks who holds and who waits for one lease, or for the resources of one pool. A plain lease is
 * a pool whose only resource is its own name. The resources of a singleton are the indexes of its
 * slots; they are not stored, because each {@link Bid} states how many there are.
 */
final class LeaseLine {

  final String name;
  final Kind kind;
  final NavigableSet<String> resources = new TreeSet<>();

  /** Invariant: the resources that have no holder. */
  final NavigableSet<String> free = new TreeSet<>();

  /** By resource. A removed resource stays here until its lease ends. */
  final NavigableMap<String, StoredLease> holders = new TreeMap<>();

  /** By token, which is the order of arrival. */
  final NavigableMap<Long, StoredLease> waiters = new TreeMap<>();

  LeaseLine(String name, Kind kind) {
    this.name = name;
    this.kind = kind;
    if (kind == Kind.LEASE) {
      add(name);
    }
  }

  /** Returns the holders and waiters whose requests have this idempotency key. */
  Stream<StoredLease> withKey(RequestKey key) {
    return Stream.concat(holders.values().stream(), waiters.values().stream())
        .filter(lease ->
            lease
                .request()
                .key()
                .filter(own -> own.high() == key.high() && own.low() == key.low())
                .isPresent());
  }

  void add(String resource) {
    resources.add(resource);
    if (!holders.containsKey(resource)) {
      free.add(resource);
    }
  }

  void add(StoredLease lease) {
    if (lease.isHeld()) {
      String resource = lease.resource().orElseThrow();
      Invariant.holds(holders.put(resource, lease) == null, "a resource has two holders");
      free.remove(resource);
    } else {
      waiters.put(lease.token(), lease);
    }
  }

  void remove(String resource) {
    resources.remove(resource);
    free.remove(resource);
  }

  void remove(StoredLease lease) {
    waiters.remove(lease.token());
    lease.resource().ifPresent(holders::remove);
    lease.resource().filter(resources::contains).ifPresent(free::add);
  }

  /** Returns the free resource that a request would be granted, if nobody is ahead of it. */
  Optional<String> freeFor(Acquire request) {
    if (request.bid().isEmpty()) {
      return free.isEmpty() ? Optional.empty() : Optional.of(free.first());
    }
    int index = firstFreeSlot();
    return accepts(request, index) ? Optional.of(Integer.toString(index)) : Optional.empty();
  }

  /**
   * Returns the first waiter for which a resource is free. A bid is overtaken only for slots that
   * it never accepts, so the tokens of each slot still rise.
   */
  Optional<StoredLease> next() {
    if (kind == Kind.SINGLETON) {
      int index = firstFreeSlot();
      return waiters.values().stream().filter(each -> accepts(each.request(), index)).findFirst();
    }
    return free.isEmpty() || waiters.isEmpty()
        ? Optional.empty()
        : Optional.of(waiters.firstEntry().getValue());
  }

  private int firstFreeSlot() {
    int index = 0;
    while (holders.containsKey(Integer.toString(index))) {
      index++;
    }
    return index;
  }

  private static boolean accepts(Acquire request, int slot) {
    return request.bid().filter(bid -> bid.isReady() && slot < bid.count()).isPresent();
  }

  /** Returns the waiters that are ready to start an instance, and run more than a given number. */
  List<StoredLease> busierThan(int running) {
    return waiters.values().stream()
        .filter(each ->
            each.request()
                .bid()
                .filter(bid -> bid.isReady() && bid.running() > running)
                .isPresent())
        .toList();
  }

  boolean isUnused() {
    return holders.isEmpty() && waiters.isEmpty() && (kind != Kind.POOL || resources.isEmpty());
  }

  void checkInvariants() {
    Invariant.holds(!isUnused(), "a lease without holders or waiters is still in memory");
    for (String resource : resources) {
      Invariant.holds(
          free.contains(resource) != holders.containsKey(resource),
          "a resource in a lease pool must be either free or leased, but is both or neither");
    }
    for (StoredLease holder : holders.values()) {
      Invariant.holds(
          kind == Kind.SINGLETON || waiters.headMap(holder.token()).isEmpty(),
          "a lease was granted out of order: an earlier waiter is still in line");
    }
  }
}
