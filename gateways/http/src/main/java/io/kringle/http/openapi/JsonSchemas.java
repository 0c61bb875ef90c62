package io.kringle.http.openapi;

import static io.kringle.http.model.HttpJson.MAPPER;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.Headers;
import io.kringle.QueueLimits;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.Parameter;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.node.ObjectNode;

/**
 * Derives JSON Schemas (draft 2020-12) from Java types. The names of fields and enum constants come
 * from the mapper that reads and writes the bodies. Not thread-safe.
 */
final class JsonSchemas {
  /**
   * Whether a type is read or written. A node rejects unknown fields in a request, whereas a later
   * version may add fields to a response. A request may also omit fields that have a default.
   */
  enum Use {
    REQUEST,
    RESPONSE
  }

  private record Source(Class<?> type, Use use) {}

  private final Map<String, Source> sources = new HashMap<>();
  private final Map<String, ObjectNode> components = new TreeMap<>();

  /** Returns the named schemas to which the results of {@link #of(Class, Use)} refer. */
  Map<String, ObjectNode> components() {
    return components;
  }

  static ObjectNode of(Parameter parameter) {
    ObjectNode schema =
        switch (parameter.type()) {
          case TEXT -> type("string");
          case FLAG -> type("boolean");
          case INTEGER -> type("integer").put("format", "int64");
          case DECIMAL -> type("number");
          case DURATION -> type("string").put("pattern", "^[0-9]{1,12}(ms|s|m|h|d)$");
          case INSTANT -> type("string").put("format", "date-time");
        };
    parameter.choices().forEach(choice -> schema.withArrayProperty("enum").add(choice));
    return schema;
  }

  /** Throws {@link IllegalArgumentException} for a type whose JSON form is unknown. */
  ObjectNode of(Class<?> type, Use use) {
    return of(MAPPER.constructType(type), use);
  }

  private ObjectNode of(JavaType type, Use use) {
    Class<?> raw = type.getRawClass();
    Optional<ObjectNode> scalar = scalar(raw);
    if (scalar.isPresent()) {
      return scalar.get();
    } else if (type.isReferenceType()) {
      return of(type.getReferencedType(), use);
    } else if (type.isCollectionLikeType()) {
      return type("array").set("items", of(type.getContentType(), use));
    } else if (type.isMapLikeType()) {
      return type("object").set("additionalProperties", of(type.getContentType(), use));
    } else if (raw == byte[].class) {
      return of(JsonBytes.class, use);
    } else if (raw.isEnum()) {
      return type("string").set("enum", MAPPER.valueToTree(raw.getEnumConstants()));
    } else if (raw.isRecord()) {
      return reference(type, use);
    }
    throw new IllegalArgumentException(raw + " has no JSON Schema; use a record");
  }

  private static Optional<ObjectNode> scalar(Class<?> raw) {
    if (raw == String.class || raw == QueueLimits.Rate.class) {
      return Optional.of(type("string"));
    } else if (raw == boolean.class || raw == Boolean.class) {
      return Optional.of(type("boolean"));
    } else if (raw == int.class || raw == Integer.class) {
      return Optional.of(type("integer").put("format", "int32"));
    } else if (raw == long.class || raw == Long.class) {
      return Optional.of(type("integer").put("format", "int64"));
    } else if (raw == double.class || raw == Double.class) {
      return Optional.of(type("number"));
    } else if (raw == Duration.class) {
      return Optional.of(type("integer").put("format", "int64").put("description", "Milliseconds"));
    } else if (raw == Headers.class) {
      return Optional.of(type("object").set("additionalProperties", type("string")));
    } else if (raw == BitSet.class) {
      return Optional.of(base64());
    } else if (raw == Instant.class) {
      return Optional.of(type("string").put("format", "date-time"));
    }
    return raw == Object.class ? Optional.of(MAPPER.createObjectNode()) : Optional.empty();
  }

  private ObjectNode reference(JavaType type, Use use) {
    Source source = new Source(type.getRawClass(), use);
    String name = name(source);
    Source known = sources.putIfAbsent(name, source);
    if (known == null) {
      ObjectNode schema = type("object");
      addFields(schema, type, use);
      components.put(name, use == Use.REQUEST ? schema.put("additionalProperties", false) : schema);
    } else if (!known.equals(source)) {
      throw new IllegalArgumentException(known + " and " + source + " share the name " + name);
    }
    return MAPPER.createObjectNode().put("$ref", "#/components/schemas/" + name);
  }

  /** {@code StoreJson.Page} is {@code StorePage}, but {@code TaskJson.TaskList} is not repeated. */
  private static String name(Source source) {
    Class<?> outer = source.type().getEnclosingClass();
    String prefix = outer == null ? "" : outer.getSimpleName().replaceFirst("Json$", "");
    String own = source.type().getSimpleName().replaceFirst("Json$", "");
    String name = own.contains(prefix) ? own : prefix + own;
    return source.use() == Use.REQUEST && !name.endsWith("Request") ? name + "Request" : name;
  }

  private void addFields(ObjectNode schema, JavaType type, Use use) {
    for (BeanPropertyDefinition field :
        MAPPER._serializationContext().introspectBeanDescription(type).findProperties()) {
      if (!field.couldSerialize()) {
        continue;
      }
      JavaType value = field.getPrimaryType();
      if (field.getAccessor().hasAnnotation(JsonUnwrapped.class)) {
        addFields(schema, value, use);
        continue;
      }
      schema.withObjectProperty("properties").set(field.getName(), of(field, use));
      boolean isAlwaysWritten =
          !value.isReferenceType()
              && field.findInclusion().getValueInclusion() == JsonInclude.Include.USE_DEFAULTS;
      if (use == Use.REQUEST ? field.isRequired() : isAlwaysWritten) {
        schema.withArrayProperty("required").add(field.getName());
      }
    }
  }

  /** A few fields have another form than their type has elsewhere. */
  private ObjectNode of(BeanPropertyDefinition field, Use use) {
    JsonFormat format = field.getAccessor().getAnnotation(JsonFormat.class);
    JsonSerialize writer = field.getAccessor().getAnnotation(JsonSerialize.class);
    if (field.getName().equals("base64")) {
      return base64();
    } else if (format != null && format.shape() == JsonFormat.Shape.STRING) {
      return type("string");
    } else if (writer != null && writer.contentUsing() == HttpJson.FractionalMillis.class) {
      return type("number");
    }
    return of(field.getPrimaryType(), use);
  }

  private static ObjectNode base64() {
    return type("string").put("contentEncoding", "base64");
  }

  static ObjectNode type(String name) {
    return MAPPER.createObjectNode().put("type", name);
  }
}
