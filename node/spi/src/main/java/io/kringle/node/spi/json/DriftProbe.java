package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
  private final JsonDeserializer<?> reader;
  private final JsonSerializer<Object> writer;
  private final Map<String, JavaType> properties = new LinkedHashMap<>();
  private final Set<String> drifting = new LinkedHashSet<>();

  DriftProbe(ObjectMapper mapper, JsonDeserializer<?> reader, JsonSerializer<Object> writer) {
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
    } catch (IOException | RuntimeException rejected) {
      return false;
    }
  }

  /** Bypasses the type id, which the sample lacks. */
  private JsonNode roundTrip(JsonNode json) throws IOException {
    try (JsonParser parser = mapper.treeAsTokens(json);
        TokenBuffer buffer = new TokenBuffer(mapper, false)) {
      parser.nextToken();
      Object value = reader.deserialize(parser, Shape.context(mapper));
      writer.serialize(value, buffer, mapper.getSerializerProviderInstance());
      return mapper.reader().withoutRootName().readTree(buffer.asParser());
    }
  }

  /** Returns whether a map key, which is written with {@code toString}, changes on every read. */
  static boolean changesKey(KeyDeserializer keys, DeserializationContext context) {
    try {
      String once = keys.deserializeKey(TEXTS.get(0), context).toString();
      return !keys.deserializeKey(once, context).toString().equals(once);
    } catch (IOException | RuntimeException rejected) {
      return false;
    }
  }
}
