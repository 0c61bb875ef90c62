package io.kringle.transport.tcp;

import io.kringle.codec.GoAway;
import io.kringle.codec.KryoCodec;
import io.kringle.codec.LivenessProbe;
import io.kringle.codec.MessageTooLargeException;
import io.kringle.codec.UnknownType;
import io.kringle.common.LogThrottle;
import io.kringle.common.io.Logs;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.Revocation;
import io.kringle.transport.nat.NatConfig;
import io.kringle.transport.nat.NatTraversal;
import io.kringle.transport.nat.NodeLookup;
import io.kringle.transport.tcp.path.PathMonitor;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Sends and receives a node's messages over TCP, on one event loop. All methods, and the {@link
 * Inbound}, are called on that loop. The {@code Inbound} is never called from within {@link #send}
 * or {@link #contact}.
 *
 * <p>Each peer has one bidirectional connection, whichever node dialled. Two simultaneous
 * connections are merged without loss. A peer that restarts is reported unreachable once, and its
 * new connection is used from then on.
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
public final class TcpTransport {
  private static final Logger log = Logs.get(TcpTransport.class);
  private static final long MAX_TICK_MILLIS = 1000;
  private static final int MAX_TO_SELF = 10_000;
  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

  private final TransportContext context;
  private final PeerLinks links;
  private final Channel server;
  private final Sockets sockets;
  private final OpenLinks view;
  private final List<ScheduledFuture<?>> ticks = new ArrayList<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private boolean closing;
  private int toSelf;
  private Duration pathTimeout = NatConfig.DEFAULT.pathTimeout();

  private TcpTransport(TransportContext context, Sockets sockets, Channel server) {
    this.sockets = sockets;
    this.links = new PeerLinks(context, sockets);
    this.view = new OpenLinks(context, links);
    this.context = context;
    this.server = server;
    long millis = context.config().timeouts().shortest().toMillis() / 4;
    long tick = PathMonitor.TICK.toNanos();
    long period = Math.max(1, Math.min(millis, MAX_TICK_MILLIS));
    ticks.add(
        context.loop().scheduleAtFixedRate(links::tick, period, period, TimeUnit.MILLISECONDS));
    ticks.add(
        context
            .loop()
            .scheduleWithFixedDelay(
                () -> links.watchPaths(pathTimeout), tick, tick, TimeUnit.NANOSECONDS));
  }

  /** Creates event loops, on epoll if available. The caller shuts them down. */
  public static EventLoopGroup eventLoops(int threads) {
    return eventLoops(threads, new DefaultThreadFactory("transport"));
  }

  /** Like {@link #eventLoops(int)}, with the given threads. */
  public static EventLoopGroup eventLoops(int threads, ThreadFactory factory) {
    return Sockets.eventLoops(Epoll.isAvailable(), threads, factory);
  }

  /**
   * Starts listening. May be called on any thread.
   *
   * @param codec used by this transport only
   * @return the transport, or the bind failure; completes on the event loop
   * @throws IllegalArgumentException if the codec lacks the transport's own messages
   */
  public static CompletionStage<TcpTransport> bind(
      EventLoop loop,
      TcpConfig config,
      TcpIdentity identity,
      RingIdSource ring,
      KryoCodec codec,
      Inbound inbound) {
    if (!codec.knows(UnknownType.class) || !codec.knows(GoAway.class)) {
      throw new IllegalArgumentException(
          "the wire schema must include the transport's own message types (WireMessages)");
    }
    CompletableFuture<TcpTransport> bound = new CompletableFuture<>();
    Sockets sockets =
        new Sockets(loop, config.timeouts(), new Encryption(identity.authenticator(), config));
    Function<Peer, TransportContext> context =
        self ->
            new TransportContext(
                loop,
                config,
                self,
                identity.authenticator(),
                identity.minVersion(),
                new SecureRandom().nextLong(),
                ring,
                codec,
                new TransportContext.ScratchBuffer(),
                inbound,
                new TransportCounters(),
                new SendBudget(config.limits().maxQueuedInAll()),
                new LogThrottle(WARNING_INTERVAL, log::warn));
    loop.execute(() ->
        sockets.resolve(
            config.listen(),
            at -> listen(sockets, config.listen(), at, identity, context, bound),
            reason -> bound.completeExceptionally(new UnknownHostException(reason))));
    return bound.copy();
  }

  /**
   * No connection is accepted before this turn of the loop ends, so the links are ready in time.
   */
  private static void listen(
      Sockets sockets,
      Endpoint address,
      InetSocketAddress resolved,
      TcpIdentity identity,
      Function<Peer, TransportContext> contextOf,
      CompletableFuture<TcpTransport> bound) {
    ChannelFuture listening =
        sockets.listen(
            resolved,
            from -> bound.join().links.connections.isWelcome(from),
            channel -> bound.join().links.accept(channel));
    listening.addListener(done -> {
      if (!listening.isSuccess()) {
        bound.completeExceptionally(listening.cause());
        return;
      }
      Endpoint at = identity.advertised().orElse(endpoint(address, listening.channel()));
      TransportContext context =
          contextOf.apply(new Peer(identity.id(), at, identity.incarnation()));
      sockets.listening(listening.channel(), !at.isDialable());
      bound.complete(new TcpTransport(context, sockets, listening.channel()));
    });
  }

  private static Endpoint endpoint(Endpoint asked, Channel server) {
    return new Endpoint(asked.host(), ((InetSocketAddress) server.localAddress()).getPort());
  }

  public Peer self() {
    return context.self();
  }

  /**
   * Lets this transport reach, and relay for, nodes that cannot be dialled. Call it once, before
   * the node joins.
   *
   * @param steps runs a task in a later step of the node, in order with the {@link Inbound}'s calls
   */
  public void traverse(NatTraversal nat, NatConfig config, Executor steps) {
    TraversalSockets paths = new TraversalSockets(context, sockets, links, view, nat, steps);
    pathTimeout = config.pathTimeout();
    view.setOwnAddresses(nat::addresses);
    links.traverse(paths);
    links.connections.sides.relayThrough(paths::connectSide);
    nat.attach(paths);
  }

  /**
   * Lets a client reach members through tunnels, and a member provide them. All nodes of a ring
   * must call it, once, before they join.
   *
   * @param seeds the addresses at which a client may enter, besides those that it has reached
   * @param lookup finds the members that clients ask for; it calls back on the event loop
   * @param isKnown whether the lookup of an id needs no message; called on the event loop
   */
  public void tunnel(List<Endpoint> seeds, NodeLookup lookup, Predicate<Id> isKnown) {
    links.tunnels.enable(seeds, lookup, isKnown);
  }

  /** Returns the connections, for the protocols. */
  public Links links() {
    return view;
  }

  /** Returns the bound address, with the port that the system has chosen. */
  public Endpoint listening() {
    return endpoint(context.config().listen(), server);
  }

  /**
   * Must be called when the node has joined or created a ring; closes connections of other rings.
   */
  public void enteredRing() {
    links.enteredRing();
  }

  /**
   * Sends a message to a peer, connecting if necessary. A message to this node itself is delivered
   * in a later turn.
   *
   * @return false if the message was dropped: the queue is full, the message exceeds the frame
   *     size, or the transport is closing
   * @throws IllegalArgumentException if the message's type is not registered
   */
  public boolean send(Peer to, Message message) {
    if (closing) {
      return false;
    }
    if (to.id().equals(context.self().id())) {
      return loopBack(message);
    }
    int length = encode(message);
    boolean isSecure = message instanceof Links.SecureMessage;
    return length >= 0 && count(links.send(to, context.codec().buffer(), length, isSecure), length);
  }

  /**
   * Sends to the node at an endpoint, or reports {@link Inbound#contactFailed}.
   *
   * @throws IllegalArgumentException if the message's type was never registered
   */
  public void contact(Endpoint to, Message message) {
    if (closing) {
      return;
    }
    int length = encode(message);
    if (length < 0) {
      context.loop().execute(() -> context.inbound().contactFailed(to, "message too large"));
    } else {
      count(links.contact(to, context.codec().buffer(), length), length);
    }
  }

  /**
   * Contacts this node's previous address. If a process with its identity still responds there,
   * this node runs on a copy of its data directory, and {@link Inbound#duplicateDetected} is
   * called. The copy of a single-node ring could not detect that otherwise.
   */
  public void probePreviousAddress(Endpoint before) {
    contact(before, new LivenessProbe());
  }

  private boolean loopBack(Message message) {
    if (toSelf >= MAX_TO_SELF) {
      context.counters().droppedFull++;
      return false;
    }
    toSelf++;
    context
        .loop()
        .execute(() -> {
          toSelf--;
          if (!closing) {
            context.inbound().received(context.self(), message);
          }
        });
    return true;
  }

  /** Returns the encoded length, or -1 if it exceeds the frame size. */
  private int encode(Message message) {
    int limit = context.config().limits().maxFrameBytes();
    String size;
    try {
      int length = context.codec().encodeToBuffer(message);
      if (length <= limit) {
        return length;
      }
      size = length + " bytes";
    } catch (MessageTooLargeException tooLarge) {
      size = tooLarge.getMessage();
    }
    context.counters().droppedTooLarge++;
    context
        .warnings()
        .log(
            System.nanoTime(),
            "%s not sent: %s, but the maximum frame size is %d"
                .formatted(message.getClass().getSimpleName(), size, limit));
    return -1;
  }

  private boolean count(boolean taken, int length) {
    TransportCounters counters = context.counters();
    if (taken) {
      counters.framesOut++;
      counters.bytesOut += FrameQueue.HEADER + length;
    } else {
      counters.droppedFull++;
    }
    return taken;
  }

  /** Spreads revocations that the node has learned of locally, not from a peer. */
  public void revoked(List<Revocation> fresh) {
    links.revocations.pass(fresh);
  }

  SideLinks sideLinks() {
    return links.connections.sides;
  }

  public TcpStats stats() {
    return context
        .counters()
        .snapshot(
            links.connections.all().size(),
            context.budget().queued(),
            links.tunnels.count(),
            links.tunnels.refusals());
  }

  /**
   * Stops listening, flushes the queues of connected peers, and closes within {@link
   * TcpConfig.Timeouts#close}. Messages for unconnected peers are dropped. The {@link Inbound} is
   * not called again.
   *
   * @return completes on the event loop when everything is closed
   */
  public CompletionStage<Void> close() {
    if (!closing) {
      closing = true;
      ticks.forEach(tick -> tick.cancel(false));
      ScheduledFuture<?> deadline =
          context
              .loop()
              .schedule(
                  links.connections::abort,
                  context.config().timeouts().close().toMillis(),
                  TimeUnit.MILLISECONDS);
      server.close();
      links.close(() -> {
        deadline.cancel(false);
        server.closeFuture().addListener(down -> closed.complete(null));
      });
    }
    return closed;
  }
}
