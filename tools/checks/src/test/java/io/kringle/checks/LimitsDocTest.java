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
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table of limits has every class that rejects work for a limit, and the code's values. */
@Tag("long")
final class LimitsDocTest {
  /** Creates a rejection, as opposed to comparing with one. */
  private static final Pattern REJECTS =
      Pattern.compile(
          "(?=Kind\\.OVERLOADED)(?<![=!]=\\s{1,40}[\\w.]{0,40})(?<!hasFailed\\(Failure\\.)"
              + "|\\.overloaded\\(|new [\\w.]*Busy\\(");

  /** Transports and gateways reject in their own terms: by a rate, or with a text. */
  private static final Pattern REFUSES =
      Pattern.compile("new (Keyed)?RateLimiter|\"too many |\"[^\"\\n]*\\([\\w.-]*max-[\\w-]+\\)");

  private static final Pattern DIVIDES =
      Pattern.compile(
          "new (FairShare|SharedLimit|QueueShares)\\(|FairShare\\.(ofStored\\(|HELD_PER_FREE)");

  private static final Pattern CODE = Pattern.compile("`(\\w+)(?:\\.(\\w+))?`");

  /** These define, pass on or translate rejections, or allow one procedure at a time. */
  private static final Set<String> WITHOUT_A_LIMIT =
      Set.of(
          "ClientOperation",
          "CutReader",
          "FailureDetails",
          "FairShare",
          "Handover",
          "ItemCollections",
          "KringleException",
          "QueueShares",
          "Recoveries",
          "ArcRestore",
          "ServiceCalls",
          "SharedLimit",
          "Submission");

  /** These give each sending node a share, which the table calls that of a connection. */
  private static final Set<String> DIVIDED_BY_SENDER = Set.of("WatchHub");

  /** These pace a node's own work or log, or use the words for what is no limit on load. */
  private static final Set<String> WITHOUT_A_REFUSAL =
      Set.of(
          "BandwidthLimiter",
          "BucketWriter",
          "CacheCounters",
          "ConnectionPolicy",
          "Failures",
          "HintQueue",
          "JoinHandler",
          "KeyedRateLimiter",
          "SeenMessages",
          "VerifiedClaims");

  /** The main sources of the libraries, by the simple names of their classes. */
  private static final Map<String, String> SOURCES = new TreeMap<>();

  private static final List<Row> ROWS = new ArrayList<>();

  private record Row(String limit, String value, String share, String code) {
    List<String> classes() {
      return CODE.matcher(code).results().map(found -> found.group(1)).toList();
    }
  }

  @BeforeAll
  static void read() throws IOException {
    Path root = Checkout.root();
    for (Path file :
        Checkout.files().stream().filter(each -> isOfALibrary(root.relativize(each))).toList()) {
      String name = file.getFileName().toString().replace(".java", "");
      SOURCES.merge(name, Files.readString(file), String::concat);
    }
    for (String line : Files.readAllLines(root.resolve("docs/limits.md"))) {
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

  private static List<String> classesWith(Pattern pattern) {
    return SOURCES.keySet().stream()
        .filter(
            name -> pattern.matcher(SOURCES.get(name)).find() && !WITHOUT_A_LIMIT.contains(name))
        .toList();
  }

  @Test
  void everyClassThatRejectsWorkHasARow() {
    List<String> listed = ROWS.stream().flatMap(row -> row.classes().stream()).toList();

    assertThat(classesWith(REJECTS)).hasSizeGreaterThan(30).isSubsetOf(listed);
    assertThat(SOURCES).containsKeys(WITHOUT_A_LIMIT.toArray(String[]::new));
  }

  @Test
  void everyClassThatLimitsARateOrNamesALimitHasARow() {
    List<String> listed = ROWS.stream().flatMap(row -> row.classes().stream()).toList();

    assertThat(classesWith(REFUSES))
        .filteredOn(name -> !listed.contains(name))
        .hasSameElementsAs(WITHOUT_A_REFUSAL);
  }

  @Test
  void aLimitByAddressCountsANetworkAsOneClient() {
    assertThat(ROWS)
        .filteredOn(row -> row.share().equals("address"))
        .allSatisfy(row -> assertThat(SOURCES.get(row.classes().get(0))).contains("ClientNetwork"));
  }

  @Test
  void exactlyTheLimitsThatTheCodeDividesAreListedAsDivided() {
    List<String> dividing = classesWith(DIVIDES);
    List<Row> divided = ROWS.stream().filter(row -> row.share().matches("token|name")).toList();

    assertThat(ROWS)
        .allMatch(
            row ->
                row.share()
                    .matches("token|name|scope|own|connection|largest|address|admin|fallback"));
    assertThat(divided)
        .allSatisfy(row -> assertThat(row.classes()).containsAnyElementsOf(dividing));
    assertThat(dividing)
        .filteredOn(name -> !DIVIDED_BY_SENDER.contains(name))
        .isSubsetOf(divided.stream().flatMap(row -> row.classes().stream()).toList());
  }

  @Test
  void everyRuleIsExplainedAndUsed() throws IOException {
    List<String> explained =
        Files.readAllLines(Checkout.root().resolve("docs/limits.md")).stream()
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
    assertThat(Files.readString(Checkout.root().resolve("docs/limits.md")))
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
