package io.kringle.ring;

import java.util.Arrays;

/** Encodes and decodes messages. Each node has its own instance. Not thread-safe. */
public interface Codec {

  /**
   * Encodes the message's number, then its fields.
   *
   * @throws IllegalArgumentException if the message's type is not registered
   */
  byte[] encode(Message message);

  /** Encodes a message after {@code headroom} bytes that the caller fills. */
  default byte[] encode(int headroom, Message message) {
    byte[] encoded = encode(message);
    byte[] bytes = new byte[headroom + encoded.length];
    System.arraycopy(encoded, 0, bytes, headroom, encoded.length);
    return bytes;
  }

  /**
   * Decodes a message, even if its sender knows more or fewer fields. An unknown message number
   * yields an {@link UnknownMessage}.
   *
   * @throws MalformedMessageException for any other invalid input
   */
  Message decode(byte[] bytes);

  /** Like {@link #decode(byte[])}, and rejects a message that may travel only inside another. */
  default Message decodeSent(byte[] bytes) {
    return decode(bytes);
  }

  /** Like {@link #decode(byte[])}, from {@code offset} to the end of the array. */
  default Message decode(byte[] bytes, int offset) {
    return decode(Arrays.copyOfRange(bytes, offset, bytes.length));
  }

  /** Returns a codec for the same types, which another thread may use. */
  Codec copy();
}
