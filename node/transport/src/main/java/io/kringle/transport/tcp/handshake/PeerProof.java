package io.kringle.transport.tcp.handshake;

import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.CertificateVerdict;
import io.kringle.transport.identity.CertificateVerdict.ClientKey;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.Revocation;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Greeting.Refusal;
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
          "rejected a node without a certificate: admit a member with 'kringle ring-key admit', or"
              + " start an application as a client (kringle.client) with an access token");

  private static final CertificateVerdict NOT_PUBLIC =
      new Unproven(
          "rejected an unencrypted connection: in a public ring each node must prove"
              + " its id (kringle.security.mode = public)");

  static final String NO_TOKEN =
      "a client of this ring needs an access token (kringle.token or kringle.token-file) and the"
          + " ring's certificate (kringle.security.issuers)";

  /** Separates the reason of a refusal from a revocation. Part of the protocol. */
  private static final String EVIDENCE = "; evidence: ";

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

  /** The id of the other side, if its certificate authenticates it. A client's key does not. */
  public Optional<Id> provenId() {
    return verdict instanceof Proven proven ? Optional.of(proven.id()) : Optional.empty();
  }

  /** Whether the other side has proved that it has this id. */
  public boolean proves(Id id) {
    return (verdict instanceof ClientKey client && client.id().equals(id))
        || (verdict instanceof Proven proven && authenticator.proves(proven, id));
  }

  /** Whether the other side has only a key of its own, and must present an access token. */
  public boolean isClient() {
    return verdict instanceof ClientKey;
  }

  /** Returns why the peer must be refused, if authentication is required and has failed. */
  public Optional<String> objection() {
    return isRequired() && verdict instanceof Unproven unproven
        ? Optional.of(Handshake.printable(unproven.reason() + advice(unproven)))
        : Optional.empty();
  }

  private String advice(Unproven unproven) {
    if (!unproven.reason().contains("another ring")) {
      return "";
    } else if (authenticator.credentials().isClient()) {
      return "; check kringle.seeds and the ring's certificate (kringle.security.issuers)";
    }
    return authenticator.credentials().group().isPresent()
        ? "; check kringle.seeds and this node's credential (kringle.security.credential)"
        : "";
  }

  /** Like {@link #objection()}, with advice for the kind of node that has sent this hello. */
  public Optional<String> objection(Hello hello) {
    boolean lacksToken = verdict.equals(NOT_ADMITTED) && hello.advertised().isClient();
    return objection().map(reason -> lacksToken ? NO_TOKEN : reason);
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
    if (verdict instanceof ClientKey client && !client.id().equals(hello.id())) {
      throw HandshakeException.permanent(
          "the client claims to be node %s, but its key gives it the id %s"
              .formatted(hello.id(), client.id()));
    }
    boolean mustBeClient = isClient() || hello.advertised().isClient();
    if (mustBeClient && !hello.advertised().equals(Endpoint.ofClient(hello.id()))) {
      throw HandshakeException.permanent(
          isClient()
              ? "node %s has only an access token and cannot be a member: start it with --client"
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

  /**
   * Appends the revocation of the peer, if any, so that the peer need not take this node's word.
   */
  public Refusal withEvidence(Refusal refusal) {
    return verdict instanceof Unproven unproven && unproven.revocation().isPresent() && isRequired()
        ? new Refusal(true, refusal.reason() + EVIDENCE + unproven.revocation().get())
        : refusal;
  }

  /** Reverses {@link #withEvidence}, and keeps the revocation if a ring key has signed it. */
  public Greeting withoutEvidence(Greeting greeting) {
    if (!(greeting instanceof Refusal refusal) || !refusal.reason().contains(EVIDENCE)) {
      return greeting;
    }
    authenticator.revoke(Revocation.findAll(refusal.reason()));
    String reason = refusal.reason().substring(0, refusal.reason().indexOf(EVIDENCE));
    return new Refusal(refusal.permanent(), refusal.ring(), reason);
  }

  /**
   * Whether this node has renewed its own credentials since the connection began. The handshake
   * must then be repeated, so that the peer sees the new certificate.
   */
  public boolean isOutdated() {
    return generation != authenticator.generation();
  }

  private boolean isRequired() {
    return authenticator.mode().requiresProof();
  }
}
