package io.kringle.transport.tcp;

import io.kringle.codec.LivenessProbe;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.Revocation;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages all connections of a transport, and the link to each peer. Confined to the event loop.
 *
 * <p>Bounds: the configuration limits connections. A link exists while it has a connection or a
 * dial.
 */
final class PeerLinks implements ConnectionListener {
  private final TransportContext context;
  private final Sockets sockets;
  private final SideLinks sides;
  private final Map<Id, PeerLink> links = new LinkedHashMap<>();
  private final PendingDials contacts;
  private final Set<Connection> connections = new LinkedHashSet<>();
  private final ConnectionQuota quota;
  private final DuplicateIdResolver duplicates;
  private final DialBacks dialBacks;
  private final RevocationGossip revocations;
  private final ControlMessages control;
  private @Nullable PathFinder paths;
  private final RefusalCache refusals = new RefusalCache();
  private Supplier<? extends Collection<Peer>> pinned = List::of;
  private final List<PeerLink> dirty = new ArrayList<>();
  private int dials;
  private boolean closed;
  private Runnable whenEmpty = () -> {};

  PeerLinks(TransportContext context, Sockets sockets) {
    this.context = context;
    this.sockets = sockets;
    this.sides = new SideLinks(context, sockets);
    this.quota =
        new ConnectionQuota(
            context.config(),
            connections,
            new ConnectionQuota.Closing() {
              @Override
              public boolean isIdle(Connection connection) {
                PeerLink link = links.get(connection.peer().id());
                return link != null && link.current() == connection && link.isIdle();
              }

              @Override
              public void retire(Connection connection) {
                PeerLinks.this.retire(connection);
              }
            });
    this.contacts = new PendingDials(context, to -> newDial(to, Optional.empty(), false));
    this.duplicates = new DuplicateIdResolver(context, new FirstKnown());
    this.dialBacks = new DialBacks(context, sockets, this::reached);
    this.revocations =
        new RevocationGossip(
            context.authenticator(),
            message -> List.copyOf(links.values()).forEach(link -> sendOwn(link.peer(), message)));
    this.control = new ControlMessages(context, duplicates, revocations, this::sendOwn);
  }

  private final class FirstKnown implements DuplicateIdResolver.Prober {
    @Override
    public Optional<Peer> known(Id id) {
      return current(id).map(Connection::peer).or(() -> quota.pinned(id));
    }

    @Override
    public void ask(Endpoint at) {
      int length = context.codec().encodeToBuffer(new LivenessProbe());
      contact(at, context.codec().buffer(), length);
    }
  }

  void traverse(PathFinder finder) {
    paths = finder;
  }

  Optional<PeerLink> link(Id peer) {
    return Optional.ofNullable(links.get(peer));
  }

  /** Returns the open connection that carries the messages for a peer. */
  Optional<Connection> current(Id peer) {
    return link(peer).map(PeerLink::current).filter(Connection::isOpen);
  }

  List<Connection> current() {
    return links.keySet().stream().flatMap(peer -> current(peer).stream()).toList();
  }

  /** Reserves connections for these peers. The supplier is polled at each tick. */
  void pin(Supplier<? extends Collection<Peer>> peers) {
    pinned = peers;
    quota.pin(peers.get());
  }

  /** Queues a frame; returns false if the queue is full. */
  boolean send(Peer to, byte[] message, int length, boolean isSecure) {
    PeerLink link = links.computeIfAbsent(to.id(), id -> newLink(to));
    if (!link.hasCapacity(length, quota.isUnpinned(to.id()))) {
      if (link.isUnconnected() && link.hasNothingToSend()) {
        links.remove(to.id(), link);
      }
      return false;
    }
    if (link.add(message, length, isSecure)) {
      flushLater(link);
    }
    if (link.isUnconnected() || link.needsUpgrade()) {
      dial(link);
    }
    return true;
  }

  private PeerLink newLink(Peer peer) {
    return new PeerLink(peer, context.budget(), context.config().limits().maxQueuedBytes());
  }

  /** Queues a frame for the node at an endpoint; returns false if the queue is full. */
  boolean contact(Endpoint to, byte[] message, int length) {
    Optional<PeerLink> known = links.values().stream().filter(link -> link.isAt(to)).findFirst();
    return known.isPresent()
        ? send(known.get().peer(), message, length, false)
        : contacts.send(to, message, length);
  }

  /** Batches all frames of one turn of the event loop into one write per peer. */
  private void flushLater(PeerLink link) {
    if (dirty.isEmpty()) {
      context.loop().execute(this::flushDirty);
    }
    dirty.add(link);
  }

  private void flushDirty() {
    dirty.forEach(PeerLink::flush);
    dirty.clear();
  }

  @Override
  public void received(Peer from, Message message) {
    control.received(from, message);
  }

  /** Sends a message of the transport itself. */
  private void sendOwn(Peer peer, Message message) {
    int length = context.codec().encodeToBuffer(message);
    send(peer, context.codec().buffer(), length, false);
  }

  /** Spreads revocations that this node has learned of locally. */
  void revoked(List<Revocation> fresh) {
    revocations.pass(fresh);
  }

  @Override
  public boolean beginVerification(Connection connection, Hello hello) {
    return dialBacks.begin(connection, hello) || duplicates.begin(connection, hello);
  }

  private void reached(Connection newcomer, Hello hello) {
    if (!duplicates.begin(newcomer, hello)) {
      newcomer.handshake().admit(hello);
    }
  }

  private void dial(PeerLink link) {
    Peer peer = link.peer();
    if (paths == null || peer.endpoint().isDialable()) {
      link.setDialling(newDial(peer.endpoint(), Optional.of(peer.id()), link.needsEncryption()));
    } else {
      int search = link.beginSearch();
      paths.search(
          peer,
          reason -> {
            if (link.isSearching(search)) {
              dialFailed(link, reason);
            }
          });
    }
  }

  /** Dials in a later turn, so that a failure is never reported within the call that caused it. */
  private Connection newDial(Endpoint to, Optional<Id> wanted, boolean tls) {
    Connection connection = Connection.dialled(context, this, to, wanted, ++dials);
    context.loop().execute(() -> begin(connection, to, wanted, tls));
    return connection;
  }

  private void begin(Connection connection, Endpoint to, Optional<Id> wanted, boolean tls) {
    Optional<ConnectionEnd> refused = refusals.recent(to, System.nanoTime());
    if (refused.isPresent() && !closed) {
      connections.add(connection);
      connection.markEnded(refused.get());
      closed(connection);
      return;
    }
    Optional<String> full = quota.refusal(wanted, Optional.empty());
    connections.add(connection);
    if (closed || full.isPresent()) {
      connection.fail(closed ? "shutting down" : full.get());
      closed(connection);
    } else {
      sockets.open(
          to,
          Sockets.From.PREFERRED,
          channel -> sockets.encryption().dial(channel, to, tls, connection),
          failure -> {
            connection.fail(failure.reason());
            closed(connection);
          });
    }
  }

  /** Whether an address may open another connection. */
  boolean isWelcome(InetAddress from) {
    boolean isWelcome = quota.mayBeginHandshake(from);
    if (!isWelcome) {
      context.counters().refused("too many connection attempts from one address");
    }
    return isWelcome;
  }

  void accept(Channel channel) {
    Connection connection = Connection.accepted(context, this);
    sockets.encryption().accept(channel, connection);
    if (paths != null) {
      paths.accepted(channel, connection);
    }
  }

  /** Creates the handler of a channel that leads to {@code peer} by traversal. */
  Connection adopt(Id peer, boolean isServer) {
    if (isServer) {
      return Connection.accepted(context, this);
    }
    Endpoint unknown = Endpoint.ofClient(peer);
    Connection connection = Connection.dialled(context, this, unknown, Optional.of(peer), ++dials);
    connections.add(connection);
    return connection;
  }

  /** Forgets an accepted connection whose channel serves another purpose. */
  void release(Connection connection) {
    connections.remove(connection);
  }

  /** {@inheritDoc} If too many connections are in their handshake, the oldest is refused. */
  @Override
  public void accepted(Connection connection) {
    quota.beginHandshake();
    connections.add(connection);
    if (closed) {
      connection.handshake().refuse("shutting down");
    }
  }

  @Override
  public Optional<String> refusal(Connection connection, Peer peer) {
    return peer.isClient()
        ? quota.clientRefusal()
        : quota.refusal(Optional.of(peer.id()), connection.remote());
  }

  @Override
  public ConnectionListener divertToSide(Connection connection) {
    release(connection);
    sides.accepted(connection);
    return sides;
  }

  SideLinks sides() {
    return sides;
  }

  /** Closes a connection gracefully. */
  void retire(Connection connection) {
    PeerLink link = links.get(connection.peer().id());
    if (link != null && link.current() == connection) {
      link.retireCurrent();
    } else {
      connection.retire();
    }
  }

  /**
   * Gracefully closes each connection whose handshake named no ring or another ring. The next
   * message dials again, and that handshake compares the rings.
   */
  void enteredRing() {
    current().stream()
        .filter(open -> !open.isOfOwnRing() || open.hidesRing())
        .forEach(this::retire);
  }

  @Override
  public void opened(Connection connection) {
    Peer peer = connection.peer();
    PeerLink link = links.computeIfAbsent(peer.id(), id -> newLink(peer));
    if (link.dialling() == connection) {
      link.setDialling(null);
    }
    duplicates.onAlive(peer);
    link.settle(connection).ifPresent(this::report);
    if (paths != null && link.current() == connection) {
      paths.opened(connection);
    }
    contacts.answered(connection).ifPresent(link::takeAll);
    if (context.authenticator().mode() == Mode.REQUIRE) {
      sendOwn(peer, revocations.known());
    }
    link.flush();
    if (link.needsUpgrade()) {
      dial(link);
    }
  }

  /** {@inheritDoc} Sends the queued frames while the peer still reads, then this side's GoAway. */
  @Override
  public void goAwayReceived(Connection connection) {
    link(connection.peer().id())
        .filter(link -> link.current() == connection)
        .ifPresent(link -> link.writeTo(connection));
    retire(connection);
  }

  @Override
  public void closed(Connection connection) {
    if (!connections.remove(connection)) {
      return;
    }
    duplicates.closed(connection);
    dialBacks.closed(connection);
    connection
        .dialledEndpoint()
        .ifPresent(to -> refusals.note(to, connection.end(), System.nanoTime()));
    if (connection.end() instanceof ConnectionEnd.Duplicate copy && !closed) {
      context.inbound().duplicateDetected(copy.reason());
    }
    if (connection.isHandshakeComplete()) {
      lost(connection);
    } else {
      contacts.failed(connection).ifPresent(endpoint -> contactFailed(endpoint, connection.end()));
      linkOfDial(connection).ifPresent(link -> dialFailed(link, connection.end().reason()));
    }
    if (connections.isEmpty()) {
      whenEmpty.run();
    }
  }

  private void lost(Connection connection) {
    PeerLink link = links.get(connection.peer().id());
    if (link == null) {
      return;
    }
    boolean wasCurrent = link.remove(connection);
    boolean graceful = connection.closedGracefully();
    if (wasCurrent && !link.isConnecting() && !graceful) {
      link.dropQueue();
    }
    if (link.isUnconnected()) {
      if (link.hasNothingToSend() && !(graceful && isKept(link.peer()))) {
        links.remove(link.peer().id(), link);
      } else {
        dial(link);
      }
    }
    link.flush();
    if (!graceful) {
      report(connection);
    }
  }

  /** A node without an address stays connected to the members through which it is found. */
  private boolean isKept(Peer peer) {
    return !closed && !context.self().endpoint().isDialable() && !quota.isUnpinned(peer.id());
  }

  private void report(Connection connection) {
    if (!closed && connection.reportOnce()) {
      context.inbound().unreachable(connection.peer(), connection.end().reason());
    }
  }

  private void contactFailed(Endpoint endpoint, ConnectionEnd end) {
    if (!closed) {
      duplicates.onUnreachable(endpoint);
      contacts.report(endpoint, end);
    }
  }

  private void dialFailed(PeerLink link, String reason) {
    link.connectFailed();
    if (link.isUnconnected()) {
      link.dropQueue();
      links.remove(link.peer().id(), link);
      if (!closed) {
        context.inbound().unreachable(link.peer(), reason);
      }
    }
  }

  private Optional<PeerLink> linkOfDial(Connection connection) {
    return links.values().stream().filter(link -> link.dialling() == connection).findFirst();
  }

  /** Checks the timeouts of all connections, and gracefully closes idle and outdated ones. */
  void tick() {
    long now = System.nanoTime();
    quota.pin(pinned.get());
    sides.tick();
    List.copyOf(connections).forEach(connection -> connection.tick(now));
    links.values().stream()
        .filter(link -> shouldRetire(link, now))
        .forEach(PeerLink::retireCurrent);
  }

  private boolean shouldRetire(PeerLink link, long now) {
    Connection current = link.current();
    // Only a peer without an address knows whether it needs its connection to this node.
    boolean isClosedByPeer =
        context.self().endpoint().isDialable() && !link.peer().endpoint().isDialable();
    long idle = context.config().timeouts().idle().toNanos();
    return current != null
        && current.isOpen()
        && (current.handshake().isOutdated()
            || (link.isIdle()
                && now - current.activity().lastUse() > idle
                && !isKept(link.peer())
                && !isClosedByPeer));
  }

  /** Watches the paths that may cross a NAT, and measures their round trips. */
  void watchPaths(Duration timeout) {
    long now = System.nanoTime();
    List.copyOf(connections).forEach(connection -> connection.watchPath(timeout, now));
    for (Connection open : current()) {
      if (open.path().beginProbe(open.activity().lastUse(), now)) {
        sendOwn(open.peer(), new LivenessProbe());
      }
    }
  }

  @Override
  public int dials() {
    return dials;
  }

  int size() {
    return connections.size();
  }

  /** Flushes and closes all connections. {@code done} runs when the last one is closed. */
  void close(Runnable done) {
    closed = true;
    whenEmpty = done;
    sides.close();
    if (paths != null) {
      paths.close();
    }
    for (PeerLink link : links.values()) {
      Connection current = link.current();
      if (current != null && current.isOpen()) {
        link.writeTo(current);
      }
      link.dropQueue();
    }
    contacts.dropQueues();
    List.copyOf(connections).forEach(Connection::finish);
    if (connections.isEmpty()) {
      done.run();
    }
  }

  /** Closes all connections immediately, and drops queued frames. */
  void abort() {
    Collection<Connection> left = List.copyOf(connections);
    left.forEach(connection -> connection.fail("shutting down"));
  }
}
