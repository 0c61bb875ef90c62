package io.kringle.entities.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.EntityType;
import io.kringle.KringleFuture;
import io.kringle.ServiceException;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.fixtures.StreamWorker;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests programs that host durable entities over HTTP. */
@Tag("integration")
final class HostingHttpTest extends GatewayFixture {
  private static StreamWorker host(String type) {
    return new StreamWorker(node, "/v1/entity-types/" + type + "/commands");
  }

  private static KringleFuture<String> ask(String type, String command) {
    return node.entities()
        .of(EntityType.of(type, byte[].class, byte[].class))
        .ref("ann")
        .ask(command.getBytes(UTF_8), CallOptions.timeout(Await.LIMIT))
        .thenApply(reply -> new String(reply, UTF_8));
  }

  @Test
  void commandOfAProgramThatDisconnectsGoesToAnother() throws IOException {
    StreamWorker doomed = host("moved");
    KringleFuture<String> call = ask("moved", "go");
    doomed.next();
    try (StreamWorker survivor = host("moved")) {
      doomed.close();
      JsonNode command = survivor.next();
      assertThat(command.has("state")).isFalse();
      assertThat(survivor.answer(command, "", "{\"reply\":{\"value\":\"done\"}}")).isEqualTo(204);
      assertThat(call.await()).isEqualTo("done");
    }
  }

  /** The wait for a free program must end before the caller's timeout, both in real time. */
  @Test
  @Tag("long")
  void commandThatFindsNoFreeProgramIsDroppedWithItsCaller() throws IOException {
    try (StreamWorker worker = host("busy")) {
      KringleFuture<String> first = ask("busy", "first");
      JsonNode running = worker.next();
      var other = node.entities().of(EntityType.of("busy", byte[].class, byte[].class)).ref("bob");
      assertThatThrownBy(other.ask(new byte[1], CallOptions.timeout("3500ms"))::await)
          .hasMessageContaining("stayed busy");
      worker.answer(running, "", "{\"reply\":{\"value\":\"done\"}}");
      first.await();

      ask("busy", "next");
      assertThat(worker.next().path("key").asString()).isEqualTo("ann");
    }
  }

  @Test
  void invalidEffectIsRejectedAndFailsItsCommand() throws IOException {
    try (StreamWorker worker = host("invalid")) {
      for (String effect :
          List.of(
              "nonsense",
              "{\"stat\":{\"value\":\"1\"}}",
              "{\"state\":{}}",
              "{\"state\":{\"value\":\"1\"},\"delete\":true}",
              "{\"tasks\":[{\"queue\":\"mail\"}]}",
              "{\"timers\":[{\"name\":\"t\",\"delayMillis\":1}]}",
              "{\"timers\":[{\"name\":\"t\",\"command\":{\"value\":\"1\"}}]}",
              "{\"timers\":[{\"name\":\"\"}]}")) {
        KringleFuture<String> call = ask("invalid", "go");
        assertThat(worker.answer(worker.next(), "", effect)).as(effect).isEqualTo(400);
        assertThatThrownBy(call::await).hasMessageContaining("its result was rejected");
      }
      KringleFuture<String> call = ask("invalid", "go");
      worker.answer(worker.next(), "?error=sold-out", "");
      assertThatThrownBy(call::await).isInstanceOf(ServiceException.class);
    }
  }
}
