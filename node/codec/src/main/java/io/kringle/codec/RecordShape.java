package io.kringle.codec;

import static java.lang.invoke.MethodType.methodType;

import io.kringle.ring.Added;
import io.kringle.ring.UnknownFields;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serializes and deserializes one Java record class. The layout is the components in order, then
 * the count of {@linkplain Added added} ones, then each of those with a length prefix.
 *
 * <p>A shape is two method handles, composed once per type. Reading a record is one call, which
 * reads the components straight into the constructor's arguments, without reflection or boxing.
 */
final class RecordShape implements RecordSerializer {
  private static final ClassValue<RecordShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
          return new RecordShape(type.asSubclass(Record.class));
        }
      };

  private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

  private final Class<? extends Record> type;
  private final List<RecordComponent> components;
  private final List<Format> formats = new ArrayList<>();
  private final int base;

  /** The last component, if it is {@link UnknownFields}; not among {@link #components}. */
  private final Optional<RecordComponent> unknown;

  /** Created on first use, like the reader, to keep startup fast. */
  private volatile @Nullable MethodHandle writer;

  private volatile @Nullable MethodHandle reader;

  private RecordShape(Class<? extends Record> type) {

    this.type = type;
    List<RecordComponent> all = List.of(type.getRecordComponents());
    int last = all.size() - 1;
    boolean keeps = last >= 0 && all.get(last).getType() == UnknownFields.class;
    this.components = keeps ? all.subList(0, last) : all;
    this.unknown = keeps ? Optional.of(all.get(last)) : Optional.empty();
    this.base = countBase();
    for (RecordComponent component : components) {
      formats.add(format(component));
    }
  }

  /**
   * Returns the shape of a type; throws an {@link IllegalArgumentException} if it has no wire
   * format.
   */
  static RecordShape of(Class<? extends Record> type) {
    return SHAPES.get(type);
  }

  @Override
  public void write(WireOutput out, Record value) {
    MethodHandle handle = writer;
    if (handle == null) {
      handle = makeWriter(components.size());
      writer = handle;
    }
    out.enter();
    try {
      handle.invokeExact(out, value);
    } catch (Throwable thrown) {
      throw Format.rethrow(thrown);
    }
    out.leave();
  }

  @Override
  public Record read(WireInput in) {
    MethodHandle handle = reader;
    if (handle == null) {
      handle = makeReader();
      reader = handle;
    }
    in.enter();
    try {
      Record value = (Record) handle.invokeExact(in);
      in.leave();
      return value;
    } catch (Throwable thrown) {
      throw Format.rethrow(thrown);
    }
  }

  private int countBase() {
    int base = 0;
    while (base < components.size() && !isAdded(components.get(base))) {
      base++;
    }
    for (RecordComponent component : components.subList(base, components.size())) {
      if (!isAdded(component)) {
        throw new IllegalArgumentException(
            name(component)
                + " comes after a record component marked @Added, so it must be marked @Added too");
      }
    }
    return base;
  }

  private Format format(RecordComponent component) {
    if (component.getType() == UnknownFields.class) {
      throw new IllegalArgumentException(
          name(component)
              + " holds the fields that this version does not know, so it must be the last record"
              + " component");
    }
    Format format;
    try {
      format = Formats.of(component.getGenericType());
    } catch (IllegalArgumentException cannotTravel) {
      throw new IllegalArgumentException(
          name(component) + ": " + cannotTravel.getMessage(), cannotTravel);
    }
    if (isAdded(component) && format.zero().isEmpty()) {
      throw new IllegalArgumentException(
          name(component)
              + " is marked @Added, but its type has no default value for messages from older"
              + " nodes; use Optional");
    }
    return format;
  }

  private static boolean isAdded(RecordComponent component) {
    return component.isAnnotationPresent(Added.class);
  }

  private String name(RecordComponent component) {
    return type.getName() + "." + component.getName();
  }

  /** (WireOutput, Record)void: writes the first components, except for omitted zeros at the end. */
  private MethodHandle makeWriter(int size) {
    MethodHandle all = makeSequence(size);
    if (size == base
        || unknown.isPresent()
        || !components.get(size - 1).getAnnotation(Added.class).omitZero()) {
      return all;
    }
    MethodHandle isZero =
        MethodHandles.filterReturnValue(
                accessor(components.get(size - 1)), AddedComponents.zeroTest())
            .asType(methodType(boolean.class, Record.class));
    return MethodHandles.guardWithTest(
        MethodHandles.dropArguments(isZero, 0, WireOutput.class), makeWriter(size - 1), all);
  }

  /** (WireOutput, Record)void: each component's writer behind its accessor, one after the other. */
  private MethodHandle makeSequence(int size) {
    List<MethodHandle> steps = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      MethodHandle write =
          i < base ? formats.get(i).writer() : AddedComponents.writer(formats.get(i));
      MethodHandle accessor = accessor(components.get(i));
      write = write.asType(methodType(void.class, WireOutput.class, accessor.type().returnType()));
      steps.add(MethodHandles.filterArguments(write, 1, accessor));
    }
    MethodHandle count = AddedComponents.countWriter(size - base);
    if (unknown.isPresent()) {
      MethodHandle accessor = accessor(unknown.get());
      steps.add(base, MethodHandles.filterArguments(count, 1, accessor));
      steps.add(MethodHandles.filterArguments(AddedComponents.unknownWriter(), 1, accessor));
    } else {
      count = MethodHandles.insertArguments(count, 1, UnknownFields.NONE);
      steps.add(base, MethodHandles.dropArguments(count, 1, type));
    }
    MethodHandle sequence = steps.getLast();
    for (int i = steps.size() - 2; i >= 0; i--) {
      sequence = MethodHandles.foldArguments(sequence, steps.get(i));
    }
    return sequence.asType(methodType(void.class, WireOutput.class, Record.class));
  }

  /**
   * (WireInput)Record, built from the inside out. The innermost handle takes all components, the
   * number of added ones that came, and the input; each fold reads one of these and takes away one
   * argument. The outermost fold runs first.
   */
  private MethodHandle makeReader() {
    int size = components.size();
    MethodHandle handle = constructor();
    handle =
        MethodHandles.dropArguments(
            handle, handle.type().parameterCount(), int.class, WireInput.class);
    MethodHandle rest =
        unknown.isPresent()
            ? AddedComponents.unknownReader(size - base)
            : AddedComponents.unknownSkipper(size - base);
    handle = MethodHandles.foldArguments(handle, size, rest);
    for (int i = size - 1; i >= base; i--) {
      MethodHandle take =
          AddedComponents.reader(i - base, formats.get(i))
              .asType(methodType(components.get(i).getType(), int.class, WireInput.class));
      handle = MethodHandles.foldArguments(handle, i, take);
    }
    handle = MethodHandles.foldArguments(handle, base, AddedComponents.countReader());
    for (int i = base - 1; i >= 0; i--) {
      MethodHandle take =
          formats.get(i).reader().asType(methodType(components.get(i).getType(), WireInput.class));
      handle = MethodHandles.foldArguments(handle, i, take);
    }
    return handle.asType(methodType(Record.class, WireInput.class));
  }

  private MethodHandle accessor(RecordComponent component) {
    try {
      component.getAccessor().setAccessible(true);
      return LOOKUP.unreflect(component.getAccessor());
    } catch (IllegalAccessException impossible) {
      throw new LinkageError("cannot access a record accessor", impossible);
    }
  }

  private MethodHandle constructor() {
    try {
      Class<?>[] types =
          Stream.of(type.getRecordComponents())
              .map(RecordComponent::getType)
              .toArray(Class<?>[]::new);
      Constructor<?> canonical = type.getDeclaredConstructor(types);
      canonical.setAccessible(true);
      return LOOKUP.unreflectConstructor(canonical);
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError("cannot access the record's canonical constructor", impossible);
    }
  }
}
