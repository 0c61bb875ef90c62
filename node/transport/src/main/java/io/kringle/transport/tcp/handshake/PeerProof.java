package io.kringle.transport.tcp.handshake;

import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.CertificateVerdict;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks what a connection's peer has proved about its identity, and whether that is enough. */
public final class PeerProof {
  private static final CertificateVerdict NOT_ADMITTED =
      new Unproven(
          "rejected a node without a certificate: admit it with" + " 'kringle ring-key admit'");

  private static final CertificateVerdict NOT_PUBLIC =
      new Unproven(
          "rejected an unencrypted connection: in a public ring each node must prove"
              + " its id (kringle.security.mode = public)");

  private final PeerAuthenticator authenticator;
  private final int generation;
  private CertificateVerdict verdict;

  public PeerProof(PeerAuthenticator authenticator) {
    this.authenticator = authenticator;
    this.generation = authenticator.generation();
    this.verdict = authenticator.mode() == Mode.PUBLIC ? NOT_PUBLIC : NOT_ADMITTED;
  }

  /** Verifies the certificate that the peer has presented over TLS. */
  public void verify(Channel channel) {
    verdict = authenticator.check(channel.pipeline().get(SslHandler.class).engine().getSession());
  }

  /** The id of the other side, if it is authenticated. */
  public Optional<Id> provenId() {
    return verdict instanceof Proven proven ? Optional.of(proven.id()) : Optional.empty();
  }

  /** Whether the other side has proved that it has this id. */
  public boolean proves(Id id) {
    return verdict instanceof Proven proven && authenticator.proves(proven, id);
  }

  /** Whether the other side has presented a client's certificate. */
  public boolean isClient() {
    return verdict instanceof Proven proven && proven.isClient();
  }

  /** Returns why the peer must be refused, if authentication is required and has failed. */
  public Optional<String> objection() {
    return isRequired() && verdict instanceof Unproven unproven
        ? Optional.of(Handshake.printable(unproven.reason()))
        : Optional.empty();
  }

  /**
   * Throws if the peer is not the node that its hello claims.
   *
   * @param at the remote address; empty if the connection is closed
   */
  public void check(Hello hello, Optional<InetAddress> at) throws HandshakeException {
    if (isRequired() && verdict instanceof Proven proven && !proves(hello.id())) {
      throw HandshakeException.permanent(
          "the peer claims to be node %s, but its certificate '%s' belongs to node %s"
              .formatted(hello.id(), proven.name(), proven.id()));
    }
    boolean mustBeClient = isClient() || hello.advertised().isClient();
    if (mustBeClient && !hello.advertised().equals(Endpoint.ofClient(hello.id()))) {
      throw HandshakeException.permanent(
          isClient()
              ? "node %s has a client's certificate and cannot be a member: start it with --client"
                  .formatted(hello.id().brief())
              : "client %s advertises the address of another client".formatted(hello.id().brief()));
    }
    if (authenticator.mode() == Mode.PUBLIC && at.isPresent()) {
      checkAddress(hello, at.get());
    }
  }

  /**
   * Throws unless a node of a public ring connects from its advertised address. Otherwise it could
   * evade the subnet limits, or make other nodes dial a third party's machine.
   */
  private static void checkAddress(Hello hello, InetAddress at) throws HandshakeException {
    Endpoint advertised = hello.advertised();
    @Nullable InetAddress named = NetUtil.createInetAddressFromIpAddressString(advertised.host());
    if (named == null) {
      throw HandshakeException.permanent(
          "node %s advertises %s, but a public ring requires an IP address, not a host name"
              .formatted(hello.id().brief(), advertised));
    }
    if (!isSame(named, at)) {
      throw HandshakeException.permanent(
          "node %s advertises %s, but its actual IP address is %s; in a public ring the two must match"
              .formatted(hello.id().brief(), advertised, at.getHostAddress()));
    }
  }

  /** One machine has many loopback addresses, and many addresses in its IPv6 network. */
  public static boolean isSame(InetAddress one, InetAddress other) {
    return one.isLoopbackAddress() && other.isLoopbackAddress()
        || ClientNetwork.of(one).equals(ClientNetwork.of(other));
  }

  /** Whether the certificate has expired or been revoked since the handshake. */
  public boolean isInvalid() {
    return isRequired() && verdict instanceof Proven proven && authenticator.isInvalid(proven);
  }

  /** Whether this node has renewed its own credentials since the connection began. */
  public boolean isOutdated() {
    return generation != authenticator.generation();
  }

  private boolean isRequired() {
    return authenticator.mode().requiresProof();
  }
}
