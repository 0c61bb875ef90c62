package io.kringle.replication.messages.stored;

import io.kringle.IndexField;
import io.kringle.common.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Finds the values of indexed fields in one pass over a JSON object. Fields below the same list
 * take their values from the same element; those of different lists are combined in every way.
 */
final class JsonFields {
  /** The most entries of a record in one index. */
  static final int MAX_ENTRIES = 64;

  /** Bounds the recursion on the event loop. */
  private static final int MAX_DEPTH = 200;

  /** The size of a record bounds its numbers and names, and no long number is ever converted. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private JsonFields() {}

  /** The values of one index in a subtree of the JSON, for the fields whose paths lead into it. */
  static final class Found {
    private final List<IndexField> fields;

    /** A bit for each of these fields. */
    private final int wanted;

    private final @Nullable String[] problems;

    /**
     * The distinct combinations of values, as {@link FieldOrder} encodes them, with the empty text
     * for other fields. There is at most one more than {@link #MAX_ENTRIES}.
     */
    final Set<List<String>> rows = new LinkedHashSet<>();

    Found(List<IndexField> fields) {
      this(fields, (1 << fields.size()) - 1);
    }

    private Found(List<IndexField> fields, int wanted) {
      this.fields = fields;
      this.wanted = wanted;
      this.problems = new String[fields.size()];
    }

    /** Returns what is wrong with the first field that the index cannot hold. */
    Optional<String> problem() {
      for (String problem : problems) {
        if (problem != null) {
          return Optional.of(problem);
        }
      }
      return Optional.empty();
    }

    private boolean wants(int field) {
      return (wanted >> field & 1) != 0;
    }

    /** Returns the fields at or below the member with this name of the object at an offset. */
    private int passing(int offset, String name) {
      int bits = 0;
      int end = offset + name.length();
      for (int i = 0; i < fields.size(); i++) {
        String path = fields.get(i).path();
        if (wants(i)
            && path.startsWith(name, offset)
            && (end == path.length() || path.charAt(end) == '.')
            && name.indexOf('.') < 0) {
          bits |= 1 << i;
        }
      }
      return bits;
    }

    /** Takes a value that is no list, for the fields that end at it or wrongly go on below it. */
    private void take(Scalar value, int offset) {
      for (int i = 0; i < fields.size(); i++) {
        IndexField field = fields.get(i);
        if (!wants(i)) {
          continue;
        }
        if (offset > field.path().length()) {
          Optional<String> encoded = value.as(field.type());
          if (encoded.isEmpty()) {
            problems[i] = field.path() + " is not " + FieldOrder.describe(field.type());
          } else {
            List<String> row = new ArrayList<>(Collections.nCopies(fields.size(), ""));
            row.set(i, encoded.get());
            add(row);
          }
        } else if (value.token != JsonToken.START_OBJECT) {
          problems[i] = field.path().substring(0, offset - 1) + " is not an object";
        }
      }
    }

    private void add(List<String> row) {
      if (rows.size() <= MAX_ENTRIES) {
        rows.add(row);
      }
    }

    /** Takes what the members of one object have. It gives no row unless it has all fields. */
    private void join(List<Found> members) {
      int covered = 0;
      Collection<List<String>> joined = List.of();
      for (Found member : members) {
        joined = covered == 0 ? member.rows : member.combinedWith(joined);
        covered |= member.wanted;
        for (int i = 0; i < problems.length; i++) {
          problems[i] = problems[i] == null ? member.problems[i] : problems[i];
        }
      }
      if (covered == wanted) {
        joined.forEach(this::add);
      }
    }

    private List<List<String>> combinedWith(Collection<List<String>> others) {
      List<List<String>> all = new ArrayList<>();
      for (List<String> other : others) {
        for (List<String> own : rows) {
          if (all.size() > MAX_ENTRIES) {
            return all;
          }
          List<String> row = new ArrayList<>(other);
          for (int i = 0; i < row.size(); i++) {
            row.set(i, wants(i) ? own.get(i) : other.get(i));
          }
          all.add(row);
        }
      }
      return all;
    }
  }

  /** The value at a parser's position, which is encoded once for all indexes. */
  private static final class Scalar {
    final JsonToken token;
    private final JsonParser parser;
    private final Map<IndexField.Type, Optional<String>> encoded =
        new EnumMap<>(IndexField.Type.class);

    Scalar(JsonParser parser) {
      this.parser = parser;
      this.token = parser.currentToken();
    }

    Optional<String> as(IndexField.Type type) {
      boolean fits =
          switch (type) {
            case TEXT, TIME -> token == JsonToken.VALUE_STRING;
            case NUMBER -> token.isNumeric();
            case BOOLEAN -> token.isBoolean();
          };
      return fits
          ? encoded.computeIfAbsent(type, _ -> FieldOrder.encode(type, parser.getString()))
          : Optional.empty();
    }
  }

  /** Fills in what each index finds; returns false if the value is no JSON object. */
  static boolean read(Bytes json, List<Found> indexes) {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json.array())) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return false;
      }
      readObject(parser, indexes, 0);
      return parser.nextToken() == null;
    } catch (JacksonException malformed) {
      return false;
    }
  }

  /** Of two members with the same name, the last counts, as it does for readers of the value. */
  private static void readObject(JsonParser parser, List<Found> indexes, int offset) {
    List<List<Found>> members = new ArrayList<>();
    indexes.forEach(_ -> members.add(new ArrayList<>()));
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      parser.nextToken();
      List<Found> below = new ArrayList<>();
      for (int i = 0; i < indexes.size(); i++) {
        int passing = indexes.get(i).passing(offset, name);
        if (passing != 0) {
          below.add(new Found(indexes.get(i).fields, passing));
          members.get(i).removeIf(earlier -> earlier.wanted == passing);
          members.get(i).add(below.getLast());
        }
      }
      readValue(parser, below, offset + name.length() + 1);
    }
    for (int i = 0; i < indexes.size(); i++) {
      indexes.get(i).join(members.get(i));
    }
  }

  private static void readValue(JsonParser parser, List<Found> indexes, int offset) {
    JsonToken token = parser.currentToken();
    if (indexes.isEmpty() || token == JsonToken.VALUE_NULL) {
      parser.skipChildren();
    } else if (token == JsonToken.START_ARRAY) {
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        readValue(parser, indexes, offset);
      }
    } else {
      Scalar value = new Scalar(parser);
      indexes.forEach(index -> index.take(value, offset));
      if (token == JsonToken.START_OBJECT) {
        readObject(parser, indexes, offset);
      }
    }
  }
}
