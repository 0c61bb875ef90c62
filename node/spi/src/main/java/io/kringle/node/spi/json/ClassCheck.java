package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.lang.annotation.Annotation;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.deser.std.ContainerDeserializerBase;
import tools.jackson.databind.deser.std.ReferenceTypeDeserializer;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;
import tools.jackson.databind.util.ClassUtil;

/**
 * Judges whether the values of a type read back from JSON, with all types that it can contain. It
 * never sees a value of the application, so its verdict in a test is its verdict in production.
 */
final class ClassCheck {
  /** With one of these, a property is not converted as its type alone would be. */
  private static final List<Class<? extends Annotation>> CUSTOMIZING =
      List.of(
          JsonSerialize.class,
          JsonDeserialize.class,
          JsonTypeInfo.class,
          JsonIgnoreProperties.class,
          JsonIncludeProperties.class,
          JsonIdentityReference.class);

  private final ObjectMapper mapper;
  private final Set<JavaType> visited = new HashSet<>();
  private final Set<String> faults = new LinkedHashSet<>();

  ClassCheck(JavaType type, ObjectMapper mapper) {
    this.mapper = mapper;
    visit(type, type.getRawClass().getSimpleName());
  }

  void requirePassed() {
    if (!faults.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", faults));
    }
  }

  private void refuse(String place, String reason) {
    faults.add(place + " would not read back from JSON: " + reason);
  }

  private void visit(JavaType type, String place) {
    try {
      if (visited.add(type)) {
        judge(type, place);
      }
    } catch (DatabindException | IllegalArgumentException undefined) {
      refuse(place, MalformedEntityException.reason(undefined));
    }
  }

  private void judge(JavaType type, String place) {
    ValueDeserializer<?> reader = Shape.deserializer(type, mapper);
    ValueSerializer<Object> writer = Shape.serializer(type, mapper);
    boolean isPolymorphic = Shape.context(mapper).findTypeDeserializer(type) != null;
    boolean hasSubtypes = isPolymorphic && visitSubtypes(type, place);
    Class<?> raw = type.getRawClass();
    if (reader instanceof ContainerDeserializerBase<?>
        || reader instanceof ReferenceTypeDeserializer<?>) {
      // A Map.Entry has type arguments, but no content type.
      visit(type.hasContentType() ? type.getContentType() : type.containedTypeOrUnknown(1), place);
      if (reader instanceof ContainerDeserializerBase<?> container && type.isContainerType()) {
        judgeContainer(type, container.getValueInstantiator(), place);
      }
    } else if (reader instanceof EnumDeserializer && writer instanceof BeanSerializerBase) {
      refuse(place, raw.getSimpleName() + " is written as an object; give it a @JsonCreator");
    } else if (reader instanceof UnsupportedTypeDeserializer) {
      refuse(place, "register Jackson's module for " + raw.getName() + " with the mapper");
    } else if (reader instanceof AbstractDeserializer && !isPolymorphic) {
      refuse(
          place,
          raw.getSimpleName()
              + " is abstract; give it @JsonTypeInfo, or make it a sealed interface of records");
    } else if (reader instanceof BeanDeserializerBase bean && Fields.isJdk(raw)) {
      Shape shape = Shape.of(type, mapper);
      if (!type.isThrowable()
          && !bean.getValueInstantiator().canCreateFromString()
          && shape.written().keySet().stream().noneMatch(shape::reads)) {
        refuse(
            place,
            "Jackson does not support "
                + raw.getName()
                + "; give it a serializer and a deserializer");
      }
    } else if (reader instanceof BeanDeserializerBase bean && !type.isThrowable()) {
      boolean isObject = writer instanceof BeanSerializerBase || isEmptyBean(writer);
      if (canCreate(bean.getValueInstantiator(), isObject)) {
        if (isObject) {
          judgeBean(Shape.of(type, mapper), bean, writer);
        }
      } else if (!hasSubtypes
          && !type.isAbstract()
          && !(ClassUtil.isNonStaticInnerClass(raw) && visited.size() > 1)) {
        refuse(
            place,
            "Jackson cannot create "
                + raw.getSimpleName()
                + "; give it a constructor without parameters, or one with @JsonCreator");
      }
    }
  }

  private void judgeContainer(JavaType type, @Nullable ValueInstantiator creators, String place) {
    Class<?> raw = type.getRawClass();
    JavaType key = type.isMapLikeType() ? type.getKeyType() : type.getContentType();
    if (!Fields.isJdk(raw) && creators != null && !creators.canInstantiate()) {
      refuse(
          place, "Jackson cannot create " + raw.getSimpleName() + "; declare a List, Set or Map");
    } else if (Stream.of(SortedSet.class, SortedMap.class, PriorityQueue.class)
            .anyMatch(type::isTypeOrSubTypeOf)
        && Fields.isJdk(raw)
        && !key.isJavaLangObject()
        && !key.isTypeOrSubTypeOf(Comparable.class)) {
      refuse(
          place,
          "a comparator is not stored; make "
              + key.getRawClass().getSimpleName()
              + " Comparable, or declare a List");
    } else if (type.isMapLikeType() && !Fields.isJdk(key.getRawClass()) && changesAsKey(key)) {
      refuse(
          place,
          "its keys are written with toString, which their constructor does not parse; give "
              + key.getRawClass().getSimpleName()
              + " a @JsonValue");
    } else if (Fields.extendsJdkCollection(raw)) {
      new FieldCheck(Shape.of(type, mapper), mapper).report(this::refuse);
    }
  }

  private boolean changesAsKey(JavaType key) {
    if (!(mapper._serializationContext().findKeySerializer(key, null)
        instanceof JDKKeySerializers.Default)) {
      return false;
    }
    // A record's generated method is final.
    boolean isForDisplay =
        Stream.of(key.getRawClass().getMethods())
            .filter(
                method -> method.getName().equals("toString") && method.getParameterCount() == 0)
            .anyMatch(method ->
                method.getDeclaringClass() == Object.class
                    || (key.isRecordType() && Modifier.isFinal(method.getModifiers())));
    DeserializationContext context = Shape.context(mapper);
    KeyDeserializer keys = context.findKeyDeserializer(key, null);
    return isForDisplay || DriftProbe.changesKey(keys, context);
  }

  private static boolean isEmptyBean(ValueSerializer<?> writer) {
    return writer.getClass() == UnknownSerializer.class;
  }

  private static boolean canCreate(ValueInstantiator creators, boolean fromObject) {
    return fromObject
        ? creators.canCreateUsingDefault()
            || creators.canCreateFromObjectWith()
            || creators.canCreateUsingDelegate()
        : creators.canInstantiate();
  }

  /** Returns false if no subtype is listed. */
  private boolean visitSubtypes(JavaType type, String place) {
    DeserializationConfig config = mapper.deserializationConfig();
    boolean isListed = false;
    for (NamedType subtype :
        config
            .getSubtypeResolver()
            .collectAndResolveSubtypesByTypeId(
                config, Shape.context(mapper).introspectClassAnnotations(type))) {
      if (!type.hasRawClass(subtype.getType()) && type.isTypeOrSuperTypeOf(subtype.getType())) {
        visit(mapper.constructType(subtype.getType()), place);
        isListed = true;
      }
    }
    return isListed;
  }

  private void judgeBean(Shape shape, BeanDeserializerBase bean, ValueSerializer<Object> writer) {
    String owner = shape.type().getRawClass().getSimpleName() + ".";
    if (bean.getValueInstantiator().canCreateUsingDelegate()) {
      return;
    }
    new FieldCheck(shape, mapper).report(this::refuse);
    DriftProbe probe = new DriftProbe(mapper, bean, writer);
    for (PropertyWriter written : shape.written().values()) {
      SettableBeanProperty read = shape.reader(written.getName());
      if (isCustomized(written)) {
        continue;
      }
      if (Shape.isReadIndirectly(written)) {
        visit(written.getType(), owner + written.getName());
      } else if (read != null && !isCustomized(read)) {
        visit(read.getType(), owner + written.getName());
        probe.add(written.getName(), read.getType());
      }
    }
    for (String name : faults.isEmpty() ? probe.drifting() : Set.<String>of()) {
      refuse(
          owner + name, "its getter, setter or constructor changes it each time that it is read");
    }
  }

  private static boolean isCustomized(BeanProperty property) {
    return property.getMember() != null
        && CUSTOMIZING.stream().anyMatch(each -> property.getAnnotation(each) != null);
  }
}
