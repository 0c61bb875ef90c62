package io.kringle.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.http.openapi.OpenApi;
import io.kringle.http.route.Route;
import io.kringle.ring.Endpoint;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every event stream, requested as nginx does by default: with HTTP/1.0, and a read timeout. */
@Tag("integration")
final class ProxiedStreamsTest {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final String HEARTBEAT = ": still here";
  private static final Map<String, String> QUERIES = Map.of("watchRecords", "?key=x");

  private static Kringle node;

  @BeforeAll
  static void start() throws IOException {
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .set("http-gateway.heartbeat", "100ms")
            .set("webrtc.enabled", true)
            .startAndWait();
    try (Socket socket = send("POST /v1/blobs?name=x")) {
      assertThat(lines(socket).readLine()).contains(" 201 ");
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  static Stream<String> requests() {
    return RouteTable.ROUTES.stream().filter(Route::isStream).map(ProxiedStreamsTest::request);
  }

  private static String request(Route route) {
    String path = OpenApi.path(route).replaceAll("\\{[^}]*}", "x");
    return route.method() + " " + path + QUERIES.getOrDefault(route.id(), "");
  }

  private static Socket send(String request) throws IOException {
    Endpoint at = Endpoint.parse(node.httpEndpoint().orElseThrow());
    Socket socket = new Socket(at.host(), at.port());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    String head = " HTTP/1.0\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
    socket.getOutputStream().write((request + head).getBytes(UTF_8));
    return socket;
  }

  private static BufferedReader lines(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void aStreamForbidsBufferingAndIsNeverSilent(String request) throws IOException {
    try (Socket socket = send(request)) {
      BufferedReader response = lines(socket);

      assertThat(response.lines().takeWhile(line -> !line.isEmpty()).toList())
          .contains("HTTP/1.1 200 OK", "X-Accel-Buffering: no")
          .noneMatch(header -> header.startsWith("Transfer-Encoding"));
      assertThat(response.readLine()).isEqualTo(HEARTBEAT);
      List<String> signsOfLife = List.of(HEARTBEAT, "event: done");
      assertThat(response.lines().anyMatch(signsOfLife::contains)).isTrue();
    }
  }
}
