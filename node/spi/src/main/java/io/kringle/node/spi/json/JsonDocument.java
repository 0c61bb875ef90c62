package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The JSON of a value as a tree, with the Java object from which each JSON object was written. */
final class JsonDocument {
  static final JsonDocument EMPTY = new JsonDocument(MissingNode.getInstance());

  final JsonNode root;
  private final IdentityHashMap<JsonNode, Object> owners = new IdentityHashMap<>();
  private final Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());

  private JsonDocument(JsonNode root) {
    this.root = root;
  }

  static JsonDocument of(Object value, ObjectWriter writer) throws IOException {
    Map<JsonPointer, Object> written = new LinkedHashMap<>();
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    try (JsonGenerator generator =
        new JsonGeneratorDelegate(writer.createGenerator(json), false) {
          @Override
          public void writeStartObject(@Nullable Object owner) throws IOException {
            super.writeStartObject(owner);
            if (owner != null) {
              written.put(getOutputContext().pathAsPointer(), owner);
            }
          }
        }) {
      writer.writeValue(generator, value);
    }
    try (JsonParser parser = writer.getFactory().createParser(json.toByteArray())) {
      parser.nextToken();
      JsonDocument document = new JsonDocument(JsonTrees.read(parser));
      written.forEach(document::add);
      return document;
    }
  }

  private void add(JsonPointer path, Object owner) {
    JsonNode node = root.at(path);
    if (node.isObject()) {
      owners.put(node, owner);
      objects.add(owner);
    }
  }

  @Nullable Object ownerOf(JsonNode node) {
    return owners.get(node);
  }

  void forEach(BiConsumer<JsonNode, Object> action) {
    owners.forEach(action);
  }

  boolean contains(@Nullable Object owner) {
    return objects.contains(owner);
  }
}
