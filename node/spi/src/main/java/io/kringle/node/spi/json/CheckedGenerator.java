package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the map keys and numbers that Jackson writes but does not read, so that no unreadable
 * record is acknowledged. On request, it also notes the {@link Origins} of what is written.
 */
final class CheckedGenerator extends JsonGeneratorDelegate {
  private final StreamReadConstraints limits;
  private final Consumer<Class<?>> subtypeCheck;
  private final ByteArrayBuilder out;
  private final @Nullable Origins origins;
  private boolean startsWrapper;

  CheckedGenerator(
      ObjectWriter writer,
      ByteArrayBuilder out,
      Consumer<Class<?>> subtypeCheck,
      @Nullable Origins origins)
      throws IOException {
    super(writer.createGenerator(out), false);
    this.limits = writer.getFactory().streamReadConstraints();
    this.subtypeCheck = subtypeCheck;
    this.out = out;
    this.origins = origins;
  }

  @Override
  public void writeFieldName(String name) throws IOException {
    boolean hasSurrogates = false;
    for (int i = 0; i < name.length(); i++) {
      hasSurrogates |= Character.isSurrogate(name.charAt(i));
    }
    if (hasSurrogates && !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw new IOException("a key has half of a surrogate pair");
    }
    if (name.length() > limits.getMaxNameLength() / 3) {
      limits.validateNameLength(name.getBytes(StandardCharsets.UTF_8).length);
    }
    delegate.writeFieldName(name);
  }

  @Override
  public void writeNumber(@Nullable BigInteger number) throws IOException {
    if (number != null && number.bitLength() / 3 > limits.getMaxNumberLength()) {
      limits.validateIntegerLength(number.abs().toString().length());
    }
    delegate.writeNumber(number);
  }

  @Override
  public void writeNumber(@Nullable BigDecimal number) throws IOException {
    if (number != null) {
      // The number keeps its text, so this costs nothing.
      limits.validateFPLength(number.toString().length());
    }
    delegate.writeNumber(number);
  }

  @Override
  public void writeStartObject(@Nullable Object value) throws IOException {
    delegate.writeStartObject(value);
    note(value == null ? null : value.getClass());
  }

  @Override
  public void writeStartObject(@Nullable Object value, int size) throws IOException {
    writeStartObject(value);
  }

  @Override
  public WritableTypeId writeTypePrefix(WritableTypeId id) throws IOException {
    if (id.forValue != null) {
      subtypeCheck.accept(id.forValue.getClass());
    }
    startsWrapper =
        id.include == WritableTypeId.Inclusion.WRAPPER_ARRAY
            || (id.valueShape != JsonToken.START_OBJECT && id.include.requiresObjectContext());
    return super.writeTypePrefix(id);
  }

  @Override
  public void writeStartArray() throws IOException {
    delegate.writeStartArray();
    note(startsWrapper ? WritableTypeId.class : null);
    startsWrapper = false;
  }

  @Override
  public void writeStartArray(@Nullable Object value) throws IOException {
    delegate.writeStartArray(value);
    noteUnordered(value);
  }

  @Override
  public void writeStartArray(@Nullable Object value, int size) throws IOException {
    delegate.writeStartArray(value, size);
    noteUnordered(value);
  }

  private void noteUnordered(@Nullable Object value) {
    if (origins != null && value != null && StableOrder.isUnordered(value.getClass())) {
      note(value.getClass());
    }
  }

  private void note(@Nullable Class<?> origin) {
    if (origins != null && origin != null) {
      origins.add(out.size() + getOutputBuffered() - 1, origin);
    }
  }
}
