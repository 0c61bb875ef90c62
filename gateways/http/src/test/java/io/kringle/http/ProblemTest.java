package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Responses;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What failures of the Java API are over HTTP. */
final class ProblemTest {
  private static Response response(Kind kind) {
    return Responses.failure(new KringleException(kind, "reason"));
  }

  @ParameterizedTest
  @EnumSource(names = {"OUTCOME_UNKNOWN", "TIMEOUT"})
  void unknownOutcomeMapsTo504WithoutRetryAfter(Kind kind) {
    assertThat(response(kind).status()).isEqualTo(504);
    assertThat(response(kind).header("Retry-After")).isEmpty();
  }

  @Test
  void refusalMapsTo409OnConflictAnd502Otherwise() {
    KringleException refused = new KringleException(Kind.REFUSED, "its unique key is taken");
    CompletableFuture<Response> answer =
        ProblemException.conflicting(CompletableFuture.<Response>failedFuture(refused))
            .exceptionally(Responses::failure)
            .toCompletableFuture();
    assertThat(answer.join().status()).isEqualTo(409);
    assertThat(response(Kind.REFUSED).status()).as("anywhere else").isEqualTo(502);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "OVERLOADED", "RETRIES_EXHAUSTED"})
  void failureWithoutEffectMapsTo503WithRetryAfter(Kind kind) {
    assertThat(response(kind).status()).isEqualTo(503);
    assertThat(response(kind).header("Retry-After")).hasValue("1");
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "2000, 2", "2001, 3"})
  void retryAfterIsRoundedUpToSeconds(long millis, String seconds) {
    assertThat(
            Responses.failure(KringleException.overloaded("reason", Duration.ofMillis(millis)))
                .header("Retry-After"))
        .hasValue(seconds);
  }
}
