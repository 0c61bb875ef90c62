package io.kringle.codec;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Optional;

/**
 * Describes how values of one Java type are written to and read from the network.
 *
 * @param writer of type (WireOutput, T)void
 * @param reader of type (WireInput)T
 * @param zero the value that stands in if an older peer sent none; empty if the type has no such
 *     value
 */
record Format(MethodHandle writer, MethodHandle reader, Optional<Object> zero) {
  private static final MethodHandle WRITE;
  private static final MethodHandle READ;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      WRITE =
          lookup.findVirtual(
              Writer.class,
              "write",
              MethodType.methodType(void.class, WireOutput.class, Object.class));
      READ =
          lookup.findVirtual(
              Reader.class, "read", MethodType.methodType(Object.class, WireInput.class));
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError(
          "cannot find the method that reads or writes a field type in the wire format",
          impossible);
    }
  }

  /** Writes a type that the buffers have no method for. */
  interface Writer<T> {
    void write(WireOutput out, T value);
  }

  /** Reads a type that the buffers have no method for. */
  interface Reader<T> {
    T read(WireInput in);
  }

  /** Returns the format of a type that the buffers support directly, without boxing. */
  static Format basic(Class<?> type, String name, Object zero) {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      return new Format(
          lookup.findVirtual(
              WireOutput.class, "put" + name, MethodType.methodType(void.class, type)),
          lookup.findVirtual(WireInput.class, "take" + name, MethodType.methodType(type)),
          Optional.of(zero));
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError("the wire buffers cannot write or read the type " + type, missing);
    }
  }

  static <T> Format of(Class<T> type, Writer<T> writer, Reader<T> reader, Optional<Object> zero) {
    return new Format(
        WRITE.bindTo(writer).asType(MethodType.methodType(void.class, WireOutput.class, type)),
        READ.bindTo(reader).asType(MethodType.methodType(type, WireInput.class)),
        zero);
  }

  /** Adapts the handles to a subtype. */
  Format as(Class<?> type) {
    return new Format(
        writer.asType(MethodType.methodType(void.class, WireOutput.class, type)),
        reader.asType(MethodType.methodType(type, WireInput.class)),
        zero);
  }

  Writer<Object> boxedWriter() {
    MethodHandle erased =
        writer.asType(MethodType.methodType(void.class, WireOutput.class, Object.class));
    return (out, value) -> {
      try {
        erased.invokeExact(out, value);
      } catch (Throwable thrown) {
        throw rethrow(thrown);
      }
    };
  }

  Reader<Object> boxedReader() {
    MethodHandle erased = reader.asType(MethodType.methodType(Object.class, WireInput.class));
    return in -> {
      try {
        return (Object) erased.invokeExact(in);
      } catch (Throwable thrown) {
        throw rethrow(thrown);
      }
    };
  }

  /** Rethrows the unchecked exception of a handle; returns an error to throw for a checked one. */
  static AssertionError rethrow(Throwable thrown) {
    if (thrown instanceof RuntimeException exception) {
      throw exception;
    }
    if (thrown instanceof Error error) {
      throw error;
    }
    return new AssertionError(
        "a record's constructor or accessor threw a checked exception", thrown);
  }
}
