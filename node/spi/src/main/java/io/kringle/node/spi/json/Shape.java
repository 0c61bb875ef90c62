package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.ObjectIdValueProperty;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.type.TypeFactory;

/**
 * The JSON fields that Jackson reads and writes for a type. It has none if it is a map, or has a
 * serializer of its own.
 *
 * @param bean null unless the type is read property by property
 * @param readers also by their aliases, and in another case if the mapper ignores case
 * @param isOpen whether code of the application may read fields that are not listed
 */
record Shape(
    JavaType type,
    @Nullable BeanDeserializerBase bean,
    Map<String, PropertyWriter> written,
    Map<String, SettableBeanProperty> readers,
    boolean isOpen) {

  static Shape of(JavaType type, ObjectMapper mapper) {
    Map<String, PropertyWriter> written = new LinkedHashMap<>();
    try {
      serializer(type, mapper)
          .properties()
          .forEachRemaining(property -> written.put(property.getName(), property));
      return deserializer(type, mapper) instanceof BeanDeserializerBase bean
          ? new Shape(
              type,
              bean,
              written,
              readers(bean, mapper),
              hasAnySetter(type, mapper) || bean.getValueInstantiator().canCreateUsingDelegate())
          : new Shape(type, null, written, Map.of(), true);
    } catch (DatabindException | IllegalArgumentException notBothWays) {
      return new Shape(type, null, written, Map.of(), true);
    }
  }

  private static Map<String, SettableBeanProperty> readers(
      BeanDeserializerBase bean, ObjectMapper mapper) {
    Map<String, SettableBeanProperty> readers =
        bean.isCaseInsensitive() ? new TreeMap<>(String.CASE_INSENSITIVE_ORDER) : new HashMap<>();
    Consumer<SettableBeanProperty> add =
        property -> {
          readers.put(property.getName(), property);
          property
              .findAliases(mapper.deserializationConfig())
              .forEach(alias -> readers.putIfAbsent(alias.getSimpleName(), property));
        };
    bean.creatorProperties().forEachRemaining(add);
    bean.properties().forEachRemaining(add);
    return readers;
  }

  /** A builder or a creator's parameter may be one too. */
  private static boolean hasAnySetter(JavaType type, ObjectMapper mapper) {
    BeanDescription description = context(mapper).introspectBeanDescription(type);
    return description.findAnySetterAccessor() != null
        || context(mapper)
                .getAnnotationIntrospector()
                .findPOJOBuilder(mapper.deserializationConfig(), description.getClassInfo())
            != null
        || description.findProperties().stream()
            .anyMatch(each ->
                each.hasConstructorParameter()
                    && each.getConstructorParameter().hasAnnotation(JsonAnySetter.class));
  }

  static ValueSerializer<Object> serializer(JavaType type, ObjectMapper mapper) {
    return mapper._serializationContext().findPrimaryPropertySerializer(type, null);
  }

  static ValueDeserializer<?> deserializer(JavaType type, ObjectMapper mapper) {
    ValueDeserializer<?> found = context(mapper).findContextualValueDeserializer(type, null);
    while (found.getDelegatee() != null) {
      found = found.getDelegatee();
    }
    return found;
  }

  static DeserializationContext context(ObjectMapper mapper) {
    return mapper._deserializationContext();
  }

  @Nullable SettableBeanProperty reader(String name) {
    return readers.get(name);
  }

  /** Returns whether a field of this name becomes part of the value. */
  boolean reads(String name) {
    return type.isMapLikeType() || type.isTypeOrSubTypeOf(JsonNode.class) || reader(name) != null;
  }

  /** Returns whether a field is no part of the state: a helper getter's, or a generated id. */
  boolean computes(String name) {
    PropertyWriter property = written.get(name);
    return property == null
        ? reader(name) instanceof ObjectIdValueProperty
        : bean != null && reader(name) == null && !isReadIndirectly(property);
  }

  /** Jackson does not list an unwrapped property, or one with an external type id, as read. */
  static boolean isReadIndirectly(PropertyWriter property) {
    return property instanceof BeanPropertyWriter writer
        && (writer.isUnwrapping()
            || (writer.getTypeSerializer() != null
                && writer.getTypeSerializer().getTypeInclusion()
                    == JsonTypeInfo.As.EXTERNAL_PROPERTY));
  }

  /**
   * Returns whether the type reads a field into something that it writes under another name, as for
   * an alias or the setter of an old format. Such a field would override its replacement.
   */
  boolean converts(String name) {
    return reads(name) && !written.containsKey(name) && !isWriteOnly(reader(name));
  }

  private boolean isWriteOnly(@Nullable SettableBeanProperty property) {
    if (property == null) {
      return false;
    }
    JsonProperty declared = property.getAnnotation(JsonProperty.class);
    return declared != null
        && declared.access() == JsonProperty.Access.WRITE_ONLY
        && Fields.of(type.getRawClass()).stream().anyMatch(PropertyNames.of(property)::contain);
  }

  boolean hasObjectIds() {
    return bean != null && bean.getObjectIdReader(null) != null;
  }

  /** Returns the declared type of a field, or of its content if it is optional. */
  JavaType typeOf(String name) {
    SettableBeanProperty property = reader(name);
    return property != null ? unwrapped(property.getType()) : contentOf(type);
  }

  static JavaType contentOf(JavaType type) {
    return type.isContainerType() ? unwrapped(type.getContentType()) : TypeFactory.unknownType();
  }

  static JavaType unwrapped(JavaType type) {
    return type.isReferenceType() ? unwrapped(type.getReferencedType()) : type;
  }
}
