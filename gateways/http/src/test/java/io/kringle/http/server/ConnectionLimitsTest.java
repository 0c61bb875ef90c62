package io.kringle.http.server;

import static io.kringle.http.server.TestServer.NEVER;
import static io.kringle.http.server.TestServer.statuses;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Floods and slow clients over sockets, all from the address of the probe. */
class ConnectionLimitsTest {
  private static final int CAPACITY = 100;
  private static final String PROBE = "GET /livez HTTP/1.1|Connection: close||";
  private static final String REQUEST = "GET /a HTTP/1.1|Connection: close||";
  private static final Duration SHORT = Duration.ofMillis(200);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "GET /a HT",
        "GET /a HTTP/1.1||",
        "PUT /a HTTP/1.1|Content-Length: 9||x",
        "bad||"
      })
  void aFloodLocksOutNoOtherClient(String flood) throws IOException {
    try (TestServer server = new TestServer(CAPACITY, NEVER, NEVER)) {
      for (int i = 0; i < 3 * CAPACITY; i++) {
        server.connect(flood);
      }

      assertThat(statuses(server.connect(PROBE))).containsExactly(200);
      assertThat(server.openConnections()).isLessThan(CAPACITY + 2 * ConnectionTable.GRACE);
    }
  }

  @Test
  void aSaturatedServerAnswersProbesAndRejectsOtherRequests() throws Exception {
    try (TestServer server = new TestServer(4, NEVER, NEVER)) {
      for (int i = 0; i < 4; i++) {
        server.connect("GET /hang HTTP/1.1||");
        assertThat(server.executed.poll(1, TimeUnit.MINUTES)).isEqualTo("/hang");
      }

      assertThat(statuses(server.connect(REQUEST))).containsExactly(503);
      assertThat(statuses(server.connect(PROBE))).containsExactly(200);
    }
  }

  @Test
  void aSilentConnectionIsClosedAtTheHeadDeadline() throws IOException {
    try (TestServer server = new TestServer(CAPACITY, SHORT, NEVER)) {
      assertThat(statuses(server.connect(""))).isEmpty();
    }
  }

  /** The first request must arrive within the deadline, which runs in real time. */
  @Test
  @Tag("long")
  void steadyProgressDoesNotExtendTheHeadDeadlineOfALaterRequest() throws IOException {
    try (TestServer server = new TestServer(CAPACITY, Duration.ofSeconds(2), NEVER)) {
      assertThat(trickle(server.connect("GET /a HTTP/1.1||GET /b HTTP/1.1|X: "), "HTTP/1.1 408"))
          .isTrue();
    }
  }

  @Test
  void steadyProgressDoesNotExtendTheBodyDeadline() throws IOException {
    try (TestServer server = new TestServer(CAPACITY, NEVER, SHORT)) {
      assertThat(trickle(server.connect("PUT /a HTTP/1.1|Content-Length: 9999||"), "HTTP/1.1 400"))
          .isTrue();
    }
  }

  /** Sends a byte every 50 ms, for 30 s at most; returns whether the expected text arrived. */
  private static boolean trickle(Socket client, String expected) throws IOException {
    client.setSoTimeout(50);
    StringBuilder received = new StringBuilder();
    int sent = 0;
    while (sent < 600 && received.indexOf(expected) < 0) {
      try {
        int next = client.getInputStream().read();
        assertThat(next).as("closed after: %s", received).isNotNegative();
        received.append((char) next);
      } catch (SocketTimeoutException quiet) {
        TestServer.send(client, "x");
        sent++;
      }
    }
    return received.indexOf(expected) >= 0;
  }
}
