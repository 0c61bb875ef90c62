package io.kringle.blobs.runtime.net;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.swarm.SwarmMessage;
import io.kringle.common.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the frames of a connection between two nodes that exchange a blob. A frame is a type (1
 * byte), a body length (3) and the body; numbers are big-endian. A later version may append fields
 * to a hello or an offer.
 *
 * <pre>
 * 1 hello:   version 2, blob 32, length 2, bit field
 * 2 have:    piece 2, repeated
 * 3 offer:   slots 1, suggestion 4
 * 4 request: piece 2, repeated
 * 5 corrupt: piece 2
 * 6 credit:  bytes 4; the receiver of this frame may send that many more bytes of pieces
 * 7 chunk:   piece 2, the next bytes of the piece; pieces do not interleave
 * </pre>
 */
final class SwarmFrames {
  static final int HEADER = Integer.BYTES;
  static final int CREDIT = 6;
  static final int CHUNK = 7;

  /** The maximum number of a piece's bytes in one frame. */
  static final int MAX_CHUNK = 256 << 10;

  /** The minimum, except at the end of a piece. It bounds the number of buffers per credit. */
  static final int MIN_CHUNK = 1 << 10;

  /** The maximum body length of any other frame: a list of all pieces. */
  static final int MAX_MESSAGE = Manifest.MAX_PIECES * Short.BYTES;

  private static final int HELLO = 1;
  private static final int HAVE = 2;
  private static final int OFFER = 3;
  private static final int REQUEST = 4;
  private static final int CORRUPT = 5;

  private SwarmFrames() {}

  static ByteBuf credit(ByteBuf out, int bytes) {
    return out.writeByte(CREDIT).writeMedium(Integer.BYTES).writeInt(bytes);
  }

  /** Writes the start of a frame, which {@code length} bytes of the piece must follow. */
  static ByteBuf chunk(ByteBuf out, int piece, int length) {
    return out.writeByte(CHUNK).writeMedium(Short.BYTES + length).writeShort(piece);
  }

  /** Writes a frame to an empty buffer. */
  static ByteBuf message(ByteBuf out, SwarmMessage message) {
    out.writeInt(0);
    switch (message) {
      case SwarmMessage.Hello hello -> {
        out.setByte(0, HELLO).writeShort(hello.version()).writeBytes(hello.blob().toBytes());
        out.writeShort(hello.pieces().size()).writeBytes(hello.pieces().array());
      }
      case SwarmMessage.Have have -> have.pieces().forEach(out.setByte(0, HAVE)::writeShort);
      case SwarmMessage.Offer offer ->
          out.setByte(0, OFFER).writeByte(offer.slots()).writeInt(offer.suggestion());
      case SwarmMessage.Request request ->
          request.pieces().forEach(out.setByte(0, REQUEST)::writeShort);
      default -> out.setByte(0, CORRUPT).writeShort(((SwarmMessage.Corrupt) message).piece());
    }
    return out.setMedium(1, out.writerIndex() - HEADER);
  }

  /**
   * Reads the body of a frame that is neither a credit nor a chunk.
   *
   * @throws IllegalArgumentException if the type or a value is invalid
   * @throws IndexOutOfBoundsException if the body is truncated
   */
  static SwarmMessage read(int type, ByteBuf body) {
    return switch (type) {
      case HELLO ->
          new SwarmMessage.Hello(
              body.readUnsignedShort(),
              BlobId.fromBytes(ByteBufUtil.getBytes(body.readSlice(BlobId.BYTES))),
              Bytes.of(ByteBufUtil.getBytes(body.readSlice(body.readUnsignedShort()))));
      case HAVE -> new SwarmMessage.Have(pieces(body));
      case OFFER -> new SwarmMessage.Offer(body.readUnsignedByte(), body.readInt());
      case REQUEST -> new SwarmMessage.Request(pieces(body));
      case CORRUPT -> new SwarmMessage.Corrupt(body.readUnsignedShort());
      default -> throw new IllegalArgumentException("unknown frame type " + type);
    };
  }

  private static List<Integer> pieces(ByteBuf body) {
    List<Integer> pieces = new ArrayList<>();
    while (body.isReadable()) {
      pieces.add(body.readUnsignedShort());
    }
    return pieces;
  }
}
