package io.kringle;

import java.util.Locale;
import java.util.Objects;

/**
 * A field of the JSON values of a map, by which a {@linkplain KringleMap#index secondary index}
 * orders them.
 *
 * @param path the field's name in the JSON, or names with dots between them for a nested one, such
 *     as {@code address.city}; at most 128 characters. A list on the way stands for each element
 */
public record IndexField(String path, Type type) {
  /** The maximum number of fields of an index. */
  public static final int MAX_FIELDS = 4;

  private static final int MAX_PATH = 128;

  /** The JSON values that a field may have, and their order. */
  public enum Type {
    /** Strings of up to 512 bytes, in the order of their code points. */
    TEXT,
    /** Numbers in numeric order, without rounding. */
    NUMBER,
    /** False before true. */
    BOOLEAN,
    /** Strings in ISO 8601, in the order of time. A date or a time without a zone counts as UTC. */
    TIME
  }

  /** Checks the path. */
  public IndexField {
    Objects.requireNonNull(type, "the type is null");
    Names.checkEncodable("the path of a field", path);
    if (path.length() > MAX_PATH || ("." + path + ".").contains("..")) {
      throw new IllegalArgumentException(
          "the path of a field must be names with dots between them, of at most %d characters; was %s"
              .formatted(MAX_PATH, Names.abbreviate(path)));
    }
  }

  /** Returns a field of the type {@link Type#TEXT}. */
  public static IndexField text(String path) {
    return new IndexField(path, Type.TEXT);
  }

  /** Returns a field of the type {@link Type#NUMBER}. */
  public static IndexField number(String path) {
    return new IndexField(path, Type.NUMBER);
  }

  /** Returns a field of the type {@link Type#BOOLEAN}. */
  public static IndexField bool(String path) {
    return new IndexField(path, Type.BOOLEAN);
  }

  /** Returns a field of the type {@link Type#TIME}. */
  public static IndexField time(String path) {
    return new IndexField(path, Type.TIME);
  }

  /** Returns the path and the type, such as {@code placedAt:time}. */
  @Override
  public String toString() {
    return path + ":" + type.name().toLowerCase(Locale.ROOT);
  }
}
