package io.kringle.ring.tcp;

import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.LogThrottle;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.identity.PeerAuthenticator;
import io.kringle.ring.tcp.Greeting.Hello;
import io.kringle.ring.wire.KryoCodec;
import io.netty.channel.EventLoop;
import java.util.Optional;

/**
 * What all parts of one transport share.
 *
 * @param loop the one thread on which everything happens
 * @param config limits and timeouts
 * @param self this node
 * @param identification proves the identity of this node, and checks that of its peers
 * @param session drawn when the transport was made
 * @param ring the ring that the node belongs to by now
 * @param codec messages to bytes and back
 * @param scratch where a frame is decoded from
 * @param inbound told of what other nodes send
 * @param counters what {@link TcpStats} shows
 * @param budget what all outgoing queues may hold
 * @param warnings takes all warnings that other programs can cause
 */
record TransportContext(
    EventLoop loop,
    TcpConfig config,
    Peer self,
    PeerAuthenticator identification,
    long session,
    RingIdSource ring,
    KryoCodec codec,
    ScratchBuffer scratch,
    Inbound inbound,
    TransportCounters counters,
    SendBudget budget,
    LogThrottle warnings) {

  /**
   * The reason with which a node refuses a connection to itself; part of the protocol, as the
   * dialling side recognizes itself by it.
   */
  static final String ITSELF = "that is this node";

  /** How the refusal of a greeting that is meant for another node begins; part of the protocol. */
  static final String NOT_MEANT = "this is node ";

  Hello hello(int dial, Optional<Id> wanted) {
    boolean isNewcomer = wanted.isEmpty() && ring.isOnItsWay();
    return greeting(false, dial, wanted, isNewcomer ? Handshake.WANTS_DIAL_BACK : 0);
  }

  Hello answer(int dials) {
    return greeting(true, dials, Optional.empty(), 0);
  }

  private Hello greeting(boolean answer, int dial, Optional<Id> wanted, long wishes) {
    return new Hello(
        answer,
        Handshake.VERSION,
        Handshake.VERSION,
        Handshake.TELLS_RINGS | Handshake.KNOWS_DOUBLES | wishes,
        self.id(),
        self.incarnation(),
        session,
        dial,
        ring.ringId(),
        wanted,
        self.endpoint());
  }

  /** Whether a greeting is this node's own, so that it has dialled itself. */
  boolean isOwn(Hello hello) {
    return hello.id().equals(self.id()) && hello.session() == session;
  }

  /** Whether a greeting is that of a copy of this node: the same one at another place. */
  boolean isCopy(Hello hello) {
    return hello.id().equals(self.id())
        && hello.incarnation() == self.incarnation()
        && hello.session() != session;
  }

  /** Throws if the node that sent {@code hello} is to be refused. */
  void check(Hello hello) throws HandshakeException {
    if (hello.id().equals(self.id())) {
      throw isOwn(hello)
          ? new HandshakeException(ITSELF)
          : HandshakeException.forGood("same node id as the other side: " + self.id());
    }
    if (hello.wanted().isPresent() && !hello.wanted().get().equals(self.id())) {
      throw new HandshakeException(NOT_MEANT + self.id() + ", not " + hello.wanted().get());
    }
    Optional<String> unreachable = hello.advertised().whyUnreachable();
    if (unreachable.isPresent()) {
      throw HandshakeException.forGood(
          "node %s cannot be reached at %s, which it advertises: %s"
              .formatted(hello.id().brief(), hello.advertised(), unreachable.get()));
    }
    Optional<Id> own = ring.ringId();
    if (own.isPresent() && hello.ring().isPresent() && !own.equals(hello.ring())) {
      throw HandshakeException.otherRing(
          new OtherRing(own.get(), ring.isProvisional()),
          "other ring id: %s is of ring %s, %s of ring %s"
              .formatted(self.endpoint(), own.get(), hello.advertised(), hello.ring().get()));
    }
  }
}
