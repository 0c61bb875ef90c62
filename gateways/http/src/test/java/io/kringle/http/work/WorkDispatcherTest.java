package io.kringle.http.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.UnfinishedException;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.testkit.Await;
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
      next.get().sent().complete(null);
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
        .allMatch(each ->
            each.handle((answer, reason) ->
                    reason instanceof UnfinishedException rest && !rest.hasStarted())
                .getNow(false));
    assertThat(read()).containsExactly("request 1");
    assertThat(events.isOver()).isFalse();
    assertThat(client.complete(1, new byte[0])).isTrue();
    assertThat(begun).isCompleted();
    assertThat(read()).singleElement().asString().contains("event: ended");
    assertThat(events.isOver()).isTrue();
  }

  @Test
  void newestRequestStartsFirstFromATimeoutUntilNoneWaits() {
    List<CompletableFuture<byte[]>> results = new ArrayList<>(List.of(ask(), ask(), ask()));
    CompletableFuture<byte[]> late =
        work.submit(number -> QueuedEvent.of(new byte[0]), Duration.ZERO, Duration.ofHours(1));
    Await.await().until(late::isDone);

    assertThat(List.of(finish(1), finish(3))).containsExactly("request 1", "request 3");
    results.addAll(List.of(ask(), ask()));
    assertThat(List.of(finish(2), finish(5), finish(6)))
        .containsExactly("request 2", "request 5", "request 6");
    assertThat(results).allMatch(CompletableFuture::isDone);
  }

  /** Reads what the client has received, and replies to a request. */
  private String finish(long number) {
    String received = String.join("", read());
    client.complete(number, new byte[0]);
    return received;
  }
}
