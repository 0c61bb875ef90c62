package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.kringle.ring.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * Turns values of a type into JSON and back, without losing what the type does not know.
 *
 * <p>{@link #merge} changes stored JSON only where the new value differs from the one that was
 * stored:
 *
 * <ul>
 *   <li>a field that the type does not have stays, at whatever depth of nested objects;
 *   <li>a field with the same value stays as it is stored, so numbers keep their form, lists the
 *       unknown fields of their elements, and an object of a type that could only be read as null
 *       is not lost;
 *   <li>a field with another value is replaced; if both are objects, field by field;
 *   <li>a field that the type does not write any more, such as an entry removed from a map, is
 *       removed;
 *   <li>a list that was changed is replaced as a whole, with the unknown fields of its elements.
 * </ul>
 *
 * <p>Immutable, if the mapper is not configured any more.
 *
 * @param <T> a record, or a class that Jackson can read and write
 */
public final class JsonCodec<T> {
  private static final byte[] NULL = "null".getBytes(StandardCharsets.US_ASCII);

  private final Class<T> type;
  private final ObjectReader values;
  private final ObjectReader exactValues;
  private final ObjectWriter writer;
  private final ObjectMapper mapper;

  /**
   * With a mapper that supports {@code java.time} and {@code Optional}, and keeps numbers exact.
   */
  public JsonCodec(Class<T> type) {
    this(type, DefaultMapper.INSTANCE);
  }

  /**
   * With a mapper that the application has configured. Unknown fields are accepted even if it would
   * not.
   */
  public JsonCodec(Class<T> type, ObjectMapper mapper) {
    this.type = type;
    this.mapper = mapper;
    this.values =
        mapper
            .readerFor(type)
            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    this.exactValues = values.with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    this.writer = mapper.writer();
  }

  /**
   * Reads a value.
   *
   * @throws MalformedEntityException if {@code json} is no JSON, is {@code null}, or does not fit
   *     the type
   */
  public T read(Bytes json) {
    try {
      T value = values.readValue(json.array());
      if (value == null) {
        throw new IOException("it is null");
      }
      return value;
    } catch (IOException e) {
      throw malformed(json, e);
    }
  }

  /**
   * Reads a value; empty if the JSON has a field that the type does not, or does not fit at all.
   */
  Optional<T> readExactly(Bytes json) {
    try {
      return Optional.ofNullable(exactValues.readValue(json.array()));
    } catch (IOException misfit) {
      return Optional.empty();
    }
  }

  /**
   * Writes a value of the type, and besides the fields of {@code original} that the type does not
   * have.
   */
  public Bytes writeWithUnknown(Bytes original, Object value) {
    UnknownProperties unknown = new UnknownProperties();
    try {
      Object before = unknown.listenTo(values).readValue(original.array());
      ByteArrayOutputStream whole = new ByteArrayOutputStream();
      try (JsonGenerator generator = unknown.addingTo(mapper.createGenerator(whole))) {
        writer.writeValue(generator, before);
      }
      JsonNode after = parse(bytes(value));
      UnknownProperties.copy(parse(Bytes.of(whole.toByteArray())), parse(bytes(before)), after);
      return bytes(after);
    } catch (IOException e) {
      throw malformed(original, e);
    }
  }

  /**
   * Writes a value.
   *
   * @throws NullPointerException if it is null
   * @throws IllegalArgumentException if Jackson cannot write it, or writes it as {@code null}
   */
  public Bytes write(T value) {
    return bytes(value);
  }

  /**
   * Writes a value over the JSON that the previous one was read from.
   *
   * @throws MalformedEntityException as {@link #read} does
   * @throws IllegalArgumentException if Jackson cannot write the value
   */
  public Bytes merge(Bytes original, T value) {
    JsonNode before = parse(bytes(read(original)));
    JsonNode after = parse(bytes(value));
    return bytes(JsonMerge.merge(parse(original), before, after));
  }

  private JsonNode parse(Bytes json) {
    try (JsonParser parser = mapper.createParser(json.array())) {
      parser.nextToken();
      return JsonTrees.read(parser);
    } catch (IOException e) {
      throw malformed(json, e);
    }
  }

  private MalformedEntityException malformed(Bytes json, IOException e) {
    return new MalformedEntityException(
        json + " are no JSON that reads as " + type.getSimpleName() + ": " + firstLine(e), e);
  }

  /** Refuses JSON that {@link #read} would refuse for any type. */
  private Bytes bytes(Object value) {
    Objects.requireNonNull(value, "the value is null");
    try {
      byte[] json = writer.writeValueAsBytes(value);
      if (Arrays.equals(json, NULL)) {
        throw new IOException("it is written as null");
      }
      if (json.length > DefaultMapper.MAX_TOKEN_LENGTH) {
        checkReadLimits(json);
      }
      return Bytes.of(json);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          type.getSimpleName() + " cannot be written as JSON: " + firstLine(e), e);
    }
  }

  private void checkReadLimits(byte[] json) throws IOException {
    try (JsonParser parser = mapper.createParser(json)) {
      parser.nextToken();
      parser.skipChildren();
    }
  }

  /** Without Jackson's second line, which tells about the source. */
  private static String firstLine(IOException e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }
}
