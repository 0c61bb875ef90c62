package io.kringle.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.TaskOptions;
import io.kringle.fixtures.StreamWorker;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Work that is at a client when its caller, that client or the node goes. */
@Tag("long")
final class UnfinishedWorkTest {
  private static final String PAY = "/v1/services/pay?deduplicate=1h";
  private static final String MAIL = "/v1/queues/mail/work";

  private final Kringle node =
      Kringle.builder().http("127.0.0.1:0").set("stop-timeout", "1m").startAndWait();

  @AfterEach
  void stop() {
    node.close();
  }

  /** The answer, or the kind of the failure. */
  private CompletionStage<String> pay(String name, String within) {
    return node.services()
        .service("pay", byte[].class, byte[].class)
        .call("ann", new byte[0], CallOptions.timeout(within).idempotencyKey(name))
        .handle((answer, failure) ->
            failure instanceof KringleException known
                ? known.kind().name()
                : new String(answer, UTF_8));
  }

  private void addMail() {
    Await.join(node.tasks().queue("mail", String.class).enqueue("ann", TaskOptions.DEFAULT));
  }

  @Test
  void aNodeThatStopsWaitsForTasks() throws IOException {
    try (StreamWorker worker = new StreamWorker(node, MAIL)) {
      addMail();
      JsonNode task = worker.next();
      CompletionStage<Void> stopped = node.stop();
      assertThat(worker.answer(task, "", "sent")).isEqualTo(204);
      Await.join(stopped);
    }
  }

  @Test
  void aNodeThatStopsWaitsForAnswers() throws IOException {
    try (StreamWorker worker = new StreamWorker(node, PAY)) {
      CompletionStage<String> paid = pay("a", "1m");
      JsonNode request = worker.next();
      CompletionStage<Void> stopped = node.stop();
      assertThat(worker.answer(request, "", "paid")).isEqualTo(204);
      assertThat(Await.join(paid)).isEqualTo("paid");
      Await.join(stopped);
    }
  }

  @Test
  void aTaskThatIsHandedBackCostsNoAttempt() throws IOException {
    addMail();
    for (String how : List.of("?returned", "")) {
      try (StreamWorker worker = new StreamWorker(node, MAIL)) {
        JsonNode task = worker.next();
        assertThat(task.path("attempt").asInt()).isEqualTo(1);
        assertThat(worker.answer(task, how, "")).isEqualTo(204);
      }
    }
  }

  @Test
  void callerTimeoutLeavesIdempotencyKeyUsable() throws IOException {
    try (StreamWorker worker = new StreamWorker(node, PAY)) {
      CompletionStage<String> first = pay("begun", "2s");
      JsonNode begun = worker.next();
      assertThat(Await.join(pay("waiting", "1s"))).isIn("TIMEOUT", "UNAVAILABLE");
      assertThat(Await.join(first)).isEqualTo("TIMEOUT");
      assertThat(Await.join(pay("begun", "200ms"))).isNotEqualTo("REFUSED");
      assertThat(worker.answer(begun, "", "one")).isEqualTo(204);
      assertThat(Await.join(pay("begun", "1m"))).isEqualTo("one");

      CompletionStage<String> again = pay("waiting", "1m");
      assertThat(worker.answer(worker.next(), "", "two")).isEqualTo(204);
      assertThat(Await.join(again)).isEqualTo("two");
    }
  }

  private void loseClient(String path) throws IOException {
    CompletionStage<String> paid;
    try (StreamWorker worker = new StreamWorker(node, path)) {
      paid = pay("a", "1m");
      worker.next();
    }
    assertThat(Await.join(paid)).isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void theOutcomeAtALostClientStaysUnknown() throws IOException {
    loseClient(PAY);
    node.services()
        .service("pay", byte[].class, byte[].class)
        .deduplicated(Duration.ofHours(1))
        .handle(body -> body);
    assertThat(Await.join(pay("a", "1m"))).isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void anIdempotentRequestOfALostClientIsHandledAgain() throws IOException {
    loseClient(PAY + "&idempotent");
    try (StreamWorker worker = new StreamWorker(node, PAY + "&idempotent")) {
      CompletionStage<String> again = pay("a", "1m");
      assertThat(worker.answer(worker.next(), "", "paid")).isEqualTo(204);
      assertThat(Await.join(again)).isEqualTo("paid");
    }
  }
}
