package io.kringle.http.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.UnfinishedException;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a client is told of requests, and of those that are over. */
final class WorkDispatcherTest {
  private final WorkDispatcher work = new WorkDispatcher();
  private final EventQueue events = new EventQueue(WorkDispatcher.maxEvents(1));
  private final WorkDispatcher.Worker client = work.add(events, 1, false);

  private CompletableFuture<byte[]> ask() {
    return work.submit(
        number -> QueuedEvent.of(("request " + number).getBytes(UTF_8)),
        Duration.ofHours(1),
        Duration.ofHours(1));
  }

  /** What the client reads now. */
  private List<String> read() {
    List<String> read = new ArrayList<>();
    for (Optional<QueuedEvent> next = events.poll(); next.isPresent(); next = events.poll()) {
      next.get().text().forEach(chunk -> read.add(new String(chunk, UTF_8)));
    }
    return read;
  }

  @Test
  void workerIsToldOfCancelledRequestAndGetsNextRequest() {
    CompletableFuture<byte[]> first = ask();
    CompletableFuture<byte[]> second = ask();
    assertThat(read()).containsExactly("request 1");

    first.cancel(false);

    assertThat(read()).containsExactly("id: 1\nevent: over\ndata: {}\n\n", "request 2");
    assertThat(client.complete(1, new byte[0])).isFalse();
    assertThat(client.complete(2, new byte[0])).isTrue();
    assertThat(second).isCompleted();
    assertThat(read()).isEmpty();
  }

  /** However many requests end while a client reads nothing, no more events wait for it. */
  @Test
  void cancelledUnreadRequestsAreDroppedFromStream() {
    CompletableFuture<byte[]> begun = ask();
    assertThat(read()).containsExactly("request 1");
    begun.cancel(false);
    for (int i = 0; i < 100; i++) {
      ask().cancel(false);
    }
    CompletableFuture<byte[]> last = ask();
    assertThat(last).isNotDone();
    assertThat(read()).containsExactly("id: 1\nevent: over\ndata: {}\n\n", "request 102");
  }

  @Test
  void retiringWorkerFinishesCurrentRequestAndGetsNoMore() {
    CompletableFuture<byte[]> begun = ask();
    CompletableFuture<byte[]> waiting = ask();
    assertThat(work.retire(client)).isTrue();
    assertThat(List.of(waiting, ask()))
        .allMatch(
            each ->
                each.handle(
                        (answer, reason) ->
                            reason instanceof UnfinishedException rest && !rest.hasStarted())
                    .getNow(false));
    assertThat(read()).containsExactly("request 1");
    assertThat(events.isOver()).isFalse();
    assertThat(client.complete(1, new byte[0])).isTrue();
    assertThat(begun).isCompleted();
    assertThat(events.isOver()).isTrue();
  }
}
