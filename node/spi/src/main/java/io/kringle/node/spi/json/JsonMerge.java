package io.kringle.node.spi.json;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.WritableTypeId;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.type.TypeFactory;

/**
 * Adds the unknown fields of a stored record to its next value. It compares three texts: the
 * <i>stored</i> one, the <i>known</i> one, which the class writes for the stored value, and the
 * <i>next</i> one. A field is unknown if it is stored but not known.
 *
 * <p>Invariants: the result reads as the next value, and an unknown field stays at its path or, in
 * a list, with an element that equals its own. Jackson's description of a class usually proves that
 * it does not act on what is kept. Otherwise the field is <i>in doubt</i>, and the result is read
 * back.
 */
final class JsonMerge {
  /** Each doubtful name costs a merge and a read, if one of them changes the value. */
  private static final int MAX_DOUBTS = 64;

  private final JsonFormat format;
  private final ClassView view;
  private final ByteArrayOutputStream out;

  /** The names of the fields in doubt, and which of them the current attempt keeps. */
  private final Set<String> doubts = new LinkedHashSet<>();

  private Predicate<String> trusted = name -> true;

  private JsonMerge(JsonFormat format, JsonSpan stored, JsonSpan known, JsonSpan next) {
    this.format = format;
    this.out = new ByteArrayOutputStream(Math.max(stored.size(), next.size()) + 64);
    this.view = new ClassView(format, known, next);
  }

  static byte[] merge(
      JsonFormat format, JavaType type, JsonSpan stored, JsonSpan known, JsonSpan next) {
    JsonMerge merge = new JsonMerge(format, stored, known, next);
    Function<Predicate<String>, byte[]> attempt =
        trusted -> {
          merge.trusted = trusted;
          merge.out.reset();
          merge.mergeParts(stored, known, next, Shape.unwrapped(type), "");
          return merge.out.toByteArray();
        };
    byte[] merged = attempt.apply(name -> true);
    return merge.doubts.isEmpty() ? merged : merge.settleDoubts(merged, attempt, type);
  }

  /** Drops the doubtful fields that change the value, such as one that an any-setter migrates. */
  private byte[] settleDoubts(
      byte[] merged, Function<Predicate<String>, byte[]> attempt, JavaType type) {
    List<String> names = List.copyOf(doubts);
    byte[] cautious = attempt.apply(name -> false);
    Optional<?> wanted = stateOf(cautious, type);
    // A class that reads the same bytes differently each time settles nothing.
    if (wanted.equals(stateOf(merged, type)) || !wanted.equals(stateOf(cautious, type))) {
      return merged;
    } else if (names.size() > MAX_DOUBTS) {
      throw new IllegalArgumentException(
          "one of "
              + names.size()
              + " stored fields would override the new value; replace the record whole");
    }
    Set<String> harmless = new HashSet<>();
    for (String name : names) {
      harmless.add(name);
      if (!wanted.equals(stateOf(attempt.apply(harmless::contains), type))) {
        harmless.remove(name);
      }
    }
    return attempt.apply(harmless::contains);
  }

  private Optional<?> stateOf(byte[] json, JavaType type) {
    return format
        .knownPartOf(JsonSpan.of(json, new Origins()), type)
        .map(part -> view.identity(part, Shape.unwrapped(type)));
  }

  private boolean trusts(String name) {
    doubts.add(name);
    return trusted.test(name);
  }

  /** {@code name} is that of the enclosing field. */
  private void mergeValue(
      JsonSpan stored, JsonSpan known, JsonSpan next, JavaType type, String name) {
    // A class may read less than is stored: an unknown constant as null, or a decimal as a double.
    boolean mayHideData = !view.hasObjectIds || known.isNull() || type.isEnumType();
    if (mayHideData
        && known.equals(next)
        && (view.isKnownPart(stored, known, type) || trusts(name))) {
      stored.writeTo(out);
    } else {
      mergeParts(stored, known, next, type, name);
    }
  }

  private void mergeParts(
      JsonSpan stored, JsonSpan known, JsonSpan next, JavaType type, String name) {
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
      mergeValue(last(stored), last(known), last(next), type, name);
      out.write(']');
    } else {
      mergeList(elements(stored), elements(known), elements(next), Shape.contentOf(type), name);
    }
  }

  private void mergeObject(JsonSpan stored, JsonSpan known, JsonSpan next, JavaType type) {
    Shape before = view.shapeOf(known, type);
    Shape after = view.shapeOf(next, type);
    Map<String, JsonSpan> unmerged = fields(stored);
    Map<String, JsonSpan> knownFields = fields(known);
    for (String name : List.copyOf(unmerged.keySet())) {
      if (!knownFields.containsKey(name) && before.converts(name)) {
        JsonSpan value = unmerged.remove(name);
        knownName(name, before).ifPresent(other -> unmerged.putIfAbsent(other, value));
      }
    }
    int start = open('{');
    for (JsonSpan.Cursor field = next.children(); field.next(); ) {
      separate(start);
      field.writeNameTo(out);
      String name = field.name();
      JsonSpan storedValue = unmerged.remove(name);
      JsonSpan knownValue = knownFields.get(name);
      if (storedValue == null || knownValue == null || after.computes(name)) {
        field.value().writeTo(out);
      } else if (before.type().equals(after.type())) {
        mergeValue(storedValue, knownValue, field.value(), after.typeOf(name), name);
      } else {
        mergeParts(storedValue, knownValue, field.value(), after.typeOf(name), name);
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

  /** Returns what the class writes for an alias, or for another spelling of a map's key. */
  private Optional<String> knownName(String name, Shape shape) {
    if (!shape.type().isMapLikeType()) {
      return Optional.ofNullable(shape.reader(name)).map(SettableBeanProperty::getName);
    }
    String entry = format.mapper.createObjectNode().put(name, "").toString();
    TypeFactory types = format.mapper.getTypeFactory();
    JavaType keys =
        types.constructMapType(
            Map.class, shape.type().getKeyType(), types.constructType(String.class));
    return format
        .knownPartOf(JsonSpan.of(entry.getBytes(StandardCharsets.UTF_8), new Origins()), keys)
        .filter(JsonSpan::isObject)
        .flatMap(map -> fields(map).keySet().stream().findFirst());
  }

  private boolean isHarmless(String name, Shape before, Shape after) {
    boolean isOfSameClass = before.type().equals(after.type());
    if (isOfSameClass ? after.converts(name) : before.reads(name) || after.reads(name)) {
      return false;
    }
    return !(after.isOpen() || after.reads(name)) || trusts(name);
  }

  private void mergeList(
      List<JsonSpan> stored,
      List<JsonSpan> known,
      List<JsonSpan> next,
      JavaType type,
      String name) {
    ListMatch.@Nullable Element[] matches = ListMatch.of(stored, known, next, type, view);
    int start = open('[');
    for (int i = 0; i < next.size(); i++) {
      separate(start);
      ListMatch.Element match = matches[i];
      if (match == null && stored.size() == known.size() && i < known.size()) {
        keepDigits(stored.get(i), known.get(i), next.get(i), name);
      } else if (match == null) {
        next.get(i).writeTo(out);
      } else if (!view.hasObjectIds && match.known().equals(next.get(i))) {
        match.stored().writeTo(out);
      } else {
        mergeParts(match.stored(), match.known(), next.get(i), type, name);
      }
    }
    out.write(']');
  }

  /** A changed element might be another one, so it gets only the digits of the same numbers. */
  private void keepDigits(JsonSpan stored, JsonSpan known, JsonSpan next, String list) {
    if (stored.isObject() && known.isObject() && next.isObject() && !stored.equals(known)) {
      Map<String, JsonSpan> storedFields = fields(stored);
      Map<String, JsonSpan> knownFields = fields(known);
      int start = open('{');
      for (JsonSpan.Cursor field = next.children(); field.next(); ) {
        separate(start);
        field.writeNameTo(out);
        JsonSpan value = field.value();
        keepDigits(
            storedFields.getOrDefault(field.name(), value),
            knownFields.getOrDefault(field.name(), value),
            value,
            list);
      }
      out.write('}');
    } else {
      // In doubt, because the class may have reordered the list.
      boolean isSame =
          stored.isNumber() && !stored.equals(known) && known.equals(next) && trusts(list + "[]");
      (isSame ? stored : next).writeTo(out);
    }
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
    return elements.getLast();
  }
}
