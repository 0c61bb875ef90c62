package io.kringle.transport.tcp.path;

import io.kringle.ring.Id;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;

/**
 * The bytes that precede TLS on a connection that both sides may have dialled, and decide which of
 * them is the TLS server. The layout is kind (1 byte), id (20). A preamble proves nothing.
 *
 * @param id the sender's id, a ticket, or the id of the member that a tunnel leads to
 */
public record Preamble(Kind kind, Id id) {
  /** The size of a preamble. */
  public static final int BYTES = 1 + Id.BYTES;

  /** Neither a TLS record nor a greeting begins with this byte or a higher one. */
  private static final int FIRST_CODE = 0xf0;

  /** The kinds in the order of their codes. */
  private static final List<Kind> CODES =
      List.of(
          Kind.DIAL, Kind.PUNCH, Kind.SIDE, Kind.ACCEPT, Kind.TICKET, Kind.TUNNEL, Kind.FORWARDED);

  /** The role of the sender. */
  public enum Kind {
    DIAL,
    PUNCH,
    /** Dials a side connection, and so must be the TLS client. */
    SIDE,
    /** The sender accepted the connection, and so is the TLS server. */
    ACCEPT,
    /** Presents a ticket to a relay. The preamble for the other end of the circuit follows. */
    TICKET,
    /** A client asks for the member with this id. */
    TUNNEL,
    /** A member passes on such a request. */
    FORWARDED
  }

  /** Returns the kind of preamble that a buffer of at least one byte begins with, if any. */
  public static Optional<Kind> peek(ByteBuf in) {
    int index = in.getUnsignedByte(in.readerIndex()) - FIRST_CODE;

    return index >= 0 && index < CODES.size() ? Optional.of(CODES.get(index)) : Optional.empty();
  }

  /** Reads {@link #BYTES} bytes; empty if they are not a preamble. */
  public static Optional<Preamble> read(ByteBuf in) {
    Optional<Kind> kind = peek(in);
    byte[] id = new byte[Id.BYTES];
    in.skipBytes(1).readBytes(id);
    return kind.map(known -> new Preamble(known, Id.fromBytes(id, 0)));
  }

  public ByteBuf encode() {
    return Unpooled.buffer(BYTES)
        .writeByte(FIRST_CODE + CODES.indexOf(kind))
        .writeBytes(id.toBytes());
  }

  /** Whether the sender of this preamble is the TLS server. Of two equals, the lower id is. */
  public boolean isServerFor(Preamble other) {
    if (kind == Kind.SIDE || other.kind == Kind.ACCEPT) {
      return false;
    }
    return other.kind == Kind.SIDE || id.compareTo(other.id) < 0;
  }
}
