package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A node that waits for others on its way into the ring: alive, and not ready. */
final class ProbesWhileJoiningTest {
  private final HttpClient client = GatewayTest.CLIENT;

  private static CompletionStage<Kringle> start(String listen, String http, String... seeds) {
    return Kringle.builder()
        .listen(listen)
        .http(http)
        .seeds(seeds)
        .set("expect", "2")
        .set("start-timeout", "5m")
        .start();
  }

  private HttpResponse<String> get(String at, String path) {
    HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + at + path)).build();
    return Await.join(client.sendAsync(request, BodyHandlers.ofString()));
  }

  @Test
  void probesAreAnsweredBeforeTheRingIsThere() {
    List<String> addresses = FreeAddresses.of(4);
    String[] seeds = {addresses.get(0), addresses.get(1)};
    String http = addresses.get(2);
    CompletionStage<Kringle> first = start(seeds[0], http, seeds);
    Await.await().ignoreExceptions().until(() -> get(http, "/livez").statusCode() == 200);
    assertThat(get(http, "/readyz").statusCode()).isEqualTo(503);
    assertThat(get(http, "/healthz").body()).contains("the node is not part of a ring");
    assertThat(first.toCompletableFuture()).isNotDone();

    CompletionStage<Kringle> second = start(seeds[1], addresses.get(3), seeds);
    try (Kringle one = Await.join(first);
        Kringle other = Await.join(second)) {
      Await.await().until(() -> get(http, "/readyz").statusCode() == 200);
      assertThat(one.id()).isNotEqualTo(other.id());
    }
  }
}
