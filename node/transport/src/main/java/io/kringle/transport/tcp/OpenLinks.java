package io.kringle.transport.tcp;

import io.kringle.common.BoundedMap;
import io.kringle.common.access.Grant;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.tunnel.TunnelClient;
import io.kringle.transport.tcp.tunnel.TunnelRoute;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tells the protocols which peers the TCP transport is connected to, and takes address hints. Keeps
 * the hints for the {@value #MAX_HINTED} peers that were most recently used.
 */
final class OpenLinks implements Links {
  private static final int MAX_HINTED = 4_096;
  private static final int MAX_HINTS = 8;
  private static final String UNPROVED =
      "%s cannot prove its id, which neither derives from its key nor is in a trusted certificate:"
          + " admit it with 'kringle ring-key admit --keep-id', or start it with a new data"
          + " directory and without kringle.id";

  private final TransportContext context;
  private final PeerLinks links;
  private final BoundedMap<Id, List<Endpoint>> hints = BoundedMap.lru(MAX_HINTED);
  private Supplier<List<Endpoint>> ownAddresses = List::of;
  private long tokenVersion;

  /** The latest generation of the credentials that all connections are known to have. */
  private int sharedGeneration;

  OpenLinks(TransportContext context, PeerLinks links) {
    this.context = context;
    this.links = links;
  }

  void setOwnAddresses(Supplier<List<Endpoint>> source) {
    ownAddresses = source;
  }

  List<Endpoint> hints(Id peer) {
    return hints.getOrDefault(peer, List.of());
  }

  @Override
  public Optional<Link> to(Id peer) {
    return links.current(peer).map(OpenLinks::describe);
  }

  @Override
  public long tokenVersion() {
    int generation = context.authenticator().generation();
    if (generation != sharedGeneration && context.self().isClient()) {
      tokenVersion++;
      if (links.connections.all().stream().noneMatch(each -> each.handshake.proof.isOutdated())) {
        sharedGeneration = generation;
      }
    }
    return tokenVersion;
  }

  @Override
  public Grant grant(Peer peer) {
    if (!peer.isClient() || peer.id().equals(context.self().id())) {
      return Grant.OPEN;
    }
    Grant unconnected = context.authenticator().mode().requiresProof() ? Grant.NOTHING : Grant.OPEN;
    return links.current(peer.id()).map(Connection::grant).orElse(unconnected);
  }

  @Override
  public boolean isConnected(Id peer) {
    return links.link(peer).filter(link -> link.isOpen() || link.isConnecting()).isPresent();
  }

  @Override
  public boolean mayConnect(Id member) {
    return links.mayConnect(member);
  }

  @Override
  public void connect(Peer member) {
    links.connect(member);
  }

  @Override
  public List<Peer> around(Id key, Predicate<Peer> usable) {
    return links.around(key, usable);
  }

  @Override
  public void prefer(Supplier<Collection<Peer>> pinned, Supplier<Collection<Peer>> table) {
    links.connections.quota.prefer(pinned, table);
  }

  @Override
  public List<Link> all() {
    return links.current().stream().map(OpenLinks::describe).toList();
  }

  @Override
  public boolean isHeldUp(Id peer) {
    return links.link(peer).filter(PeerLink::isHeldUp).isPresent();
  }

  /** A node without an address dials from its listening port, so the socket shows that port. */
  private static Link describe(Connection open) {
    Endpoint advertised = open.peer().endpoint();
    Optional<Endpoint> address =
        advertised.isDialable()
            ? Optional.of(advertised)
            : Sockets.remote(open.channel()).filter(any -> kind(open) != PathKind.RELAYED);
    return new Link(open.peer(), kind(open), address.stream().toList(), open.path.roundTrip());
  }

  /** Returns the path of a connection. A tunnel counts as relayed. */
  static PathKind kind(Connection open) {
    return Tunnels.isTunnelled(open) ? PathKind.RELAYED : open.path.kind();
  }

  @Override
  public Optional<Endpoint> entryAddress(Id member) {
    return links.tunnels.entryFor(member);
  }

  @Override
  public Optional<Id> entryMember(Id member) {
    return links
        .current(member)
        .map(open -> TunnelClient.routeOf(open.channel()).map(TunnelRoute::entry).orElse(member));
  }

  @Override
  public void hint(Id peer, List<Endpoint> addresses) {
    hints.put(peer, addresses.stream().limit(MAX_HINTS).toList());
  }

  @Override
  public List<Endpoint> ownAddresses() {
    Endpoint advertised = context.self().endpoint();
    return advertised.isDialable() ? List.of(advertised) : ownAddresses.get();
  }

  @Override
  public Optional<String> insecureReason(Id peer) {
    if (!context.authenticator().provesOwn(context.self().id())) {
      return Optional.of(UNPROVED.formatted("this node"));
    }
    return links
        .current(peer)
        .filter(open -> Encryption.isOn(open.channel()) && !open.isSecure())
        .map(open -> UNPROVED.formatted("node " + peer));
  }
}
