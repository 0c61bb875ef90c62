package io.kringle.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Percentage.withPercentage;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What operations cost is as it is committed, within a tenth. Where a change makes one dearer, it
 * has to say why; where it makes one cheaper, that is kept. {@code mvn test -pl tools/bench -am
 * -Dtest=CostBenchmarkTest -Dkringle.golden=write} writes the file anew.
 */
@Tag("long")
class CostBenchmarkTest {
  private static final Path FILE = Checkout.root().resolve("tools/bench/src/test/golden/costs.txt");

  /** The optimizing compiler leaves out some allocations, and when it does so is up to chance. */
  private static List<String> measure() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                CostBenchmark.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said.lines().filter(line -> line.contains(" messages=")).toList();
  }

  /** By operation and what is counted. */
  private static Map<String, Double> counts(List<String> lines) {
    Map<String, Double> counts = new LinkedHashMap<>();
    for (String line : lines) {
      List<String> words = List.of(line.split(" ", -1));
      for (String count : words.subList(1, words.size())) {
        int end = count.indexOf('=');
        String what = words.get(0) + " " + count.substring(0, end);
        counts.put(what, Double.valueOf(count.substring(end + 1)));
      }
    }
    return counts;
  }

  @Test
  void operationCostsStayWithinTenPercentOfBaseline() throws IOException, InterruptedException {
    List<String> lines = measure();
    if ("write".equals(System.getProperty("kringle.golden"))) {
      Files.write(FILE, lines);
    }
    Map<String, Double> now = counts(lines);
    Map<String, Double> before = counts(Files.readAllLines(FILE));
    assertThat(now.keySet()).containsExactlyElementsOf(before.keySet()).hasSize(9);
    before.forEach(
        (what, count) -> assertThat(now.get(what)).as(what).isCloseTo(count, withPercentage(10)));
  }
}
