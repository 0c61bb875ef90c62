package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kringle.Kringle;
import io.kringle.common.DescriptorShares;
import io.kringle.common.io.Logs;
import io.kringle.http.server.ConnectionLimits;
import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** As many event streams as there may be, and clients that leave: the node answers others. */
@Isolated("it reads the log")
@Tag("integration")
class StreamLimitsTest {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int MAX_SIZE = 1_000;

  private static Kringle node;

  @BeforeAll
  static void start() {
    // A client that has gone is noticed when it is written to.
    node = Kringle.builder().http("127.0.0.1:0").set("http-gateway.heartbeat", "1s").startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Socket send(String line) throws IOException {
    Endpoint at = Endpoint.parse(node.httpEndpoint().orElseThrow());
    Socket socket = new Socket(at.host(), at.port());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket
        .getOutputStream()
        .write((line + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.UTF_8));
    return socket;
  }

  private static BufferedReader lines(Socket socket) throws IOException {
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8), 256);
  }

  /** Whether its loop is held up, as on a machine with much else to do, is no matter here. */
  private static void assertAnswers() throws IOException {
    try (Socket socket = send("GET /healthz")) {
      assertThat(lines(socket).readLine()).startsWith("HTTP/1.1 ");
    }
    for (String path : List.of("/livez", "/metrics", "/v1/kv")) {
      try (Socket socket = send("GET " + path)) {
        assertThat(lines(socket).readLine()).startsWith("HTTP/1.1 200");
      }
    }
  }

  @Test
  void streamsDoNotShutOutOthersAndAreClosedBeyondTheirLimit() throws IOException {
    List<Socket> streams = new ArrayList<>();
    try {
      int open = 0;
      for (int i = 0; i < MAX_SIZE + 100; i++) {
        String path = i % 2 == 0 ? "/v1/topics/t" + i % 7 : "/v1/watch?key=k";
        Socket socket = send("GET " + path);
        streams.add(socket);
        BufferedReader lines = lines(socket);
        String status = lines.readLine();
        if (status.startsWith("HTTP/1.1 200")) {
          open++;
        } else {
          assertThat(status).startsWith("HTTP/1.1 503");
          assertThat(lines.lines().toList()).contains("Connection: close");
        }
      }
      assertThat(open).isEqualTo(MAX_SIZE);
      assertAnswers();
    } finally {
      for (Socket each : streams) {
        each.close();
      }
    }
    Await.await().untilAsserted(() -> assertThat(openStreams()).isZero());
  }

  private static double openStreams() {
    return node.meters().get("kringle.http.event.streams").gauge().value()
        + node.meters().get("kringle.http.watch.streams").gauge().value();
  }

  @Test
  void clientDisconnectIsNotLogged() throws IOException {
    Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logs.flush();
    root.addAppender(log);
    try {
      for (int i = 0; i < 40; i++) {
        for (String line :
            List.of(
                "GET /v1/topics/left",
                "GET /v1/topics/left?group=g",
                "GET /v1/topics/left?durable=d" + i,
                "GET /v1/watch?prefix=",
                "GET /v1/ring/nodes",
                "GET /v1/kv",
                "PUT /v1/kv/half HTTP/1.1\r\nContent-Length: 9\r\nX-Line:",
                "POST /v1/topics/left/anycast?timeout=300ms")) {
          Socket socket = send(line);
          socket.setSoLinger(i % 2 == 0, 0);
          boolean isHalf = line.startsWith("PUT");
          if (i % 4 < 2 && !isHalf) {
            socket.getInputStream().read();
          }
          socket.close();
        }
      }
      Await.await().untilAsserted(() -> assertThat(openStreams()).isZero());
      assertAnswers();
    } finally {
      Logs.flush();
      root.detachAppender(log);
    }
    assertThat(log.list)
        .filteredOn(event -> event.getLevel().isGreaterOrEqual(Level.INFO))
        .filteredOn(StreamLimitsTest::isAboutClients)
        .as(log.list.toString())
        .isEmpty();
  }

  /** Of the server, of the gateway, or of what it has open at the node. */
  private static boolean isAboutClients(ILoggingEvent event) {
    String logger = event.getLoggerName();
    return event.getLevel().equals(Level.ERROR)
        || logger.startsWith("akka.")
        || logger.startsWith("io.kringle.http.")
        || logger.startsWith("io.kringle.node.Live");
  }

  @Test
  void theServersLimitsFollowFromTheGateways() {
    ConnectionLimits limits =
        limits(
            NodeConfig.load(
                Optional.empty(),
                Map.of(
                    "http-gateway.max-event-streams",
                    50,
                    "http-gateway.reserved-connections",
                    7,
                    "http-gateway.heartbeat",
                    "2m",
                    "http-gateway.timeout",
                    "10m")));
    assertThat(limits.connections()).isEqualTo(57);
    assertThat(limits.idle()).isGreaterThan(Duration.ofMinutes(10));
    assertThat(limits.response()).isLessThan(limits.idle()).isGreaterThan(Duration.ofMinutes(10));

    ConnectionLimits usual = limits(NodeConfig.defaults());
    assertThat(usual.connections()).isEqualTo(DescriptorShares.HTTP.fit(2_000));
    assertThat(usual.idle()).isEqualTo(Duration.ofSeconds(60));
  }

  @Test
  void fewerConnectionsLeaveRoomBesideTheEventStreams() {
    NodeConfig config = NodeConfig.defaults();

    assertThat(HttpFrontend.maxEventStreams(config.gateway(), 2_000)).isEqualTo(1_000);
    assertThat(HttpFrontend.maxEventStreams(config.gateway(), 96)).isEqualTo(48);
  }

  private static ConnectionLimits limits(NodeConfig config) {
    return HttpFrontend.limits(config.gateway(), config.requestLimits().timeout());
  }
}
