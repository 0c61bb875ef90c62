package io.kringle.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.kringle.Finding;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The status names a disk that only its own node knows about. */
class FailedDisksTest {
  private final HttpServer server;
  private final NodeClient client;

  FailedDisksTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    client = new NodeClient(URI.create("http://127.0.0.1:" + server.getAddress().getPort()));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private FailedDisks ofNodeWith(String problem) {
    String health =
        "{\"status\":\"unavailable\",\"live\":false,\"ready\":false,\"problems\":[\"%s\"]}";
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(503, 0);
            exchange.getResponseBody().write(health.formatted(problem).getBytes(UTF_8));
          }
        });
    server.start();
    return new FailedDisks(client);
  }

  @Test
  void aStalledNodeIsNamedAndIsNotAskedForTheRing() {
    String problem = Finding.DISK_STALLED.tag("stalled");

    assertThatThrownBy(ofNodeWith(problem)::usable)
        .isInstanceOf(CommandFailure.class)
        .hasMessage(client.base().getAuthority() + ": " + problem);
  }

  @Test
  void aFailedStorageIsNamedUnlessTheRingHasReportedIt() {
    String problem = Finding.STORAGE_FAILED.tag("failed");
    FailedDisks disks = ofNodeWith(problem);

    assertThat(disks.usable()).isSameAs(client);
    assertThat(disks.besides(List.of())).singleElement().asString().endsWith(problem);
    assertThat(disks.besides(List.of("a: " + problem))).isEmpty();
  }
}
