package io.kringle.transport.tcp;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.tcp.handshake.Handshake;
import java.util.Optional;

/**
 * The identity that a node presents in handshakes.
 *
 * @param incarnation see {@link io.kringle.ring.Peer#incarnation}
 * @param advertised the address for other nodes; by default the listen address
 * @param minVersion the oldest {@linkplain Handshake#VERSION protocol version} that a peer may
 *     speak
 */
public record TcpIdentity(
    Id id,
    long incarnation,
    Optional<Endpoint> advertised,
    PeerAuthenticator authenticator,
    int minVersion) {
  /** Creates the identity of a node that accepts every supported version. */
  public TcpIdentity(
      Id id, long incarnation, Optional<Endpoint> advertised, PeerAuthenticator authenticator) {
    this(id, incarnation, advertised, authenticator, Handshake.MIN_VERSION);
  }
}
