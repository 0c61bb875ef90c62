package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.HeapShares;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table of limits has the code's values, and explains each of its rules. */
@Tag("integration")
final class LimitsDocTest {
  private static final Pattern CODE = Pattern.compile("`(\\w+)(?:\\.(\\w+))?`");

  /** The main sources of the libraries, by the simple names of their classes. */
  private static final Map<String, String> SOURCES = new TreeMap<>();

  private static final List<Row> ROWS = new ArrayList<>();

  private record Row(String limit, String value, String share, String code) {}

  @BeforeAll
  static void read() throws IOException {
    Path root = Checkout.root();
    for (Path file :
        Checkout.files().stream().filter(each -> isOfALibrary(root.relativize(each))).toList()) {
      String name = file.getFileName().toString().replace(".java", "");
      SOURCES.merge(name, Files.readString(file), String::concat);
    }
    for (String line : Files.readAllLines(root.resolve("docs/reference/limits.md"))) {
      String[] cells = line.split(" ?\\| ?", -1);
      if (cells.length == 6 && cells[4].startsWith("`")) {
        ROWS.add(new Row(cells[1], cells[2], cells[3], cells[4]));
      }
    }
  }

  private static boolean isOfALibrary(Path file) {
    return file.toString()
        .replace('\\', '/')
        .matches("(?!cli|samples|simulation|tools).*/src/main/java/.*\\.java");
  }

  @Test
  void everyRuleIsExplainedAndUsed() throws IOException {
    List<String> explained =
        Files.readAllLines(Checkout.root().resolve("docs/reference/limits.md")).stream()
            .map(line -> line.split(" ?\\| ?", -1))
            .filter(cells -> cells.length == 4 && !cells[1].matches("share|-+"))
            .map(cells -> cells[1])
            .toList();

    assertThat(explained).hasSameElementsAs(ROWS.stream().map(Row::share).toList());
  }

  @Test
  void everyShareOfTheHeapHasARowWithItsPercentage() throws IOException {
    for (HeapShares share : HeapShares.values()) {
      assertThat(ROWS)
          .filteredOn(row -> row.code().contains("`HeapShares." + share + "`"))
          .extracting(Row::value)
          .as(share.name())
          .containsExactly(share.percent() + " % of the heap");
    }
    int sum = Arrays.stream(HeapShares.values()).mapToInt(HeapShares::percent).sum();
    assertThat(Files.readString(Checkout.root().resolve("docs/reference/limits.md")))
        .contains("add up to " + sum + " %");
  }

  @Test
  void everyValueIsThatOfItsConstant() {
    for (Row row : ROWS) {
      Matcher code = CODE.matcher(row.code());
      assertThat(code.find()).as(row.limit()).isTrue();
      if (code.group(2) != null && !code.group(1).equals("HeapShares")) {
        assertThat(row.value()).as(row.limit()).isEqualTo(constant(code.group(1), code.group(2)));
      } else if (code.group(2) == null) {
        assertThat(row.value()).as("%s needs its constant", row.limit()).doesNotMatch("\\d.*");
      }
    }
  }

  /** Evaluates a constant of the form {@code 4_096}, {@code 16 << 20} or {@code 384 * 1024}. */
  private static String constant(String type, String name) {
    Matcher found =
        Pattern.compile(" " + name + " = ([\\d_]+)L?( << 20| \\* 1024)?;")
            .matcher(SOURCES.get(type));
    assertThat(found.find()).as("%s.%s", type, name).isTrue();
    long number = Long.parseLong(found.group(1).replace("_", ""));
    String unit = found.group(2) == null ? "" : found.group(2).contains("<<") ? " MiB" : " KiB";
    return String.format(Locale.ROOT, "%,d", number).replace(',', ' ') + unit;
  }
}
