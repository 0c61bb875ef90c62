package io.kringle.http.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ParametersTest {
  private static final Map<String, Function<Parameters, Object>> READERS =
      Map.of(
          "text", query -> query.text("p").orElseThrow(),
          "flag", query -> query.flag("p"),
          "duration",
              query ->
                  query.duration("p", Duration.ofSeconds(1), Duration.ofMinutes(1)).orElseThrow(),
          "instant", query -> query.instant("p").orElseThrow(),
          "number", query -> query.number("p").orElseThrow(),
          "decimal", query -> query.decimal("p").orElseThrow(),
          "count", query -> query.count("p").orElseThrow(),
          "limit", query -> query.count("p", 10).orElseThrow());

  private static Object read(String type, String query) {
    return READERS.get(type).apply(Parameters.parse("/?" + query));
  }

  @ParameterizedTest
  @CsvSource({
    "text, &p=a+b%2B=%C3%BC&&, a b+=ü",
    "flag, p, true",
    "flag, p=true, true",
    "flag, p=false, false",
    "flag, q, false",
    "duration, p=1s, PT1S",
    "duration, p=1m, PT1M",
    "instant, p=2026-12-24T18:00:00+01:00, 2026-12-24T17:00:00Z",
    "number, p=0, 0",
    "number, p=9223372036854775807, 9223372036854775807",
    "decimal, p=1.5, 1.5",
    "count, p=4294967297, 2147483647",
    "limit, p=1, 1",
    "limit, p=10, 10"
  })
  void aValidValueIsConverted(String type, String query, String value) {
    assertThat(read(type, query)).hasToString(value);
  }

  @ParameterizedTest
  @CsvSource({
    "text, p=1&p=1, occurs twice",
    "text, p=%f, two hexadecimal digits",
    "text, p=%ff, the query is not UTF-8",
    "text, p=ü, must be percent-encoded",
    "flag, p=yes, or empty",
    "duration, p=soon, a duration",
    "duration, p=999ms, between",
    "duration, p=61s, between",
    "instant, p=2026-12-24, ISO-8601",
    "number, p=-1, at least 0",
    "number, p=9999999999999999999, an integer",
    "number, p=9223372036854775808, an integer",
    "number, p=%2B1, an integer",
    "decimal, p=NaN, a number",
    "limit, p=0, between 1 and 10",
    "limit, p=11, between 1 and 10"
  })
  void anInvalidValueIsRejectedWithTheRule(String type, String query, String problem) {
    assertThatThrownBy(() -> read(type, query))
        .isInstanceOf(ProblemException.class)
        .hasMessageContaining(problem);
  }

  @Test
  void anUnknownParameterIsRejectedWithTheKnownOnes() {
    Parameters query = Parameters.parse("/?a&c");

    assertThatThrownBy(() -> query.requireOnly(List.of("a", "b")))
        .hasMessage("unknown parameter 'c'; known: a, b");
    assertThatThrownBy(() -> query.requireOnly(List.of())).hasMessageEndingWith("known: none");
  }

  @ParameterizedTest
  @CsvSource({"., %2E", ".., %2E%2E", "a.b, a.b", "a b+*~/ü, a%20b%2B%2A~%2F%C3%BC"})
  void aNameIsEncodedAsOneSegment(String name, String encoded) {
    assertThat(PercentEncoding.encode(name)).isEqualTo(encoded);
    assertThat(PercentEncoding.decodePath(encoded)).isEqualTo(name);
  }
}
