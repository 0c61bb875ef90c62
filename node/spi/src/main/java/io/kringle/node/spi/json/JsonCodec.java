package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.common.Bytes;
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
 * Converts values to and from JSON. A value is written only if it reads back equal, and with the
 * unknown fields that {@link Succession} assigns to it.
 *
 * <p>{@link #merge} changes stored JSON only where the new value differs from the stored one:
 *
 * <ul>
 *   <li>an unknown field is kept, at any depth;
 *   <li>an unchanged field is kept verbatim, so numbers keep their format, list elements keep their
 *       unknown fields, and an object that could only be read as null is not lost;
 *   <li>a changed field is replaced, field by field if both values are objects;
 *   <li>a field that the type no longer writes, such as a removed map entry, is removed;
 *   <li>a changed list, and an object that was read elsewhere, replace what is stored as a whole.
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
  private final ObjectWriter writer;
  private final ObjectWriter treeWriter;
  private final ObjectMapper mapper;
  private final JsonFormat format;
  private final PlainValues.DeclaredType declared;

  /**
   * Creates a codec that supports {@code java.time} and {@code Optional}, and keeps numbers exact.
   */
  public JsonCodec(Class<T> type) {
    this(type, JsonFormat.DEFAULT);
  }

  JsonCodec(Type type, JsonFormat format) {
    this.typeName = type instanceof Class<?> raw ? raw.getSimpleName() : type.getTypeName();
    this.format = format;
    this.mapper = format.mapper;
    this.declared = format.plainValues.slot(mapper.constructType(type));
    this.values =
        mapper
            .readerFor(mapper.constructType(type))
            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    boolean isSealedWithTypeId =
        type instanceof Class<?> raw && raw.isSealed() && SealedTypes.hasTypeId(raw, mapper);
    // Sealed types and the elements of a generic type get their type ids only from the declared
    // type.
    this.writer =
        type instanceof Class<?> && !isSealedWithTypeId
            ? mapper.writer()
            : mapper.writerFor(mapper.constructType(type));
    this.treeWriter = mapper.writer().withoutRootName();
  }

  /**
   * Deserializes a value, whose objects keep their unknown fields.
   *
   * @throws MalformedEntityException if the JSON is malformed, is null or does not match the type
   */
  public T read(Bytes json) {
    return read(json, new UnknownProperties(format::writes));
  }

  /** Like {@link #read}, for a value that is about to be changed. */
  public Original<T> readOriginal(Bytes json) {
    UnknownProperties unknown = new UnknownProperties(format::writes);
    T value = read(json, unknown);
    try {
      return new Original<>(
          value, json, unknown.isEmpty() ? null : new ReadDocument(JsonDocument.of(value, writer)));
    } catch (IOException unwritable) {
      // A class that can only be read, such as that of a request, has no next version.
      return new Original<>(value, json, null);
    }
  }

  private T read(Bytes json, UnknownProperties unknown) {
    T value = decode(unknown.listenTo(values), json);
    unknown.remember();
    ReadObjects.add(value);
    return value;
  }

  private T decode(Bytes json) {
    return decode(values, json);
  }

  private T decode(ObjectReader reader, Bytes json) {
    try {
      T value = reader.readValue(json.array());
      if (value == null) {
        throw new IOException("the JSON is null");
      }
      return value;
    } catch (IOException | RuntimeException e) {
      throw malformed(json, e);
    }
  }

  /**
   * Serializes a value, with the unknown fields that its objects were read with.
   *
   * @throws NullPointerException if the value is null
   * @throws IllegalArgumentException if Jackson cannot serialize it, or if it would not read back
   *     equal
   */
  public Bytes write(T value) {
    return write(ReadDocument.EMPTY, value);
  }

  /** Like {@link #write(Object)}, for the next version of a value. */
  public Bytes write(Original<?> previous, T value) {
    return write(Objects.requireNonNullElse(previous.document, ReadDocument.EMPTY), value);
  }

  private Bytes write(ReadDocument previous, T value) {
    Bytes plain = bytes(value);
    if (!declared.holds(value)) {
      readBack(value, plain);
    }
    if (previous.root.isMissingNode() && !ReadObjects.mayHaveUnknownFields()) {
      return plain;
    }
    Succession succession = new Succession(previous, document(value));
    if (!succession.hasUnknownFields()) {
      return plain;
    }
    ObjectNode after = wrapped(plain);
    Predicate<JsonNode> readsBack = readsAs(value, decode(plain), plain);
    return bytes(
        treeWriter,
        JsonMerge.merge(JsonMerge.wrap(succession.extended()), after, after, readsBack));
  }

  /** Returns the copy that a reader would get, unless it differs from the value. */
  private T readBack(T value, Bytes json) {
    T copy;
    try {
      copy = decode(json);
    } catch (MalformedEntityException unreadable) {
      throw new IllegalArgumentException(
          "the value could not be read back: " + unreadable.getMessage(), unreadable);
    }
    Set<String> changed = Differences.inWhatJsonKeeps(value, copy, format);
    if (!changed.isEmpty()) {
      throw new IllegalArgumentException(
          String.join(", ", changed)
              + " would not read back from JSON as it is: declare its exact type and let Jackson"
              + " write and read it unchanged, or mark a field that may be lost as transient or"
              + " @JsonIgnore");
    }
    return copy;
  }

  /**
   * Merges the next version of a value into the JSON from which the previous one was read.
   *
   * @throws MalformedEntityException if that JSON exceeds the parser's limits
   * @throws IllegalArgumentException as for {@link #write(Object)}, or if the value changes a
   *     stored field that its class does not write
   */
  public Bytes merge(Original<T> previous, T value) {
    Bytes original = previous.bytes;
    Bytes before = bytes(decode(original));
    Bytes plain = bytes(value);
    T copy = readBack(value, plain);
    ObjectNode stored = wrapped(original);
    ObjectNode known = wrapped(before);
    ObjectNode after = wrapped(plain);
    new Succession(
            Objects.requireNonNullElseGet(
                previous.document, () -> new ReadDocument(document(previous.value()))),
            document(value))
        .align(stored, known, after);
    Bytes merged =
        bytes(treeWriter, JsonMerge.merge(stored, known, after, readsAs(value, copy, plain)));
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
      fields.removeAll(Differences.inAllFields(decode(json), decode(json)));
    }
    return fields;
  }

  /** A field that is read but not written would end up with neither its old nor its new value. */
  private void requireNoStoredFieldLost(Bytes original, Bytes before, T value, Bytes merged) {
    Set<String> lost =
        tryRead(before)
            .map(copy -> differences(decode(original), copy, original))
            .orElseGet(LinkedHashSet::new);
    lost.retainAll(Differences.inAllFields(value, decode(merged)));
    if (!lost.isEmpty()) {
      throw new IllegalArgumentException(
          String.join(", ", lost)
              + " would not read back as set: let the class write every field that it reads");
    }
  }

  private Optional<T> tryRead(Bytes json) {
    try {
      return Optional.of(decode(json));
    } catch (MalformedEntityException mismatch) {
      return Optional.empty();
    }
  }

  private JsonDocument document(T value) {
    try {
      return JsonDocument.of(value, writer);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private ObjectNode wrapped(Bytes json) {
    try (JsonParser parser = mapper.createParser(json.array())) {
      parser.nextToken();
      return JsonMerge.wrap(JsonTrees.read(parser));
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
      throw unwritable(e);
    }
  }

  private IllegalArgumentException unwritable(IOException e) {
    return new IllegalArgumentException(
        typeName + " cannot be written as JSON: " + firstLine(e), e);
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
