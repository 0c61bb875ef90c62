package io.kringle.calls.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.Registration;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.fixtures.StreamWorker;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Services over HTTP: called by clients, and served by them. */
@Tag("long")
final class ServicesHttpTest {
  private static final HttpClient CLIENT = GatewayFixture.CLIENT;
  private static Kringle node;

  record Image(String name, int width) {}

  record Thumb(String name, int width) {}

  @BeforeAll
  static void start() {
    node = Kringle.builder().http("127.0.0.1:0").set("handlers.requests", 4).startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private final List<Registration> handled = new ArrayList<>();

  @AfterEach
  void removeAll() {
    handled.forEach(Registration::close);
  }

  private static HttpRequest.Builder at(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path));
  }

  private static CompletableFuture<HttpResponse<String>> post(String path, String body) {
    return CLIENT.sendAsync(
        at(path).POST(BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
  }

  private static HttpResponse<String> answer(CompletionStage<HttpResponse<String>> asked) {
    return Await.join(asked);
  }

  private static StreamWorker worker(String path) {
    return new StreamWorker(node, path);
  }

  @Test
  void aTypedServiceAnswersJson() {
    handled.add(
        node.services()
            .service("resize", Image.class, Thumb.class)
            .handle((image, call) -> new Thumb(call.key() + "/" + image.name(), 64)));

    HttpResponse<String> good =
        answer(post("/v1/services/resize/a/photo", "{\"name\":\"x\",\"width\":9,\"more\":1}"));
    assertThat(good.statusCode()).isEqualTo(200);
    assertThat(good.body()).isEqualTo("{\"name\":\"a/photo/x\",\"width\":64}");
    assertThat(good.headers().firstValue("Content-Type")).hasValue("application/json");

    HttpResponse<String> misfit = answer(post("/v1/services/resize/photo", "{\"width\":[]}"));
    assertThat(misfit.statusCode()).isEqualTo(400);
    assertThat(misfit.body()).contains("urn:kringle:invalid");
  }

  @Test
  void mapsMissingServiceFailureAndOverloadToStatusCodes() throws InterruptedException {
    HttpResponse<String> none = answer(post("/v1/services/none/k", ""));
    assertThat(none.statusCode()).isEqualTo(404);
    assertThat(none.body())
        .contains("no process hosts the service 'none'", "urn:kringle:no-service");
    assertThat(answer(post("/v1/services/none/k?timeout=0s", "")).statusCode()).isEqualTo(400);

    CompletableFuture<byte[]> later = new CompletableFuture<>();
    BlockingQueue<byte[]> begun = new LinkedBlockingQueue<>();
    Function<byte[], CompletionStage<byte[]>> handler =
        request -> {
          begun.add(request);
          return later;
        };
    handled.add(
        node.services().service("slow").handleAsync((request, context) -> handler.apply(request)));
    var first = post("/v1/services/slow/k", "");
    var second = post("/v1/services/slow/k", "");
    Await.next(begun);
    Await.next(begun);
    HttpResponse<String> refused = answer(post("/v1/services/slow/k", ""));
    assertThat(refused.statusCode()).isEqualTo(429);
    assertThat(refused.headers().firstValue("Retry-After")).hasValue("1");
    later.completeExceptionally(new IllegalStateException("no paper"));
    assertThat(answer(first).statusCode()).isEqualTo(502);
    assertThat(answer(second).body()).contains("no paper");
  }

  @Test
  void httpWorkerHandlesServiceCalls() throws IOException, InterruptedException {
    try (StreamWorker worker = worker("/v1/services/upper")) {
      var asked = post("/v1/services/upper/some%20key", "hello");
      JsonNode request = worker.next();
      assertThat(request.path("key").asString()).isEqualTo("some key");
      assertThat(request.path("value").asString()).isEqualTo("hello");
      assertThat(request.path("timeoutMillis").asLong()).isBetween(1L, 5_000L);
      assertThat(worker.answer(request, "", "HELLO")).isEqualTo(204);
      assertThat(answer(asked).body()).isEqualTo("HELLO");
      assertThat(worker.answer(request, "", "HELLO")).as("a second answer").isEqualTo(404);

      var failed = post("/v1/services/upper/k", "x");
      assertThat(worker.answer(worker.next(), "?failed", "no such letter")).isEqualTo(204);
      assertThat(answer(failed).statusCode()).isEqualTo(502);
      assertThat(answer(failed).body()).contains("the service failed: no such letter");
    }
  }

  @Test
  void httpWorkerIsNotifiedWhenCallerTimesOut() throws IOException {
    try (StreamWorker worker = worker("/v1/services/slow")) {
      var asked = post("/v1/services/slow/k?timeout=2s", "hello");
      JsonNode request = worker.next();
      JsonNode over = worker.next();
      assertThat(over.path("event").asString()).isEqualTo("over");
      assertThat(over.path("number")).isEqualTo(request.path("number"));
      assertThat(worker.answer(request, "", "HELLO")).isEqualTo(404);
      assertThat(answer(asked).statusCode()).isEqualTo(504);
    }
  }

  @Test
  void workersShareServiceAndDisconnectLeavesOutcomeUnknown()
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<String>> one;
    CompletableFuture<HttpResponse<String>> other;
    try (StreamWorker staying = worker("/v1/services/shared")) {
      try (StreamWorker going = worker("/v1/services/shared")) {
        one = post("/v1/services/shared/k", "1");
        other = post("/v1/services/shared/k", "2");
        assertThat(going.next().path("value").asString()).isIn("1", "2");
        assertThat(staying.answer(staying.next(), "", "done")).isEqualTo(204);
      }
      assertThat(answer(one).statusCode() + answer(other).statusCode()).isEqualTo(200 + 504);
    }
    // The node sees a closed connection when it writes the next time, at the latest.
    Await.await()
        .until(() -> answer(post("/v1/services/shared/k?timeout=100ms", "")).statusCode() == 404);
  }

  @Test
  void httpWorkerCannotTakeOverJavaService() throws IOException, InterruptedException {
    Registration own = node.services().service("own").handle((request, context) -> request);
    HttpResponse<String> refused =
        CLIENT.send(at("/v1/services/own").build(), BodyHandlers.ofString());
    assertThat(refused.statusCode()).isEqualTo(409);
    assertThat(
            CLIENT
                .send(at("/v1/services/other?concurrency=0").build(), BodyHandlers.ofString())
                .statusCode())
        .isEqualTo(400);
    own.close();
    assertThat(answer(post("/v1/services/own/k", "")).statusCode()).isEqualTo(404);
  }

  @Test
  void aRequestWithAnIdempotencyKeyIsHandledOnce() {
    AtomicInteger count = new AtomicInteger();
    handled.add(
        node.services()
            .service("charge", byte[].class, byte[].class)
            .deduplicated(Duration.ofHours(1))
            .handle(body -> ("charge " + count.incrementAndGet()).getBytes(UTF_8)));
    handled.add(
        node.services()
            .service("forgetful")
            .handleAsync((request, context) -> CompletableFuture.completedFuture(request)));
    for (int i = 0; i < 3; i++) {
      assertThat(once("/v1/services/charge/ann", "order 1").body()).isEqualTo("charge 1");
    }
    assertThat(once("/v1/services/charge/ann", "order 2").body()).isEqualTo("charge 2");
    assertThat(once("/v1/services/forgetful/ann", "order 1"))
        .returns(400, HttpResponse::statusCode)
        .satisfies(refused -> assertThat(refused.body()).contains("is not deduplicated"));
  }

  private static HttpResponse<String> once(String path, String key) {
    HttpRequest request =
        at(path).header("Idempotency-Key", key).POST(BodyPublishers.ofString("10")).build();
    return answer(CLIENT.sendAsync(request, BodyHandlers.ofString()));
  }

  @Test
  void rejectsCallIfWorkerNeedsMoreResourcesThanNodeHas() throws IOException {
    StreamWorker worker = worker("/v1/services/render?needs=gpu=1&anywhere");
    HttpResponse<String> refused = answer(post("/v1/services/render/k", ""));
    worker.close();

    assertThat(refused.statusCode()).isEqualTo(429);
    assertThat(refused.body()).contains("needs more of the resource 'gpu' than this node has");
  }
}
