package io.kringle.testkit.history;

import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the fields of a JSON object strictly, for the parser of recorded test operations. A
 * missing, mistyped or unused member causes an {@link IllegalArgumentException}, so that a misspelt
 * condition is not silently ignored.
 */
final class JsonFields {
  private final String place;
  private final ObjectNode left;

  private JsonFields(String place, ObjectNode left) {
    this.place = place;
    this.left = left;
  }

  /** Wraps an object. {@code place} names it in error messages. */
  static JsonFields of(String place, JsonNode json) {
    if (json instanceof ObjectNode object) {
      return new JsonFields(place, object.deepCopy());
    }
    throw new IllegalArgumentException(place + " is not an object");
  }

  boolean has(String name) {
    return left.has(name);
  }

  long number(String name) {
    JsonNode node = take(name);
    if (!node.isIntegralNumber() || !node.canConvertToLong()) {
      throw malformed(name, "is not a 64-bit integer");
    }
    return node.longValue();
  }

  String text(String name) {
    JsonNode node = take(name);
    if (!node.isString()) {
      throw malformed(name, "is not a string");
    }
    return node.stringValue();
  }

  /** Reads a required member that is a string or null. */
  Optional<String> textOrNull(String name) {
    JsonNode node = take(name);
    if (!node.isString() && !node.isNull()) {
      throw malformed(name, "is neither a string nor null");
    }
    return node.stringValueOpt();
  }

  /** Reads an optional flag, which must be true if it is present. */
  void isTrue(String name) {
    if (!take(name).booleanValue(false)) {
      throw malformed(name, "is not true");
    }
  }

  JsonFields object(String name) {
    return of(name, take(name));
  }

  private JsonNode take(String name) {
    JsonNode node = left.remove(name);
    if (node == null) {
      throw malformed(name, "is missing");
    }
    return node;
  }

  /** Rejects all members that were not read. */
  void end() {
    if (!left.isEmpty()) {
      throw malformed(left.propertyNames().iterator().next(), "is not allowed here");
    }
  }

  private IllegalArgumentException malformed(String name, String how) {
    return new IllegalArgumentException("'" + name + "' of " + place + " " + how);
  }
}
