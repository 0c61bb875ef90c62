package io.kringle.transport.tcp;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.PeerAuthenticator;
import java.util.Optional;

/**
 * The identity that a node presents in handshakes.
 *
 * @param incarnation see {@link io.kringle.ring.Peer#incarnation}
 * @param advertised the address for other nodes; by default the listen address
 */
public record TcpIdentity(
    Id id, long incarnation, Optional<Endpoint> advertised, PeerAuthenticator authenticator) {}
