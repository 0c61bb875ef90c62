package io.kringle.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.cli.support.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that hangs takes connections, and says nothing on them. */
@Timeout(60)
@Tag("integration")
class SilentNodeTest {
  /** It may pass before or after the connection is made, and the messages differ in that. */
  private static final Duration TIMEOUT = Duration.ofMillis(50);

  @Test
  void aStreamThatDoesNotBeginIsGivenUp() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      NodeClient node = new NodeClient(URI.create("http://127.0.0.1:" + silent.getLocalPort()));

      assertThatThrownBy(() -> node.get("/v1/watch").stream(TIMEOUT))
          .isInstanceOf(CommandFailure.class)
          .hasMessageContaining("no response in time");
    }
  }

  @Test
  void aTransferEndsWhenTheNodeDoesNotAnswerAProbe() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      NodeClient node = new NodeClient(URI.create("http://127.0.0.1:" + silent.getLocalPort()));
      CompletableFuture<String> transfer = new CompletableFuture<>();

      assertThatThrownBy(() -> node.post("/v1/blobs").awaitWhileAlive(transfer, TIMEOUT, TIMEOUT))
          .isInstanceOf(CommandFailure.class)
          .hasMessageContaining("no response in time");
      assertThat(transfer).isCancelled();
    }
  }

  @Test
  void aStreamThatFallsSilentEnds() throws IOException {
    CountDownLatch closed = new CountDownLatch(1);
    InputStream silent =
        new InputStream() {
          @Override
          public int read() throws IOException {
            return read(new byte[1], 0, 1);
          }

          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
              closed.await();
              return -1;
            } catch (InterruptedException ended) {
              throw new IOException(ended);
            }
          }

          @Override
          public void close() {
            closed.countDown();
          }
        };

    try (EventStreamReader events = new EventStreamReader(new IdleTimeoutStream(silent, TIMEOUT))) {
      assertThat(events.next()).isEmpty();
    }
  }
}
