package io.kringle.node.spi.json;

import static io.kringle.node.spi.json.MalformedEntityException.reason;

import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** Converts the values of one type to and from JSON. Thread-safe. */
// Justification for the broad catches: a deserializer of the application may throw anything.
@SuppressWarnings("IllegalCatch")
final class JsonCodec<T> implements PayloadType<T> {
  private static final byte[] NULL = "null".getBytes(StandardCharsets.US_ASCII);

  private final JavaType type;
  private final JsonFormat format;
  private final ObjectReader reader;
  private final ObjectWriter writer;
  private volatile boolean hasPassed;

  JsonCodec(Type type, JsonFormat format) {
    this.type = format.mapper.constructType(type);
    this.format = format;
    this.reader =
        format.mapper.readerFor(this.type).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    this.writer = format.writerFor(this.type);
  }

  @Override
  public Optional<String> contentType() {
    return Optional.of("application/json");
  }

  @Override
  public T read(byte[] json) {
    try {
      T value = reader.readValue(json);
      if (value == null) {
        throw new IOException("the JSON is null");
      }
      return value;
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Object ids can form a cycle, on which a hashCode recurses without end.
      throw new MalformedEntityException(
          "cannot deserialize " + json.length + " bytes of JSON as " + name() + ": " + reason(e),
          e);
    }
  }

  @Override
  public void checkClass() {
    if (!hasPassed) {
      format.checkClass(type);
      hasPassed = true;
    }
  }

  @Override
  public byte[] write(T value) {
    return write(value, null);
  }

  @Override
  public byte[] writeStable(T value) {
    Origins origins = new Origins();
    byte[] json = write(value, origins);
    byte[] sorted = StableOrder.of(json, origins);
    // Sorting may move the reference to an object id before its object.
    return Arrays.equals(sorted, json) || isReadable(sorted) ? sorted : json;
  }

  private boolean isReadable(byte[] json) {
    try {
      read(json);
      return true;
    } catch (MalformedEntityException unreadable) {
      return false;
    }
  }

  private byte[] write(T value, @Nullable Origins origins) {
    Objects.requireNonNull(value, "the value is null");
    checkClass();
    try {
      byte[] json = format.serialize(type, writer, value, origins);
      if (Arrays.equals(json, NULL)) {
        throw new IOException("the value cannot be encoded, because its JSON form is null");
      }
      return json;
    } catch (IOException | JacksonException e) {
      throw new IllegalArgumentException(name() + " cannot be written as JSON: " + reason(e), e);
    }
  }

  @Override
  public byte[] rewrite(byte[] stored, T next) {
    Origins nextOrigins = new Origins();
    byte[] written = write(next, nextOrigins);
    try {
      Origins origins = new Origins();
      // Read again, because the application may have mutated the object that it got.
      byte[] known = format.serialize(type, writer, read(stored), origins);
      return Arrays.equals(known, stored)
          ? written
          : JsonMerge.merge(
              format,
              type,
              JsonSpan.ofAnyDialect(stored, format.mapper),
              JsonSpan.of(known, origins),
              JsonSpan.of(written, nextOrigins));
    } catch (JacksonException | MalformedEntityException e) {
      throw new IllegalArgumentException(
          "cannot tell which stored fields "
              + name()
              + " does not declare ("
              + reason(e)
              + "); replace the record whole",
          e);
    }
  }

  private String name() {
    return type.hasGenericTypes() ? type.toCanonical() : type.getRawClass().getSimpleName();
  }
}
