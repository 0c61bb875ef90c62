package io.kringle.node.spi.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The default mapper of commit 44508c41b wrote the file, a line for each sample. Never rewrite it.
 */
final class StoredByJackson2Test {
  static Stream<Arguments> samples() throws IOException {
    try (InputStream file = StoredSamples.class.getResourceAsStream("jackson2.jsonl")) {
      List<String> lines = new String(file.readAllBytes(), UTF_8).lines().toList();
      List<Object> values = StoredSamples.all();
      return IntStream.range(0, values.size())
          .mapToObj(i -> Arguments.of(lines.get(i), values.get(i)));
    }
  }

  @ParameterizedTest
  @MethodSource("samples")
  void readsWhatJackson2Stored(String stored, Object value) {
    assertThat(PayloadTypes.DEFAULT.of(value.getClass()).read(stored.getBytes(UTF_8)))
        .usingRecursiveComparison()
        .withEqualsForType(Double::equals, Double.class)
        .withComparatorForType(StringBuilder::compareTo, StringBuilder.class)
        .isEqualTo(value);
  }

  /**
   * Older programs go on reading, and a repeated request must have the same bytes. Only negative
   * durations differ, for the sake of {@link PortableDurations other languages}.
   */
  @ParameterizedTest
  @MethodSource("samples")
  void writesTheSameBytes(String stored, Object value) {
    assertThat(PayloadTypes.DEFAULT.write(value))
        .asString(UTF_8)
        .isEqualTo(stored.replace("PT-1M-30.5S", "-PT1M30.5S"));
  }
}
