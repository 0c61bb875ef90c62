package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps the stored JSON that an update has not changed, such as unknown fields, as far as the
 * result still reads as the new value.
 *
 * <p>The merge compares three trees: the stored one, the type's view of it, and the new value.
 * Where the last two are equal and the stored one differs, it proposes an edit of the new value.
 * Only the type can tell whether an edit is harmless, because a field that it does not write may be
 * an alias, and a default may depend on other fields. So every result is read back.
 */
final class JsonMerge {
  /** Bounds the search among edits of one name, of which a large map can have thousands. */
  private static final int MAX_SINGLE_TRIALS = 128;

  private static final String ROOT = "";
  private static final List<String> ZEROS = List.of("null", "false", "0", "0.0");

  /** Sets a field of the object at a path, or removes the field if the node is missing. */
  private record FieldChange(List<String> path, String name, JsonNode node) {}

  private final ObjectNode plain;
  private final Predicate<JsonNode> readsBack;

  /** By the name of the stored field, because a name tends to be harmless everywhere or nowhere. */
  private final Map<String, List<FieldChange>> proposed = new LinkedHashMap<>();

  private final List<FieldChange> accepted = new ArrayList<>();

  private JsonMerge(ObjectNode after, Predicate<JsonNode> readsBack) {
    this.plain = after;
    this.readsBack = readsBack;
  }

  /**
   * Returns {@code after}, or a tree that has passed {@code readsBack}. The arguments are
   * {@linkplain #wrap wrapped}, and the result is not.
   *
   * @param stored the original
   * @param before the original after a round trip through the type
   * @param after the serialized new value
   */
  static JsonNode merge(
      ObjectNode stored, ObjectNode before, ObjectNode after, Predicate<JsonNode> readsBack) {
    JsonMerge merge = new JsonMerge(after, readsBack);
    merge.propose(List.of(), stored, before, after);
    List<List<FieldChange>> rejected = new ArrayList<>();
    merge.accept(List.copyOf(merge.proposed.values()), rejected);
    rejected.stream()
        .filter(group -> group.size() > 1)
        .flatMap(List::stream)
        .limit(MAX_SINGLE_TRIALS)
        .forEach(edit -> merge.tryToAccept(List.of(edit)));
    return merge.edited(merge.accepted);
  }

  /** Makes the root a field like any other. */
  static ObjectNode wrap(JsonNode root) {
    return JsonNodeFactory.instance.objectNode().set(ROOT, root);
  }

  private void propose(List<String> path, JsonNode stored, JsonNode before, JsonNode after) {
    List<FieldChange> unknown = new ArrayList<>();
    for (Map.Entry<String, JsonNode> field : stored.properties()) {
      String name = field.getKey();
      JsonNode was = before.path(name);
      JsonNode now = after.path(name);
      if (field.getValue().isObject() && was.isObject() && now.isObject()) {
        propose(Stream.concat(path.stream(), Stream.of(name)).toList(), field.getValue(), was, now);
      } else if (now.equals(was) && !now.equals(field.getValue())) {
        FieldChange edit = new FieldChange(path, name, field.getValue());
        add(name, edit);
        if (now.isMissingNode()) {
          unknown.add(edit);
        }
      }
    }
    for (Map.Entry<String, JsonNode> field : after.properties()) {
      String name = field.getKey();
      if (!stored.has(name) && field.getValue().equals(before.get(name))) {
        proposeOmission(new FieldChange(path, name, stored.path(name)), field.getValue(), unknown);
      }
    }
  }

  /**
   * A field that was not stored stays out if it seems to be stored under an alias, or if it is
   * zero. Any other default is written, because it may be different tomorrow.
   */
  private void proposeOmission(FieldChange omission, JsonNode value, List<FieldChange> unknown) {
    Optional<FieldChange> alias =
        unknown.stream()
            .filter(other -> other.node().equals(value))
            .findFirst()
            .or(
                () ->
                    unknown.stream()
                        .filter(other -> value.isContainerNode() && other.node().isContainerNode())
                        .findFirst());
    if (alias.isPresent()) {
      add(alias.get().name(), omission);
    } else if (ZEROS.contains(value.toString())) {
      add(omission.name(), omission);
    }
  }

  private void add(String group, FieldChange edit) {
    proposed.computeIfAbsent(group, none -> new ArrayList<>()).add(edit);
  }

  /** Bisects the groups, so that the usual case, in which all are harmless, takes one trial. */
  private void accept(List<List<FieldChange>> groups, List<List<FieldChange>> rejected) {
    if (groups.isEmpty() || tryToAccept(groups.stream().flatMap(List::stream).toList())) {
      return;
    }
    if (groups.size() == 1) {
      rejected.addAll(groups);
    } else {
      accept(groups.subList(0, groups.size() / 2), rejected);
      accept(groups.subList(groups.size() / 2, groups.size()), rejected);
    }
  }

  private boolean tryToAccept(List<FieldChange> edits) {
    return readsBack.test(edited(Stream.concat(accepted.stream(), edits.stream()).toList()))
        && accepted.addAll(edits);
  }

  /** Added fields come last, where a stale alias overrides its field and is noticed. */
  private JsonNode edited(List<FieldChange> edits) {
    ObjectNode root = plain.deepCopy();
    for (FieldChange edit : edits) {
      ObjectNode owner = root;
      for (String name : edit.path()) {
        owner = (ObjectNode) owner.path(name);
      }
      if (edit.node().isMissingNode()) {
        owner.remove(edit.name());
      } else {
        owner.set(edit.name(), edit.node());
      }
    }
    return root.path(ROOT);
  }
}
