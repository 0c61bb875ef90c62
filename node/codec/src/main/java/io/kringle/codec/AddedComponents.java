package io.kringle.codec;

import io.kringle.common.Bytes;
import io.kringle.ring.Added;
import io.kringle.ring.UnknownFields;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;

/**
 * Serializes the fields that later releases have added to a message type. It writes the count of
 * the {@link Added} components, then each with a length prefix, by method handles. Used by {@link
 * RecordShape}.
 */
@SuppressWarnings(
    "UnusedMethod") // Justification: the helpers are looked up by name, as method handles.
final class AddedComponents {
  private AddedComponents() {}

  /** (WireOutput, UnknownFields)void: writes the count of known and unknown components. */
  static MethodHandle countWriter(int known) {
    return MethodHandles.insertArguments(
        helper("putCount", void.class, int.class, WireOutput.class, UnknownFields.class), 0, known);
  }

  static MethodHandle writer(Format format) {
    return helper("put", void.class, Format.Writer.class, WireOutput.class, Object.class)
        .bindTo(format.boxedWriter());
  }

  /** (long)boolean: tests whether a component may be omitted. */
  static MethodHandle zeroTest() {
    return helper("isZero", boolean.class, long.class);
  }

  static MethodHandle unknownWriter() {
    return helper("putUnknown", void.class, WireOutput.class, UnknownFields.class);
  }

  /** (WireInput)int: reads the count. */
  static MethodHandle countReader() {
    return helper("takeCount", int.class, WireInput.class);
  }

  /** (int count, WireInput)Object: reads the one at {@code index}, or gives its zero. */
  static MethodHandle reader(int index, Format format) {
    return helper("take", Object.class, Known.class, int.class, WireInput.class)
        .bindTo(new Known(index, format.boxedReader(), format.zero().orElseThrow()));
  }

  /** (int count, WireInput)UnknownFields: reads all after the known ones. */
  static MethodHandle unknownReader(int known) {
    return MethodHandles.insertArguments(
        helper("takeUnknown", UnknownFields.class, int.class, int.class, WireInput.class),
        0,
        known);
  }

  /** (int count, WireInput)void: skips all after the known ones. */
  static MethodHandle unknownSkipper(int known) {
    return MethodHandles.insertArguments(
        helper("skipUnknown", void.class, int.class, int.class, WireInput.class), 0, known);
  }

  private static MethodHandle helper(String name, Class<?> result, Class<?>... parameters) {
    try {
      return MethodHandles.lookup()
          .findStatic(AddedComponents.class, name, MethodType.methodType(result, parameters));
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError("cannot find a helper method of AddedComponents", missing);
    }
  }

  /** An added component: its index among the added ones, and its value when absent. */
  private record Known(int index, Format.Reader<Object> reader, Object zero) {}

  private static void putCount(int known, WireOutput out, UnknownFields unknown) {
    out.putCount(known + unknown.values().size());
  }

  private static void put(Format.Writer<Object> writer, WireOutput out, Object value) {
    int start = out.begin();
    writer.write(out, value);
    out.end(start);
  }

  private static boolean isZero(long value) {
    return value == 0;
  }

  private static void putUnknown(WireOutput out, UnknownFields unknown) {
    unknown.values().forEach(out::putBytes);
  }

  private static int takeCount(WireInput in) {
    return in.takeCount();
  }

  private static Object take(Known component, int count, WireInput in) {
    if (component.index() >= count) {
      return component.zero();
    }
    int outerLimit = in.narrow(in.takeCount());
    Object value = component.reader().read(in);
    in.widen(outerLimit);
    return value;
  }

  private static UnknownFields takeUnknown(int known, int count, WireInput in) {
    if (count <= known) {
      return UnknownFields.NONE;
    }
    List<Bytes> values = new ArrayList<>();
    for (int i = known; i < count; i++) {
      values.add(in.takeBytes());
    }
    return new UnknownFields(values);
  }

  private static void skipUnknown(int known, int count, WireInput in) {
    for (int i = known; i < count; i++) {
      in.skip(in.takeCount());
    }
  }
}
