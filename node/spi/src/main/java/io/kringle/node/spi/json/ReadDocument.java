package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of a value as it was read, with the unknown fields of its objects. It holds the objects
 * weakly, so it can be kept for as long as a part of the value lives. That changes no decision: an
 * object that has been collected is no part of the next version. Immutable.
 */
final class ReadDocument {
  static final ReadDocument EMPTY = new ReadDocument(JsonDocument.EMPTY);

  private record Container(
      WeakReference<Object> object,
      Class<?> type,
      Map<Object, WeakReference<Object>> parts,
      Map<String, JsonNode> unknownFields) {}

  final JsonNode root;
  private final IdentityHashMap<JsonNode, Container> owners = new IdentityHashMap<>();

  ReadDocument(JsonDocument document) {
    this.root = document.root;
    document.forEach(
        (node, object) -> {
          Map<Object, WeakReference<Object>> parts = new LinkedHashMap<>();
          if (!(object instanceof Map<?, ?>)) {
            Parts.traceable(object)
                .forEach((name, part) -> parts.put(name, new WeakReference<>(part)));
          }
          owners.put(
              node,
              new Container(
                  new WeakReference<>(object),
                  object.getClass(),
                  parts,
                  ReadObjects.unknownFieldsOf(object)));
        });
  }

  Set<JsonNode> objects() {
    return Collections.unmodifiableSet(owners.keySet());
  }

  boolean hasClass(JsonNode node, Class<?> type) {
    Container owner = owners.get(node);
    return owner != null && owner.type() == type;
  }

  @Nullable Object ownerOf(JsonNode node) {
    Container owner = owners.get(node);
    return owner == null ? null : owner.object().get();
  }

  Map<String, JsonNode> unknownFieldsOf(JsonNode node) {
    Container owner = owners.get(node);
    return owner == null ? Collections.emptyMap() : owner.unknownFields();
  }

  /** Returns the {@linkplain Parts#traceable traceable parts} of an object that still live. */
  Map<Object, Object> partsOf(JsonNode node) {
    Map<Object, Object> live = new LinkedHashMap<>();
    Container owner = owners.get(node);
    if (owner != null) {
      owner.parts().forEach((name, part) -> live.compute(name, (same, none) -> part.get()));
    }
    return live;
  }

  /** Returns the JSON of each object that still lives. */
  IdentityHashMap<Object, JsonNode> nodes() {
    IdentityHashMap<Object, JsonNode> nodes = new IdentityHashMap<>();
    owners.forEach(
        (node, owner) -> {
          Object object = owner.object().get();
          if (object != null) {
            nodes.putIfAbsent(object, node);
          }
        });
    return nodes;
  }
}
