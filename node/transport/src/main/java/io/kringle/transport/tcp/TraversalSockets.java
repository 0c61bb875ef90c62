package io.kringle.transport.tcp;

import io.kringle.common.BoundedMap;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.Circuit;
import io.kringle.transport.nat.NatTraversal;
import io.kringle.transport.nat.PathSockets;
import io.kringle.transport.tcp.path.CircuitSplicer;
import io.kringle.transport.tcp.path.Preamble;
import io.kringle.transport.tcp.path.Preamble.Kind;
import io.kringle.transport.tcp.path.PreambleExchange;
import io.kringle.transport.tcp.tunnel.TunnelRoute;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the direct, hole-punched and relayed connections that {@link NatTraversal} asks for. Each
 * begins with a {@link Preamble} in both directions, and continues with TLS and the ordinary
 * handshake. Confined to the event loop.
 *
 * <p>Bound: {@link TcpConfig.Limits#maxHandshakes} attempts wait for a preamble; more fail.
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class TraversalSockets implements PathSockets, ConnectionListener.PathFinder {
  private static final long PUNCH_RETRY_MILLIS = 100;
  private static final long REDIAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_REDIALLED = 256;

  private final TransportContext context;
  private final Sockets sockets;
  private final PeerLinks links;
  private final OpenLinks view;
  private final NatTraversal nat;
  private final Executor steps;
  private final CircuitSplicer splicer;
  private final SecureRandom random = new SecureRandom();
  private final Set<Attempt> attempts = new LinkedHashSet<>();
  private final BoundedMap<Id, Long> redialledAt = new BoundedMap<>(MAX_REDIALLED);
  private boolean closed;

  TraversalSockets(
      TransportContext context,
      Sockets sockets,
      PeerLinks links,
      OpenLinks view,
      NatTraversal nat,
      Executor steps) {
    this.context = context;
    this.sockets = sockets;
    this.links = links;
    this.view = view;
    this.nat = nat;
    this.steps = steps;
    this.splicer = new CircuitSplicer(context.loop(), links.tunnels.splicer, nat::circuitClosed);
  }

  @Override
  public void search(Peer peer, Consumer<String> failed) {
    inStep(() ->
        nat.connect(
            peer,
            view.hints(peer.id()),
            result -> {
              if (result instanceof Result.Failed<PathKind> error) {
                failed.accept(error.failure().message());
              }
            }));
  }

  @Override
  public void opened(Connection connection) {
    inStep(() -> nat.pathOpened(connection.peer(), connection.path.kind()));
    if (connection.hidesRing() && !context.ring().isJoining()) {
      // The node has joined through another seed during this handshake.
      links.retire(connection);
    } else if (connection.isDialled()
        && connection.peer().endpoint().isDialable()
        && Tunnels.routeOf(connection).map(TunnelRoute::isDirect).orElse(true)
        && sockets.missedListeningPort(connection.channel())) {
      redialFromListeningPort(connection);
    }
  }

  /**
   * Replaces a connection to a member that was dialled while another one occupied the listening
   * port. The member would report the other port's mapping, and the NAT would seem symmetric.
   */
  private void redialFromListeningPort(Connection connection) {
    long now = System.nanoTime();
    Long last = redialledAt.get(connection.peer().id());
    if (last == null || now - last > REDIAL_INTERVAL_NANOS) {
      redialledAt.putNewest(connection.peer().id(), now);
      context.loop().schedule(() -> links.retire(connection), 1, TimeUnit.SECONDS);
    }
  }

  private void inStep(Runnable task) {
    if (!closed) {
      steps.execute(task);
    }
  }

  @Override
  public Optional<Path> path(Id peer) {
    return links
        .current(peer)
        .flatMap(open ->
            Sockets.remote(open.channel())
                .map(remote -> new Path(OpenLinks.kind(open), remote, open.isOfOwnRing())));
  }

  @Override
  public List<Endpoint> localAddresses() {
    return sockets.localAddresses();
  }

  @Override
  public void dial(Id peer, Endpoint address, Consumer<String> failed) {
    new Attempt(peer, Kind.DIAL, Optional.empty(), failed)
        .start(address, Optional.empty(), Sockets.From.PREFERRED);
  }

  @Override
  public void callBack(Id member, Endpoint advertised) {
    new Attempt(member, Kind.DIAL, Optional.empty(), reason -> {})
        .start(advertised, Optional.of(member), Sockets.From.PREFERRED);
  }

  @Override
  public void punch(Id peer, Endpoint address, Duration timeout) {
    punchUntil(peer, address, System.nanoTime() + timeout.toNanos());
  }

  private void punchUntil(Id peer, Endpoint address, long deadline) {
    if (deadline - System.nanoTime() > 0 && !hasDirectPath(peer)) {
      Runnable again = () -> punchUntil(peer, address, deadline);
      Consumer<String> failed =
          reason -> context.loop().schedule(again, PUNCH_RETRY_MILLIS, TimeUnit.MILLISECONDS);
      new Attempt(peer, Kind.PUNCH, Optional.empty(), failed)
          .start(address, Optional.empty(), Sockets.From.REQUIRED);
    }
  }

  private boolean hasDirectPath(Id peer) {
    return links.current(peer).filter(open -> !open.path.isRelayed()).isPresent();
  }

  @Override
  public void joinCircuit(Id peer, Endpoint relay, Id ticket, Consumer<String> failed) {
    new Attempt(peer, Kind.DIAL, Optional.of(ticket), failed).startAtRelay(relay);
  }

  /** Connects a side connection through a circuit of its own. */
  void connectSide(Peer peer, Connection side, Consumer<String> failed) {
    Consumer<Result<NatTraversal.Ticket>> issued =
        result -> {
          if (result instanceof Result.Ok<NatTraversal.Ticket> ok) {
            Attempt attempt =
                new Attempt(peer.id(), Kind.SIDE, Optional.of(ok.value().id()), failed);
            attempt.connection = side;
            attempt.startAtRelay(ok.value().relay());
          } else if (result instanceof Result.Failed<NatTraversal.Ticket> error) {
            failed.accept(error.failure().message());
          }
        };
    inStep(() -> nat.requestCircuit(peer.id(), issued));
  }

  @Override
  public void dialBack(Id peer, Endpoint address, Consumer<Boolean> reached) {
    Optional<Connection> asking = links.current(peer);
    if (asking.isEmpty()) {
      inStep(() -> reached.accept(false));
    } else {
      AddressProbe.start(
          context,
          sockets,
          asking.get().hello(),
          address,
          failure -> inStep(() -> reached.accept(failure.isEmpty())));
    }
  }

  @Override
  public Id newTicket() {
    return Id.random(random);
  }

  /** One socket that this node dials, until the handshake takes over. */
  private final class Attempt {
    private final Id peer;
    private final Preamble own;
    private final Optional<Id> ticket;
    private final Consumer<String> failed;
    private @Nullable Channel channel;
    private @Nullable Connection connection;

    Attempt(Id peer, Kind kind, Optional<Id> ticket, Consumer<String> failed) {
      this.peer = peer;
      this.own = new Preamble(kind, context.self().id());
      this.ticket = ticket;
      this.failed = failed;
    }

    /** The relay has just issued the ticket, so this node is connected to it and knows its id. */
    void startAtRelay(Endpoint relay) {
      Optional<Id> member =
          links.current().stream()
              .map(Connection::peer)
              .filter(each -> each.endpoint().equals(relay))
              .map(Peer::id)
              .findAny();
      start(relay, member, Sockets.From.ANY);
    }

    /** {@code member} is the member that advertises the address, to which a tunnel may lead. */
    void start(Endpoint to, Optional<Id> member, Sockets.From from) {
      if (closed || attempts.size() >= context.config().limits().maxHandshakes()) {
        inStep(() -> failed.accept("too many connection attempts are in progress"));
        return;
      }
      attempts.add(this);
      long timeout = context.config().timeouts().handshake().toNanos();
      context.loop().schedule(() -> fail(to + " did not respond"), timeout, TimeUnit.NANOSECONDS);
      links.tunnels.open(to, member, from, opened -> begin(opened, to), this::fail);
    }

    private void begin(Channel opened, Endpoint to) {
      channel = opened;
      String reason =
          ticket.isPresent()
              ? "the relay at " + to + " closed the circuit"
              : "the node does not answer at " + to;
      opened.pipeline().addLast(new PreambleExchange(ticket, own, peer, this::met));
      opened.closeFuture().addListener(down -> context.loop().execute(() -> fail(reason)));
      if (!attempts.contains(this)) {
        opened.close();
      }
    }

    private void met(Channel opened, Preamble other) {
      attempts.remove(this);
      boolean isServer = own.isServerFor(other);
      Connection next = connection != null ? connection : links.connections.adopt(peer, isServer);
      boolean isPunched = own.kind() == Kind.PUNCH || other.kind() != Kind.ACCEPT;
      next.path.setKind(
          ticket.isPresent() ? PathKind.RELAYED : isPunched ? PathKind.PUNCHED : PathKind.DIRECT);
      sockets.encryption.secure(opened, isServer, peer, next);
      opened.closeFuture().addListener(down -> inStep(() -> reportUnlessOpened(next)));
    }

    private void reportUnlessOpened(Connection ended) {
      if (!ended.isHandshakeComplete() || !ended.peer().id().equals(peer)) {
        failed.accept(ended.end().reason());
      }
    }

    void fail(String reason) {
      if (attempts.remove(this)) {
        if (channel != null) {
          channel.close();
        }
        inStep(() -> failed.accept(reason));
      }
    }
  }

  @Override
  public void accepted(Channel channel, Connection connection) {
    channel.pipeline().addFirst(new PreambleReader(connection));
  }

  /** Handles the preamble of an accepted connection, if it has one. */
  private final class PreambleReader extends ByteToMessageDecoder {
    private final Connection connection;

    PreambleReader(Connection connection) {
      this.connection = connection;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
      Optional<Kind> kind = Preamble.peek(in).filter(any -> connection.isGreeting());
      boolean isTicket = kind.equals(Optional.of(Kind.TICKET));
      if (kind.isPresent() && in.readableBytes() < (isTicket ? 2 : 1) * Preamble.BYTES) {
        return;
      }
      if (isTicket) {
        redeem(ctx, Preamble.read(in).orElseThrow().id(), Preamble.read(in));
      } else if (kind.isPresent()) {
        in.skipBytes(Preamble.BYTES);
        connection.path.setKind(kind.get() == Kind.PUNCH ? PathKind.PUNCHED : PathKind.DIRECT);
        ctx.writeAndFlush(new Preamble(Kind.ACCEPT, context.self().id()).encode());
      }
      ctx.pipeline().remove(this);
    }

    private void redeem(ChannelHandlerContext ctx, Id ticket, Optional<Preamble> forwarded) {
      Optional<Circuit> circuit = forwarded.flatMap(any -> nat.redeem(ticket));
      if (circuit.isEmpty()) {
        connection.handshake.refuse("the relay ticket is unknown, used or expired");
        return;
      }
      links.connections.release(connection);
      while (ctx.pipeline().last() != this) {
        ctx.pipeline().removeLast();
      }
      splicer.add(circuit.get(), ctx.channel(), forwarded.orElseThrow());
    }
  }

  @Override
  public void close() {
    closed = true;
    List.copyOf(attempts).forEach(attempt -> attempt.fail("shutting down"));
    splicer.close();
  }
}
