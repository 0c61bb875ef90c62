package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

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

  private final JsonFormat format;
  private final ObjectMapper mapper;
  private final Set<JavaType> visited = new HashSet<>();
  private final Set<String> faults = new LinkedHashSet<>();

  ClassCheck(JavaType type, JsonFormat format) {
    this.format = format;
    this.mapper = format.mapper;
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
    } catch (JsonMappingException undefined) {
      refuse(place, JsonCodec.reason(undefined));
    }
  }

  private void judge(JavaType type, String place) throws JsonMappingException {
    JsonDeserializer<?> reader = Shape.deserializer(type, mapper);
    JsonSerializer<Object> writer = Shape.serializer(type, mapper);
    boolean isPolymorphic = visitSubtypes(type, place);
    Class<?> raw = type.getRawClass();
    if (reader instanceof ContainerDeserializerBase<?>
        || reader instanceof ReferenceTypeDeserializer<?>) {
      visit(type.getContentType(), place);
      if (Fields.extendsJdkCollection(raw)) {
        new FieldCheck(format.shape(type), mapper).report(this::refuse);
      }
    } else if (reader instanceof UnsupportedTypeDeserializer) {
      refuse(place, "register Jackson's module for " + raw.getName() + " with the mapper");
    } else if (reader instanceof AbstractDeserializer && !isPolymorphic) {
      refuse(
          place,
          raw.getSimpleName()
              + " is abstract; give it @JsonTypeInfo, or make it a sealed interface of records");
    } else if (reader instanceof BeanDeserializerBase bean && !type.isThrowable()) {
      boolean isObject = writer instanceof BeanSerializerBase || isEmptyBean(writer);
      if (canCreate(bean.getValueInstantiator(), isObject)) {
        if (isObject && !Fields.isJdk(raw)) {
          judgeBean(format.shape(type), bean, writer);
        }
      } else if (!isPolymorphic && !(ClassUtil.isNonStaticInnerClass(raw) && visited.size() > 1)) {
        refuse(
            place,
            "Jackson cannot create "
                + raw.getSimpleName()
                + "; give it a constructor without parameters, or one with @JsonCreator");
      }
    }
  }

  private static boolean isEmptyBean(JsonSerializer<?> writer) {
    return writer.getClass() == UnknownSerializer.class;
  }

  private static boolean canCreate(ValueInstantiator creators, boolean fromObject) {
    return fromObject
        ? creators.canCreateUsingDefault()
            || creators.canCreateFromObjectWith()
            || creators.canCreateUsingDelegate()
        : creators.canInstantiate();
  }

  /** Returns false if the JSON does not name the class of a value. */
  private boolean visitSubtypes(JavaType type, String place) throws JsonMappingException {
    DeserializationConfig config = mapper.getDeserializationConfig();
    if (config.findTypeDeserializer(type) == null) {
      return false;
    }
    for (NamedType subtype :
        config
            .getSubtypeResolver()
            .collectAndResolveSubtypesByTypeId(
                config, config.introspectClassAnnotations(type).getClassInfo())) {
      if (!type.hasRawClass(subtype.getType()) && type.isTypeOrSuperTypeOf(subtype.getType())) {
        visit(mapper.constructType(subtype.getType()), place);
      }
    }
    return true;
  }

  private void judgeBean(Shape shape, BeanDeserializerBase bean, JsonSerializer<Object> writer) {
    String owner = shape.type().getRawClass().getSimpleName() + ".";
    if (bean.getValueInstantiator().canCreateUsingDelegate()) {
      return;
    }
    new FieldCheck(shape, mapper).report(this::refuse);
    ObjectNode sample = mapper.createObjectNode();
    for (PropertyWriter written : shape.written().values()) {
      SettableBeanProperty read = shape.reader(written.getName());
      if (written instanceof BeanPropertyWriter part && part.isUnwrapping()) {
        visit(written.getType(), owner + written.getName());
      } else if (read != null && !isCustomized(written) && !isCustomized(read)) {
        visit(read.getType(), owner + written.getName());
        addSample(sample, written.getName(), read.getType());
      }
    }
    if (faults.isEmpty() && !sample.isEmpty()) {
      findDrift(sample, bean, writer, owner);
    }
  }

  private static boolean isCustomized(BeanProperty property) {
    return property.getMember() != null
        && CUSTOMIZING.stream().anyMatch(each -> property.getAnnotation(each) != null);
  }

  private static void addSample(ObjectNode sample, String name, JavaType type) {
    if (type.hasRawClass(String.class) || type.isTypeOrSubTypeOf(Number.class)) {
      sample.put(name, "1");
    } else if (type.hasRawClass(int.class) || type.hasRawClass(long.class)) {
      sample.put(name, 1);
    } else if (type.isCollectionLikeType() && type.getContentType().hasRawClass(String.class)) {
      sample.putArray(name).add("1");
    }
  }

  /**
   * Finds the properties that change with every round trip, as when a setter hashes a password. A
   * constructor that only normalizes its arguments changes nothing the second time.
   */
  // Justification for the broad catch: the class may reject the sample in any way.
  @SuppressWarnings("IllegalCatch")
  private void findDrift(
      JsonNode sample, BeanDeserializerBase bean, JsonSerializer<Object> writer, String owner) {
    JsonNode once;
    JsonNode twice;
    JsonNode control;
    try {
      once = roundTrip(sample, bean, writer);
      twice = roundTrip(once, bean, writer);
      // Taken last, so that it differs if a clock or a counter has moved in between.
      control = roundTrip(sample, bean, writer);
    } catch (IOException | RuntimeException noVerdict) {
      return;
    }
    sample
        .fieldNames()
        .forEachRemaining(
            name -> {
              if (!once.path(name).equals(twice.path(name))
                  && once.path(name).equals(control.path(name))) {
                refuse(
                    owner + name,
                    "its getter, setter or constructor changes it each time that it is read");
              }
            });
  }

  /** Bypasses the type id, which the sample lacks. */
  private JsonNode roundTrip(
      JsonNode json, BeanDeserializerBase bean, JsonSerializer<Object> writer) throws IOException {
    try (JsonParser parser = mapper.treeAsTokens(json);
        TokenBuffer buffer = new TokenBuffer(mapper, false)) {
      parser.nextToken();
      Object value = bean.deserialize(parser, Shape.context(mapper));
      writer.serialize(value, buffer, mapper.getSerializerProviderInstance());
      return mapper.reader().withoutRootName().readTree(buffer.asParser());
    }
  }
}
