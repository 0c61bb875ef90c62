package io.kringle.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.access.Grant;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Requests that would take far more memory than their size suggests. */
class AmplificationTest {
  record Items(List<JsonBytes> items) {}

  @Test
  void aBodyOfVeryManyElementsIsRejectedWhileItIsParsed() {
    byte[] body = ("{\"items\":[" + "{},".repeat(100_000) + "{}]}").getBytes(UTF_8);

    assertThatThrownBy(() -> RequestJson.parse(body, Items.class))
        .hasMessageContaining("too many elements");
  }

  @Test
  void controlCharactersDoNotMultiplyTheSizeOfAValue() {
    byte[] zeros = new byte[10_000];

    assertThat(HttpJson.write(JsonBytes.of(zeros)).length).isLessThan(2 * zeros.length);
    assertThat(JsonBytes.of(zeros).bytes().orElseThrow()).isEqualTo(zeros);
    assertThat(JsonBytes.of(new byte[3]).value()).isPresent();
  }

  @Test
  void largeReadsBeginAsEarlierOnesEnd() {
    ReadWindow window = new ReadWindow(4);
    List<CompletableFuture<Response>> begun = new ArrayList<>();
    for (long weight : new long[] {2, 2, 9, 1}) {
      var _ =
          window.run(
              Grant.OPEN,
              weight,
              Runnable::run,
              () -> {
                CompletableFuture<Response> result = new CompletableFuture<>();
                begun.add(result);
                return result;
              });
    }

    begun.get(0).complete(Response.of(200));
    assertThat(begun).hasSize(2);
    begun.get(1).completeExceptionally(new IllegalStateException());
    assertThat(begun).hasSize(3);
    begun.get(2).complete(Response.of(200));
    assertThat(begun).hasSize(4);
  }

  @Test
  void aReadThatHangsLosesItsTurn() {
    ReadWindow window = new ReadWindow(1, Optional.of(Duration.ZERO));
    var _ = window.run(Grant.OPEN, 1, Runnable::run, CompletableFuture::new);

    Response next =
        window
            .run(
                Grant.OPEN,
                1,
                Runnable::run,
                () -> CompletableFuture.completedFuture(Response.of(204)))
            .toCompletableFuture()
            .orTimeout(1, TimeUnit.MINUTES)
            .join();

    assertThat(next.status()).isEqualTo(204);
  }
}
