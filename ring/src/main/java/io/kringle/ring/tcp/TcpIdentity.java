package io.kringle.ring.tcp;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.identity.PeerAuthenticator;
import java.util.Optional;

/**
 * A node as it introduces itself in a handshake.
 *
 * @param id its place on the ring
 * @param incarnation as {@link io.kringle.ring.Peer#incarnation}
 * @param advertised where others reach it; absent: where it listens
 * @param identification proves to other nodes that it is the one of this id, and has them prove
 *     theirs
 */
public record TcpIdentity(
    Id id, long incarnation, Optional<Endpoint> advertised, PeerAuthenticator identification) {}
