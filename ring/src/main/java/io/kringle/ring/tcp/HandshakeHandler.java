package io.kringle.ring.tcp;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.identity.PeerAuthenticator.Mode;
import io.kringle.ring.tcp.Greeting.Hello;
import io.kringle.ring.tcp.Greeting.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.Optional;

/**
 * The handshake of a connection. The node that has dialled says hello, once the connection is
 * encrypted where it is to be; the other one tries it out if there is reason to, and answers.
 * Either may refuse instead, and says why.
 *
 * <p>Invariant: a failed handshake can stop a node, or make it leave its ring, only if the node
 * dialled the connection and, where that is encrypted, the peer is authenticated ({@link #fail}).
 */
// Justification: a failed write or close closes the channel, and that is what is listened for.
@SuppressWarnings("FutureReturnValueIgnored")
final class HandshakeHandler {
  private final TransportContext context;
  private final ConnectionListener listener;
  private final Connection connection;
  private final Optional<Id> wanted;
  private final int dial;
  private final PeerProof proof;
  private boolean hasGreeted;

  /**
   * A handshake that has not begun.
   *
   * @param wanted the node that this one means to reach; empty: any
   * @param dial the number of this connection, if this node dials it
   */
  HandshakeHandler(
      TransportContext context,
      ConnectionListener listener,
      Connection connection,
      Optional<Id> wanted,
      int dial) {
    this.context = context;
    this.listener = listener;
    this.connection = connection;
    this.wanted = wanted;
    this.dial = dial;
    this.proof = new PeerProof(context.identification());
  }

  private Channel channel() {
    return connection.channel();
  }

  /** The channel is open. */
  void begin() {
    if (!connection.isDialled()) {
      listener.accepted(connection);
    } else if (!Encryption.isOn(channel())) {
      greet(context.hello(dial, wanted));
    }
  }

  /** Greets over an encrypted connection as soon as the other side has shown its certificate. */
  void secured(SslHandshakeCompletionEvent event) {
    if (!event.isSuccess()) {
      fail(new ConnectionEnd.Broken("cannot encrypt the connection: " + reason(event.cause())));
      channel().close();
      return;
    }
    proof.shown(channel());
    Optional<String> objection = proof.objection();
    if (objection.isPresent()) {
      refuse(new Refusal(true, objection.get()));
    } else if (connection.isDialled()) {
      greet(context.hello(dial, wanted));
    }
  }

  private void greet(Greeting greeting) {
    hasGreeted = true;
    ByteBuf bytes = channel().alloc().buffer(Handshake.MAX_BYTES);
    Handshake.write(bytes, greeting);
    channel().writeAndFlush(bytes, channel().voidPromise());
  }

  /** Reads the greeting of the other side; returns whether all of it was there. */
  boolean read(ByteBuf in) {
    try {
      Optional<Greeting> greeting = Handshake.read(in);
      greeting.ifPresent(this::greeted);
      return greeting.isPresent();
    } catch (HandshakeException refused) {
      refuse(new Refusal(refused.isForGood(), reason(refused)));
      return false;
    }
  }

  private void greeted(Greeting greeting) {
    if (greeting instanceof Hello hello) {
      introduced(hello);
    } else {
      fail(
          proof
              .objection()
              .<ConnectionEnd>map(ConnectionEnd.Untrusted::new)
              .orElseGet(() -> ConnectionEnd.refusedBy(greeting)));
      channel().close();
    }
  }

  private void introduced(Hello hello) {
    Optional<String> objection = proof.objection();
    if (objection.isPresent()) {
      refuse(new Refusal(true, objection.get()));
    } else if (!connection.isDialled() && context.isOwn(hello)) {
      say(new Refusal(false, TransportContext.ITSELF));
      connection.over(new ConnectionEnd.Broken("a greeting of this node's own"));
    } else if (!connection.isDialled() && context.isCopy(hello)) {
      refuseDouble(hello, context.self().endpoint());
    } else {
      consider(hello);
    }
  }

  private void consider(Hello hello) {
    try {
      if (hello.answer() != connection.isDialled()) {
        throw new HandshakeException("a greeting out of turn");
      }
      context.check(hello);
      proof.check(hello, connection.otherEnd());
      if (wanted.isPresent() && !wanted.get().equals(hello.id())) {
        throw new HandshakeException("another node answers: " + hello.id());
      }
    } catch (HandshakeException refused) {
      boolean understands = (hello.features() & Handshake.TELLS_RINGS) != 0;
      refuse(
          new Refusal(
              refused.isForGood(), refused.ring().filter(own -> understands), reason(refused)));
      return;
    }
    if (listener.isOnTrial(connection, hello)) {
      connection.beginTrial();
    } else {
      open(hello);
    }
  }

  /** Accepts the other side after its trial. */
  void letIn(Hello hello) {
    if (connection.isOnTrial()) {
      open(hello);
    }
  }

  private void open(Hello hello) {
    if (connection.isDialled()) {
      connection.open(hello, dial, hello.dial());
      return;
    }
    Optional<String> full = listener.refusal(connection, hello.id());
    if (full.isPresent()) {
      refuse(full.get());
    } else {
      int dials = listener.dials();
      greet(context.answer(dials));
      connection.open(hello, hello.dial(), dials);
    }
  }

  /** Refuses a copy of a node: the original is alive at {@code original}. */
  void refuseDouble(Hello hello, Endpoint original) {
    if (connection.isGreeting()) {
      boolean understands = (hello.features() & Handshake.KNOWS_DOUBLES) != 0;
      String why =
          "node %s lives at %s; the one at %s has a copy of its data directory and must not serve"
              .formatted(hello.id(), original, hello.advertised());
      say(understands ? new Greeting.InUse(why) : new Refusal(true, why));
      fail(new ConnectionEnd.Refused(why));
    }
  }

  /** Refuses a node that cannot be reached at the address that it advertises. */
  void refuseUnreachable(Greeting.Unreachable verdict) {
    if (connection.isOnTrial()) {
      say(verdict);
      fail(new ConnectionEnd.Broken(verdict.reason()));
    }
  }

  /** Refuses the other side for now, and tells it why. */
  void refuse(String why) {
    refuse(new Refusal(false, why));
  }

  private static String reason(Throwable refused) {
    String message = refused.getMessage();
    return message == null ? refused.getClass().getSimpleName() : Handshake.printable(message);
  }

  private void refuse(Refusal refusal) {
    say(refusal);
    fail(
        refusal.forGood()
            ? new ConnectionEnd.Refused(refusal.reason())
            : new ConnectionEnd.Broken(refusal.reason()));
  }

  /** Every failed handshake ends here, whichever side has refused. */
  private void fail(ConnectionEnd end) {
    boolean counts = end instanceof ConnectionEnd.Broken || isTrusted(end);
    connection.turnedAway(counts ? end : new ConnectionEnd.Untrusted(end.reason()));
  }

  private boolean isTrusted(ConnectionEnd end) {
    if (!connection.isDialled()) {
      return false;
    }
    Mode mode = context.identification().mode();
    if (mode == Mode.PUBLIC && end instanceof ConnectionEnd.Copy) {
      // Any program can authenticate in a public ring, so only the original may stop its copy.
      return proof.provenId().equals(Optional.of(context.self().id()));
    }
    return mode == Mode.OPEN || proof.provenId().isPresent();
  }

  /**
   * Tells the other side the reason, while that still waits for a greeting. A node that was greeted
   * and is refused for its answer only sees the connection close. A node that was dialled may still
   * be checking signatures when the refusal arrives, so it is that node which closes.
   */
  private void say(Greeting refusal) {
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

  /** Whether the certificate of the other side has expired or was revoked since it was shown. */
  boolean isProofOver() {
    return proof.isOver();
  }

  /** Whether the handshake has to be repeated, so that the peer sees a renewed certificate. */
  boolean isOutdated() {
    return proof.isOutdated();
  }
}
