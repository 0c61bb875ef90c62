package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.fixtures.GatewayFixture;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node runs a second front end beside HTTP, and both use one authenticator. */
@Tag("integration")
final class FrontendTest {
  @TempDir Path data;

  private Kringle start() {
    return Kringle.builder()
        .data(data)
        .http("127.0.0.1:0")
        .set("http-gateway.access", "tokens")
        .startAndWait();
  }

  @Test
  void failedAttemptsAtOneFrontendThrottleTheOther() throws Exception {
    Files.writeString(data.resolve(GuessingFrontend.FILE), "");
    try (Kringle node = start()) {
      URI ring = URI.create("http://" + node.httpEndpoint().orElseThrow() + "/v1/ring");
      HttpRequest first = HttpRequest.newBuilder(ring).header("Authorization", "Bearer x").build();

      assertThat(GatewayFixture.CLIENT.send(first, BodyHandlers.discarding()).statusCode())
          .isEqualTo(429);
      assertThat(data.resolve(GuessingFrontend.FILE)).exists();
    }
    assertThat(data.resolve(GuessingFrontend.FILE)).as("deleted when it stops").doesNotExist();
  }

  @Test
  void aFrontendThatFailsEndsTheStart() throws IOException {
    // A new node would refuse the subdirectory before its frontends start.
    start().close();
    Files.createDirectory(data.resolve(GuessingFrontend.FILE));

    assertThatThrownBy(this::start).hasMessageContaining("is a directory");
  }
}
