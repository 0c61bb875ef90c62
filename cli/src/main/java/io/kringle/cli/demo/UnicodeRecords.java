package io.kringle.cli.demo;

import io.kringle.cli.support.CommandJson;
import io.kringle.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Provides the demo's sample data: the named Unicode characters, which every JVM has. Characters
 * that are named only by block and number, such as ideographs, are omitted.
 */
final class UnicodeRecords {
  /** The general categories (Unicode Standard, table 4-4), indexed by {@link Character#getType}. */
  private static final List<String> CATEGORIES =
      List.of(
          "Cn", "Lu", "Ll", "Lt", "Lm", "Lo", "Mn", "Me", "Mc", "Nd", "Nl", "No", "Zs", "Zl", "Zp",
          "Cc", "Cf", "", "Co", "Cs", "Pd", "Ps", "Pe", "Pc", "Po", "Sm", "Sc", "Sk", "So", "Pi",
          "Pf");

  private UnicodeRecords() {}

  static List<Row> all() {
    List<Row> rows = new ArrayList<>();
    for (int point = 0; point <= Character.MAX_CODE_POINT; point++) {
      String name = Character.getName(point);
      Character.UnicodeBlock block = Character.UnicodeBlock.of(point);
      if (name != null
          && block != null
          && !name.endsWith(" " + Integer.toHexString(point).toUpperCase(Locale.ROOT))) {
        rows.add(new Row(String.format(Locale.ROOT, "U+%04X", point), value(point, name, block)));
      }
    }
    return rows;
  }

  private static Bytes value(int point, String name, Character.UnicodeBlock block) {
    return Bytes.utf8(
        CommandJson.MAPPER
            .createObjectNode()
            .put("name", name)
            .put("block", block.toString())
            .put("script", Character.UnicodeScript.of(point).name())
            .put("category", CATEGORIES.get(Character.getType(point)))
            .toString());
  }

  record Row(String key, Bytes value) {}
}
