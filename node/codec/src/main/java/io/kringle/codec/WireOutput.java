package io.kringle.codec;

import com.esotericsoftware.kryo.io.Output;
import io.kringle.codec.WireTypes.WireType;
import io.kringle.common.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A growing buffer into which the basic values of an outgoing message are encoded. */
final class WireOutput extends Output {
  private static final int INITIAL_BYTES = 4 * 1024;
  private static final int KEPT_BYTES = 1024 * 1024;

  private final WireTypes types;
  private int depth;

  WireOutput(WireTypes types, int maxBytes) {
    super(Math.min(INITIAL_BYTES, maxBytes), maxBytes);
    this.types = types;
  }

  /** Empties the buffer, and releases it if a large message has inflated it. */
  void clear() {
    depth = 0;
    position = 0;
    if (buffer.length > KEPT_BYTES) {
      setBuffer(new byte[INITIAL_BYTES], maxCapacity);
    }
  }

  void putBoolean(boolean value) {
    writeByte(value ? 1 : 0);
  }

  void putInt(int value) {
    writeVarInt(value, false);
  }

  void putLong(long value) {
    writeVarLong(value, false);
  }

  void putDouble(double value) {
    writeDouble(value);
  }

  void putCount(int count) {
    writeVarInt(count, true);
  }

  void putId(Id id) {
    require(Id.BYTES);
    id.writeTo(buffer, position);
    position += Id.BYTES;
  }

  void putByteArray(byte[] bytes) {
    putCount(bytes.length);
    writeBytes(bytes, 0, bytes.length);
  }

  void putBytes(Bytes bytes) {
    putByteArray(bytes.array());
  }

  void putString(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (utf8.length > WireLimits.MAX_STRING_BYTES) {
      throw new IllegalArgumentException(
          "string too long: " + utf8.length + " bytes, maximum " + WireLimits.MAX_STRING_BYTES);
    }
    putByteArray(utf8);
  }

  void putDuration(Duration duration) {
    writeVarLong(duration.getSeconds(), false);
    putCount(duration.getNano());
  }

  /** Writes a record with its number, where the declared type does not determine it. */
  void putNumbered(Record value) {
    WireType type = types.get(value.getClass());
    putCount(type.number);
    type.shape().write(this, value);
  }

  /** Writes a nested message with its length, so that a node that does not know it can skip it. */
  void putMessage(Message message) {
    WireType type = types.get(message.getClass());
    putCount(type.number);
    int start = begin();
    type.shape().write(this, (Record) message);
    end(start);
  }

  /** Enters a nested record, and enforces the reader's depth limit. */
  void enter() {
    if (++depth > WireLimits.MAX_DEPTH) {
      throw new IllegalArgumentException(
          "the message to send nests records deeper than the maximum of " + WireLimits.MAX_DEPTH);
    }
  }

  void leave() {
    depth--;
  }

  /** Starts a section of unknown length; returns the offset to pass to {@link #end}. */
  int begin() {
    writeByte(0);
    return position;
  }

  /**
   * Inserts the length before the section at {@code start}, shifting a long section if necessary.
   */
  void end(int start) {
    int length = position - start;
    int extra = intLength(length, true) - 1;
    if (extra > 0) {
      require(extra);
      System.arraycopy(buffer, start, buffer, start + extra, length);
    }
    position = start - 1;
    putCount(length);
    position += length;
  }
}
