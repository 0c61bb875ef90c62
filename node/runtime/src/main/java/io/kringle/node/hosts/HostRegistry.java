package io.kringle.node.hosts;

import io.kringle.common.Alarm;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.node.hosts.HostMessage.Found;
import io.kringle.node.hosts.HostMessage.Name;
import io.kringle.node.hosts.HostMessage.Register;
import io.kringle.node.hosts.HostMessage.Registered;
import io.kringle.node.hosts.HostMessage.RegistryMoved;
import io.kringle.node.hosts.HostMessage.Search;
import io.kringle.node.hosts.HostMessage.Wanted;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.service.ClientProfile;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Introduces the hosts of a name to the members that need them, for the names whose positions this
 * member owns. It takes no part in their requests. Both sides repeat their entries, so a new
 * registry starts empty.
 *
 * <p>Invariant: it has at most {@link #MAX_HOSTS} entries of hosts, of which no token can take all.
 */
final class HostRegistry {
  private static final int MAX_HOSTS = 65_536;

  /** An evicted name returns with its next search. */
  private static final int MAX_SEARCHED_NAMES = 4_096;

  /** Further members are back after their next renewal. */
  private static final int MAX_DROPPED = 32;

  /** An entry outlasts the loss of two of its renewals. */
  private static final int RENEWALS = 3;

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);

  private final LayerContext node;
  private final World world;
  private final Map<Name, Map<Id, Entry>> hosts = new LinkedHashMap<>();

  /** The members that use a name, with the time at which that expires. */
  private final BoundedMap<Name, Map<Peer, Long>> users = BoundedMap.lru(MAX_SEARCHED_NAMES);

  /** The names of the members that were taken for dead. */
  private final BoundedMap<Id, List<Name>> dropped = new BoundedMap<>(MAX_DROPPED);

  private final FairShare share = FairShare.ofStored(MAX_HOSTS, HostSessions.MAX_BYTES);
  private final Alarm sweep;
  private final Consumer<HostMessage> local;

  record Entry(Name name, Peer host, ClientProfile profile, String token, long expiresNanos) {}

  /** {@code local} receives the messages to this node as a host. */
  HostRegistry(LayerContext node, Consumer<HostMessage> local) {
    this.local = local;
    this.node = node;
    world = node.world();
    sweep = new Alarm(world, this::sweep);
  }

  void register(Peer host, Register request, Responder responder) {
    Name name = request.name();
    remove(hosts.getOrDefault(name, Map.of()).get(host.id()));
    if (request.isHosted()) {
      String token = world.links().grant(host).label();
      if (!Name.isHostable(name.text())) {
        responder.fail(Failure.Kind.INVALID, "the name is reserved");
        return;
      }
      if (!share.tryTake(token, HostSessions.bytes(name))) {
        responder.fail(Failure.Kind.OVERLOADED, node.ring().self() + " knows too many hosts");
        return;
      }
      long expires = expiry(NameRegistration.interval(host));
      hosts
          .computeIfAbsent(name, first -> new LinkedHashMap<>())
          .put(host.id(), new Entry(name, host, request.profile(), token, expires));
      sweep.within(SWEEP_INTERVAL);
    }
    Map<Peer, Long> members = users.getOrDefault(name, Map.of());
    responder.reply(new Registered(node.ring().self(), List.copyOf(members.keySet())));
  }

  void search(Peer member, Search request, Responder responder) {
    Name name = request.name();
    users
        .computeIfAbsent(name, first -> new BoundedMap<>(HostMessage.MAX_LISTED))
        .put(member, expiry(NameHosts.SEARCH_INTERVAL));
    sweep.within(SWEEP_INTERVAL);
    List<Peer> known =
        hosts.getOrDefault(name, Map.of()).values().stream()
            .map(Entry::host)
            .filter(host -> !host.id().equals(member.id()))
            .toList();
    List<Peer> news = NameHosts.digest(known.stream()) == request.digest() ? List.of() : known;
    news.forEach(host -> tell(host, new Wanted(name, member)));
    responder.reply(new Found(news.stream().limit(HostMessage.MAX_LISTED).map(Peer::id).toList()));
  }

  private long expiry(Duration interval) {
    return world.now() + RENEWALS * interval.toNanos();
  }

  private void tell(Peer host, HostMessage message) {
    if (host.id().equals(node.ring().self().id())) {
      world.after(Duration.ZERO, () -> local.accept(message));
    } else {
      world.send(host, message);
    }
  }

  void ownershipChanged() {
    for (Name name : List.copyOf(hosts.keySet())) {
      if (!node.ring().owns(name.position())) {
        for (Entry entry : List.copyOf(hosts.getOrDefault(name, Map.of()).values())) {
          remove(entry);
          tell(entry.host(), new RegistryMoved(name));
        }
      }
    }
  }

  void lost(Peer peer) {
    List<Entry> entries =
        hosts.values().stream().flatMap(all -> Stream.ofNullable(all.get(peer.id()))).toList();
    entries.forEach(this::remove);
    if (!peer.isClient() && !entries.isEmpty()) {
      dropped.putNewest(peer.id(), entries.stream().map(Entry::name).toList());
    }
  }

  /** A member that was only paused does not know that it has lost its entries. */
  void met(Peer peer) {
    Optional.ofNullable(dropped.remove(peer.id()))
        .ifPresent(names -> names.forEach(name -> tell(peer, new RegistryMoved(name))));
  }

  private void sweep() {
    long now = world.now();
    entries().filter(entry -> now - entry.expiresNanos() > 0).toList().forEach(this::remove);
    users.values().forEach(members -> members.values().removeIf(expires -> now - expires > 0));
    users.values().removeIf(Map::isEmpty);
    if (!hosts.isEmpty() || !users.isEmpty()) {
      sweep.within(SWEEP_INTERVAL);
    }
  }

  private void remove(@Nullable Entry entry) {
    if (entry != null) {
      Map<Id, Entry> entries = Objects.requireNonNull(hosts.get(entry.name()));
      entries.remove(entry.host().id());
      if (entries.isEmpty()) {
        hosts.remove(entry.name());
      }
      share.release(entry.token(), HostSessions.bytes(entry.name()));
    }
  }

  Stream<Entry> entries() {
    return hosts.values().stream().flatMap(entries -> entries.values().stream());
  }
}
