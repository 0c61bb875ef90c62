package io.kringle.transport.tcp;

import io.kringle.codec.DuplicateRefused;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.common.io.Logs;
import io.kringle.common.io.LoopbackPeer;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.AccessTokens.Verdict;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Greeting.Refusal;
import io.kringle.transport.tcp.handshake.Handshake;
import io.kringle.transport.tcp.handshake.HandshakeException;
import io.kringle.transport.tcp.handshake.PeerProof;
import io.kringle.transport.tcp.handshake.TokenExchange;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Performs the handshake of a connection. The dialling node sends a hello, after TLS if that is
 * used. The accepting node verifies the peer if necessary, and answers. Either side may refuse
 * instead, with a reason.
 *
 * <p>Invariant: a failed handshake can stop a node, or make it leave its ring, only if the node
 * dialled the connection and, with TLS, the peer is an authenticated member ({@link #fail}). The
 * one exception is the claim of an authenticated member ({@link #isClaim}).
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class HandshakeHandler {
  private static final Logger log = Logs.get(HandshakeHandler.class);

  private final TransportContext context;

  private final Connection connection;
  private final Optional<Id> wanted;
  private final int dial;
  final PeerProof proof;
  final TokenExchange tokens;
  private Optional<String> side = Optional.empty();
  private boolean isOptional;
  private boolean hasBegun;
  private boolean hasGreeted;
  private boolean hasNamedRing;

  HandshakeHandler(TransportContext context, Connection connection, Optional<Id> wanted, int dial) {
    this.context = context;

    this.connection = connection;
    this.wanted = wanted;
    this.dial = dial;
    this.proof = new PeerProof(context.authenticator());
    this.tokens = new TokenExchange(context.authenticator(), proof);
  }

  private Channel channel() {
    return connection.channel();
  }

  /** Returns the node that this dial is meant for; empty for any. */
  Optional<Id> wanted() {
    return wanted;
  }

  /** Makes this dial ask for a side connection of the named protocol. */
  void requestSide(String protocol) {
    side = Optional.of(protocol);
  }

  /** Returns the name of the protocol, if this is a side connection. */
  Optional<String> side() {
    return side;
  }

  /** Lets the other side decline this dial. */
  void makeOptional() {
    isOptional = true;
  }

  /**
   * Whether this optional dial has reached a process that did not take it. An overloaded node
   * closes some handshakes without a reason, so every temporary failure counts.
   */
  boolean isDeclined() {
    return isOptional && hasBegun && connection.end() instanceof ConnectionEnd.Broken;
  }

  void begin() {
    hasBegun = true;
    if (!connection.isDialled()) {
      connection.listener().accepted(connection);
    } else if (!Encryption.isOn(channel())) {
      sendHello();
    }
  }

  /** Continues after the TLS handshake, in which the peer has presented its certificate. */
  void secured(SslHandshakeCompletionEvent event) {
    if (!event.isSuccess()) {
      fail(new ConnectionEnd.Broken(ConnectionFailures.explain(event.cause())));
      channel().close();
      return;
    }
    proof.verify(channel());
    Optional<String> objection = proof.objection();
    if (objection.isPresent()) {
      refuse(new Refusal(true, objection.get()));
    } else if (connection.isDialled() && proof.isClient() && !isTraversal()) {
      refuse("a client answers at this address");
    } else if (connection.isDialled()) {
      sendHello();
    }
  }

  private void sendHello() {
    Hello hello = context.hello(dial, wanted, isOptional);
    greet(side.isPresent() ? new Greeting.SideHello(hello, side.get()) : hello);
  }

  private void greet(Greeting greeting) {
    hasGreeted = true;
    hasNamedRing = context.ring().ringId().isPresent();
    ByteBuf bytes = channel().alloc().buffer(Handshake.MAX_BYTES);
    tokens.present().ifPresent(token -> Handshake.write(bytes, token));
    Handshake.write(bytes, greeting);
    channel().writeAndFlush(bytes, channel().voidPromise());
  }

  /** Reads the peer's greeting; returns whether it was complete. */
  boolean read(ByteBuf in) {
    try {
      Optional<Greeting> greeting = Handshake.read(in);
      if (greeting.isPresent()) {
        greeted(greeting.get());
      }
      return greeting.isPresent();
    } catch (HandshakeException refused) {
      refuse(refused.refusal());
      return false;
    }
  }

  private void greeted(Greeting greeting) throws HandshakeException {
    switch (greeting) {
      case Hello hello -> introduced(hello);
      case Greeting.Token token -> tokens.receive(token);
      case Greeting.TokenRejected rejection -> {
        // The owner of the token decides whether the node ends: the token may have been replaced.
        tokens.rejected(rejection.reason());
        fail(new ConnectionEnd.Broken("refused by the other side: " + rejection.reason()));
        channel().close();
      }
      case Greeting.SideHello request when connection.isDialled() ->
          refuse("unexpected greeting: a side connection of '" + request.protocol() + "'");
      case Greeting.SideHello request -> {
        side = Optional.of(request.protocol());
        connection.divertToSide();
        introduced(request.hello());
      }
      default -> {
        Greeting refusal = proof.withoutEvidence(greeting);
        fail(
            proof
                .objection()
                .<ConnectionEnd>map(ConnectionEnd.Untrusted::new)
                .orElseGet(() -> ConnectionEnd.refusedBy(refusal)));
        channel().close();
      }
    }
  }

  private void introduced(Hello hello) {
    Optional<Refusal> objection =
        proof.objection(hello).map(reason -> new Refusal(true, reason)).or(this::objectionToUser);
    if (objection.isPresent()) {
      refuse(objection.get());
    } else if (!connection.isDialled() && context.isOwn(hello)) {
      sendRefusal(new Refusal(false, TransportContext.ITSELF));
      connection.markEnded(new ConnectionEnd.Broken("this node has connected to itself"));
    } else if (!connection.isDialled() && context.isDuplicate(hello)) {
      refuseDuplicate(hello, context.self());
    } else {
      consider(hello);
    }
  }

  /** A dial is checked too, since anyone can listen on the port of a node that is down. */
  private Optional<Refusal> objectionToUser() {
    if (!context.authenticator().isPrivate() || !(channel() instanceof SocketChannel socket)) {
      return Optional.empty();
    }
    LoopbackPeer peer = LoopbackPeer.of(socket.localAddress(), socket.remoteAddress());
    if (peer == LoopbackPeer.OTHER_USER) {
      String reason =
          "the two processes belong to different users, and a node without a certificate admits"
              + " only its own: set up a ring with 'kringle init', or start both with --insecure"
              + " (kringle.security.mode = open)";
      return Optional.of(new Refusal(!connection.isDialled(), reason));
    }
    return Optional.of(new Refusal(false, "the connection is closed"))
        .filter(_ -> !peer.isAdmitted());
  }

  private void consider(Hello hello) {
    try {
      if (hello.answer() != connection.isDialled()) {
        throw new HandshakeException("unexpected greeting");
      }
      context.check(hello);
      proof.check(hello, connection.otherEnd());
      if (side.isPresent() && (hello.ring().isEmpty() || context.ring().ringId().isEmpty())) {
        throw new HandshakeException("a side connection needs both nodes to have joined the ring");
      }
      if (wanted.isPresent() && !wanted.get().equals(hello.id())) {
        throw new HandshakeException("a different node answers at this address: " + hello.id());
      }
    } catch (HandshakeException refused) {
      if (refused.refusal().ring().isPresent() && isClaim(hello)) {
        context.inbound().claimed(hello.advertised(), refused.refusal().reason());
      }
      refuse(refused.refusal());
      return;
    }
    if (proof.isClient()) {
      verifyToken(hello);
    } else {
      verifyNode(hello);
    }
  }

  /** Reads nothing until the token is accepted, so a stranger can fill no buffer. */
  private void verifyToken(Hello hello) {
    Optional<InetAddress> from = connection.otherEnd();
    if (from.isEmpty()) {
      refuse("the connection is closed");
      return;
    }
    connection.beginVerification();
    channel().pipeline().addFirst(new NoReads());
    tokens
        .verify(hello.id(), from.get())
        .thenAcceptAsync(verdict -> tokenVerified(hello, verdict), context.loop());
  }

  private void tokenVerified(Hello hello, Verdict verdict) {
    if (!connection.isVerifying()) {
      return;
    }
    if (verdict instanceof Verdict.Accepted accepted) {
      tokens.accept(accepted.grant());
      channel().pipeline().remove(NoReads.class);
      verifyNode(hello);
    } else if (verdict instanceof Verdict.Rejected rejected) {
      sendRefusal(new Greeting.TokenRejected(rejected.reason()));
      fail(new ConnectionEnd.Refused(rejected.reason()));
    } else if (verdict instanceof Verdict.Deferred deferred) {
      refuse(deferred.reason());
    }
  }

  private void verifyNode(Hello hello) {
    if (connection.listener().beginVerification(connection, hello)) {
      connection.beginVerification();
    } else {
      open(hello);
    }
  }

  /** Any program can authenticate in a public ring, so no claim counts there. */
  private boolean isClaim(Hello hello) {
    Mode mode = context.authenticator().mode();
    return (hello.features() & Handshake.CLAIMS_ADDRESS) != 0
        && !connection.isDialled()
        && hello.advertised().isDialable()
        && !proof.isClient()
        && (mode == Mode.OPEN || (mode != Mode.PUBLIC && proof.provenId().isPresent()));
  }

  /** Accepts the peer after its verification. */
  void admit(Hello hello) {
    if (connection.isVerifying()) {
      open(hello);
    }
  }

  private void open(Hello hello) {
    // Any other dial has passed the quota before it began.
    boolean isUncounted = !connection.isDialled() || (isTraversal() && side.isEmpty());
    boolean isLower = context.self().id().compareTo(hello.id()) < 0;
    Optional<String> full =
        isUncounted ? connection.listener().refusal(connection, hello) : Optional.empty();
    if (full.isPresent()) {
      refuse(full.get());
    } else if (connection.isDialled()) {
      connection.open(hello, new DialOrder(isLower, dial, hello.dial()));
    } else {
      int dials = connection.listener().dials();
      greet(context.answer(dials));
      connection.open(hello, new DialOrder(!isLower, hello.dial(), dials));
    }
  }

  /** Refuses a duplicate of a live node. */
  void refuseDuplicate(Hello hello, Peer original) {
    if (connection.isGreeting()) {
      String text =
          "node %s is running %s; the process that runs %s has the same node key or a copy of its data directory, and must stop: give each process its own key"
              .formatted(original.id(), where(original), where(hello.peer()));
      if (hasGreeted) {
        connection.sendNow(new DuplicateRefused(text));
      }
      sendRefusal(new Greeting.InUse(text));
      fail(new ConnectionEnd.Refused(text));
    }
  }

  private static String where(Peer peer) {
    return peer.isClient() ? "as a client" : "at " + peer.endpoint();
  }

  void refuseUnreachable(Greeting.Unreachable verdict) {
    if (connection.isVerifying()) {
      sendRefusal(verdict);
      fail(new ConnectionEnd.Broken(verdict.reason()));
    }
  }

  /** Refuses the peer temporarily. */
  void refuse(String text) {
    refuse(new Refusal(false, text));
  }

  private void refuse(Refusal refusal) {
    sendRefusal(proof.withEvidence(refusal));
    fail(
        refusal.permanent()
            ? new ConnectionEnd.Refused(refusal.reason())
            : new ConnectionEnd.Broken(refusal.reason()));
  }

  /** Every failed handshake ends here, whichever side has refused. */
  private void fail(ConnectionEnd end) {
    boolean counts = end instanceof ConnectionEnd.Broken || isTrusted(end);
    ConnectionEnd cause = counts ? end : new ConnectionEnd.Untrusted(end.reason());
    String line = "handshake with " + connection.remoteAddress() + " failed: " + cause.reason();
    // A permanent refusal is usually a configuration error.
    if (cause.isPermanent() || cause instanceof ConnectionEnd.Untrusted) {
      context.warnings().log(System.nanoTime(), line);
    } else {
      log.debug(line);
    }
    context.counters().refused(cause.reason());
    // Neither is a fault. The seeds of a node usually include its own host name.
    if (!(cause instanceof ConnectionEnd.Self)
        && !cause.reason().endsWith(ConnectionQuota.DECLINED)) {
      context.inbound().connectionRejected(connection.remoteAddress(), cause.reason());
    }
    connection.markEnded(cause);
  }

  /** Whether this node has dialled a peer that advertises no address. */
  private boolean isTraversal() {
    return connection.dialledEndpoint().filter(to -> !to.isDialable()).isPresent();
  }

  private boolean isTrusted(ConnectionEnd end) {
    // An address that another node has supplied is as little trusted as an accepted connection.
    if (!connection.isDialled() || isTraversal() || proof.isClient()) {
      return false;
    }
    Mode mode = context.authenticator().mode();
    if (mode == Mode.PUBLIC && end instanceof ConnectionEnd.Duplicate) {
      // Any program can authenticate in a public ring, so only the original may stop its copy.
      return proof.provenId().equals(Optional.of(context.self().id()));
    }
    return mode == Mode.OPEN || proof.provenId().isPresent();
  }

  /**
   * Sends a refusal if the peer still waits for a greeting; otherwise just closes. The accepting
   * node always closes first, since it may still be verifying signatures when a refusal arrives.
   */
  private void sendRefusal(Greeting refusal) {
    if (hasGreeted) {
      channel().close();
    } else if (connection.isGreeting()) {
      ByteBuf bytes = channel().alloc().buffer(Handshake.MAX_BYTES);
      Handshake.write(bytes, refusal);
      ChannelFuture written = channel().writeAndFlush(bytes);
      if (!connection.isDialled()) {
        written.addListener(ChannelFutureListener.CLOSE);
      }
    }
  }

  /** Whether this node's greeting named a ring. */
  boolean hasNamedRing() {
    return hasNamedRing;
  }
}
