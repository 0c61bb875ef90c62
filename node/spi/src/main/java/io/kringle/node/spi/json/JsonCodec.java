package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import io.kringle.common.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Converts values to and from JSON, and preserves fields that the type does not declare.
 *
 * <p>{@link #merge} changes stored JSON only where the new value differs from the stored one:
 *
 * <ul>
 *   <li>an unknown field is kept, at any depth;
 *   <li>an unchanged field is kept verbatim, so numbers keep their format, list elements keep their
 *       unknown fields, and an object that could only be read as null is not lost;
 *   <li>a changed field is replaced, field by field if both values are objects;
 *   <li>a field that the type no longer writes, such as a removed map entry, is removed;
 *   <li>a changed list is replaced as a whole, including the unknown fields of its elements.
 * </ul>
 *
 * <p>All of this holds only as far as the result reads back as the new value. A stored field that
 * would change the value, such as the old name of a renamed field, is dropped.
 *
 * <p>Immutable, provided that the mapper is not reconfigured.
 *
 * @param <T> a record, or a class that Jackson can serialize and deserialize
 */
// Justification for the broad catches: a deserializer of the application may throw anything.
@SuppressWarnings("IllegalCatch")
public final class JsonCodec<T> {
  private static final byte[] NULL = "null".getBytes(StandardCharsets.US_ASCII);

  private final String typeName;
  private final ObjectReader values;
  private final ObjectReader exactValues;
  private final ObjectWriter writer;
  private final ObjectWriter treeWriter;
  private final ObjectMapper mapper;
  private final boolean isSealedWithTypeId;

  /**
   * Creates a codec that supports {@code java.time} and {@code Optional}, and keeps numbers exact.
   */
  public JsonCodec(Class<T> type) {
    this(type, DefaultMapper.INSTANCE);
  }

  /** Creates a codec with a custom mapper. Unknown fields are always accepted. */
  public JsonCodec(Type type, ObjectMapper mapper) {
    this.typeName = type instanceof Class<?> raw ? raw.getSimpleName() : type.getTypeName();
    this.mapper = mapper;
    this.values =
        mapper
            .readerFor(mapper.constructType(type))
            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    this.exactValues = values.with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    this.isSealedWithTypeId =
        type instanceof Class<?> raw && raw.isSealed() && hasTypeId(raw, mapper);
    // Sealed types and the elements of a generic type get their type ids only from the declared
    // type.
    this.writer =
        type instanceof Class<?> && !isSealedWithTypeId
            ? mapper.writer()
            : mapper.writerFor(mapper.constructType(type));
    this.treeWriter = mapper.writer().withoutRootName();
  }

  private static boolean hasTypeId(Class<?> type, ObjectMapper mapper) {
    SerializationConfig config = mapper.getSerializationConfig();
    AnnotatedClass annotated = config.introspectClassAnnotations(type).getClassInfo();
    return config.getAnnotationIntrospector().findPolymorphicTypeInfo(config, annotated) != null;
  }

  /** Returns whether another codec can read what this one writes for a value of both types. */
  boolean canWriteFor(JsonCodec<?> other) {
    return mapper == other.mapper && (isSealedWithTypeId || !other.isSealedWithTypeId);
  }

  /**
   * Deserializes a value.
   *
   * @throws MalformedEntityException if the JSON is malformed, is null or does not match the type
   */
  public T read(Bytes json) {
    try {
      T value = values.readValue(json.array());
      if (value == null) {
        throw new IOException("the JSON is null");
      }
      return value;
    } catch (IOException | RuntimeException e) {
      throw malformed(json, e);
    }
  }

  /** Deserializes a value; returns empty if the JSON has unknown fields or does not match. */
  Optional<T> readExactly(Bytes json) {
    try {
      return Optional.ofNullable(exactValues.readValue(json.array()));
    } catch (IOException | RuntimeException mismatch) {
      return Optional.empty();
    }
  }

  /** Serializes a value together with the unknown fields of {@code original}. */
  public Bytes writeWithUnknown(Bytes original, Object value) {
    UnknownProperties unknown = new UnknownProperties();
    try {
      Object before = unknown.listenTo(values).readValue(original.array());
      ByteArrayOutputStream whole = new ByteArrayOutputStream();
      try (JsonGenerator generator = unknown.addingTo(mapper.createGenerator(whole))) {
        writer.writeValue(generator, before);
      }
      Bytes plain = bytes(value);
      JsonNode after = parse(plain);
      JsonNode extended = after.deepCopy();
      UnknownProperties.copy(parse(Bytes.of(whole.toByteArray())), parse(bytes(before)), extended);
      return tryRead(plain)
          .map(copy -> JsonMerge.merge(extended, after, after, readsAs(value, copy, plain)))
          .map(merged -> bytes(treeWriter, merged))
          .orElse(plain);
    } catch (IOException e) {
      throw malformed(original, e);
    }
  }

  /**
   * Serializes a value.
   *
   * @throws NullPointerException if the value is null
   * @throws IllegalArgumentException if Jackson cannot serialize it, or produces {@code null}
   */
  public Bytes write(T value) {
    return bytes(value);
  }

  /**
   * Merges a value into the JSON from which the previous value was read.
   *
   * @throws MalformedEntityException as for {@link #read}
   * @throws IllegalArgumentException if Jackson cannot serialize the value or read it back, or if
   *     the value changes a stored field that its class does not write
   */
  public Bytes merge(Bytes original, T value) {
    Bytes before = bytes(read(original));
    Bytes plain = bytes(value);
    T copy;
    try {
      copy = read(plain);
    } catch (MalformedEntityException unreadable) {
      throw new IllegalArgumentException(
          "the new value could not be read back: " + unreadable.getMessage(), unreadable);
    }
    Bytes merged =
        bytes(
            treeWriter,
            JsonMerge.merge(
                parse(original), parse(before), parse(plain), readsAs(value, copy, plain)));
    if (!Differences.inAllFields(value, copy).isEmpty()) {
      requireNoStoredFieldLost(original, before, value, merged);
    }
    return merged;
  }

  /**
   * Returns a test of whether JSON reads as a value, or at least as its plain JSON does: a class
   * may choose not to store a field.
   *
   * @param copy the value as read from {@code plain}
   */
  private Predicate<JsonNode> readsAs(Object value, T copy, Bytes plain) {
    return json ->
        tryRead(bytes(treeWriter, json))
            .filter(
                read ->
                    differences(copy, read, plain).isEmpty()
                        || differences(value, read, plain).isEmpty())
            .isPresent();
  }

  /** Omits fields that differ even between two reads of the same JSON, such as a lock. */
  private Set<String> differences(Object one, Object other, Bytes json) {
    Set<String> fields = Differences.inAllFields(one, other);
    if (!fields.isEmpty()) {
      fields.removeAll(Differences.inAllFields(read(json), read(json)));
    }
    return fields;
  }

  /** A field that is read but not written would end up with neither its old nor its new value. */
  private void requireNoStoredFieldLost(Bytes original, Bytes before, T value, Bytes merged) {
    Set<String> lost =
        tryRead(before)
            .map(copy -> differences(read(original), copy, original))
            .orElseGet(LinkedHashSet::new);
    lost.retainAll(Differences.inAllFields(value, read(merged)));
    if (!lost.isEmpty()) {
      throw new IllegalArgumentException(
          String.join(", ", lost)
              + " would not read back as set: let the class write every field that it reads");
    }
  }

  private Optional<T> tryRead(Bytes json) {
    try {
      return Optional.of(read(json));
    } catch (MalformedEntityException mismatch) {
      return Optional.empty();
    }
  }

  private JsonNode parse(Bytes json) {
    try (JsonParser parser = mapper.createParser(json.array())) {
      parser.nextToken();
      return JsonTrees.read(parser);
    } catch (IOException e) {
      throw malformed(json, e);
    }
  }

  private MalformedEntityException malformed(Bytes json, Exception e) {
    return new MalformedEntityException(
        "cannot deserialize " + json + " of JSON as " + typeName + ": " + firstLine(e), e);
  }

  private Bytes bytes(Object value) {
    return bytes(writer, value);
  }

  /** Rejects JSON that {@link #read} would reject for any type. */
  private Bytes bytes(ObjectWriter with, Object value) {
    Objects.requireNonNull(value, "the value is null");
    try {
      byte[] json = with.writeValueAsBytes(value);
      if (Arrays.equals(json, NULL)) {
        throw new IOException("the value cannot be encoded, because its JSON form is null");
      }
      if (json.length > DefaultMapper.MAX_TOKEN_LENGTH) {
        checkReadLimits(json);
      }
      return Bytes.of(json);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          typeName + " cannot be written as JSON: " + firstLine(e), e);
    }
  }

  private void checkReadLimits(byte[] json) throws IOException {
    try (JsonParser parser = mapper.createParser(json)) {
      parser.nextToken();
      parser.skipChildren();
    }
  }

  /** Drops Jackson's second line, which describes the source. */
  private static String firstLine(Exception e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }
}
