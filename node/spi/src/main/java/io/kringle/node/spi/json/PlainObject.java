package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether an object's getters, constructor and setters preserve all its fields. It builds a
 * shallow copy as Jackson would, but without JSON, and compares all fields. That finds a field
 * without a getter, and a constructor or setter that changes or rejects this particular value.
 */
final class PlainObject implements PlainValues.Shape {
  /** Annotations that only name, order or omit properties. */
  private static final List<Class<?>> HARMLESS =
      List.of(JsonProperty.class, JsonCreator.class, JsonIgnore.class, JsonPropertyOrder.class);

  private record Property(
      BeanPropertyWriter getter, SettableBeanProperty setter, PlainValues.DeclaredType slot) {}

  private final Class<?> type;
  private final AnnotatedWithParams creator;
  private final int parameterCount;
  private final List<Property> properties;
  private final List<Field> fields;

  private PlainObject(Class<?> type, AnnotatedWithParams creator, List<Property> properties) {
    this.type = type;
    this.creator = creator;
    this.parameterCount = creator.getParameterCount();
    this.properties = properties;
    this.fields = Fields.of(type);
  }

  static PlainValues.Shape of(JavaType type, ObjectMapper mapper, PlainValues values)
      throws IOException {
    if (!Fields.areAccessible(type.getRawClass())
        || isCustomized(type, mapper)
        || !(PlainValues.serializer(mapper, type) instanceof BeanSerializer writer)
        || !(PlainValues.deserializer(mapper, type) instanceof BeanDeserializer reader)) {
      return PlainValues.NEVER;
    }
    List<Property> properties = new ArrayList<>();
    for (Iterator<PropertyWriter> all = writer.properties(); all.hasNext(); ) {
      PropertyWriter written = all.next();
      SettableBeanProperty setter = reader.findProperty(written.getName());
      if (setter == null) {
        continue;
      }
      if (written.getClass() != BeanPropertyWriter.class
          || !written.getType().equals(setter.getType())) {
        return PlainValues.NEVER;
      }
      properties.add(
          new Property((BeanPropertyWriter) written, setter, values.slot(setter.getType())));
    }
    ValueInstantiator instantiator = reader.getValueInstantiator();
    AnnotatedWithParams creator =
        instantiator.canCreateFromObjectWith()
            ? instantiator.getWithArgsCreator()
            : instantiator.getDefaultCreator();
    return creator == null || instantiator.canCreateUsingDelegate()
        ? PlainValues.NEVER
        : new PlainObject(type.getRawClass(), creator, properties);
  }

  /** Returns whether an annotation or a mix-in may change how a class's values are converted. */
  static boolean isCustomized(JavaType type, ObjectMapper mapper) {
    List<Class<?>> classes = ClassUtil.findRawSuperTypes(type.getRawClass(), null, true);
    return classes.stream().anyMatch(each -> mapper.findMixInClassFor(each) != null)
        || classes.stream()
            .flatMap(PlainObject::annotationsOf)
            .map(Annotation::annotationType)
            .anyMatch(
                each ->
                    !HARMLESS.contains(each)
                        && (each.isAnnotationPresent(JacksonAnnotation.class)
                            || each.isAnnotationPresent(JacksonAnnotationsInside.class)));
  }

  private static Stream<Annotation> annotationsOf(Class<?> type) {
    List<AnnotatedElement> members = new ArrayList<>(List.of(type.getDeclaredFields()));
    Stream.<Executable>concat(
            Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
        .forEach(
            executable -> {
              members.add(executable);
              members.addAll(List.of(executable.getParameters()));
            });
    return Stream.concat(
        Stream.of(type.getAnnotations())
            .filter(
                each -> !(each instanceof JsonIgnoreProperties list && list.value().length == 0)),
        members.stream().flatMap(member -> Stream.of(member.getAnnotations())));
  }

  @Override
  public boolean matches(Object value) throws Exception {
    if (value.getClass() != type) {
      return false;
    }
    @Nullable Object[] parts = new Object[properties.size()];
    @Nullable Object[] arguments = new Object[parameterCount];
    for (int i = 0; i < parts.length; i++) {
      Property property = properties.get(i);
      Object part = property.getter().get(value);
      if (!property.slot().holds(part)) {
        return false;
      }
      parts[i] = property.setter().getType().isContainerType() ? readOnly(part) : part;
      if (property.setter() instanceof CreatorProperty parameter) {
        arguments[parameter.getCreatorIndex()] = parts[i];
      }
    }
    Object copy = creator.call(arguments);
    for (int i = 0; i < parts.length; i++) {
      SettableBeanProperty setter = properties.get(i).setter();
      if (!(setter instanceof CreatorProperty)) {
        setter.set(copy, parts[i]);
      }
    }
    for (Field field : fields) {
      Object part = Fields.get(field, value);
      Object copied = Fields.get(field, copy);
      if (!(field.getType().isPrimitive() ? Objects.equals(part, copied) : isSame(part, copied))) {
        return false;
      }
    }
    return true;
  }

  /** A constructor that sorts or fills its argument must not change the application's value. */
  private static @Nullable Object readOnly(@Nullable Object part) {
    if (part instanceof List<?> list) {
      return Collections.unmodifiableList(list);
    } else if (part instanceof Set<?> set) {
      return Collections.unmodifiableSet(set);
    }
    return part instanceof Map<?, ?> map ? Collections.unmodifiableMap(map) : part;
  }

  @SuppressWarnings("ReferenceEquality") // Justification: an application's equals may omit fields.
  private static boolean isSame(@Nullable Object part, @Nullable Object copy) {
    return part == copy
        || (copy != null && Fields.isJdk(copy.getClass()) && Objects.deepEquals(copy, part));
  }
}
