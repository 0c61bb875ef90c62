package io.kringle.transport.tcp.tunnel;

import io.kringle.ring.Id;
import io.kringle.transport.tcp.path.Preamble;
import io.kringle.transport.tcp.path.Preamble.Kind;
import io.netty.buffer.ByteBuf;
import java.util.Optional;

/**
 * Asks a node to forward a connection to the node with an id: a {@link Preamble}, followed by a
 * hash of the ring's id. The response is an {@link Kind#ACCEPT} with the id of the node that has
 * read the request, or a refusal as in a handshake.
 *
 * @param isForwarded whether a member sends the request for a client; it is not forwarded again
 */
record TunnelRequest(Id member, Id ringHash, boolean isForwarded) {
  static final int BYTES = Preamble.BYTES + Id.BYTES;

  /** Hashes a ring's id, which a ring with certificates shows only to admitted nodes. */
  static Id hash(Id ring) {
    return Id.ofKey("tunnel " + ring);
  }

  /** Whether a buffer of at least one byte begins with a request. */
  static boolean begins(ByteBuf in) {
    return Preamble.peek(in)
        .filter(kind -> kind == Kind.TUNNEL || kind == Kind.FORWARDED)
        .isPresent();
  }

  /** Reads the request that a buffer begins with; empty until all of it has arrived. */
  static Optional<TunnelRequest> read(ByteBuf in) {
    if (in.readableBytes() < BYTES) {
      return Optional.empty();
    }
    Preamble preamble = Preamble.read(in).orElseThrow();
    byte[] hash = new byte[Id.BYTES];
    in.readBytes(hash);
    return Optional.of(
        new TunnelRequest(preamble.id(), Id.fromBytes(hash, 0), preamble.kind() == Kind.FORWARDED));
  }

  TunnelRequest forwarded() {
    return new TunnelRequest(member, ringHash, true);
  }

  ByteBuf encode() {
    return new Preamble(isForwarded ? Kind.FORWARDED : Kind.TUNNEL, member)
        .encode()
        .writeBytes(ringHash.toBytes());
  }
}
