package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Collects the properties of one JSON document that its Java class does not declare. A property is
 * tied to the object that it was read for, not to a position.
 */
final class UnknownProperties extends DeserializationProblemHandler {
  private final BiPredicate<Class<?>, String> isWritten;
  private final IdentityHashMap<Object, Map<String, JsonNode>> byOwner = new IdentityHashMap<>(0);

  /** {@code isWritten} tests whether a class writes a property. */
  UnknownProperties(BiPredicate<Class<?>, String> isWritten) {
    this.isWritten = isWritten;
  }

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
    // A getter without a field recomputes its property for each write.
    if (isWritten.test(owner.getClass(), name)) {
      parser.skipChildren();
    } else {
      JsonNode value = JsonTrees.read(parser);
      byOwner.computeIfAbsent(owner, none -> new LinkedHashMap<>()).put(name, value);
    }
    return true;
  }

  /** Transfers the unknown properties of a builder to the object that it built. */
  void built(Object builder, Object value) {
    Optional.ofNullable(byOwner.remove(builder)).ifPresent(unknown -> byOwner.put(value, unknown));
  }

  boolean isEmpty() {
    return byOwner.isEmpty();
  }

  /** Passes the properties to {@link ReadObjects}. */
  void remember() {
    if (!isEmpty()) {
      byOwner.forEach(ReadObjects::add);
    }
  }
}
