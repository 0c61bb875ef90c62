package io.kringle.peers.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.PeerChannel;
import io.kringle.ServiceException;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Handlers of peers that throw a {@link ServiceException}. */
final class ExpectedPeerErrorsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).start();
  private final PeerChannel channel =
      ring.get(ring.node(0).peers().connect(ring.node(1).id()), LIMIT);

  @AfterEach
  void close() {
    ring.close();
  }

  private List<KringleFuture<?>> callsThatThrow(ServiceException error) {
    ring.node(1)
        .peers()
        .onMessage(message -> {
          throw error;
        });
    ring.node(1)
        .peers()
        .onRequest(request -> {
          throw error;
        });
    return List.of(channel.send("message"), channel.request(new byte[0], LIMIT));
  }

  @Test
  void senderReceivesCodeAndBody() {
    assertThat(callsThatThrow(new ServiceException("closed", "until noon")))
        .allSatisfy(call ->
            assertThatExceptionOfType(ServiceException.class)
                .isThrownBy(() -> ring.get(call, LIMIT))
                .returns("closed", ServiceException::code)
                .returns("until noon", error -> error.body(String.class)));
  }
}
