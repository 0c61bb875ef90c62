package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the properties of a JSON document that its type does not declare, and copies them into
 * another document. Known properties stay as the type writes them. A property is tied to the object
 * that it was read for, not to a position, because a set may reorder its elements.
 */
final class UnknownProperties extends DeserializationProblemHandler {
  /** Weak keys compare by identity. The map is never iterated, so its order has no effect. */
  private final Map<Object, Map<String, JsonNode>> byOwner =
      Caffeine.newBuilder()
          .weakKeys()
          .executor(Runnable::run)
          .<Object, Map<String, JsonNode>>build()
          .asMap();

  /** Returns a reader that reports unknown properties to this object. */
  ObjectReader listenTo(ObjectReader reader) {
    return reader.withHandler(this).withAttribute(UnknownProperties.class, this);
  }

  @Override
  public boolean handleUnknownProperty(
      DeserializationContext context,
      JsonParser parser,
      JsonDeserializer<?> deserializer,
      Object owner,
      String name)
      throws IOException {
    JsonNode value = JsonTrees.read(parser);
    byOwner.computeIfAbsent(owner, none -> new LinkedHashMap<>()).put(name, value);
    return true;
  }

  /** Transfers the unknown properties of a builder to the object that it built. */
  void built(Object builder, Object value) {
    Optional.ofNullable(byOwner.remove(builder)).ifPresent(unknown -> byOwner.put(value, unknown));
  }

  /** Returns a generator that starts each object with its unknown properties. */
  JsonGenerator addingTo(JsonGenerator plain) {
    return new JsonGeneratorDelegate(plain, false) {
      @Override
      public void writeStartObject(Object owner) throws IOException {
        super.writeStartObject(owner);
        for (Map.Entry<String, JsonNode> field :
            byOwner.getOrDefault(owner, Collections.emptyMap()).entrySet()) {
          plain.writeObjectField(field.getKey(), field.getValue());
        }
      }
    };
  }

  /**
   * Adds the unknown properties to {@code after}; in an array, only to unchanged elements.
   *
   * @param whole the original value, serialized with its unknown properties
   * @param known the original value, serialized without them
   */
  static void copy(JsonNode whole, JsonNode known, JsonNode after) {
    if (known.isObject() && after instanceof ObjectNode into) {
      for (Map.Entry<String, JsonNode> field : whole.properties()) {
        if (known.has(field.getKey())) {
          copy(field.getValue(), known.get(field.getKey()), after.path(field.getKey()));
        } else {
          into.putIfAbsent(field.getKey(), field.getValue());
        }
      }
    } else if (known.isArray() && after.isArray()) {
      Map<JsonNode, Deque<Integer>> indexes = new HashMap<>();
      for (int i = 0; i < known.size(); i++) {
        indexes.computeIfAbsent(known.get(i), none -> new ArrayDeque<>()).add(i);
      }
      for (JsonNode element : after) {
        Optional.ofNullable(indexes.get(element))
            .map(Deque::poll)
            .ifPresent(i -> copy(whole.path(i), known.get(i), element));
      }
    }
  }
}
