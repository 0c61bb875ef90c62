package io.kringle.cli.backup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.kringle.Kringle;
import io.kringle.cli.client.NodeClient;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.RingJson;
import io.kringle.node.config.Release;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Backups and restores compare their format with that of the nodes. */
final class RingFormatTest {
  private static final String CURRENT = ",\"format\":" + Release.FORMAT;

  private HttpServer server;
  private HttpBackupEndpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    NodeClient node =
        new NodeClient(URI.create("http://127.0.0.1:" + server.getAddress().getPort()));
    endpoint = new HttpBackupEndpoint(node, false, false, Optional.empty());
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  /** Serves the descriptions of a real ring, with another format for its first node. */
  private void serve(String format) {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).start()) {
      serve(AdminPaths.NODE, ring.node(0).describe().await(), format);
      serve(
          AdminPaths.NODES,
          RingJson.Ring.of(
              ring.node(0).members().page(Optional.empty(), 10, Duration.ofSeconds(5)).await()),
          format);
    }
  }

  private void serve(String path, Object document, String format) {
    String json =
        new String(HttpJson.write(document), StandardCharsets.UTF_8).replaceFirst(CURRENT, format);
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(json.getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  @Test
  void restoreAcceptsUpgradedRing() {
    serve(CURRENT);

    assertThatCode(endpoint::requireCurrentFormat).doesNotThrowAnyException();
  }

  @Test
  void restoreWaitsForTheEndOfAnUpgrade() {
    serve("");

    assertThatThrownBy(endpoint::requireCurrentFormat)
        .hasMessageContainingAll(
            "needs format " + Release.FORMAT + " on all nodes", "finish the upgrade");
  }

  @Test
  void backupRefusesToLabelTheDataOfANewerNode() {
    serve(",\"format\":99");

    assertThatThrownBy(() -> endpoint.read(Optional.empty()))
        .hasMessageContainingAll("has format 99", "use that version");
  }
}
