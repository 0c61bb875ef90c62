package io.kringle.entities.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.KringleFuture;
import io.kringle.Registration;
import io.kringle.ServiceException;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the routes of entities. */
@Tag("integration")
final class EntitiesHttpTest extends GatewayFixture {
  private static final EntityType<Add, Total> SUM = EntityType.of("sum", Add.class, Total.class);
  private static final int MAILBOX_SIZE = 1_024;

  private volatile CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
  private final Registration sums =
      node.entities().register(DurableEntity.of(SUM, Total.class, new Total(0), this::add));

  record Add(long amount) {}

  record Total(long value) {}

  /** Zero blocks, a negative amount is a bug, and a large one an expected error. */
  private EntityEffect<Total, Add, Total> add(
      Total total, Add add, EntityEffect<Total, Add, Total> effect) {
    if (add.amount() < 0) {
      throw new IllegalArgumentException("no refunds");
    }
    if (add.amount() > 100) {
      throw new ServiceException("too-much", new Add(100));
    }
    if (add.amount() == 0) {
      unblocked.join();
    }
    Total next = new Total(total.value() + add.amount());
    return effect.persist(next).reply(next);
  }

  @AfterEach
  void unregister() {
    unblocked.complete(true);
    sums.close();
  }

  private static HttpRequest.Builder post(String path, String body) {
    return at("/v1/entities/" + path).POST(BodyPublishers.ofString(body));
  }

  private static HttpRequest.Builder adding(String key, long amount) {
    return post("sum/" + key, "{\"amount\":" + amount + "}");
  }

  @Test
  void askReturnsTheReplyAndTellReturnsNothing() {
    assertThat(send(adding("a/b?tell", 2)).statusCode()).isEqualTo(204);
    HttpResponse<String> reply = send(adding("a/b", 3));

    assertThat(reply.body()).isEqualTo("{\"value\":5}");
    assertThat(reply.headers().firstValue("Content-Type")).hasValue("application/json");
    assertThat(node.entities().of(SUM).ref("a/b").ask(new Add(1)).await()).isEqualTo(new Total(6));
  }

  @Test
  void aRepeatedIdempotencyKeyGetsTheFirstReply() {
    HttpRequest.Builder request = adding("once", 3).header("Idempotency-Key", "order-1");

    assertThat(send(request).body()).isEqualTo(send(request).body());
    assertThat(send(adding("once", 1)).body()).isEqualTo("{\"value\":4}");
  }

  @Test
  void badRequestsAndFailuresHaveTheirStatus() {
    assertProblem(send(post("sum/k", "{\"amount\":[]}")), 400);
    assertProblem(send(post("a%2Fb/k", "{}")), 400);
    assertProblem(send(adding("k".repeat(EntityType.MAX_KEY_BYTES + 1), 1)), 400);
    assertProblem(send(adding("k", 1).header("Idempotency-Key", "x".repeat(257))), 400);
    assertProblem(send(post("none/k", "{}")), 404);
    assertProblem(send(post("sum/k", " ".repeat(EntityType.MAX_VALUE_BYTES + 1))), 413);
    assertProblem(send(adding("k", 1).header("Content-Encoding", "gzip")), 415);
    HttpResponse<String> thrown = send(adding("k", -1));
    assertProblem(thrown, 502);
    assertThat(thrown.body()).contains("no refunds");
  }

  @Test
  void anExpectedErrorHasItsCodeAndBody() {
    HttpResponse<String> refused = send(adding("k", 101));

    assertThat(refused.statusCode()).isEqualTo(422);
    assertThat(json(refused).get("code").asString()).isEqualTo("too-much");
    assertThat(json(refused).get("value").asString()).isEqualTo("{\"amount\":100}");
  }

  @Test
  void aBlockedEntityTimesOut() {
    assertProblem(send(adding("slow?timeout=200ms", 0)), 504);
  }

  @Test
  void aFullMailboxIsListedAndRefusesCommands() {
    EntityRef<Add, Total> entity = node.entities().of(SUM).ref("busy");
    List<KringleFuture<Void>> calls = new ArrayList<>();
    for (int i = 0; i < MAILBOX_SIZE; i++) {
      calls.add(entity.tell(new Add(0), CallOptions.timeout(Await.LIMIT)));
    }
    Await.await().until(() -> listed().get("largestMailbox").asInt() == MAILBOX_SIZE);

    HttpResponse<String> refused = send(adding("busy", 1));
    assertProblem(refused, 429);
    assertThat(refused.headers().firstValue("Retry-After")).isPresent();
    assertThat(listed().get("activations").asInt()).isEqualTo(1);

    unblocked.complete(true);
    calls.forEach(KringleFuture::await);
    assertThat(listed().get("messages").asInt()).isZero();
  }

  @Test
  void aQueuedCommandDoesNotBeginAfterItsClientHasDisconnected() throws IOException {
    // Nothing tells when the cancellation has reached the entity, so an attempt may be too early.
    long total = 1;
    for (int attempt = 0; attempt < 20 && total != 0; attempt++) {
      total = totalAfterAbandonedCommand("abandoned" + attempt);
    }
    assertThat(total).isZero();
  }

  private long totalAfterAbandonedCommand(String key) throws IOException {
    EntityRef<Add, Total> entity = node.entities().of(SUM).ref(key);
    unblocked = new CompletableFuture<>();
    KringleFuture<Void> blocking = entity.tell(new Add(0), CallOptions.timeout(Await.LIMIT));
    URI gateway = at("/").build().uri();
    try (Socket client = new Socket(gateway.getHost(), gateway.getPort())) {
      String head = "POST /v1/entities/sum/%s HTTP/1.1\r\nHost: %s\r\nContent-Length: 12\r\n\r\n";
      String request = head.formatted(key, gateway.getAuthority()) + "{\"amount\":1}";
      client.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      Await.await().until(() -> listed().get("messages").asInt() == 2);
      // Unlike a half-close, a reset cancels even a request that has just arrived.
      client.setSoLinger(true, 0);
    }
    assertThat(listed().get("messages").asInt()).isPositive();
    unblocked.complete(true);
    blocking.await();
    return entity.ask(new Add(0)).await().value();
  }

  private static JsonNode listed() {
    return json(get("/v1/entities")).get("types").get(0);
  }
}
