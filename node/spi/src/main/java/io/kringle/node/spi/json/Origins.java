package io.kringle.node.spi.json;

import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Java classes from which the objects of one JSON text were written, by their offsets. */
final class Origins {
  private int[] offsets = new int[8];
  private Class<?>[] classes = new Class<?>[8];
  private int size;

  /** The offsets must ascend. */
  void add(int offset, Class<?> origin) {
    if (size == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * size);
      classes = Arrays.copyOf(classes, 2 * size);
    }
    offsets[size] = offset;
    classes[size++] = origin;
  }

  @Nullable Class<?> at(int offset) {
    int index = Arrays.binarySearch(offsets, 0, size, offset);
    return index < 0 ? null : classes[index];
  }

  Stream<Class<?>> all() {
    return Arrays.stream(classes, 0, size).distinct();
  }
}
