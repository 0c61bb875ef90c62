package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A test that asserts a real duration fails on a busy machine, and one that takes its seed from the
 * clock fails by chance. Only the nightly tests may do either.
 */
final class RealTimeTest {
  /**
   * A bare {@code Instant.now()} is left out: tests use it to date certificates and tokens. A
   * timeout of less than 30 s counts as an assertion of a duration.
   */
  private static final Pattern CLOCK =
      Pattern.compile(
          "(nanoTime|currentTimeMillis|CpuTime)\\(\\)|assertTimeout\\w*\\("
              + "|(Duration\\.between|isCloseTo)\\([^;]*Instant\\.now\\(\\)"
              + "|Instant\\.now\\(\\)\\s*\\.(toEpochMilli|getEpochSecond|getNano)\\("
              + "|Instant\\.now\\(\\)(?s:.*)Duration\\.between\\(|@Timeout\\((value ="
              + " )?([12]?\\d(\\)|, (?!unit = TimeUnit\\.(MINUTES|HOURS)))|\\w+, unit ="
              + " \\S*MILLI)");

  private static final Pattern TEST =
      Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory|Property|Example)\\b");

  /** In formatted code, a member of a class begins after an empty line, indented by two. */
  private static final Pattern MEMBER_START = Pattern.compile("\n\n(?=  \\S)");

  private static final String LONG = "@Tag(\"long\")";
  private static final String REASON = "// Real time: ";

  /** Its tests need no tag, because only the nightly build has this module. */
  private static final Path BROWSER = Checkout.root().resolve("tools/browser");

  @Test
  void onlyLongTestsReadTheClockWithoutAReason() throws IOException {
    List<String> readers = new ArrayList<>();
    for (Path file : Checkout.files().stream().filter(RealTimeTest::isChecked).toList()) {
      String source = Files.readString(file);
      if (TEST.matcher(source).find() && !source.contains("\n" + LONG)) {
        MEMBER_START
            .splitAsStream(source)
            .filter(member -> CLOCK.matcher(member).find())
            .forEach(member -> readers.add(file.getFileName() + ":\n" + member));
      }
    }

    assertThat(readers).isNotEmpty();
    assertThat(readers.stream().filter(code -> !code.contains(LONG) && !code.contains(REASON)))
        .as("reads the clock: add %s, or a comment '%s<why that is harmless>'", LONG, REASON)
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "new Random(Instant.now().getEpochSecond())",
        "Instant ended = Instant.now();\nassertThat(Duration.between(began, ended))",
        "@Timeout(1)",
        "@Timeout(value = 500, unit = TimeUnit.MILLISECONDS)"
      })
  void findsADependencyOnTheClock(String code) {
    assertThat(code).containsPattern(CLOCK);
  }

  private static boolean isChecked(Path file) {
    return file.toString().endsWith(".java")
        && !file.endsWith("RealTimeTest.java")
        && !file.startsWith(BROWSER);
  }
}
