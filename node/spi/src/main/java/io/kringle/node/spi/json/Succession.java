package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which unknown JSON fields each object of an updated value inherits.
 *
 * <ul>
 *   <li>An object that was read has its own, wherever it is now.
 *   <li>A new object in the next version of a value has those of the object that it is a modified
 *       copy of, or else of the object that it replaces: the one under the same name, or in a list
 *       an equal one. If that object or its copy is elsewhere in the value, it has moved and keeps
 *       them.
 * </ul>
 */
final class Succession {
  private static final JsonNode NONE = MissingNode.getInstance();

  private final ReadDocument previous;
  private final IdentityHashMap<Object, JsonNode> previousNodes;
  private final JsonDocument next;
  private final Copies copies;

  /** The objects and lists of {@link #next} that do not continue what was in their place. */
  private final Set<JsonNode> displaced = Collections.newSetFromMap(new IdentityHashMap<>());

  private boolean hasUnknownFields;

  /** Adds the unknown fields to the tree of {@code next}. */
  Succession(ReadDocument previous, JsonDocument next) {
    this.previous = previous;
    this.previousNodes = previous.nodes();
    this.next = next;
    this.copies = new Copies(previous, next);
    extend(next.root, previous.root);
  }

  boolean hasUnknownFields() {
    return hasUnknownFields;
  }

  /** Returns the JSON of the next version with its unknown fields. */
  JsonNode extended() {
    return next.root;
  }

  private void extend(JsonNode node, JsonNode replaced) {
    if (node instanceof ObjectNode object) {
      extendObject(object, replaced);
    } else if (node.isArray()) {
      extendList(node, replaced);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Justification: equal JSON may be another object's.
  private void extendObject(ObjectNode node, JsonNode replaced) {
    Object owner = next.ownerOf(node);
    boolean wasRead =
        owner != null && (previousNodes.containsKey(owner) || ReadObjects.contains(owner));
    JsonNode source =
        wasRead ? previousNodes.getOrDefault(owner, NONE) : predecessor(node, replaced);
    if (source != replaced) {
      displaced.add(node);
    }
    node.properties().forEach(field -> extend(field.getValue(), source.path(field.getKey())));
    Map<String, JsonNode> unknown =
        wasRead ? ReadObjects.unknownFieldsOf(owner) : previous.unknownFieldsOf(source);
    unknown.forEach(node::putIfAbsent);
    hasUnknownFields |= !unknown.isEmpty();
  }

  /** Returns what a new object continues. Of several copies, the one in the source's place does. */
  private JsonNode predecessor(JsonNode node, JsonNode replaced) {
    return copies
        .sourceOf(node)
        .filter(copies::hasOneCopy)
        .orElse(hasMoved(replaced) ? NONE : replaced);
  }

  private boolean hasMoved(JsonNode replaced) {
    return next.contains(previous.ownerOf(replaced)) || copies.hasOneCopy(replaced);
  }

  private void extendList(JsonNode list, JsonNode replaced) {
    boolean isEqual = list.equals(replaced);
    Map<JsonNode, Deque<JsonNode>> removed = new HashMap<>();
    if (!isEqual && replaced.isArray()) {
      for (JsonNode element : replaced) {
        if (element.isContainerNode() && !hasMoved(element)) {
          removed.computeIfAbsent(element, none -> new ArrayDeque<>()).add(element);
        }
      }
    }
    int displacedBefore = displaced.size();
    for (int i = 0; i < list.size(); i++) {
      JsonNode element = list.get(i);
      JsonNode source = isEqual ? replaced.get(i) : copies.sourceOf(element).orElse(null);
      extend(
          element,
          source != null
              ? source
              : Optional.ofNullable(removed.get(element)).map(Deque::poll).orElse(NONE));
    }
    if (!isEqual || displaced.size() > displacedBefore) {
      displaced.add(list);
    }
  }

  /**
   * Prepares a {@link JsonMerge}, which goes by position: where the next version does not continue
   * the stored one, its own JSON takes the place of the stored JSON. The roots are {@linkplain
   * JsonMerge#wrap wrapped}.
   */
  void align(ObjectNode stored, ObjectNode before, JsonNode after) {
    align(stored, before, after, JsonMerge.wrap(next.root));
  }

  private void align(ObjectNode stored, ObjectNode before, JsonNode after, JsonNode extended) {
    for (Map.Entry<String, JsonNode> field : after.properties()) {
      String name = field.getKey();
      JsonNode own = extended.path(name);
      if (!displaced.contains(own)
          && own.isObject()
          && stored.get(name) instanceof ObjectNode storedPart
          && before.get(name) instanceof ObjectNode beforePart) {
        align(storedPart, beforePart, field.getValue(), own);
      } else if (own.isContainerNode()
          && (displaced.contains(own) || !field.getValue().equals(before.get(name)))) {
        stored.set(name, own);
        before.set(name, field.getValue());
      }
    }
  }
}
