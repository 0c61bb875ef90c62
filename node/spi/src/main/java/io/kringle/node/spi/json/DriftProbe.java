package io.kringle.node.spi.json;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Finds the properties of a class that change with every round trip, as when a setter hashes a
 * password. A constructor that only normalizes its arguments changes nothing the second time. A
 * class that rejects the made-up values gets no verdict.
 */
// Justification for the broad catches: the class may reject a sample in any way.
@SuppressWarnings("IllegalCatch")
final class DriftProbe {
  /** One passes for a number, and one for an address or a password, and needs escaping. */
  private static final List<String> TEXTS = List.of("1", "Sample&1@example.com");

  private final ObjectMapper mapper;
  private final ValueDeserializer<?> reader;
  private final ValueSerializer<Object> writer;
  private final Map<String, JavaType> properties = new LinkedHashMap<>();
  private final Set<String> drifting = new LinkedHashSet<>();

  DriftProbe(ObjectMapper mapper, ValueDeserializer<?> reader, ValueSerializer<Object> writer) {
    this.mapper = mapper;
    this.reader = reader;
    this.writer = writer;
  }

  void add(String name, JavaType type) {
    properties.put(name, type);
  }

  Set<String> drifting() {
    for (String text : TEXTS) {
      ObjectNode sample = mapper.createObjectNode();
      properties.forEach((name, type) -> addSample(sample, name, type, text));
      if (!sample.isEmpty() && !tryOut(sample)) {
        // One setter that rejects its value must not hide the others.
        sample
            .properties()
            .forEach(one -> tryOut(sample.objectNode().set(one.getKey(), one.getValue())));
      }
    }
    return drifting;
  }

  private static void addSample(ObjectNode sample, String name, JavaType type, String text) {
    if (type.hasRawClass(String.class)) {
      sample.put(name, text);
    } else if (type.isTypeOrSubTypeOf(Number.class)
        || type.hasRawClass(int.class)
        || type.hasRawClass(long.class)) {
      sample.put(name, 1);
    } else if (type.isCollectionLikeType() && type.getContentType().hasRawClass(String.class)) {
      sample.putArray(name).add(text);
    }
  }

  /** Returns false if the class rejects the sample. */
  private boolean tryOut(ObjectNode sample) {
    try {
      JsonNode once = roundTrip(sample);
      // What the class has defaulted may be no valid input.
      JsonNode twice =
          roundTrip(
              once instanceof ObjectNode all
                  ? all.deepCopy()
                      .retain(sample.properties().stream().map(Map.Entry::getKey).toList())
                  : once);
      // Taken last, so that it differs if a clock or a counter has moved in between.
      JsonNode control = roundTrip(sample);
      sample.properties().stream()
          .map(Map.Entry::getKey)
          .filter(name -> !once.path(name).equals(twice.path(name)))
          .filter(name -> once.path(name).equals(control.path(name)))
          .forEach(drifting::add);
      return true;
    } catch (RuntimeException rejected) {
      return false;
    }
  }

  /** Bypasses the type id, which the sample lacks. */
  private JsonNode roundTrip(JsonNode json) {
    SerializationContext writing = mapper._serializationContext();
    try (JsonParser parser = mapper.treeAsTokens(json);
        TokenBuffer buffer = writing.bufferForValueConversion()) {
      parser.nextToken();
      Object value = reader.deserialize(parser, Shape.context(mapper));
      writer.serialize(value, buffer, writing);
      return mapper.reader().withoutRootName().readTree(buffer.asParser());
    }
  }

  /** Returns whether a map key, which is written with {@code toString}, changes on every read. */
  static boolean changesKey(KeyDeserializer keys, DeserializationContext context) {
    try {
      String once = keys.deserializeKey(TEXTS.get(0), context).toString();
      return !keys.deserializeKey(once, context).toString().equals(once);
    } catch (RuntimeException rejected) {
      return false;
    }
  }
}
