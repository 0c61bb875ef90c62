package io.kringle.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The timeout for a handler's response. */
class ResponseTimeoutTest {
  @Test
  void aLongRunningRequestOutlastsTheTimeoutOfLaterOnes() throws IOException, InterruptedException {
    try (TestServer server =
        new TestServer(10, TestServer.NEVER, TestServer.NEVER, Duration.ofMillis(1))) {
      Socket purge = server.connect("GET /long HTTP/1.1|Host: a|Connection: close||");
      server.executed.take();
      Socket other = server.connect("GET /hang HTTP/1.1|Host: a|Connection: close||");
      assertThat(TestServer.statuses(other)).containsExactly(504);

      server.longResponse.complete(Response.of(200));
      assertThat(TestServer.statuses(purge)).containsExactly(200);
    }
  }
}
