package io.kringle.node.spi.json;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.json.JsonParserBase;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/**
 * One value within a JSON text that Jackson has read or written. Two spans are equal if their bytes
 * are. A merge copies and compares far more than it changes, and three {@code JsonNode} trees would
 * cost more than the rest of an update.
 */
final class JsonSpan implements Comparable<JsonSpan> {
  private static final ObjectMapper STANDARD = DefaultMapper.INSTANCE;

  private final Text text;
  private final int from;
  private final int to;

  private JsonSpan(Text text, int from, int to) {
    this.text = text;
    this.from = from;
    this.to = to;
  }

  static JsonSpan of(byte[] json, Origins origins) {
    Text text = new Text(json, origins);
    int from = text.skipSeparators(0);
    return new JsonSpan(text, from, text.endOf(from));
  }

  /** Accepts what the mapper reads, such as UTF-16, a byte order mark or comments. */
  static JsonSpan ofAnyDialect(byte[] json, ObjectMapper mapper) {
    boolean isStandard = json[0] > 0 && (json.length == 1 || json[1] != 0);
    try (JsonParser parser = mapper.createParser(json)) {
      for (JsonReadFeature extension : JsonReadFeature.values()) {
        isStandard &= !(parser instanceof JsonParserBase dialect && dialect.isEnabled(extension));
      }
      if (isStandard) {
        return of(json, new Origins());
      }
      ByteArrayOutputStream standard = new ByteArrayOutputStream();
      try (JsonGenerator generator = STANDARD.createGenerator(standard)) {
        while (parser.nextToken() != null) {
          if (parser.isNaN()) {
            generator.writeString(parser.getString());
          } else {
            generator.copyCurrentEventExact(parser);
          }
        }
      }
      return of(standard.toByteArray(), new Origins());
    }
  }

  boolean isObject() {
    return text.bytes[from] == '{';
  }

  boolean isArray() {
    return text.bytes[from] == '[';
  }

  boolean isNumber() {
    return text.bytes[from] == '-' || Character.isDigit(text.bytes[from]);
  }

  boolean isNull() {
    return text.bytes[from] == 'n';
  }

  int size() {
    return to - from;
  }

  /** Returns the class from which this object was written, if its serializer has told. */
  @Nullable Class<?> origin() {
    return text.origins.at(from);
  }

  /** Returns the classes from which the whole text was written. */
  Stream<Class<?>> allOrigins() {
    return text.origins.all();
  }

  @Nullable Object readWith(ObjectReader reader) {
    return reader.readValue(text.bytes, from, size());
  }

  void writeTo(ByteArrayOutputStream out) {
    out.write(text.bytes, from, size());
  }

  Cursor children() {
    return new Cursor();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof JsonSpan span
        && Arrays.equals(text.bytes, from, to, span.text.bytes, span.from, span.to);
  }

  /** Lets a hash table cope with forged collisions. */
  @Override
  public int compareTo(JsonSpan other) {
    return Arrays.compare(text.bytes, from, to, other.text.bytes, other.from, other.to);
  }

  @Override
  public int hashCode() {
    int hash = 0;
    for (int i = from; i < to; i++) {
      hash = 31 * hash + text.bytes[i];
    }
    return hash;
  }

  /** Walks the fields of an object or the elements of an array, without allocating. */
  final class Cursor {
    private int nameFrom;
    private int nameTo;
    private int valueFrom;
    private int valueTo = from + 1;

    boolean next() {
      int at = text.skipSeparators(valueTo);
      if (at >= to - 1) {
        return false;
      }
      nameFrom = at;
      nameTo = isObject() ? text.endOf(at) : at;
      valueFrom = text.skipSeparators(nameTo);
      valueTo = text.endOf(valueFrom);
      return true;
    }

    JsonSpan value() {
      return new JsonSpan(text, valueFrom, valueTo);
    }

    String name() {
      String raw =
          new String(text.bytes, nameFrom + 1, nameTo - nameFrom - 2, StandardCharsets.UTF_8);
      if (raw.indexOf('\\') < 0) {
        return raw;
      }
      try (JsonParser parser = STANDARD.createParser(text.bytes, nameFrom, nameTo - nameFrom)) {
        return parser.nextStringValue();
      }
    }

    boolean hasSameName(Cursor other) {
      return Arrays.equals(
          text.bytes, nameFrom, nameTo, other.bytes(), other.nameFrom, other.nameTo);
    }

    boolean hasSameValue(Cursor other) {
      return Arrays.equals(
          text.bytes, valueFrom, valueTo, other.bytes(), other.valueFrom, other.valueTo);
    }

    /** Writes the name and its colon; nothing for an element. */
    void writeNameTo(ByteArrayOutputStream out) {
      out.write(text.bytes, nameFrom, valueFrom - nameFrom);
    }

    private byte[] bytes() {
      return text.bytes;
    }
  }

  /** Knows where each object and array ends, so that deep nesting is not scanned once per level. */
  private static final class Text {
    final byte[] bytes;
    final Origins origins;
    private int[] starts = new int[8];
    private int[] ends = new int[8];
    private int containers;

    Text(byte[] bytes, Origins origins) {
      this.bytes = bytes;
      this.origins = origins;
      // Until a container is closed, its entry in ends links to the enclosing one.
      int open = -1;
      int at = 0;
      while (at < bytes.length) {
        byte next = bytes[at];
        if (next == '{' || next == '[') {
          if (containers == starts.length) {
            starts = Arrays.copyOf(starts, 2 * containers);
            ends = Arrays.copyOf(ends, 2 * containers);
          }
          starts[containers] = at;
          ends[containers] = open;
          open = containers++;
        } else if (next == '}' || next == ']') {
          require(open >= 0);
          int enclosing = ends[open];
          ends[open] = at + 1;
          open = enclosing;
        }
        at = next == '"' ? endOfString(at) : at + 1;
      }
      require(open < 0);
    }

    int skipSeparators(int start) {
      int at = start;
      while (at < bytes.length && isSeparator(bytes[at])) {
        at++;
      }
      return at;
    }

    int endOf(int start) {
      if (bytes[start] == '{' || bytes[start] == '[') {
        return ends[Arrays.binarySearch(starts, 0, containers, start)];
      } else if (bytes[start] == '"') {
        return endOfString(start);
      }
      int at = start + 1;
      while (at < bytes.length && !isSeparator(bytes[at]) && bytes[at] != '}' && bytes[at] != ']') {
        at++;
      }
      return at;
    }

    private int endOfString(int start) {
      int at = start + 1;
      while (at < bytes.length && bytes[at] != '"') {
        at += bytes[at] == '\\' ? 2 : 1;
      }
      require(at < bytes.length);
      return at + 1;
    }

    private static boolean isSeparator(byte next) {
      return next <= ' ' || next == ',' || next == ':';
    }

    /** A serializer can write anything as a raw value. */
    private static void require(boolean isWellFormed) {
      if (!isWellFormed) {
        throw new IllegalArgumentException("a serializer has written malformed JSON");
      }
    }
  }
}
