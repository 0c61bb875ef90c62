package io.kringle.codec;

import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.ring.UnknownMessage;

/**
 * Serializes the messages between nodes into Kryo's buffers. A message is its type's number as a
 * varint, then its components ({@link RecordShape}). Not thread-safe.
 *
 * <p>A component is a boolean, int, long, double, {@code String}, {@code Id}, {@code Bytes}, {@code
 * byte[]}, {@code Duration}, an enum, a record, a sealed interface of registered records, a {@link
 * Message}, or a {@code List} or {@code Optional} of these. Malformed UTF-16 in a string becomes
 * question marks.
 *
 * <p>An unknown record number in a component of a sealed type makes the whole message an {@link
 * UnknownMessage}. In a component of type {@link Message}, only that component becomes unknown.
 */
public final class KryoCodec implements Codec {
  /** The default maximum size of an encoded message. */
  public static final int DEFAULT_MAX_BYTES = 64 * 1024 * 1024;

  private final WireTypes types;
  private final WireOutput out;
  private final WireInput in;
  private final Schema schema;
  private final int maxBytes;

  /**
   * Creates a codec for the current content of {@code schema}, and for its deferred registrations.
   *
   * @throws IllegalArgumentException if a complete schema has a component without a wire format
   */
  public KryoCodec(Schema schema) {
    this(schema, DEFAULT_MAX_BYTES);
  }

  public KryoCodec(Schema schema, int maxBytes) {
    this(schema, maxBytes, new WireTypes(schema, RecordShape::of));
    if (schema.isComplete()) {
      SchemaCheck.check(schema);
    }
  }

  private KryoCodec(Schema schema, int maxBytes, WireTypes types) {
    this.types = types;
    this.schema = schema;
    this.maxBytes = maxBytes;
    this.out = new WireOutput(types, maxBytes);
    this.in = new WireInput(types);
  }

  /** {@inheritDoc} Completes the schema, so that neither thread changes it any more. */
  @Override
  public Codec copy() {
    types.complete();
    return new KryoCodec(schema, maxBytes, new WireTypes(schema, RecordShape::of));
  }

  public boolean knows(Class<? extends Message> type) {
    return types.find(type) != null;
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException also if the message exceeds the limit on size, depth or string
   *     length
   */
  @Override
  public byte[] encode(Message message) {
    return encode(0, message);
  }

  @Override
  public byte[] encode(int headroom, Message message) {
    // Encode first: that may replace the buffer with a larger one.
    int length = encodeToBuffer(message);
    byte[] bytes = new byte[headroom + length];
    System.arraycopy(buffer(), 0, bytes, headroom, length);
    return bytes;
  }

  /**
   * Encodes to the start of {@link #buffer}, valid until the next message, and returns the length.
   *
   * @throws IllegalArgumentException as {@link #encode(Message)}
   */
  public int encodeToBuffer(Message message) {
    if (!(message instanceof Record record)) {
      throw new IllegalArgumentException(message.getClass().getName() + " is not a record");
    }
    out.clear();
    try {
      out.putNumbered(record);
    } catch (KryoBufferOverflowException tooLarge) {
      throw new MessageTooLargeException(
          message.getClass().getSimpleName() + " is larger than " + maxBytes + " bytes", tooLarge);
    }
    return out.position();
  }

  /** Returns the array that {@link #encodeToBuffer} wrote to; each such call may replace it. */
  public byte[] buffer() {
    return out.getBuffer();
  }

  /**
   * Decodes a top-level message from a peer. The array is not retained.
   *
   * @throws MalformedMessageException also if the message may travel only inside another
   */
  public Message decodeSent(byte[] bytes, int offset, int length) {
    Message message = decode(bytes, offset, length);
    if (schema.isCarried(message.getClass())) {
      throw new MalformedMessageException(
          message.getClass().getSimpleName() + " is not a top-level message");
    }
    return message;
  }

  @Override
  public Message decodeSent(byte[] bytes) {
    return decodeSent(bytes, 0, bytes.length);
  }

  @Override
  public Message decode(byte[] bytes) {
    return decode(bytes, 0);
  }

  @Override
  public Message decode(byte[] bytes, int offset) {
    return decode(bytes, offset, bytes.length - offset);
  }

  /** Like {@link #decode(byte[])}, for a part of an array, which is not retained. */
  public Message decode(byte[] bytes, int offset, int length) {
    in.open(bytes, offset, length);
    try {
      Message message = WireInput.asMessage(in.takeNumbered(Record.class));
      in.expectEnd();
      return message;
    } catch (UnknownWireTypeException unknown) {
      return new UnknownMessage(unknown.number());
    } catch (MalformedMessageException malformed) {
      throw malformed;
    } catch (RuntimeException refused) {
      throw new MalformedMessageException("not a message: " + refused.getMessage(), refused);
    }
  }
}
