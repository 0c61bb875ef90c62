package io.kringle.transport.tcp;

import io.kringle.common.DescriptorShares;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.nat.NodeLookup;
import io.kringle.transport.tcp.path.Splicer;
import io.kringle.transport.tcp.tunnel.Dialer;
import io.kringle.transport.tcp.tunnel.TunnelClient;
import io.kringle.transport.tcp.tunnel.TunnelRoute;
import io.kringle.transport.tcp.tunnel.TunnelServer;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lets clients reach every node through one address, such as a load balancer, by connecting the
 * transport to its {@link TunnelClient} or {@link TunnelServer}. Until it is enabled, every dial is
 * an ordinary one. Confined to the event loop.
 */
final class Tunnels {
  /** A tunnel often has a passing cause, such as a member's new address. */
  private static final Duration FIRST_CHECK = Duration.ofSeconds(1);

  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

  final Splicer splicer;
  private final TransportContext context;
  private final Sockets sockets;
  private final Consumer<Connection> retire;
  private Optional<TunnelClient> client = Optional.empty();
  private Optional<TunnelServer> server = Optional.empty();

  /** The ring of the latest member. A joining client dials members before it adopts their ring. */
  private Optional<Id> ringSeen = Optional.empty();

  /** {@code retire} closes a connection gracefully. */
  Tunnels(TransportContext context, Sockets sockets, Consumer<Connection> retire) {
    this.context = context;
    this.sockets = sockets;
    this.retire = retire;
    this.splicer =
        new Splicer(
            context.loop(), () -> sockets.newLoop(new DefaultThreadFactory("kringle-relay", true)));
  }

  void enable(List<Endpoint> seeds, NodeLookup lookup, Predicate<Id> isKnown) {
    Duration timeout = context.config().timeouts().connect();
    Dialer dialer = dialer(Sockets.From.ANY);
    if (context.self().isClient()) {
      client = Optional.of(new TunnelClient(context.loop(), dialer, seeds, timeout));
    } else if (context.authenticator().mode() != Mode.PUBLIC) {
      // Tunnels take at most half of the handshakes that a member allows this node's address, and
      // give up on a member before the client gives up on them.
      TunnelServer.Limits limits =
          new TunnelServer.Limits(
              DescriptorShares.TUNNELS.fit(context.config().limits().maxClients()),
              ConnectionQuota.HANDSHAKES_PER_SECOND / 2,
              ConnectionQuota.HANDSHAKE_BURST / 2,
              timeout.dividedBy(2));
      Id self = context.self().id();
      server =
          Optional.of(
              new TunnelServer(
                  self,
                  context.ring()::ringId,
                  whileActive(lookup),
                  isKnown,
                  dialer,
                  splicer,
                  limits));
    }
  }

  /** A member that is joining or leaving knows too little to say that another does not exist. */
  private NodeLookup whileActive(NodeLookup lookup) {
    return (id, done) -> {
      if (context.ring().isJoining()) {
        done.accept(Result.failed(Failure.Kind.UNAVAILABLE, "the member is starting or stopping"));
      } else {
        lookup.find(id, done);
      }
    };
  }

  private Dialer dialer(Sockets.From from) {
    return (to, init, failed) -> sockets.open(to, from, init, why -> failed.accept(why.reason()));
  }

  private Optional<Id> ring() {
    return context.ring().ringId().or(() -> ringSeen);
  }

  /** Whether a dial may reach its node elsewhere than at the dialled address. */
  boolean mayReroute(Endpoint to, Optional<Id> wanted) {
    return client.isPresent() && wanted.isPresent() && to.isDialable() && ring().isPresent();
  }

  /** Opens a channel to the node that advertises an address; as {@link Sockets#open}. */
  void open(
      Endpoint to,
      Optional<Id> wanted,
      Sockets.From from,
      Consumer<Channel> init,
      Consumer<String> failed) {
    if (mayReroute(to, wanted)) {
      Peer member = new Peer(wanted.orElseThrow(), to, 0);
      client.orElseThrow().open(member, ring().orElseThrow(), dialer(from), init, failed);
    } else {
      dialer(from).open(to, init, failed);
    }
  }

  /** Prepares an accepted channel; as {@link TunnelServer#accepted}. */
  void accepted(Channel channel, Runnable spliced) {
    server.ifPresent(it -> it.accepted(channel, spliced));
  }

  /** Learns from a new connection of a link. */
  void opened(Connection connection) {
    if (client.isEmpty() || !connection.peer().endpoint().isDialable()) {
      return;
    }
    ringSeen = connection.hello().ring().or(() -> ringSeen);
    Optional<TunnelRoute> route = routeOf(connection);
    if (route.isEmpty()) {
      connection.dialledEndpoint().filter(Endpoint::isDialable).ifPresent(client.get()::reached);
    } else if (!route.get().isDirect()) {
      Future<?> checks =
          context
              .loop()
              .scheduleWithFixedDelay(
                  () -> checkDirect(connection),
                  FIRST_CHECK.toNanos(),
                  CHECK_INTERVAL.toNanos(),
                  TimeUnit.NANOSECONDS);
      var _ = connection.channel().closeFuture().addListener(down -> checks.cancel(false));
    }
  }

  /** Closes a connection gracefully if its member can be dialled now, so the next one is direct. */
  private void checkDirect(Connection connection) {
    ring()
        .ifPresent(id ->
            client
                .orElseThrow()
                .checkDirect(connection.peer(), id, () -> retire.accept(connection)));
  }

  /** Returns the route by which a client has dialled the peer of an open connection. */
  static Optional<TunnelRoute> routeOf(Connection connection) {
    return TunnelClient.routeOf(connection.channel())
        .filter(route -> route.member().id().equals(connection.peer().id()));
  }

  /** Whether a connection passes through a member's tunnel, seen from either end. */
  static boolean isTunnelled(Connection connection) {
    return TunnelServer.isForwarded(connection.channel())
        || TunnelClient.routeOf(connection.channel()).filter(TunnelRoute::isTunnelled).isPresent();
  }

  Optional<Endpoint> entryFor(Id member) {
    return client.flatMap(it -> it.entryFor(member));
  }

  boolean isFailureInDoubt(Id peer) {
    return client.filter(it -> it.isFailureInDoubt(peer)).isPresent();
  }

  int count() {
    return server.map(TunnelServer::tunnels).orElse(0);
  }

  long refusals() {
    return server.map(TunnelServer::refusals).orElse(0L);
  }

  void close() {
    client.ifPresent(TunnelClient::close);
    splicer.close();
  }
}
