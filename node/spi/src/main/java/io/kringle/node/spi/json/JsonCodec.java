package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.BufferRecycler;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts the values of one type to and from JSON. Thread-safe. */
// Justification for the broad catches: a deserializer of the application may throw anything.
@SuppressWarnings("IllegalCatch")
final class JsonCodec<T> implements PayloadType<T> {
  private static final byte[] NULL = "null".getBytes(StandardCharsets.US_ASCII);

  private final JavaType type;
  private final JsonFormat format;
  private final ObjectReader reader;
  private final ObjectWriter writer;
  private volatile @Nullable ClassCheck check;

  JsonCodec(JavaType type, JsonFormat format) {
    this.type = type;
    this.format = format;
    this.reader =
        format.mapper.readerFor(type).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    Class<?> raw = type.getRawClass();
    // Sealed types and the elements of a generic type get their type ids only from the declared
    // type.
    this.writer =
        type.hasGenericTypes()
                || type.isArrayType()
                || (raw.isSealed() && SealedTypes.hasTypeId(raw, format.mapper))
            ? format.mapper.writerFor(type)
            : format.mapper.writer();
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
    ClassCheck known = check;
    if (known == null) {
      known = new ClassCheck(type, format);
      check = known;
    }
    known.requirePassed();
  }

  @Override
  public byte[] write(T value) {
    return write(value, null);
  }

  private byte[] write(T value, @Nullable Origins origins) {
    Objects.requireNonNull(value, "the value is null");
    checkClass();
    try {
      byte[] json = serialize(value, origins);
      if (Arrays.equals(json, NULL)) {
        throw new IOException("the value cannot be encoded, because its JSON form is null");
      }
      return json;
    } catch (IOException e) {
      throw new IllegalArgumentException(name() + " cannot be written as JSON: " + reason(e), e);
    }
  }

  /** Does what {@link ObjectWriter#writeValueAsBytes} does, through a {@link CheckedGenerator}. */
  private byte[] serialize(@Nullable Object value, @Nullable Origins origins) throws IOException {
    BufferRecycler buffers = writer.getFactory()._getBufferRecycler();
    try (ByteArrayBuilder out = new ByteArrayBuilder(buffers)) {
      try (JsonGenerator json = new CheckedGenerator(format, writer, out, origins)) {
        writer.writeValue(json, value);
      }
      return out.getClearAndRelease();
    } finally {
      buffers.releaseToPool();
    }
  }

  @Override
  public byte[] rewrite(byte[] stored, T next) {
    Origins nextOrigins = new Origins();
    byte[] written = write(next, nextOrigins);
    try {
      Origins origins = new Origins();
      // Read again, because the application may have mutated the object that it got.
      byte[] known = serialize(read(stored), origins);
      return Arrays.equals(known, stored)
          ? written
          : JsonMerge.merge(
              format,
              type,
              JsonSpan.ofAnyDialect(stored, format.mapper),
              JsonSpan.of(known, origins),
              JsonSpan.of(written, nextOrigins));
    } catch (IOException | MalformedEntityException e) {
      throw new IllegalArgumentException(
          "cannot tell which stored fields "
              + name()
              + " does not declare ("
              + reason(e)
              + "); replace the record whole",
          e);
    }
  }

  /** Returns stored JSON as this type writes it; empty if the type cannot read or write it. */
  Optional<JsonSpan> knownPartOf(JsonSpan stored) {
    try {
      Origins origins = new Origins();
      return Optional.of(JsonSpan.of(serialize(stored.readWith(reader), origins), origins));
    } catch (IOException | RuntimeException mismatch) {
      return Optional.empty();
    }
  }

  private String name() {
    return type.hasGenericTypes() ? type.toCanonical() : type.getRawClass().getSimpleName();
  }

  /** Drops Jackson's second line, which describes the source. */
  static String reason(Throwable e) {
    return Objects.requireNonNullElse(e.getMessage(), e.toString()).lines().findFirst().orElse("");
  }
}
