package io.kringle.transport.tcp;

import io.kringle.codec.CertificatesRevoked;
import io.kringle.codec.DuplicateRefused;
import io.kringle.codec.LivenessProbe;
import io.kringle.codec.LivenessReply;
import io.kringle.codec.RevocationsKnown;
import io.kringle.codec.UnknownType;
import io.kringle.codec.WireMessages;
import io.kringle.common.BoundedMap;
import io.kringle.common.access.Grant;
import io.kringle.common.io.Logs;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.UnknownMessage;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Handshake;
import io.kringle.transport.tcp.tunnel.TunnelServer;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Holds all connections of a transport, from the dial or accept to the close. It admits them within
 * the quota, has their peers verified, and hands the open ones to their {@link PeerLinks links}.
 * Confined to the event loop.
 */
final class Connections implements ConnectionListener {
  private static final Logger log = Logs.get(Connections.class);

  private static final int MAX_GRANTS = 16_384;

  final SideLinks sides;
  final ConnectionQuota quota;
  final DuplicateIdResolver duplicates;
  private final TransportContext context;
  private final Sockets sockets;
  private final PeerLinks links;
  private final Set<Connection> connections = new LinkedHashSet<>();
  private final DialBacks dialBacks;
  private final FormatProbes formats;
  private final RefusalCache refusals = new RefusalCache();

  /** The permissions with which each client has last connected. */
  private final BoundedMap<Id, Grant> grants = BoundedMap.lru(MAX_GRANTS);

  /** The dials to unpinned peers that have not begun, oldest first; one for each link at most. */
  private final Queue<WaitingDial> waiting = new ArrayDeque<>();

  private int dials;
  private boolean closed;
  private Runnable whenEmpty = () -> {};

  private record WaitingDial(Runnable begin, long since) {}

  Connections(TransportContext context, Sockets sockets, PeerLinks links) {
    this.context = context;
    this.sockets = sockets;
    this.links = links;
    this.sides = new SideLinks(context, sockets, links.tunnels, this::bind);
    this.quota = new ConnectionQuota(context.config(), connections, links::isIdle, links::retire);
    this.duplicates = new DuplicateIdResolver(context, links, quota);
    this.dialBacks = new DialBacks(context, sockets, this::reached);
    this.formats = new FormatProbes(context, connections);
  }

  List<Connection> all() {
    return List.copyOf(connections);
  }

  /** Dials in a later turn, so that a failure is never reported within the call that caused it. */
  Connection dial(Endpoint to, Optional<Id> wanted, boolean tls) {
    Connection connection = Connection.dialled(context, this, to, wanted, ++dials);
    Runnable begin = () -> begin(connection, to, wanted, tls);
    if (wanted.filter(quota::isUnpinned).isPresent()) {
      waiting.add(new WaitingDial(begin, System.nanoTime()));
      context.loop().execute(this::beginWaiting);
    } else {
      context.loop().execute(begin);
    }
    return connection;
  }

  /** A burst of dials waits for capacity, for at most the timeout of a handshake. */
  private void beginWaiting() {
    long expired = System.nanoTime() - context.config().timeouts().handshake().toNanos();
    while (!waiting.isEmpty()
        && (closed || waiting.element().since() - expired < 0 || !quota.isExhausted())) {
      waiting.remove().begin().run();
    }
  }

  private void begin(Connection connection, Endpoint to, Optional<Id> wanted, boolean tls) {
    Optional<ConnectionEnd> refused = refusals.recent(destination(to, wanted), System.nanoTime());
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
      links.tunnels.open(
          to,
          wanted,
          Sockets.From.PREFERRED,
          channel -> sockets.encryption.dial(channel, to, tls, connection),
          reason -> {
            connection.fail(reason);
            closed(connection);
          });
    }
  }

  private RefusalCache.Dial destination(Endpoint to, Optional<Id> wanted) {
    return new RefusalCache.Dial(to, wanted, links.tunnels.mayReroute(to, wanted));
  }

  Connection accept(Channel channel) {
    Connection connection = Connection.accepted(context, this);
    sockets.encryption.accept(channel, connection);
    return connection;
  }

  @Override
  public boolean beginVerification(Connection connection, Hello hello) {
    return dialBacks.begin(connection, hello) || duplicates.begin(connection, hello);
  }

  private void reached(Connection newcomer, Hello hello) {
    if (!duplicates.begin(newcomer, hello)) {
      newcomer.handshake.admit(hello);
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
      connection.handshake.refuse("shutting down");
    }
  }

  @Override
  public Optional<String> refusal(Connection connection, Hello hello) {
    Peer peer = hello.peer();
    if (!peer.isClient() && TunnelServer.isForwarded(connection.channel())) {
      // It would count against the connections of the forwarding member's address.
      return Optional.of("only clients may connect through a tunnel");
    }
    if (peer.isClient()) {
      return quota.clientRefusal(connection.grant());
    }
    // A second connection with a peer, as when both dial at once, displaces no other.
    boolean isOptional =
        (hello.features() & Handshake.OPTIONAL) != 0 && links.link(peer.id()).isEmpty();
    Optional<String> declined =
        isOptional ? quota.optionalRefusal(peer.id(), links.memberCount()) : Optional.empty();
    return declined.or(() -> quota.refusal(Optional.of(peer.id()), connection.remote()));
  }

  @Override
  public ConnectionListener divertToSide(Connection connection) {
    release(connection);
    sides.accepted(connection);
    return sides;
  }

  @Override
  public int dials() {
    return dials;
  }

  /** Closes all connections immediately, and drops queued frames. */
  void abort() {
    all().forEach(connection -> connection.fail("shutting down"));
  }

  @Override
  public void opened(Connection connection) {
    bind(connection);
    formats.opened(connection);
    links.opened(connection);
    duplicates.onAlive(connection);
  }

  /**
   * Keeps an id to one grant at a time. When a client presents another token, its older connections
   * close, and the node drops what it has begun for the client under the earlier token.
   */
  private void bind(Connection opened) {
    Peer peer = opened.peer();
    Grant before = peer.isClient() ? grants.put(peer.id(), opened.grant()) : null;
    if (before != null && !before.equals(opened.grant())) {
      Predicate<Connection> isOlder =
          other -> other.peer().id().equals(peer.id()) && !other.grant().equals(opened.grant());
      all().stream().filter(Connection::isOpen).filter(isOlder).forEach(links::retire);
      sides.closeIf(isOlder);
      context.inbound().unreachable(peer, "it has presented another access token");
    }
  }

  @Override
  public void received(Peer from, Grant grant, Message message, int bytes) {
    if (formats.isPending(from)) {
      formats.received(from, message, bytes, () -> dispatch(from, grant, message));
    } else {
      dispatch(from, grant, message);
    }
  }

  /** Messages that are not the transport's own go to the node. */
  private void dispatch(Peer from, Grant grant, Message message) {
    switch (message) {
      case LivenessProbe _ -> links.sendOwn(from, new LivenessReply());
      case LivenessReply _ -> links.current(from.id()).ifPresent(duplicates::onAlive);
      case DuplicateRefused refused -> refusedAsDuplicate(from, refused);
      case RevocationsKnown known ->
          links.revocations.compare(known, reply -> links.sendOwn(from, reply));
      case CertificatesRevoked revoked -> links.revocations.learn(from, revoked);
      case UnknownMessage unknown -> sentUnknown(from, unknown.number());
      default -> context.inbound().received(from, grant, message);
    }
  }

  /** Like the refusal of a join, it counts only from a member, and not in a public ring. */
  private void refusedAsDuplicate(Peer from, DuplicateRefused refused) {
    if (context.ring().isJoining()
        && !from.isClient()
        && context.authenticator().mode() != Mode.PUBLIC) {
      context.inbound().duplicateDetected(Handshake.printable(refused.reason()));
    }
  }

  /** Replies with {@link UnknownType}, except to an UnknownType or a GoAway. */
  private void sentUnknown(Peer peer, int number) {
    log.debug("{} sent a message of unknown type {}", peer, number);
    if (number != WireMessages.UNKNOWN_TYPE && number != WireMessages.GO_AWAY) {
      links.sendOwn(peer, new UnknownType(number));
    }
  }

  @Override
  public void goAwayReceived(Connection connection) {
    links.goAwayReceived(connection);
  }

  @Override
  public void closed(Connection connection) {
    if (!connections.remove(connection)) {
      return;
    }
    dialBacks.closed(connection);
    formats.closed(connection);
    connection
        .dialledEndpoint()
        .ifPresent(to ->
            refusals.note(
                destination(to, connection.handshake.wanted()),
                connection.end(),
                System.nanoTime()));
    if (connection.end() instanceof ConnectionEnd.Duplicate copy && !closed) {
      context.inbound().duplicateDetected(copy.reason());
    }
    links.closed(connection);
    duplicates.closed(connection);
    if (!waiting.isEmpty()) {
      context.loop().execute(this::beginWaiting);
    }
    if (connections.isEmpty()) {
      whenEmpty.run();
    }
  }

  void tick(long now) {
    quota.updatePinned();
    beginWaiting();
    sides.tick();
    all().forEach(connection -> connection.tick(now));
  }

  /** Closes all connections after their last writes; {@code done} runs when none is left. */
  void close(Runnable done) {
    closed = true;
    whenEmpty = done;
    sides.close();
    all().forEach(Connection::finish);
    if (connections.isEmpty()) {
      done.run();
    }
  }
}
