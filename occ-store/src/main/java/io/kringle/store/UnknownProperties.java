package io.kringle.store;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Hears from Jackson which properties of one document its type does not have, and copies these into
 * another. Nothing else is copied: what the type hides, cleans or fills in is as the type writes
 * it.
 */
final class UnknownProperties extends DeserializationProblemHandler {
  /** How often each name was unknown. */
  private final Map<String, Integer> heard = new HashMap<>();

  @Override
  public boolean handleUnknownProperty(
      DeserializationContext context,
      JsonParser parser,
      JsonDeserializer<?> deserializer,
      Object bean,
      String name)
      throws IOException {
    heard.merge(name, 1, Integer::sum);
    parser.skipChildren();
    return true;
  }

  /**
   * Adds them to {@code after}; in a list, to the elements that have not changed. A name that is
   * unknown in one place and hidden in another is left out.
   *
   * @param original the document that was read
   * @param before how the type writes what it read
   */
  void copy(JsonNode original, JsonNode before, JsonNode after) {
    Map<String, Integer> unwritten = new HashMap<>();
    visitUnwritten(
        original,
        before,
        before,
        (into, field) -> unwritten.merge(field.getKey(), 1, Integer::sum));
    visitUnwritten(
        original,
        before,
        after,
        (into, field) -> {
          if (Objects.equals(heard.get(field.getKey()), unwritten.get(field.getKey()))) {
            into.putIfAbsent(field.getKey(), field.getValue());
          }
        });
  }

  private static void visitUnwritten(
      JsonNode original,
      JsonNode before,
      JsonNode after,
      BiConsumer<ObjectNode, Map.Entry<String, JsonNode>> visitor) {
    if (before.isObject() && after instanceof ObjectNode into) {
      for (Map.Entry<String, JsonNode> field : original.properties()) {
        if (before.has(field.getKey())) {
          visitUnwritten(
              field.getValue(), before.get(field.getKey()), after.path(field.getKey()), visitor);
        } else {
          visitor.accept(into, field);
        }
      }
    } else if (before.isArray() && after.isArray()) {
      Map<JsonNode, Deque<JsonNode>> originals = new HashMap<>();
      for (int i = 0; i < before.size(); i++) {
        if (agree(original.path(i), before.get(i))) {
          originals
              .computeIfAbsent(before.get(i), none -> new ArrayDeque<>())
              .add(original.path(i));
        }
      }
      for (JsonNode element : after) {
        Optional.ofNullable(originals.get(element))
            .map(Deque::poll)
            .ifPresent(was -> visitUnwritten(was, element.deepCopy(), element, visitor));
      }
    }
  }

  /**
   * Whether two may be the same element: a set writes its elements in another order than it read
   * them.
   */
  private static boolean agree(JsonNode original, JsonNode written) {
    if (original.isContainerNode()) {
      return original.properties().stream()
          .allMatch(
              field ->
                  !written.has(field.getKey())
                      || agree(field.getValue(), written.get(field.getKey())));
    }
    return original.isNumber()
        ? original.asDouble() == written.asDouble()
        : original.equals(written);
  }
}
