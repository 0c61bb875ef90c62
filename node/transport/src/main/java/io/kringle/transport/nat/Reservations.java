package io.kringle.transport.nat;

import io.kringle.common.BackOff;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NatMessage.Reserve;
import io.kringle.transport.nat.NatMessage.Reserved;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps a node behind a NAT findable, by registering it at the two relays closest to its id that
 * accept it. When one of them fails, the other already serves.
 */
final class Reservations {
  private static final int WANTED = 2;
  private static final int MAX_LEARNT = 16;
  private static final int RENEWALS_PER_LIFETIME = 3;

  /** The interval after {@value #SETTLING_RENEWALS} renewals at the same members. */
  private static final Duration CALM_RENEWAL = NatConfig.RENEWAL.multipliedBy(4);

  private static final int SETTLING_RENEWALS = 6;
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final NatContext context;
  private final PublicAddress address;
  private final Map<Id, Peer> held = new LinkedHashMap<>();
  private final Set<Id> asking = new LinkedHashSet<>();

  /** The members that have failed or refused since the last renewal. */
  private final Set<Id> skipped = new LinkedHashSet<>();

  private final BoundedMap<Id, Peer> learnt = new BoundedMap<>(MAX_LEARNT);
  private int calmRenewals;
  private Timer next = Timer.NONE;

  Reservations(NatContext context, PublicAddress address) {
    this.context = context;
    this.address = address;
  }

  List<Peer> relays() {
    return List.copyOf(held.values());
  }

  /** Renews now, and periodically from then on. */
  void renew() {
    skipped.clear();
    calmRenewals = Math.min(calmRenewals + 1, SETTLING_RENEWALS);
    relays().forEach(this::reserve);
    choose();
    renewAfter(held.isEmpty() ? RETRY : BackOff.jitter(interval(), context.world.random()));
  }

  private Duration interval() {
    return calmRenewals < SETTLING_RENEWALS ? NatConfig.RENEWAL : CALM_RENEWAL;
  }

  private void renewAfter(Duration delay) {
    next.cancel();
    next = context.world.after(delay, this::renew);
  }

  /** Tries a member that this node has connected to. */
  void met(Peer member) {
    learnt.putNewest(member.id(), member);
    choose();
  }

  /** Tries the same member again first: it may be this node's NAT that dropped the connection. */
  void unreachable(Peer member) {
    if (held.remove(member.id()) != null) {
      renewAfter(RETRY);
      met(member);
    }
  }

  private void choose() {
    List<Peer> known = Stream.concat(learnt.values().stream(), held.values().stream()).toList();
    List<Peer> best =
        context
            .closest(context.self().id(), known)
            .filter(member -> !skipped.contains(member.id()))
            .limit(WANTED)
            .toList();
    List<Peer> missing = best.stream().filter(member -> !held.containsKey(member.id())).toList();
    missing.forEach(this::reserve);
    if (missing.isEmpty()) {
      // A reservation that is no longer renewed expires at its relay.
      held.keySet().retainAll(best.stream().map(Peer::id).toList());
    }
  }

  private void reserve(Peer member) {
    if (asking.add(member.id())) {
      long millis = interval().multipliedBy(RENEWALS_PER_LIFETIME).toMillis();
      context.ask(
          member,
          number -> new Reserve(number, millis, address.dialable()),
          Reserved.class,
          result -> responded(member, result));
    }
  }

  private void responded(Peer member, Result<Reserved> result) {
    asking.remove(member.id());
    if (result instanceof Result.Ok<Reserved> ok) {
      if (held.put(member.id(), member) == null) {
        calmRenewals = 0;
      }
      ok.value().closest().forEach(closer -> learnt.putNewest(closer.id(), closer));
      ok.value().observed().ifPresent(seen -> address.observed(member, seen));
    } else if (result instanceof Result.Failed<Reserved> error) {
      skipped.add(member.id());
      learnt.remove(member.id());
      if (held.remove(member.id()) != null) {
        renewAfter(RETRY);
      }
      if (error.failure().kind() == Failure.Kind.REFUSED) {
        context.world.report(
            Event.of("reservation-refused").with("reason", error.failure().message()));
      }
    }
    choose();
  }
}
