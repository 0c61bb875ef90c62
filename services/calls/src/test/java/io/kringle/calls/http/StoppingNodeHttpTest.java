package io.kringle.calls.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.fixtures.StreamWorker;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the hosts of services on a node that stops. */
@Tag("integration")
final class StoppingNodeHttpTest {
  @Test
  void idleHostIsSentAwayWhileTheNodeWaitsForABusyOne() throws IOException {
    Kringle node = Kringle.builder().http("127.0.0.1:0").set("stop-timeout", "2m").startAndWait();
    try (node;
        StreamWorker busy = new StreamWorker(node, "/v1/services/busy");
        StreamWorker idle = new StreamWorker(node, "/v1/services/idle")) {
      KringleFuture<byte[]> call =
          node.services().service("busy").call("k", new byte[1], CallOptions.timeout(Await.LIMIT));
      JsonNode request = busy.next();

      CompletableFuture<Void> closed =
          CompletableFuture.runAsync(node::close, task -> new Thread(task).start());

      assertThat(idle.next().path("reconnect").asBoolean()).isTrue();
      assertThat(busy.answer(request, "", "done")).isEqualTo(204);
      assertThat(call.await()).asString(UTF_8).isEqualTo("done");
      assertThat(busy.next().path("event").asString()).isEqualTo("ended");
      Await.join(closed);
    }
  }
}
