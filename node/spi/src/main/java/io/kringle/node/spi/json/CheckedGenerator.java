package io.kringle.node.spi.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamWriteException;
import tools.jackson.core.type.WritableTypeId;
import tools.jackson.core.util.ByteArrayBuilder;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectWriter;

/**
 * Refuses the map keys, numbers and subclasses that Jackson writes but does not read, so that no
 * unreadable record is acknowledged. On request, it also notes the {@link Origins} of what is
 * written.
 */
final class CheckedGenerator extends JsonGeneratorDelegate {
  private final StreamReadConstraints limits;
  private final JsonFormat format;
  private final JavaType type;
  private final ByteArrayBuilder out;
  private final @Nullable Origins origins;
  private boolean startsWrapper;

  private boolean startsTypedObject;

  CheckedGenerator(
      JsonFormat format,
      JavaType type,
      ObjectWriter writer,
      ByteArrayBuilder out,
      @Nullable Origins origins) {
    super(writer.createGenerator(out), false);
    this.limits = writer.generatorFactory().streamReadConstraints();
    this.format = format;
    this.type = type;
    this.out = out;
    this.origins = origins;
  }

  @Override
  public JsonGenerator writeName(String name) {
    boolean hasSurrogates = false;
    for (int i = 0; i < name.length(); i++) {
      hasSurrogates |= Character.isSurrogate(name.charAt(i));
    }
    if (hasSurrogates && !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw new StreamWriteException(this, "a key has half of a surrogate pair");
    }
    if (name.length() > limits.getMaxNameLength() / 3) {
      limits.validateNameLength(name.getBytes(StandardCharsets.UTF_8).length);
    }
    delegate.writeName(name);
    return this;
  }

  @Override
  public JsonGenerator writeNumber(@Nullable BigInteger number) {
    if (number != null && number.bitLength() / 3 > limits.getMaxNumberLength()) {
      limits.validateIntegerLength(number.abs().toString().length());
    }
    delegate.writeNumber(number);
    return this;
  }

  @Override
  public JsonGenerator writeNumber(@Nullable BigDecimal number) {
    if (number != null) {
      // The number keeps its text, so this costs nothing.
      limits.validateFPLength(number.toString().length());
    }
    delegate.writeNumber(number);
    return this;
  }

  @Override
  public JsonGenerator writeStartObject(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      requireDistinctKeys(map);
    } else if (value != null && !startsTypedObject) {
      format.subclasses.check(value.getClass(), this, type);
    }
    delegate.writeStartObject(value);
    note(value == null ? null : value.getClass());
    return this;
  }

  /** Keys of different classes, such as 1 and "1", can have the same text. */
  private void requireDistinctKeys(Map<?, ?> map) {
    Class<?> common = null;
    for (Object key : map.keySet()) {
      if (key != null && common != null && key.getClass() != common) {
        if (map.keySet().stream().map(String::valueOf).distinct().count() < map.size()) {
          throw new StreamWriteException(this, "two keys of a map have the same text");
        }
        return;
      }
      common = key == null ? common : key.getClass();
    }
  }

  @Override
  public JsonGenerator writeStartObject(@Nullable Object value, int size) {
    writeStartObject(value);
    return this;
  }

  @Override
  public WritableTypeId writeTypePrefix(WritableTypeId id) {
    if (id.forValue != null) {
      format.checkSubtype(id.forValue.getClass());
    }
    startsTypedObject = true;
    startsWrapper =
        id.include == WritableTypeId.Inclusion.WRAPPER_ARRAY
            || (id.valueShape != JsonToken.START_OBJECT && id.include.requiresObjectContext());
    WritableTypeId written = super.writeTypePrefix(id);
    startsTypedObject = false;
    return written;
  }

  @Override
  public JsonGenerator writeStartArray() {
    delegate.writeStartArray();
    note(startsWrapper ? WritableTypeId.class : null);
    startsWrapper = false;
    return this;
  }

  @Override
  public JsonGenerator writeStartArray(@Nullable Object value) {
    delegate.writeStartArray(value);
    noteUnordered(value);
    return this;
  }

  @Override
  public JsonGenerator writeStartArray(@Nullable Object value, int size) {
    delegate.writeStartArray(value, size);
    noteUnordered(value);
    return this;
  }

  private void noteUnordered(@Nullable Object value) {
    if (origins != null && value != null && StableOrder.isUnordered(value.getClass())) {
      note(value.getClass());
    }
  }

  private void note(@Nullable Class<?> origin) {
    if (origins != null && origin != null) {
      origins.add(out.size() + streamWriteOutputBuffered() - 1, origin);
    }
  }
}
