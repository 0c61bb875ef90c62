package io.kringle.cli.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RowReaderTest {

  @Test
  void jsonLinesAreReadOneObjectToALine() throws IOException {
    assertThat(read("{\"k\":1}\n\n{\"k\":\"ü\"}"))
        .containsExactly("1 1={\"k\":1}", "3 ü={\"k\":\"ü\"}");
  }

  @Test
  void malformedJsonIsRefusedWithItsLineAndTheRestIsRead() throws IOException {
    assertThat(read("{\"k\":1}\n{\"k\":\n[1]\n{\"k\":2}\n"))
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo("1 1={\"k\":1}"),
            second -> assertThat(second).startsWith("2 refused: not JSON"),
            third -> assertThat(third).isEqualTo("3 refused: not a JSON object"),
            fourth -> assertThat(fourth).isEqualTo("4 2={\"k\":2}"));
  }

  @Test
  void anEndlessLineIsRefusedWithoutBeingKept() throws IOException {
    String line = "{\"k\":\"" + "x".repeat(3 << 20) + "\"}";
    assertThat(read(line + "\n{\"k\":2}"))
        .satisfiesExactly(
            first -> assertThat(first).startsWith("1 refused: the line is longer than"),
            second -> assertThat(second).isEqualTo("2 2={\"k\":2}"));
  }

  @Test
  void csvTakesItsFieldsFromTheHeader() throws IOException {
    assertThat(read("k,name\n1,\"a, \"\"b\"\"\"\n2,c\n"))
        .containsExactly(
            "2 1={\"k\":\"1\",\"name\":\"a, \\\"b\\\"\"}", "3 2={\"k\":\"2\",\"name\":\"c\"}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "k;name\r\n1;Ann\r\n2;\"B, b\"\r\n",
        "k\tname\n1\tAnn\n2\tB, b",
        "\tk\tname\n\t1\tAnn\n\t2\tB, b",
        "k|name\r1|Ann\r2|B, b\r",
        " k , name\n  1, \"Ann\" \n2 , \"B, b\"\n",
        "k,name,,\n1,Ann,,\n2,\"B, b\"\n,,,\n\n  \n",
        "k,,,name\n1,,,Ann\n\n2,,,\"B, b\"\n",
        "Customers;\n;\nK;name\n1;Ann\n2;B, b\n",
        "sep=;\nk;name\n1;Ann\n2;B, b\n",
        "\"Customers,\nby k\",\nk,name\n1,Ann\n2,\"B, b\"\n",
        "[{\"k\":\"1\",\"name\":\"Ann\"},{\"k\":\"2\",\"name\":\"B, b\"}]",
        "\n[\n {\"k\": \"1\",\n  \"name\": \"Ann\"},\n {\"k\": \"2\", \"name\": \"B, b\"}\n]\n"
      })
  void fileAsPeopleSaveItGivesTheRecordsOfACleanOne(String content) throws IOException {
    assertThat(read(content).stream().map(row -> row.split(" ", 2)[1]))
        .filteredOn(row -> !row.equals("skipped"))
        .containsExactly("1={\"k\":\"1\",\"name\":\"Ann\"}", "2={\"k\":\"2\",\"name\":\"B, b\"}");
  }

  @Test
  void titleAndEmptyRowsAreCountedOnTheirLines() throws IOException {
    assertThat(read("Title\n\nk,a\n\n1,\" x \"\n,\n"))
        .containsExactly(
            "1 skipped", "2 skipped", "4 skipped", "5 1={\"k\":\"1\",\"a\":\" x \"}", "6 skipped");
  }

  @Test
  void valueThatEqualsTheKeyFieldIsNoHeader() {
    assertThatThrownBy(() -> read("id;name\n1;k\n2;y\n"))
        .hasMessage("no row has the key field 'k'; the fields are id, name");
  }

  @Test
  void ambiguousHeaderNamesTheCause() {
    assertThatThrownBy(() -> read("k,a;k\n")).hasMessageContaining("separator");
  }

  @Test
  void unclosedQuoteAccountsForTheLinesThatItTakes() throws IOException {
    assertThat(read("k,a\n1,\"x\n2,y\n3,z\n")).singleElement().asString().contains("lines 2 to 4");
    assertThat(read("k,a\n1,\"x\n2,\"y\"\n3,z"))
        .singleElement()
        .asString()
        .contains("lines 2 to 4");
    assertThat(read("k,a\n1,\"x\n2,y\"!\n3,z\n"))
        .satisfiesExactly(
            first -> assertThat(first).contains("lines 2 to 3"),
            second -> assertThat(second).startsWith("4 3="));
  }

  @Test
  void arrayKeepsDigitsAndReportsWhereItBreaks() throws IOException {
    assertThat(read("[{\"k\":1.10,\"a\":[1E400]},\n7,\n{\"k\":"))
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo("1 1.10={\"k\":1.10,\"a\":[1E400]}"),
            second -> assertThat(second).isEqualTo("2 refused: not a JSON object"),
            third -> assertThat(third).startsWith("3 refused: not JSON, so the rest"));
  }

  @Test
  void aCsvRowOfAnotherWidthIsRefusedWithItsLine() throws IOException {
    assertThat(read("k,name\n1\n2,c\n3,d,e\n"))
        .containsExactly(
            "2 refused: 1 values are in this row, but the number of columns in the header is 2",
            "3 2={\"k\":\"2\",\"name\":\"c\"}",
            "4 refused: 3 values are in this row, but the number of columns in the header is 2");
  }

  @Test
  void unclosedQuoteIsReportedAsOneError() throws IOException {
    assertThat(read("k,name\n1,\"a\n"))
        .containsExactly("2 refused: not CSV: Missing closing quote for value");
  }

  @Test
  void emptyLinesBeforeTheFirstObjectDoNotMakeItCsv() throws IOException {
    assertThat(read("\uFEFF\r\n\n{\"k\":1}\n")).containsExactly("3 1={\"k\":1}");
    assertThat(read("\n\n")).isEmpty();
  }

  @Test
  void rejectsGzipInputAndSuggestsGunzip() {
    assertThatThrownBy(() -> read("\u001F\u008B\b"))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("gunzip");
  }

  @Test
  void preservesOriginalTextOfJsonRow() throws IOException {
    String row =
        "{\"k\": 1.10, \"a\":123456789.123456789012,\"b\" :1E400, \"c\":{\"k\":\"x\"},"
            + " \"d\":\"\\u00fc\\ud83e\\udd68\"}";

    assertThat(read("\t" + row + " \r\n")).containsExactly("1 1.10=" + row);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"k\":1}{\"k\":2}          | more than one object",
        "{\"k\":1} {\"k\":2}         | more than one object",
        "{\"k\":1} rubbish           | not JSON",
        "{\"k\":1},                  | not JSON",
        "{\"k\":1}]                  | not JSON",
        "{\"k\":1,\"k\":2}           | Duplicate Object property \"k\"",
        "{\"k\":1,\"a\":{\"b\":1,\"b\":2}} | Duplicate Object property \"b\"",
        "{\"k\":\"\\ud800\"}          | surrogate",
        "{\"k\":1,\"\\udc00\":2}       | surrogate",
        "{\"k\":1,\"a\":[\"\\ud800x\"]} | surrogate",
        "{\"k\":1,\"a\":NaN}         | not JSON",
        "{\"k\":1,\"a\":01}          | not JSON",
        "{\"k\":1,}                  | not JSON",
        "{'k':1}                     | not JSON",
        "{\"k\":1                    | not JSON",
      })
  void aRowThatIsNotOneStrictObjectIsRefused(String row, String reason) throws IOException {
    assertThat(read("{\"k\":0}\n" + row + "\n{\"k\":9}"))
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo("1 0={\"k\":0}"),
            second -> assertThat(second).startsWith("2 refused: ").contains(reason),
            third -> assertThat(third).isEqualTo("3 9={\"k\":9}"));
  }

  @Test
  void aRowThatIsNotUtf8IsRefusedAndNoOther() throws IOException {
    assertThat(read(latin1("{\"k\":\"\u00fc\"}\n{\"k\":2}")))
        .containsExactly("1 refused: not UTF-8", "2 2={\"k\":2}");
    assertThat(read(latin1("k,v\n1,\u00fc\n2,b\n")))
        .containsExactly("2 refused: not UTF-8", "3 2={\"k\":\"2\",\"v\":\"b\"}");
    assertThatThrownBy(() -> read(latin1("k,\u00fc\n1,2\n"))).hasMessage("the header is not UTF-8");
  }

  @Test
  void keepsLiteralReplacementCharacter() throws IOException {
    assertThat(read("{\"k\":\"\uFFFD\"}")).containsExactly("1 \uFFFD={\"k\":\"\uFFFD\"}");
  }

  @Test
  void aHeaderThatNamesAColumnTwiceIsRefusedWithAllBelow() throws IOException {
    assertThatThrownBy(() -> read("k,a,a\n1,2,3\n"))
        .hasMessage("the CSV header has the column 'a' twice, so no row is stored");
  }

  @Test
  void headerWithoutKeyFieldFailsOnceAndListsFields() {
    assertThatThrownBy(() -> read("id,name\n1,x\n2,y\n"))
        .isInstanceOf(CommandFailure.class)
        .hasMessage("no row has the key field 'k'; the fields are id, name")
        .satisfies(thrown -> assertThat(((CommandFailure) thrown).exit()).isEqualTo(Exit.USAGE));
  }

  @Test
  void errorForRowWithoutKeyListsItsFields() throws IOException {
    assertThat(
            read(
                "{\"a\":1,\"b\":{\"k\":2}}\n{\"k\":null}\n{\"k\":[1]}\n{\"k\":\"\"}\n{\"k\":true}"))
        .containsExactly(
            "1 keyless [a, b]",
            "2 keyless [k]",
            "3 refused: the key field 'k' must be text or a number, but is an object or array",
            "4 keyless [k]",
            "5 true={\"k\":true}");
    assertThat(read("k,a\n,1\n")).containsExactly("2 keyless [k, a]");
  }

  @Test
  void anEmptyFileHasNoRows() throws IOException {
    assertThat(read("")).isEmpty();
  }

  private static byte[] latin1(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static List<String> read(String text) throws IOException {
    return read(text.getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> read(byte[] bytes) throws IOException {
    List<String> seen = new ArrayList<>();
    try (RowReader rows = RowReader.read(new ByteArrayInputStream(bytes), "k")) {
      for (Optional<RowReader.Row> row = rows.next(); row.isPresent(); row = rows.next()) {
        seen.add(row.get().line() + " " + told(row.get()));
      }
    }
    return seen;
  }

  private static String told(RowReader.Row row) {
    if (row instanceof RowReader.Valid good) {
      return good.key() + "=" + new String(good.value().array(), StandardCharsets.UTF_8);
    }
    if (row instanceof RowReader.Skipped) {
      return "skipped";
    }
    return row instanceof RowReader.Refused refused
        ? "refused: " + refused.reason()
        : "keyless " + ((RowReader.Keyless) row).fields();
  }
}
