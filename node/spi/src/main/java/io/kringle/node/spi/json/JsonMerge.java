package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the unknown fields of a stored record to its next value. It compares three texts: the
 * <i>stored</i> one, the <i>known</i> one, which the class writes for the stored value, and the
 * <i>next</i> one. A field is unknown if it is stored but not known.
 *
 * <p>Invariants: the result reads as the next value, and an unknown field stays at its path or, in
 * a list, with an element that equals its own. The result is not read back, so each field that is
 * kept must be one that the class is known not to act on.
 */
final class JsonMerge {
  private final JsonFormat format;
  private final ByteArrayOutputStream out;

  /**
   * Generated object ids are numbered through the whole text, so stored parts cannot be mixed in.
   */
  private final boolean hasObjectIds;

  private final boolean hasComputedFields;

  private JsonMerge(JsonFormat format, JsonSpan stored, JsonSpan known, JsonSpan next) {
    this.format = format;
    this.out = new ByteArrayOutputStream(Math.max(stored.size(), next.size()) + 64);
    List<Shape> shapes =
        Stream.concat(known.allOrigins(), next.allOrigins())
            .filter(origin -> !Fields.isJdk(origin) && origin != WritableTypeId.class)
            .map(origin -> format.shape(format.mapper.constructType(origin)))
            .toList();
    hasObjectIds = shapes.stream().anyMatch(Shape::hasObjectIds);
    hasComputedFields =
        shapes.stream().anyMatch(each -> each.written().keySet().stream().anyMatch(each::computes));
  }

  static byte[] merge(
      JsonFormat format, JavaType type, JsonSpan stored, JsonSpan known, JsonSpan next) {
    JsonMerge merge = new JsonMerge(format, stored, known, next);
    merge.mergeParts(stored, known, next, Shape.unwrapped(type));
    return merge.out.toByteArray();
  }

  private void mergeValue(JsonSpan stored, JsonSpan known, JsonSpan next, JavaType type) {
    // A scalar may depend on its neighbours, as a default does. But null or an enum's default is
    // how a mapper reads a subtype or a constant that it does not know.
    boolean isSelfContained =
        known.isObject() || known.isArray()
            ? !hasObjectIds && (stored.isObject() || stored.isArray())
            : known.isNull() || (type.isEnumType() && !stored.isNull());
    if (isSelfContained && known.equals(next)) {
      stored.writeTo(out);
    } else {
      mergeParts(stored, known, next, type);
    }
  }

  private void mergeParts(JsonSpan stored, JsonSpan known, JsonSpan next, JavaType type) {
    if (stored.equals(known)) {
      next.writeTo(out);
    } else if (stored.isObject() && known.isObject() && next.isObject()) {
      mergeObject(stored, known, next, type);
    } else if (!stored.isArray() || !known.isArray() || !next.isArray()) {
      next.writeTo(out);
    } else if (known.origin() == WritableTypeId.class && next.origin() == WritableTypeId.class) {
      // Not a list, but [type id, value].
      out.write('[');
      elements(next).get(0).writeTo(out);
      out.write(',');
      mergeValue(last(stored), last(known), last(next), type);
      out.write(']');
    } else {
      mergeList(elements(stored), elements(known), elements(next), Shape.contentOf(type));
    }
  }

  private void mergeObject(JsonSpan stored, JsonSpan known, JsonSpan next, JavaType type) {
    Shape before = shapeOf(known, type);
    Shape after = shapeOf(next, type);
    Map<String, JsonSpan> unmerged = fields(stored);
    Map<String, JsonSpan> knownFields = fields(known);
    int start = open('{');
    for (JsonSpan.Cursor field = next.children(); field.next(); ) {
      separate(start);
      field.writeNameTo(out);
      String name = field.name();
      JsonSpan storedValue = unmerged.remove(name);
      JsonSpan knownValue = knownFields.get(name);
      if (storedValue == null || knownValue == null) {
        field.value().writeTo(out);
      } else if (before.type().equals(after.type())) {
        mergeValue(storedValue, knownValue, field.value(), after.typeOf(name));
      } else {
        mergeParts(storedValue, knownValue, field.value(), after.typeOf(name));
      }
    }
    for (JsonSpan.Cursor field = stored.children(); !unmerged.isEmpty() && field.next(); ) {
      String name = field.name();
      JsonSpan value = unmerged.remove(name);
      if (value != null && !knownFields.containsKey(name) && isHarmless(name, before, after)) {
        separate(start);
        field.writeNameTo(out);
        value.writeTo(out);
      }
    }
    out.write('}');
  }

  private static boolean isHarmless(String name, Shape before, Shape after) {
    return before.type().equals(after.type())
        ? !after.converts(name)
        : !before.reads(name) && !after.reads(name);
  }

  /** The stored elements that the class cannot tell apart. */
  private static final class Twins {
    /** Each stored element, followed by its known part. */
    final List<JsonSpan> pairs = new ArrayList<>(2);

    int inNext;
    int merged;
    boolean differ;

    void add(JsonSpan stored, JsonSpan known) {
      differ |= !pairs.isEmpty() && !pairs.get(0).equals(stored);
      pairs.add(stored);
      pairs.add(known);
    }

    /** If some were removed, nothing tells which. */
    boolean hasMatch() {
      return 2 * merged < pairs.size() && !(differ && 2 * inNext < pairs.size());
    }
  }

  private void mergeList(
      List<JsonSpan> stored, List<JsonSpan> known, List<JsonSpan> next, JavaType type) {
    Map<Object, Twins> byIdentity = new HashMap<>(2 * stored.size());
    for (int i = 0; i < stored.size(); i++) {
      JsonSpan element = stored.get(i);
      // The positions differ if the class sorts, filters or hashes its elements.
      JsonSpan part =
          i < known.size() && isKnownPart(element, known.get(i), type)
              ? known.get(i)
              : format.codec(type).knownPartOf(element).orElse(null);
      if (part != null) {
        byIdentity.computeIfAbsent(identity(part, type), none -> new Twins()).add(element, part);
      }
    }
    List<@Nullable Twins> matches = new ArrayList<>(next.size());
    for (JsonSpan element : next) {
      Twins twins = byIdentity.get(identity(element, type));
      matches.add(twins);
      if (twins != null) {
        twins.inNext++;
      }
    }
    int start = open('[');
    for (int i = 0; i < next.size(); i++) {
      separate(start);
      Twins twins = matches.get(i);
      if (twins != null && twins.hasMatch()) {
        int pair = 2 * twins.merged++;
        mergeValue(twins.pairs.get(pair), twins.pairs.get(pair + 1), next.get(i), type);
      } else {
        next.get(i).writeTo(out);
      }
    }
    out.write(']');
  }

  /**
   * Returns true only if stored JSON is the known one, plus fields that the class does not read.
   */
  private boolean isKnownPart(JsonSpan stored, JsonSpan known, JavaType type) {
    if (stored.equals(known)) {
      return true;
    } else if (stored.isObject() ? !known.isObject() : !stored.isArray() || !known.isArray()) {
      return false;
    }
    Shape shape = stored.isObject() ? shapeOf(known, type) : null;
    JsonSpan.Cursor wanted = known.children();
    boolean isWanting = wanted.next();
    for (JsonSpan.Cursor child = stored.children(); child.next(); ) {
      if (!isWanting || !child.hasSameName(wanted)) {
        if (shape == null || shape.bean() == null || shape.reads(child.name())) {
          return false;
        }
      } else if (child.hasSameValue(wanted)
          || isKnownPart(
              child.value(),
              wanted.value(),
              shape == null ? Shape.contentOf(type) : shape.typeOf(child.name()))) {
        isWanting = wanted.next();
      } else {
        return false;
      }
    }
    return !isWanting;
  }

  /**
   * Returns an object that is equal for equal elements. It omits computed fields, because one such
   * as an age may differ between two writes.
   */
  private Object identity(JsonSpan json, JavaType type) {
    if (!hasComputedFields || !(json.isObject() || json.isArray())) {
      return json;
    }
    Shape shape = json.isObject() ? shapeOf(json, type) : null;
    List<@Nullable Object> parts = new ArrayList<>();
    parts.add(shape == null || shape.bean() == null ? json.isObject() : json.origin());
    for (JsonSpan.Cursor child = json.children(); child.next(); ) {
      String name = shape == null ? "" : child.name();
      if (shape == null) {
        parts.add(identity(child.value(), Shape.contentOf(type)));
      } else if (!shape.computes(name)) {
        parts.add(name);
        parts.add(identity(child.value(), shape.typeOf(name)));
      }
    }
    return parts;
  }

  /** Takes the class from what was written, and its type arguments from what is declared. */
  private Shape shapeOf(JsonSpan object, JavaType declared) {
    Class<?> origin = object.origin();
    TypeFactory types = format.mapper.getTypeFactory();
    if (origin == null) {
      return format.shape(TypeFactory.unknownType());
    } else if (declared.hasRawClass(origin)
        || (declared.isMapLikeType() && declared.isTypeOrSuperTypeOf(origin))) {
      return format.shape(declared);
    }
    return format.shape(
        Map.class.isAssignableFrom(origin)
            ? types.constructType(Map.class)
            : declared.hasGenericTypes() && declared.isTypeOrSuperTypeOf(origin)
                ? types.constructSpecializedType(declared, origin, true)
                : types.constructType(origin));
  }

  private int open(char bracket) {
    out.write(bracket);
    return out.size();
  }

  private void separate(int start) {
    if (out.size() > start) {
      out.write(',');
    }
  }

  private static Map<String, JsonSpan> fields(JsonSpan object) {
    Map<String, JsonSpan> fields = new HashMap<>();
    for (JsonSpan.Cursor field = object.children(); field.next(); ) {
      fields.put(field.name(), field.value());
    }
    return fields;
  }

  private static List<JsonSpan> elements(JsonSpan array) {
    List<JsonSpan> elements = new ArrayList<>();
    for (JsonSpan.Cursor element = array.children(); element.next(); ) {
      elements.add(element.value());
    }
    return elements;
  }

  private static JsonSpan last(JsonSpan array) {
    List<JsonSpan> elements = elements(array);
    return elements.get(elements.size() - 1);
  }
}
