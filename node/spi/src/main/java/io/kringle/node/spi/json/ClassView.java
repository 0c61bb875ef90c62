package io.kringle.node.spi.json;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.type.WritableTypeId;
import tools.jackson.databind.JavaType;

/** Compares the JSON of one merge as the application's classes see it. */
final class ClassView {
  final JsonFormat format;

  /** Generated ids are numbered through the whole text, so stored parts cannot be mixed in. */
  final boolean hasObjectIds;

  private final boolean hasComputedFields;

  ClassView(JsonFormat format, JsonSpan known, JsonSpan next) {
    this.format = format;
    List<Shape> shapes =
        Stream.concat(known.allOrigins(), next.allOrigins())
            .filter(origin -> !Fields.isJdk(origin) && origin != WritableTypeId.class)
            .map(origin -> format.shape(format.mapper.constructType(origin)))
            .toList();
    hasObjectIds = shapes.stream().anyMatch(Shape::hasObjectIds);
    hasComputedFields =
        hasObjectIds
            || shapes.stream()
                .anyMatch(each -> each.written().keySet().stream().anyMatch(each::computes));
  }

  /**
   * Returns true only if stored JSON is the known one, plus fields that the class does not read.
   */
  boolean isKnownPart(JsonSpan stored, JsonSpan known, JavaType type) {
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
        if (shape == null || shape.isOpen() || shape.reads(child.name())) {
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

  /** Omits the computed fields of a value, because one such as an age may differ between writes. */
  JsonSpan identity(JsonSpan json, JavaType type) {
    if (!hasComputedFields) {
      return json;
    }
    ByteArrayOutputStream state = new ByteArrayOutputStream(json.size());
    writeState(json, type, state);
    return JsonSpan.of(state.toByteArray(), new Origins());
  }

  private void writeState(JsonSpan json, JavaType type, ByteArrayOutputStream state) {
    if (!json.isObject() && !json.isArray()) {
      json.writeTo(state);
      return;
    }
    Shape shape = json.isObject() ? shapeOf(json, type) : null;
    state.write('[');
    if (shape != null) {
      // A type id may be computed too.
      state.writeBytes(shape.type().getRawClass().getName().getBytes(StandardCharsets.UTF_8));
    }
    for (JsonSpan.Cursor child = json.children(); child.next(); ) {
      if (shape == null || !shape.computes(child.name())) {
        state.write(',');
        child.writeNameTo(state);
        writeState(
            child.value(),
            shape == null ? Shape.contentOf(type) : shape.typeOf(child.name()),
            state);
      }
    }
    state.write(']');
  }

  Shape shapeOf(JsonSpan object, JavaType declared) {
    return format.shapeOf(object.origin(), declared);
  }
}
