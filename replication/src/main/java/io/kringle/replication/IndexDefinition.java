package io.kringle.replication;

import io.kringle.IndexField;
import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.common.Sha256;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** The declaration of a secondary index over the records whose keys begin with a map's name. */
public record IndexDefinition(String map, String name, List<IndexField> fields) {
  /** The length of an {@link #id}. */
  public static final int ID_LENGTH = 11;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]{0,63}");

  public IndexDefinition {
    check(map, name);
    Ranges.within("the number of fields of an index", fields.size(), 1, IndexField.MAX_FIELDS);
    fields = List.copyOf(fields);
    if (fields.stream().map(IndexField::path).distinct().count() < fields.size()) {
      throw new IllegalArgumentException("an index cannot have the same field twice");
    }
  }

  /** The definitions of a ring, as the value of one record. */
  public record Catalog(List<IndexDefinition> indexes, UnknownFields unknown) implements Message {
    public static final String KEY = Names.INTERNAL + "indexes";
    public static final Catalog EMPTY = new Catalog(List.of(), UnknownFields.NONE);

    public Catalog {
      indexes = List.copyOf(indexes);
    }
  }

  /**
   * Throws {@link IllegalArgumentException} unless these can be the names of a map and an index.
   */
  public static void check(String map, String name) {
    checkMap(map);
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the name of an index must have 1 to 64 letters, digits, '.', '-' and '_', and begin with"
              + " neither '.' nor '-'; was "
              + Names.abbreviate(name));
    }
  }

  /** Kringle keeps its own records, such as access tokens, under a name with a leading dot. */
  public static void checkMap(String map) {
    Names.check(map);
    if (map.contains("/") || map.startsWith(".")) {
      throw new IllegalArgumentException(
          "the name of a map must not contain '/' or start with '.', was " + Names.abbreviate(map));
    }
  }

  /** Returns a hash of the definition, with which its entries begin. */
  public String id() {
    StringBuilder text = new StringBuilder(map + '/' + name);
    fields.forEach(field ->
        text.append('/')
            .append(field.path().length())
            .append(':')
            .append(field.path())
            .append(field.type().name()));
    byte[] hash = Sha256.newDigest().digest(text.toString().getBytes(StandardCharsets.UTF_8));
    return Base64.getUrlEncoder().encodeToString(hash).substring(0, ID_LENGTH);
  }

  public boolean is(String ofMap, String named) {
    return map.equals(ofMap) && name.equals(named);
  }

  /** Whether a key belongs to the map. */
  public boolean covers(String key) {
    return key.length() > map.length() && key.charAt(map.length()) == '/' && key.startsWith(map);
  }

  /** Names an index in a message. */
  public static String describe(String map, String name) {
    return "the index '" + name + "' of the map " + Names.abbreviate(map);
  }
}
