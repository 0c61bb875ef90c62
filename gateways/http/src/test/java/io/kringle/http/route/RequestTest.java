package io.kringle.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.http.FakeGateway;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The headers and bodies of requests. */
final class RequestTest {
  private final FakeGateway gateway = new FakeGateway();

  public record Order(Optional<String> name, boolean urgent, Optional<List<Long>> items) {}

  private Request with(String header, String... values) {
    Request request = gateway.request("GET /");
    request.http().headers().add(header, List.of(values));
    return request;
  }

  private EntityTags tags(String... lines) {
    return EntityTags.of(with("If-Match", lines).http(), "If-Match").orElseThrow();
  }

  @Test
  void aWeakTagMatchesOnlyWeakly() {
    EntityTags tags = tags("\"1\" , W/\"2\"", "\"3\"");

    assertThat(Stream.of("1", "2", "3", "4").filter(tags::hasStrong)).containsExactly("1", "3");
    assertThat(Stream.of("1", "2", "3", "4").filter(tags::has)).containsExactly("1", "2", "3");
  }

  @Test
  void anAsteriskMatchesEveryTag() {
    assertThat(tags("*").hasStrong("1")).isTrue();
    assertThat(tags("*").has("1")).isTrue();
    assertThat(EntityTags.of(with("Other", "*").http(), "If-Match")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", "\"1\" \"2\"", "\"1\", *"})
  void malformedTagsAreRejected(String text) {
    assertThatThrownBy(() -> tags(text))
        .hasMessageContainingAll("must be * or a list", "in quotes");
  }

  @Test
  void aTimeoutIsPositiveAndLimited() {
    assertThat(gateway.request("GET /").timeout()).hasSeconds(5);
    assertThat(gateway.request("GET /?timeout=1m").timeout()).hasMinutes(1);
    assertThatThrownBy(gateway.request("GET /?timeout=61s")::timeout)
        .hasMessageContaining("at most 60000ms");
    assertThatThrownBy(gateway.request("GET /?timeout=0s")::timeout)
        .hasMessageContaining("must be positive");
  }

  @Test
  void aCompressedBodyIsRejected() {
    assertThatThrownBy(with("Content-Encoding", "gzip")::requireUncompressed)
        .hasMessageContaining("not supported");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[]|a JSON object",
        "{\"items\":[null]}|without null",
        "{\"other\":1}|unknown field 'other'",
        "{\"name\":1}|name must be a string",
        "{\"urgent\":\"true\"}|urgent must be true or false",
        "{\"items\":1}|items must be an array",
        "{\"items\":[1,\"2\"]}|items[1] must be an integer",
        "{|not valid JSON"
      })
  void invalidJsonIsRejectedWithItsPlace(String body, String problem) {
    assertThatThrownBy(() -> RequestJson.parse(body.getBytes(UTF_8), Order.class))
        .isInstanceOf(ProblemException.class)
        .hasMessageContaining(problem);
  }

  @ParameterizedTest
  @CsvSource({"A,", ",QQ=="})
  void bytesAreGivenAsTextOrBase64(String value, String base64) {
    assertThat(RequestJson.bytes("item", Optional.ofNullable(value), Optional.ofNullable(base64)))
        .containsExactly(65);
  }

  @ParameterizedTest
  @CsvSource({",, either", "A, QQ==, either", ", !, not valid Base64"})
  void ambiguousBytesAreRejected(String value, String base64, String problem) {
    assertThatThrownBy(() ->
            RequestJson.bytes("item", Optional.ofNullable(value), Optional.ofNullable(base64)))
        .hasMessageContaining(problem);
  }

  @ParameterizedTest
  @CsvSource({
    "{\"a\":[1]}, application/json",
    "\"a\", application/json",
    "\"a, text/plain",
    "1 2, text/plain",
    "'', text/plain",
    "word, text/plain",
    "null, application/json",
    "nullable, text/plain",
    "' -1', application/json"
  })
  void onlyOneCompleteJsonValueCountsAsJson(String value, String type) {
    assertThat(ContentType.guess(value.getBytes(UTF_8))).startsWith(type);
  }

  @Test
  void invalidUtf8IsBinary() {
    assertThat(ContentType.guess(new byte[] {-1})).isEqualTo("application/octet-stream");
  }

  @ParameterizedTest
  @CsvSource({
    "INVALID, 400",
    "PERMISSION_DENIED, 403",
    "NO_SERVICE, 404",
    "NOT_FOUND, 404",
    "OVERFLOW, 409",
    "NOT_HELD, 409",
    "FENCED, 412",
    "TOO_LARGE, 413",
    "CORRUPT, 422",
    "SERVICE_ERROR, 422",
    "REFUSED, 502",
    "OVERLOADED, 503",
    "OUTCOME_UNKNOWN, 504",
    "TIMEOUT, 504",
    "NO_SPACE, 507"
  })
  void onlyAFailureWithoutEffectInvitesARetry(KringleException.Kind kind, int status) {
    Response response = Responses.failure(new CompletionException(new KringleException(kind, "")));

    assertThat(response.status()).isEqualTo(status);
    assertThat(response.header("Retry-After").isPresent()).isEqualTo(status == 503);
  }
}
