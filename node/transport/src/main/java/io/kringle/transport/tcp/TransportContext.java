package io.kringle.transport.tcp;

import io.kringle.codec.KryoCodec;
import io.kringle.common.LogThrottle;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Handshake;
import io.kringle.transport.tcp.handshake.HandshakeException;
import io.netty.channel.EventLoop;
import java.util.Optional;

/**
 * The state that all parts of one node's TCP transport share.
 *
 * @param minVersion see {@link TcpIdentity#minVersion}
 * @param session random, chosen when the transport is created
 * @param warnings throttles all warnings that remote programs can cause
 */
record TransportContext(
    EventLoop loop,
    TcpConfig config,
    Peer self,
    PeerAuthenticator authenticator,
    int minVersion,
    long session,
    RingIdSource ring,
    KryoCodec codec,
    ScratchBuffer scratch,
    Inbound inbound,
    TransportCounters counters,
    SendBudget budget,
    LogThrottle warnings) {

  /** The refusal of a connection to oneself. Part of the protocol: the dialler compares it. */
  static final String ITSELF = "that is this node";

  /** The prefix of the refusal of a hello that is meant for another node. Part of the protocol. */
  static final String NOT_MEANT = "this is node ";

  Hello hello(int dial, Optional<Id> wanted, boolean isOptional) {
    long features = isOptional ? Handshake.OPTIONAL : 0;
    return greeting(false, dial, wanted, wanted.isEmpty() ? featuresOfContact() : features);
  }

  /** A member dials a bare address only to look for its ring: at a seed, or a remembered peer. */
  private long featuresOfContact() {
    if (!self.endpoint().isDialable()) {
      return 0;
    } else if (ring.isJoining()) {
      return Handshake.WANTS_DIAL_BACK;
    }
    return ring.isProvisional() ? 0 : Handshake.CLAIMS_ADDRESS;
  }

  Hello answer(int dials) {
    return greeting(true, dials, Optional.empty(), 0);
  }

  private Hello greeting(boolean answer, int dial, Optional<Id> wanted, long features) {
    return new Hello(
        answer,
        minVersion,
        Handshake.VERSION,
        features | Handshake.KEEPS_ALIVE,
        self.id(),
        self.incarnation(),
        session,
        dial,
        ring.ringId(),
        wanted,
        self.endpoint());
  }

  /** Whether this node has dialled itself. */
  boolean isOwn(Hello hello) {
    return hello.id().equals(self.id()) && hello.session() == session;
  }

  /**
   * Whether the hello is from another process with this node's key. A joining node may itself be
   * the newcomer, so it says that only of a copy of its data directory.
   */
  boolean isDuplicate(Hello hello) {
    return EvenIds.areOneNode(hello.id(), self.id())
        && hello.session() != session
        && (hello.incarnation() == self.incarnation() || !ring.isJoining());
  }

  /** Throws if the sender of {@code hello} must be refused. */
  void check(Hello hello) throws HandshakeException {
    if (hello.id().equals(self.id())) {
      throw isOwn(hello)
          ? new HandshakeException(ITSELF)
          : HandshakeException.permanent("same node id as the other side: " + self.id());
    }
    if (hello.wanted().isPresent() && !hello.wanted().get().equals(self.id())) {
      throw new HandshakeException(NOT_MEANT + self.id() + ", not " + hello.wanted().get());
    }
    if (hello.maxVersion() < minVersion) {
      throw new HandshakeException(
          ("protocol version mismatch: %s runs a version of Kringle that cannot work with the"
                  + " upgraded data of %s; upgrade all nodes and Java clients. A ring of format 1"
                  + " upgrades as a whole: stop all its nodes first")
              .formatted(hello.advertised(), self.endpoint()));
    }
    Optional<String> unreachable = hello.advertised().unreachableReason();
    if (unreachable.isPresent()) {
      throw HandshakeException.permanent(
          "node %s advertises the unreachable address %s: %s"
              .formatted(hello.id().brief(), hello.advertised(), unreachable.get()));
    }
    Endpoint at = hello.advertised();
    if (!at.isDialable()
        && !at.equals(Endpoint.ofClient(hello.id()))
        && !at.equals(Endpoint.ofUnreachableMember(hello.id()))) {
      throw HandshakeException.permanent(
          "node %s advertises the placeholder of another node, %s"
              .formatted(hello.id().brief(), at));
    }
    Optional<Id> own = ring.ringId();
    // As a leader, it would drop what the ring has stored and its own format lacks.
    boolean isNewMember = hello.ring().isEmpty() && !hello.peer().isClient();
    if (isNewMember
        && hello.maxVersion() < Handshake.VERSION
        && own.isPresent()
        && !self.isClient()) {
      throw HandshakeException.permanent(
          "%s runs an older version of Kringle than %s, and cannot join its ring; upgrade it first"
              .formatted(at, self.endpoint()));
    }
    if (own.isPresent() && hello.ring().isPresent() && !own.equals(hello.ring())) {
      String reason =
          "ring id mismatch: %s is in ring %s, but %s is in ring %s"
              .formatted(self.endpoint(), own.get(), hello.advertised(), hello.ring().get());
      OtherRing ours = new OtherRing(own.get(), ring.isProvisional());
      throw new HandshakeException(new Greeting.Refusal(true, Optional.of(ours), reason));
    }
  }

  /** Whether a connection to this peer may cross a NAT. */
  boolean mayCrossNat(Peer peer) {
    return !self.endpoint().isDialable() || !peer.endpoint().isDialable();
  }

  /** A reusable array into which all connections of a transport copy frames for decoding. */
  static final class ScratchBuffer {
    private static final int FIRST_BYTES = 4 * 1024;

    private byte[] bytes = new byte[FIRST_BYTES];

    /** An array of at least {@code length} bytes, valid until the next call. */
    byte[] ofLength(int length) {
      if (bytes.length < length) {
        bytes = new byte[Math.max(length, 2 * bytes.length)];
      }
      return bytes;
    }
  }
}
