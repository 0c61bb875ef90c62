package io.kringle.codec;

import com.esotericsoftware.kryo.io.Input;
import io.kringle.codec.WireTypes.WireType;
import io.kringle.common.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/**
 * Decodes untrusted network bytes. Allocates nothing before the bytes for it have arrived, and
 * throws a {@link MalformedMessageException} for anything that {@link WireOutput} would not write.
 */
final class WireInput extends Input {
  private static final int NANOS_PER_SECOND = 1_000_000_000;
  private static final char REPLACEMENT = '\uFFFD';

  private final WireTypes types;
  private int depth;

  WireInput(WireTypes types) {
    super(new byte[0]);
    this.types = types;
  }

  void open(byte[] bytes, int offset, int length) {
    setBuffer(bytes, offset, length);
    depth = 0;
  }

  int remaining() {
    return limit - position;
  }

  void expectEnd() {
    if (position != limit) {
      throw new MalformedMessageException(remaining() + " extra bytes follow the message");
    }
  }

  boolean takeBoolean() {
    byte value = readByte();
    if (value != 0 && value != 1) {
      throw new MalformedMessageException("invalid boolean: " + value);
    }
    return value == 1;
  }

  int takeInt() {
    return readVarInt(false);
  }

  long takeLong() {
    return readVarLong(false);
  }

  double takeDouble() {
    return readDouble();
  }

  /**
   * Reads a count of elements. Each takes at least a byte, so the remaining bytes bound the count.
   */
  int takeCount() {
    int count = readVarInt(true);
    if (count < 0 || count > remaining()) {
      throw new MalformedMessageException(
          "the message declares a length of "
              + Integer.toUnsignedString(count)
              + " where "
              + remaining()
              + " bytes are left");
    }
    return count;
  }

  Id takeId() {
    if (remaining() < Id.BYTES) {
      throw new MalformedMessageException("truncated id");
    }
    Id id = Id.fromBytes(buffer, position);
    position += Id.BYTES;
    return id;
  }

  byte[] takeByteArray() {
    int length = takeCount();
    byte[] bytes = Arrays.copyOfRange(buffer, position, position + length);
    position += length;
    return bytes;
  }

  Bytes takeBytes() {
    return remaining() > 0 && buffer[position] == 0 ? takeEmpty() : Bytes.of(takeByteArray());
  }

  private Bytes takeEmpty() {
    position++;
    return Bytes.EMPTY;
  }

  String takeString() {
    int length = takeCount();
    if (length > WireLimits.MAX_STRING_BYTES) {
      throw new MalformedMessageException("string too long: " + length + " bytes");
    }
    String text = length == 0 ? "" : new String(buffer, position, length, StandardCharsets.UTF_8);
    if (text.indexOf(REPLACEMENT) >= 0) {
      checkUtf8(text, length);
    }
    position += length;
    return text;
  }

  /** The decoder turns invalid UTF-8 into U+FFFD; a genuine U+FFFD re-encodes to the same bytes. */
  private void checkUtf8(String text, int length) {
    byte[] again = text.getBytes(StandardCharsets.UTF_8);
    if (!Arrays.equals(again, 0, again.length, buffer, position, position + length)) {
      throw new MalformedMessageException("string is not valid UTF-8");
    }
  }

  Duration takeDuration() {
    long seconds = readVarLong(false);
    int nanos = readVarInt(true);
    if (nanos < 0 || nanos >= NANOS_PER_SECOND) {
      throw new MalformedMessageException("invalid nanoseconds: " + nanos);
    }
    return Duration.ofSeconds(seconds, nanos);
  }

  <E> E takeOneOf(E[] constants) {
    int ordinal = readVarInt(true);
    if (ordinal < 0 || ordinal >= constants.length) {
      throw new MalformedMessageException(
          "invalid ordinal " + ordinal + " for an enum with " + constants.length + " constants");
    }
    return constants[ordinal];
  }

  /** Reads the number of a message or record, 1 or more. */
  int takeNumber() {
    int number = readVarInt(true);
    if (number < 1) {
      throw new MalformedMessageException("message type is out of range: " + number);
    }
    return number;
  }

  /** Reads a number and its record, which must be a {@code wanted}. */
  Record takeNumbered(Class<?> wanted) {
    int number = takeNumber();
    WireType found = types.find(number);
    if (found == null) {
      throw new UnknownWireTypeException(number);
    }
    if (!wanted.isAssignableFrom(found.type)) {
      throw new MalformedMessageException(
          "message type " + number + " is not a " + wanted.getSimpleName());
    }
    return found.shape().read(this);
  }

  /** Reads a nested message, and skips it if it is unknown. */
  Message takeMessage() {
    int number = takeNumber();
    int outerDepth = depth;
    int outerLimit = narrow(takeCount());
    int end = limit;
    WireType found = types.find(number);
    Message message = new UnknownMessage(number);
    if (found == null) {
      position = end;
    } else {
      try {
        message = asMessage(found.shape().read(this));
      } catch (UnknownWireTypeException inside) {
        message = new UnknownMessage(inside.number());
        position = end;
        limit = end;
        depth = outerDepth;
      }
    }
    widen(outerLimit);
    return message;
  }

  static Message asMessage(Record record) {
    if (record instanceof Message message) {
      return message;
    }
    throw new MalformedMessageException(
        record.getClass().getSimpleName() + " is not a top-level message");
  }

  /** Limits reading to {@code length} bytes; returns the previous limit, for {@link #widen}. */
  int narrow(int length) {
    int outer = limit;
    limit = position + length;
    return outer;
  }

  /** Restores the previous limit, and requires that all bytes before it were read. */
  void widen(int outerLimit) {
    expectEnd();
    limit = outerLimit;
  }

  void enter() {
    if (++depth > WireLimits.MAX_DEPTH) {
      throw new MalformedMessageException(
          "the received message nests records deeper than the maximum of " + WireLimits.MAX_DEPTH);
    }
  }

  void leave() {
    depth--;
  }
}
