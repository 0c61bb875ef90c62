package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds out which objects of an updated value are modified copies of earlier ones: new objects that
 * hold {@link Parts} of exactly one object of their class that is now gone.
 */
final class Copies {
  private static final JsonNode SEVERAL = MissingNode.getInstance();

  private final IdentityHashMap<JsonNode, JsonNode> sources = new IdentityHashMap<>();
  private final IdentityHashMap<JsonNode, Integer> counts = new IdentityHashMap<>();

  Copies(ReadDocument previous, JsonDocument next) {
    IdentityHashMap<Object, JsonNode> holders = new IdentityHashMap<>();
    for (JsonNode node : previous.objects()) {
      // A part of several objects is a constant, such as a default.
      previous.partsOf(node).values().forEach(part -> holders.merge(part, node, (a, b) -> SEVERAL));
    }
    if (holders.isEmpty()) {
      return;
    }
    next.forEach(
        (node, object) -> {
          for (Map.Entry<Object, Object> part : Parts.traceable(object).entrySet()) {
            JsonNode holder = holders.getOrDefault(part.getValue(), SEVERAL);
            if (previous.hasClass(holder, object.getClass())
                && Parts.isSame(previous.partsOf(holder).get(part.getKey()), part.getValue())) {
              sources.merge(node, holder, (a, b) -> Parts.isSame(a, b) ? a : SEVERAL);
            }
          }
        });
    sources
        .values()
        .removeIf(each -> each.isMissingNode() || next.contains(previous.ownerOf(each)));
    sources.values().forEach(source -> counts.merge(source, 1, Integer::sum));
  }

  Optional<JsonNode> sourceOf(JsonNode copy) {
    return Optional.ofNullable(sources.get(copy));
  }

  boolean hasOneCopy(JsonNode source) {
    return counts.getOrDefault(source, 0) == 1;
  }
}
