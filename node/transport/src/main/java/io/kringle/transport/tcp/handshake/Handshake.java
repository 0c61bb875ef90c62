package io.kringle.transport.tcp.handshake;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.io.ConnectionFailures;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.OtherRing;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Greeting.Refusal;
import io.netty.buffer.ByteBuf;
import java.util.Optional;

/**
 * Encodes and decodes the messages that open a connection between nodes. The layout is magic (4
 * bytes), kind (1), body length (2), body. The format is hand-written, because every future version
 * must be able to read it. Unknown trailing fields are skipped.
 *
 * <pre>
 * hello, answer:  min version 1, max version 1, features 8, id 20, incarnation 8, session 8, dial 4,
 *                 ring 1 + 20 (0: absent), wanted 1 + 20 (0: absent), port 2, host length 2, host (UTF-8)
 * side hello: protocol length 1, protocol (UTF-8), hello
 * refusal, permanent refusal: reason (UTF-8)
 * other ring: ring 20, provisional 1, reason (UTF-8)
 * duplicate, token rejected: reason (UTF-8)
 * token: text (UTF-8)
 * unreachable: certain 1, reason (UTF-8)
 * </pre>
 */
public final class Handshake {
  /** The maximum size of a greeting, including the header. */
  public static final int MAX_BYTES = 1024;

  /**
   * The protocol version. Nodes of version 2 number their formats, and those of 3 are certain to
   * keep indexes and effects. The messages are the same.
   */
  public static final int VERSION = 3;

  /** The oldest version that a peer may speak. */
  public static final int MIN_VERSION = 1;

  /** A feature bit: the dialling node is joining, and requests a dial-back. */
  public static final long WANTS_DIAL_BACK = 4;

  /** A feature bit: the sender can watch a path. */
  public static final long KEEPS_ALIVE = 8;

  /**
   * A feature bit: the dialling node is a member of an established ring, and expects that ring at
   * the dialled address.
   */
  public static final long CLAIMS_ADDRESS = 16;

  /** A feature bit: the dialling node can have its messages relayed, if it is declined. */
  public static final long OPTIONAL = 32;

  private static final int MAGIC = 0x4b524e47; // KRNG
  private static final int HEADER = 7;
  private static final int HELLO = 1;
  private static final int ANSWER = 2;
  private static final int REFUSAL = 3;
  private static final int PERMANENT_REFUSAL = 4;
  private static final int OTHER_RING = 5;
  private static final int DUPLICATE = 6;
  private static final int UNREACHABLE = 7;
  private static final int SIDE_HELLO = 8;

  private static final int TOKEN = 16;
  private static final int TOKEN_REJECTED = 17;
  private static final int MAX_REASON = 320;

  private Handshake() {}

  public static void write(ByteBuf out, Greeting greeting) {
    int start = out.writerIndex();
    out.writeInt(MAGIC);
    if (greeting instanceof Hello hello) {
      out.writeByte(hello.answer() ? ANSWER : HELLO).writeShort(0);
      writeHello(out, hello);
    } else if (greeting instanceof Greeting.SideHello side) {
      byte[] protocol = side.protocol().getBytes(UTF_8);
      out.writeByte(SIDE_HELLO).writeShort(0).writeByte(protocol.length).writeBytes(protocol);
      writeHello(out, side.hello());
    } else if (greeting instanceof Refusal refusal) {
      int kind = refusal.permanent() ? PERMANENT_REFUSAL : REFUSAL;
      out.writeByte(refusal.ring().isPresent() ? OTHER_RING : kind).writeShort(0);
      refusal
          .ring()
          .ifPresent(it -> out.writeBytes(it.id().toBytes()).writeBoolean(it.provisional()));
      writeReason(out, refusal.reason());
    } else if (greeting instanceof Greeting.Token token) {
      writeReason(out.writeByte(TOKEN).writeShort(0), token.text());
    } else if (greeting instanceof Greeting.TokenRejected refused) {
      writeReason(out.writeByte(TOKEN_REJECTED).writeShort(0), refused.reason());
    } else if (greeting instanceof Greeting.InUse refused) {
      writeReason(out.writeByte(DUPLICATE).writeShort(0), refused.reason());
    } else if (greeting instanceof Greeting.Unreachable refused) {
      out.writeByte(UNREACHABLE).writeShort(0).writeBoolean(refused.certain());
      writeReason(out, refused.reason());
    }
    out.setShort(start + HEADER - 2, out.writerIndex() - start - HEADER);
  }

  private static void writeHello(ByteBuf out, Hello hello) {
    out.writeByte(hello.minVersion()).writeByte(hello.maxVersion()).writeLong(hello.features());
    out.writeBytes(hello.id().toBytes()).writeLong(hello.incarnation());
    out.writeLong(hello.session()).writeInt(hello.dial());
    writeId(out, hello.ring());
    writeId(out, hello.wanted());
    byte[] host = hello.advertised().host().getBytes(UTF_8);
    out.writeShort(hello.advertised().port()).writeShort(host.length).writeBytes(host);
  }

  private static void writeId(ByteBuf out, Optional<Id> id) {
    out.writeBoolean(id.isPresent()).writeBytes(id.orElse(Id.ZERO).toBytes());
  }

  private static void writeReason(ByteBuf out, String reason) {
    out.writeBytes(printable(reason).getBytes(UTF_8));
  }

  /** Reads a greeting; empty until all of it has arrived. */
  public static Optional<Greeting> read(ByteBuf in) throws HandshakeException {
    if (in.readableBytes() >= Integer.BYTES && in.getInt(in.readerIndex()) != MAGIC) {
      throw new HandshakeException("not a Kringle node; " + ConnectionFailures.OTHER_PROTOCOL);
    }
    if (in.readableBytes() < HEADER) {
      return Optional.empty();
    }
    int length = in.getUnsignedShort(in.readerIndex() + HEADER - 2);
    if (HEADER + length > MAX_BYTES) {
      throw new HandshakeException("handshake message too large: " + (HEADER + length) + " bytes");
    }
    if (in.readableBytes() < HEADER + length) {
      return Optional.empty();
    }
    int kind = in.getByte(in.readerIndex() + Integer.BYTES);
    ByteBuf rest = in.skipBytes(HEADER).readSlice(length);
    return Optional.of(read(kind, rest));
  }

  private static Greeting read(int kind, ByteBuf in) throws HandshakeException {
    try {
      return switch (kind) {
        case HELLO, ANSWER -> readHello(kind == ANSWER, in);
        case REFUSAL, PERMANENT_REFUSAL -> new Refusal(kind == PERMANENT_REFUSAL, readReason(in));
        case SIDE_HELLO -> {
          String protocol = readReason(in.readSlice(in.readUnsignedByte()));
          yield new Greeting.SideHello(readHello(false, in), protocol);
        }
        case TOKEN -> new Greeting.Token(readReason(in));
        case TOKEN_REJECTED -> new Greeting.TokenRejected(readReason(in));
        case DUPLICATE -> new Greeting.InUse(readReason(in));
        case UNREACHABLE -> new Greeting.Unreachable(in.readBoolean(), readReason(in));
        case OTHER_RING ->
            new Refusal(
                true, Optional.of(new OtherRing(readId(in), in.readBoolean())), readReason(in));
        default -> throw new HandshakeException("unknown type of handshake message: " + kind);
      };
    } catch (IndexOutOfBoundsException truncated) {
      throw new HandshakeException("the handshake message is truncated");
    } catch (IllegalArgumentException malformed) {
      throw new HandshakeException("malformed greeting: " + malformed.getMessage());
    }
  }

  private static String readReason(ByteBuf in) {
    return printable(in.readCharSequence(in.readableBytes(), UTF_8).toString());
  }

  private static Hello readHello(boolean answer, ByteBuf in) throws HandshakeException {
    int min = in.readUnsignedByte();
    int max = in.readUnsignedByte();
    if (VERSION < min || MIN_VERSION > max) {
      throw new HandshakeException(
          "protocol version mismatch: one node speaks versions "
              + MIN_VERSION
              + " to "
              + VERSION
              + ", but the other supports only versions "
              + min
              + " to "
              + max);
    }
    return new Hello(
        answer,
        min,
        max,
        in.readLong(),
        readId(in),
        in.readLong(),
        in.readLong(),
        in.readInt(),
        readOptionalId(in),
        readOptionalId(in),
        readEndpoint(in));
  }

  private static Id readId(ByteBuf in) {
    byte[] bytes = new byte[Id.BYTES];
    in.readBytes(bytes);
    return Id.fromBytes(bytes, 0);
  }

  private static Optional<Id> readOptionalId(ByteBuf in) {
    boolean present = in.readBoolean();
    Id id = readId(in);
    return present ? Optional.of(id) : Optional.empty();
  }

  private static Endpoint readEndpoint(ByteBuf in) {
    int port = in.readUnsignedShort();
    String host = in.readCharSequence(in.readUnsignedShort(), UTF_8).toString();
    return new Endpoint(host, port);
  }

  /** Replaces control characters and truncates, since reasons are untrusted and get logged. */
  public static String printable(String reason) {
    String clean = reason.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    return clean.length() > MAX_REASON ? clean.substring(0, MAX_REASON) : clean;
  }
}
