package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request is not handled after its caller has given up, wherever it has waited. */
class AbandonedRequestsTest {
  private static final CallOptions PATIENT = CallOptions.timeout("1m");
  private static final CallOptions BRIEF = CallOptions.timeout("200ms");
  private static final int SERVER = 0;

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(1)
          .seed(3)
          .set("handlers.threads", 1)
          .service(node -> node)
          .start();
  private final int client = ring.addClient();
  private final Kringle caller = ring.joined(client).await();
  private final List<Integer> handled = new ArrayList<>();

  @BeforeEach
  void serve() {
    ring.node(SERVER)
        .services()
        .service("sleep")
        .deduplicated(Duration.ofMinutes(1))
        .handle(request -> {
          handled.add((int) request[0]);
          ring.node(SERVER).clock().sleep(Duration.ofSeconds(request[0]));
          return request;
        });
    sleep(0, PATIENT).await();
    handled.clear();
  }

  @AfterEach
  void close() {
    ring.close();
  }

  private KringleFuture<byte[]> sleep(int seconds, CallOptions options) {
    return caller.services().service("sleep").call("key", new byte[] {(byte) seconds}, options);
  }

  private void occupyTheThread() {
    sleep(5, PATIENT);
    ring.await(() -> handled.contains(5), Duration.ofSeconds(1));
  }

  private List<Integer> handledInTheEnd() {
    ring.run(Duration.ofSeconds(10));
    return handled;
  }

  @Test
  void aRequestThatTimesOutInTheQueueIsNotHandledAndMayBeRetried() {
    occupyTheThread();

    KringleFuture<byte[]> late = sleep(1, BRIEF.idempotencyKey("order"));

    assertThatThrownBy(late::await)
        .isInstanceOfSatisfying(
            KringleException.class,
            failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.OVERLOADED));
    assertThat(handledInTheEnd()).containsExactly(5);
    assertThat(sleep(1, PATIENT.idempotencyKey("order")).await()).containsExactly(1);
  }

  @Test
  void aRequestToAnIdTimesOutInTheQueue() {
    occupyTheThread();

    caller.services().askId(ring.node(SERVER).id(), "sleep", new byte[] {1}, BRIEF.timeout());

    assertThat(handledInTheEnd()).containsExactly(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 500})
  void aCancelledRequestIsNotHandled(int afterMillis) {
    occupyTheThread();
    KringleFuture<byte[]> call = sleep(1, PATIENT);
    if (afterMillis > 0) {
      ring.run(Duration.ofMillis(afterMillis));
    }

    call.toCompletableFuture().cancel(false);

    assertThat(handledInTheEnd()).containsExactly(5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRequestThatTimesOutDuringAPauseIsNotHandled(boolean isServerPaused) {
    ring.pause(isServerPaused ? SERVER : client, Duration.ofMillis(800));

    sleep(1, BRIEF);
    sleep(2, PATIENT);

    assertThat(handledInTheEnd()).containsExactly(2);
  }

  @Test
  void aCallerWhoseClockHasFallenBehindIsServed() {
    ring.drift(client, -0.1);
    ring.run(Duration.ofSeconds(10));

    assertThat(sleep(0, BRIEF).await()).containsExactly(0);
    assertThat(handled).containsExactly(0);
  }
}
