package io.kringle.replication.messages.stored;

import io.kringle.IndexField;
import io.kringle.common.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Finds the values of indexed fields in one pass over a JSON object. */
final class JsonFields {
  /** The most values of one field, and the most entries of a record in one index. */
  static final int MAX_VALUES = 64;

  /** Bounds the recursion on the event loop. */
  private static final int MAX_DEPTH = 200;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private JsonFields() {}

  /** The distinct values of a field, as {@link FieldOrder} encodes them. */
  static final class Found {
    final IndexField field;
    final Set<String> values = new LinkedHashSet<>();
    Optional<String> problem = Optional.empty();

    Found(IndexField field) {
      this.field = field;
    }

    private void add(JsonParser parser) {
      JsonToken token = parser.currentToken();
      boolean fits =
          switch (field.type()) {
            case TEXT, TIME -> token == JsonToken.VALUE_STRING;
            case NUMBER -> token.isNumeric();
            case BOOLEAN -> token.isBoolean();
          };
      Optional<String> value =
          fits ? FieldOrder.encode(field.type(), parser.getString()) : Optional.empty();
      if (value.isEmpty()) {
        problem = Optional.of(field.path() + " is not " + FieldOrder.describe(field.type()));
      } else if (values.size() <= MAX_VALUES) {
        values.add(value.get());
      }
    }

    /** Whether the field lies at or below the member with this name of the object at an offset. */
    private boolean passes(int offset, String name) {
      String path = field.path();
      int end = offset + name.length();
      return path.startsWith(name, offset)
          && (end == path.length() || path.charAt(end) == '.')
          && name.indexOf('.') < 0;
    }
  }

  /** Fills in the fields; returns false if the value is no JSON object. */
  static boolean read(Bytes json, List<Found> fields) {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json.array())) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return false;
      }
      readObject(parser, fields, 0);
      return parser.nextToken() == null;
    } catch (JacksonException malformed) {
      return false;
    }
  }

  /** Of two members with the same name, the last counts, as it does for readers of the value. */
  private static void readObject(JsonParser parser, List<Found> fields, int offset) {
    Map<Found, Found> latest = new LinkedHashMap<>();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      parser.nextToken();
      List<Found> below = List.of();
      for (Found each : fields) {
        if (each.passes(offset, name)) {
          below = below.isEmpty() ? new ArrayList<>() : below;
          below.add(new Found(each.field));
          latest.put(each, below.getLast());
        }
      }
      readValue(parser, below, offset + name.length() + 1);
    }
    latest.forEach((whole, part) -> {
      part.values.stream()
          .takeWhile(_ -> whole.values.size() <= MAX_VALUES)
          .forEach(whole.values::add);
      whole.problem = whole.problem.or(() -> part.problem);
    });
  }

  private static void readValue(JsonParser parser, List<Found> fields, int offset) {
    JsonToken token = parser.currentToken();
    if (fields.isEmpty() || token == JsonToken.VALUE_NULL) {
      parser.skipChildren();
    } else if (token == JsonToken.START_ARRAY) {
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        readValue(parser, fields, offset);
      }
    } else {
      List<Found> deeper = new ArrayList<>();
      for (Found each : fields) {
        if (offset > each.field.path().length()) {
          each.add(parser);
        } else if (token == JsonToken.START_OBJECT) {
          deeper.add(each);
        } else {
          each.problem =
              Optional.of(each.field.path().substring(0, offset - 1) + " is not an object");
        }
      }
      if (token == JsonToken.START_OBJECT) {
        readObject(parser, deeper, offset);
      }
    }
  }
}
