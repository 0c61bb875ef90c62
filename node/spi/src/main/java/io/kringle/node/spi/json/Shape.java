package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON fields that Jackson reads and writes for a type. It has none if it is a map, or has a
 * serializer of its own.
 *
 * @param bean null unless the type is read property by property
 */
record Shape(
    JavaType type, @Nullable BeanDeserializerBase bean, Map<String, PropertyWriter> written) {

  static Shape of(JavaType type, ObjectMapper mapper) {
    Map<String, PropertyWriter> written = new LinkedHashMap<>();
    try {
      serializer(type, mapper)
          .properties()
          .forEachRemaining(property -> written.put(property.getName(), property));
      return new Shape(
          type, deserializer(type, mapper) instanceof BeanDeserializerBase b ? b : null, written);
    } catch (JsonMappingException notBothWays) {
      return new Shape(type, null, written);
    }
  }

  static JsonSerializer<Object> serializer(JavaType type, ObjectMapper mapper)
      throws JsonMappingException {
    return mapper.getSerializerProviderInstance().findValueSerializer(type, null);
  }

  static JsonDeserializer<?> deserializer(JavaType type, ObjectMapper mapper)
      throws JsonMappingException {
    JsonDeserializer<?> found = context(mapper).findContextualValueDeserializer(type, null);
    while (found.getDelegatee() != null) {
      found = found.getDelegatee();
    }
    return found;
  }

  static DeserializationContext context(ObjectMapper mapper) {
    return ((DefaultDeserializationContext) mapper.getDeserializationContext())
        .createDummyInstance(mapper.getDeserializationConfig());
  }

  /** Also finds a property by an alias, and in another case if the mapper ignores case. */
  @Nullable SettableBeanProperty reader(String name) {
    return bean == null ? null : bean.findProperty(name);
  }

  /** Returns whether a field of this name becomes part of the value. */
  boolean reads(String name) {
    return type.isMapLikeType() || type.isTypeOrSubTypeOf(JsonNode.class) || reader(name) != null;
  }

  /** Returns whether a field is written but not read, such as that of a helper getter. */
  boolean computes(String name) {
    return bean != null && written.containsKey(name) && reader(name) == null;
  }

  /**
   * Returns whether the type reads a field into something that it writes under another name, as for
   * an alias or the setter of an old format. Such a field would override its replacement.
   */
  boolean converts(String name) {
    return reads(name) && !written.containsKey(name) && !isWriteOnly(reader(name));
  }

  private boolean isWriteOnly(@Nullable SettableBeanProperty property) {
    JsonProperty declared = property == null ? null : property.getAnnotation(JsonProperty.class);
    return declared != null
        && declared.access() == JsonProperty.Access.WRITE_ONLY
        && Fields.of(type.getRawClass()).stream().anyMatch(PropertyNames.of(property)::contain);
  }

  boolean hasObjectIds() {
    return bean != null && bean.getObjectIdReader() != null;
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
