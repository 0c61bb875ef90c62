package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Merges an updated value into its stored JSON, so that fields unknown to the Java type are
 * preserved. The merge compares three trees: the stored one, the type's view of it, and the new
 * value. Where the last two are equal, the stored JSON is kept with its unknown fields. Otherwise
 * the new value wins: field by field for objects, and as a whole for anything else.
 */
final class JsonMerge {
  private JsonMerge() {}

  /**
   * Returns the merged tree, or a missing node if the field should be removed.
   *
   * @param stored the original, which may be modified
   * @param before the original after a round trip through the type
   * @param after the serialized new value
   */
  static JsonNode merge(JsonNode stored, JsonNode before, JsonNode after) {
    if (after.equals(before)) {
      return stored;
    }
    return stored instanceof ObjectNode original && before.isObject() && after.isObject()
        ? mergeFields(original, before, after)
        : after;
  }

  private static JsonNode mergeFields(ObjectNode original, JsonNode before, JsonNode after) {
    for (String name : names(before, after)) {
      JsonNode merged = merge(field(original, name), field(before, name), field(after, name));
      if (merged.isMissingNode()) {
        original.remove(name);
      } else {
        original.set(name, merged);
      }
    }
    return original;
  }

  /** Returns the fields that the type knows. Other fields are left untouched. */
  private static Set<String> names(JsonNode before, JsonNode after) {
    Set<String> names = new LinkedHashSet<>();
    before.fieldNames().forEachRemaining(names::add);
    after.fieldNames().forEachRemaining(names::add);
    return names;
  }

  private static JsonNode field(JsonNode object, String name) {
    JsonNode field = object.get(name);
    return field == null ? MissingNode.getInstance() : field;
  }
}
