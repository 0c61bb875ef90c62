package io.kringle.node.hosts;

import io.kringle.common.Alarm;
import io.kringle.common.FairShare;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.hosts.HostMessage.Demand;
import io.kringle.node.hosts.HostMessage.Heartbeat;
import io.kringle.node.hosts.HostMessage.Name;
import io.kringle.node.hosts.HostMessage.Offer;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks the hosts that this member uses, by their heartbeats.
 *
 * <p>Invariants: a host is chosen only for names that its token covers. It is dropped when its
 * connection is lost, and after 2.5 s of silence. No token can take all room for hosts.
 */
final class HostSessions {
  /** The heap for the entries of hosts. */
  static final long MAX_BYTES = 16 << 20;

  private static final int ENTRY_BYTES = 256;
  private static final int MAX_ABSENT_NAMES = 256;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
  private static final int MAX_SILENT_CHECKS = 10;

  private final LayerContext node;
  private final Map<Name, NameHosts> names = new LinkedHashMap<>();

  /** The names that have had no host yet, oldest first. Callers can invent any number of them. */
  private final Set<NameHosts> absent = new LinkedHashSet<>();

  private final Map<Id, HostSession> sessions = new LinkedHashMap<>();
  private final FairShare share = FairShare.ofStored(Long.MAX_VALUE, MAX_BYTES);
  private final Alarm check;

  HostSessions(LayerContext node) {
    this.node = node;
    check = new Alarm(node.world(), this::check);
  }

  static int bytes(Name name) {
    return ENTRY_BYTES + 2 * name.text().length();
  }

  /** Returns the hosts of a name, and begins to search for them if it is new. */
  NameHosts of(Name name) {
    NameHosts known = names.get(name);
    if (known != null) {
      return known;
    }
    if (absent.size() >= MAX_ABSENT_NAMES) {
      forget(absent.iterator().next());
    }
    NameHosts added = new NameHosts(node, name);
    names.put(name, added);
    absent.add(added);
    check.within(CHECK_INTERVAL);
    return added;
  }

  Demand heartbeat(Peer from, Heartbeat beat) {
    HostSession session = sessions.get(from.id());
    if (session != null && session.number != beat.session()) {
      end(session, "it has restarted");
      session = null;
    }
    if (session == null) {
      Grant grant = node.world().links().grant(from);
      session = new HostSession(node, from, beat.session(), grant, this::remove);
    }
    session.silentChecks = 0;
    Set<Offer> offers = new LinkedHashSet<>(beat.offers());
    session.names.values().stream()
        .filter(host -> !offers.contains(host.offer))
        .toList()
        .forEach(this::remove);
    List<Name> unwanted = new ArrayList<>();
    for (Offer offer : offers) {
      if (!session.names.containsKey(offer.name()) && !add(session, offer)) {
        unwanted.add(offer.name());
      }
    }
    List<Name> avoided = beat.avoided().orElse(List.of());
    session.names.forEach((name, host) -> host.isAvoided = avoided.contains(name));
    if (session.names.isEmpty() && !session.isWaiting()) {
      sessions.remove(from.id());
    } else {
      sessions.put(from.id(), session);
      check.within(CHECK_INTERVAL);
    }
    return new Demand(unwanted, session.isWaiting());
  }

  private boolean add(HostSession session, Offer offer) {
    NameHosts hosts = names.get(offer.name());
    Message options;
    try {
      options = node.codec().decode(offer.options().array());
    } catch (MalformedMessageException malformed) {
      return false;
    }
    // The grant is empty if the connection has closed behind the heartbeat.
    if (hosts == null
        || session.grant.nameDenial(Role.WORK, offer.name().text()).isPresent()
        || !share.tryTake(session.grant.label(), bytes(offer.name()))) {
      return false;
    }
    RemoteHost host = new RemoteHost(session, offer, options);
    session.names.put(offer.name(), host);
    hosts.add(host);
    absent.remove(hosts);
    return true;
  }

  private void remove(RemoteHost host) {
    Name name = host.offer.name();
    if (host.session.names.remove(name, host)) {
      share.release(host.grant().label(), bytes(name));
      NameHosts hosts = names.get(name);
      if (hosts != null) {
        hosts.remove(host);
      }
    }
  }

  void lost(Peer peer, String reason) {
    HostSession session = sessions.get(peer.id());
    if (session != null) {
      end(session, reason);
    }
  }

  private void end(HostSession session, String reason) {
    sessions.remove(session.peer.id());
    List.copyOf(session.names.values()).forEach(this::remove);
    session.end(reason);
  }

  private void forget(NameHosts unused) {
    names.remove(unused.name);
    absent.remove(unused);
    unused.hosts().forEach(this::remove);
  }

  private void check() {
    for (HostSession session : List.copyOf(sessions.values())) {
      if (++session.silentChecks >= MAX_SILENT_CHECKS) {
        end(session, "its heartbeats have ended");
      }
    }
    names.values().stream().filter(NameHosts::isUnused).toList().forEach(this::forget);
    names.values().forEach(NameHosts::tick);
    if (!names.isEmpty() || !sessions.isEmpty()) {
      check.within(CHECK_INTERVAL);
    }
  }

  /** Returns the names for which requests wait in vain. */
  List<Name> missed() {
    return names.values().stream().filter(NameHosts::isMissed).map(hosts -> hosts.name).toList();
  }

  /** Returns the clients whose handlers have stalled. Members report their own. */
  Stream<RemoteHost> avoidedClients() {
    return sessions.values().stream()
        .filter(session -> session.peer.isClient())
        .flatMap(session -> session.names.values().stream())
        .filter(RemoteHost::isAvoided);
  }

  int size() {
    return sessions.size();
  }
}
