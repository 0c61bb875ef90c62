package io.kringle.transport.tcp;

import io.kringle.common.access.Grant;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits, counts and supervises the {@linkplain SideConnections side connections} of one transport.
 * Confined to the transport's event loop, except for {@link #dial}.
 */
// Justification: a failed close or move ends in the channel's close future, which is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class SideLinks implements ConnectionListener {
  /** The permissions of the peer, on the channel of an open connection. */
  static final AttributeKey<Grant> GRANT = AttributeKey.valueOf(SideLinks.class, "grant");

  private final TransportContext context;
  private final Sockets sockets;
  private final Consumer<Connection> onOpen;
  private final Tunnels tunnels;

  /** The connections whose channels are still on this event loop. */
  private final Set<Connection> greeting = new LinkedHashSet<>();

  /** The connections that count against the limits. Other event loops remove closed ones. */
  private final Map<Connection, Slot> slots = new ConcurrentHashMap<>();

  private Map<String, SideProtocol> protocols = Map.of();
  private @Nullable Relay relay;
  private boolean closed;

  /** Connects a side connection to a peer that cannot be dialled. */
  interface Relay {
    void connectSide(Peer peer, Connection side, Consumer<String> failed);
  }

  private record Slot(
      SideProtocol protocol,
      Id peer,
      Supplier<ChannelHandler> handler,
      CompletableFuture<Channel> opened) {}

  /** {@code onOpen} sees each connection before it leaves this event loop. */
  SideLinks(
      TransportContext context, Sockets sockets, Tunnels tunnels, Consumer<Connection> onOpen) {
    this.onOpen = onOpen;
    this.context = context;
    this.sockets = sockets;
    this.tunnels = tunnels;
  }

  void relayThrough(Relay circuits) {
    relay = circuits;
  }

  Id self() {
    return context.self().id();
  }

  void serve(Map<String, SideProtocol> registered) {
    protocols = registered;
  }

  void dial(
      SideProtocol protocol, Peer to, ChannelHandler handler, CompletableFuture<Channel> opened) {
    context.loop().execute(() -> connect(to, new Slot(protocol, to.id(), () -> handler, opened)));
  }

  private void connect(Peer to, Slot slot) {
    Optional<String> refusal = refusal(slot.protocol(), to.id());
    if (refusal.isPresent()) {
      slot.opened().completeExceptionally(new IOException(refusal.get()));
      return;
    }
    Connection connection =
        Connection.dialled(context, this, to.endpoint(), Optional.of(to.id()), 0);
    connection.handshake.requestSide(slot.protocol().name());
    greeting.add(connection);
    slots.put(connection, slot);
    if (relay != null && !to.endpoint().isDialable()) {
      relay.connectSide(to, connection, reason -> abort(connection, reason));
    } else {
      tunnels.open(
          to.endpoint(),
          Optional.of(to.id()),
          Sockets.From.ANY,
          channel -> sockets.encryption.dial(channel, to.endpoint(), false, connection),
          reason -> abort(connection, reason));
    }
  }

  private void abort(Connection connection, String reason) {
    connection.fail(reason);
    closed(connection);
  }

  /** {@inheritDoc} If too many wait for the verification of a token, the oldest is refused. */
  @Override
  public void accepted(Connection connection) {
    List<Connection> waiting =
        greeting.stream().filter(each -> each.isVerifying() && !each.isDialled()).toList();
    if (waiting.size() >= context.config().limits().maxHandshakes()) {
      waiting.get(0).handshake.refuse("too many handshakes are pending");
    }
    greeting.add(connection);
  }

  @Override
  public Optional<String> refusal(Connection connection, Hello hello) {
    Id id = hello.id();
    String name = connection.handshake.side().orElseThrow();
    SideProtocol protocol = protocols.get(name);
    if (protocol == null) {
      return Optional.of("this node does not serve side connections of '" + name + "'");
    }
    Optional<String> refusal = refusal(protocol, id);
    if (refusal.isEmpty()) {
      Supplier<ChannelHandler> handler = () -> protocol.accept().apply(connection.peer());
      slots.put(connection, new Slot(protocol, id, handler, new CompletableFuture<>()));
    }
    return refusal;
  }

  private Optional<String> refusal(SideProtocol protocol, Id peer) {
    List<Slot> used =
        slots.values().stream()
            .filter(slot -> slot.protocol().name().equals(protocol.name()))
            .toList();
    String limit = "limit of %d '" + protocol.name() + "' connections %s reached";
    if (closed) {
      return Optional.of("shutting down");
    } else if (used.size() >= protocol.maxConnections()) {
      return Optional.of(limit.formatted(protocol.maxConnections(), "per node"));
    }
    return used.stream().filter(slot -> slot.peer().equals(peer)).count() >= protocol.maxPerPeer()
        ? Optional.of(limit.formatted(protocol.maxPerPeer(), "per peer"))
        : Optional.empty();
  }

  /**
   * Moves the channel to the protocol's event loop. Nothing is read meanwhile, and {@code
   * connection} holds the bytes that arrived with the greeting.
   */
  @Override
  public void opened(Connection connection) {
    Slot slot = slots.get(connection);
    if (slot == null) {
      connection.fail("shutting down");
      return;
    }
    greeting.remove(connection);
    onOpen.accept(connection);
    Channel channel = connection.channel();
    channel.attr(GRANT).set(connection.grant());
    channel
        .closeFuture()
        .addListener(down -> {
          slots.remove(connection);
          slot.opened().completeExceptionally(new IOException("connection closed"));
        });
    channel.config().setAutoRead(false);
    channel.pipeline().addFirst(new NoReads());
    // One more turn, because a read that this loop has already queued must run here first.
    channel.deregister().addListener(off -> context.loop().execute(() -> move(connection, slot)));
  }

  private static void move(Connection connection, Slot slot) {
    Channel channel = connection.channel();
    EventLoop target = slot.protocol().loop().get();
    if (!channel.isOpen() || target.isShuttingDown()) {
      channel.close();
      return;
    }
    ChannelPromise moved = channel.newPromise();
    moved.addListener(registered -> {
      if (registered.isSuccess()) {
        channel.pipeline().remove(NoReads.class);
        channel.config().setAutoRead(true);
        channel.pipeline().addLast(slot.handler().get());
        slot.opened().complete(channel);
        channel.pipeline().remove(connection);
      }
    });
    target.register(moved);
  }

  @Override
  public void closed(Connection connection) {
    Slot slot = greeting.remove(connection) ? slots.remove(connection) : null;
    if (slot != null) {
      slot.opened().completeExceptionally(new IOException(connection.end().reason()));
    }
  }

  /** Ends handshakes that take too long, and the connections of peers that lost their admission. */
  void tick() {
    long now = System.nanoTime();
    List.copyOf(greeting).forEach(connection -> connection.tick(now));
    for (Connection connection : slots.keySet()) {
      if (connection.handshake.proof.isInvalid() || connection.isTokenInvalid()) {
        connection.channel().close();
      }
    }
  }

  /** Closes the open connections that meet a condition. */
  void closeIf(Predicate<Connection> which) {
    slots.keySet().stream()
        .filter(Connection::isHandshakeComplete)
        .filter(which)
        .forEach(open -> open.channel().close());
  }

  void close() {
    closed = true;
    List.copyOf(greeting).forEach(connection -> abort(connection, "shutting down"));
    slots.keySet().forEach(connection -> connection.channel().close());
  }

  /** A side connection claims no address, and never displaces a node that has the same id. */
  @Override
  public boolean beginVerification(Connection connection, Hello hello) {
    return false;
  }

  @Override
  public ConnectionListener divertToSide(Connection connection) {
    return this;
  }

  @Override
  public int dials() {
    return 0;
  }

  @Override
  public void goAwayReceived(Connection connection) {
    throw new IllegalStateException("a side connection carries no messages");
  }

  @Override
  public void received(Peer from, Grant grant, Message message, int bytes) {
    throw new IllegalStateException("a side connection carries no messages");
  }
}
