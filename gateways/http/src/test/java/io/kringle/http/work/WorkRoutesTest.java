package io.kringle.http.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.NonRetryableException;
import io.kringle.ResourceRequest;
import io.kringle.RetryAfterException;
import io.kringle.ServiceException;
import io.kringle.UnfinishedException;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.FakeGateway;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Responses;
import io.kringle.http.server.Reply;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.spi.ClientFailureException;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker's event stream, and the routes through which the worker responds. */
final class WorkRoutesTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final FakeGateway gateway = new FakeGateway();
  private final WorkDispatcher dispatcher = new WorkDispatcher();
  private final AtomicInteger heartbeats = new AtomicInteger();
  private String path = "";

  private Reply open(boolean isQueue, String query) {
    WorkStreams.Registrar registrar =
        (join, concurrency) -> {
          WorkDispatcher.Worker worker = join.apply(dispatcher);
          return new WorkStreams.Session(
              "mail", isQueue, worker, 10, () -> dispatcher.retire(worker));
        };
    Reply stream =
        new Reply(Await.join(WorkStreams.open(gateway.request("GET /" + query), registrar)));
    path = stream.drain().replaceFirst("(?s).*(/v1/work/[^\"]+).*", "$1");
    return stream;
  }

  private WorkDispatcher.Result submit() {
    return dispatcher.submit(
        number -> QueuedEvent.of(("<" + number + ">").getBytes(UTF_8)),
        HOUR,
        HOUR,
        HOUR,
        () -> heartbeats.incrementAndGet() > 0);
  }

  private Reply post(String suffix, String body) {
    return gateway.send("POST " + path + suffix, body);
  }

  private static Throwable failureOf(CompletableFuture<byte[]> result) {
    return result.handle((value, failure) -> failure).getNow(null);
  }

  private Throwable report(boolean isQueue, String query, String body) {
    open(isQueue, "");
    CompletableFuture<byte[]> result = submit();
    assertThat(post("/1?" + query, body).status()).isEqualTo(204);
    return failureOf(result);
  }

  @Test
  void aResultIsAcceptedOnceAndFreesItsSlot() {
    Reply stream = open(true, "?concurrency=2");
    List<WorkDispatcher.Result> results = List.of(submit(), submit(), submit());
    assertThat(stream.drain()).isEqualTo("<1><2>");

    assertThat(post("/2", "done").status()).isEqualTo(204);
    post("/2", "again").assertProblem(404, "no caller is waiting");

    assertThat(results.get(1).getNow(null)).asString(UTF_8).isEqualTo("done");
    assertThat(stream.drain()).isEqualTo("<3>");
  }

  @Test
  void oversizedResultFailsItsTask() {
    open(true, "");
    CompletableFuture<byte[]> result = submit();

    post("/1", "eleven char").assertProblem(413, "10 bytes");

    assertThat(failureOf(result)).hasMessageContaining("10 bytes");
    post("/1", "done").assertProblem(404, "no caller is waiting");
  }

  @Test
  void aBatchReportsEachResultAndNamesThoseThatNothingAwaits() {
    open(true, "?concurrency=2");
    List<WorkDispatcher.Result> results = List.of(submit(), submit());

    Reply reply =
        post(
            "",
            "{'results': [{'id': 1, 'value': 'done'}, {'id': 2, 'failed': true, 'noRetry': true},"
                + " {'id': 3}]}");

    assertThat(reply.text())
        .contains("\"id\":3,\"status\":404")
        .doesNotContain("\"id\":1", "\"id\":2");
    assertThat(results.get(0).getNow(null)).asString(UTF_8).isEqualTo("done");
    assertThat(failureOf(results.get(1))).isInstanceOf(NonRetryableException.class);
  }

  @Test
  void aBatchWithAMalformedResultSettlesNothing() {
    open(true, "");
    WorkDispatcher.Result result = submit();

    post("", "{'results': [{'id': 1}, {'id': 2, 'error': 'e'}]}")
        .assertProblem(400, "commands only");

    assertThat(result).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(ints = {11, 2 << 20})
  void aReplyThatIsTooLargeFailsItsCallAtOnce(int size) {
    open(false, "");
    WorkDispatcher.Result result = submit();

    assertThat(post("/1", "x".repeat(size)).status()).isEqualTo(413);

    assertThat(failureOf(result)).hasMessageContaining("exceeds the maximum");
  }

  @Test
  void aFailureCarriesItsReason() {
    assertThat(report(false, "failed", "no flour"))
        .isInstanceOf(ClientFailureException.class)
        .hasMessage("no flour");
  }

  @Test
  void aTaskCanFailForGood() {
    assertThat(report(true, "failed&no-retry", "bad")).isInstanceOf(NonRetryableException.class);
  }

  @Test
  void aTaskCanChooseItsRetryDelay() {
    assertThat(report(true, "failed&retry-after=1h", "busy"))
        .isInstanceOfSatisfying(
            RetryAfterException.class, e -> assertThat(e.delay()).isEqualTo(HOUR));
  }

  @Test
  void aServiceErrorMayBeLongerThanAResult() {
    assertThat(report(false, "error=sold-out", "more than ten bytes"))
        .isInstanceOfSatisfying(
            ServiceException.class, e -> assertThat(e.code()).isEqualTo("sold-out"));
  }

  @Test
  void aWorkerThatReturnsWorkGetsNoMore() {
    assertThat(report(true, "returned", ""))
        .isInstanceOfSatisfying(
            UnfinishedException.class, e -> assertThat(e.hasStarted()).isFalse());
    assertThat(submit()).isCompletedExceptionally();
  }

  @Test
  void returnedWorkGoesToAnotherWorkerOfTheNode() {
    open(false, "");
    WorkDispatcher.Result result = submit();
    EventQueue other = new EventQueue(2);
    dispatcher.add(other, 1, false);

    assertThat(post("/1?returned", "").status()).isEqualTo(204);

    assertThat(result).isNotDone();
    assertThat(other.poll().orElseThrow().content()).asString(UTF_8).isEqualTo("<1>");
  }

  @Test
  void workThatNeverLeftTheNodeIsNotLostWithItsWorker() {
    Reply stream = open(true, "?concurrency=2");
    WorkDispatcher.Result sent = submit();
    stream.drain();
    WorkDispatcher.Result unsent = submit();

    stream.stream().close();

    assertThat(List.of(sent, unsent))
        .map(result -> ((UnfinishedException) failureOf(result)).hasStarted())
        .containsExactly(true, false);
  }

  @Test
  void aWorkerThatDoesNotReadGetsLargeItemsOnlyAsItCatchesUp() {
    Reply stream = open(true, "?concurrency=8");
    byte[] large = new byte[256 << 10];

    for (int i = 0; i < 8; i++) {
      var _ = dispatcher.submit(number -> QueuedEvent.of(large), HOUR, HOUR);
    }

    assertThat(stream.stream().retained()).filteredOn(array -> array.length > 0).hasSize(4);
    assertThat(stream.drain().length()).isEqualTo(8 * large.length);
  }

  @ParameterizedTest
  @CsvSource({
    "true, no-retry, require the",
    "true, upto, messages only",
    "true, retry-after=1s, require the",
    "false, failed&no-retry, tasks only",
    "true, failed&no-retry&retry-after=1s, not both",
    "true, error=e, commands only",
    "false, error=e&failed, cannot be combined",
    "false, error=e&returned, cannot be combined"
  })
  void contradictoryParametersSettleNothing(boolean isQueue, String query, String problem) {
    open(isQueue, "");
    CompletableFuture<byte[]> result = submit();

    post("/1?" + query, "").assertProblem(400, problem);

    assertThat(result).isNotDone();
  }

  @Test
  void aCancelledTaskTakesNoHeartbeatAndKeepsItsSlotUntilItIsConfirmed() {
    Reply stream = open(true, "?confirm");
    WorkDispatcher.Result result = submit();
    assertThat(stream.drain()).isEqualTo("<1>");
    assertThat(post("/1/heartbeat", "").status()).isEqualTo(204);
    post("/2/heartbeat", "").assertProblem(404, "no longer assigned");

    result.cancel(false);

    post("/1/heartbeat", "").assertProblem(404, "no longer assigned");
    assertThat(heartbeats).hasValue(1);
    assertThat(result.released()).isNotDone();
    assertThat(post("/1?failed", "").status()).isEqualTo(404);
    assertThat(result.released()).isDone();
  }

  @Test
  void aClosedWorkerFinishesItsWorkBeforeItsStreamEnds() {
    Reply stream = open(true, "");
    CompletableFuture<byte[]> result = submit();
    assertThat(stream.drain()).isEqualTo("<1>");

    assertThat(gateway.send("DELETE " + path).status()).isEqualTo(204);

    assertThat(stream.stream().isOver()).isFalse();
    assertThat(post("/1", "").status()).isEqualTo(204);
    assertThat(result).isCompleted();
    assertThat(stream.drain()).contains("event: ended", "\"reconnect\":false");
    assertThat(stream.stream().isOver()).isTrue();
  }

  @Test
  void aLostStreamFailsItsWorkAndFreesEverything() {
    Reply stream = open(true, "");
    WorkDispatcher.Result result = submit();
    stream.drain();

    stream.stream().close();

    assertThat(failureOf(result))
        .isInstanceOfSatisfying(
            UnfinishedException.class, e -> assertThat(e.hasStarted()).isTrue());
    assertThat(result.released()).isDone();
    assertThat(gateway.context.slots().count(WorkStreams.GAUGE)).isZero();
    post("/1", "").assertProblem(404, "no such stream");
  }

  @Test
  void aShutdownEndsTheStream() {
    Reply stream = open(true, "");

    gateway.context.slots().shutDown();

    assertThat(stream.drain()).contains("event: ended", "\"reconnect\":true");

    assertThat(stream.stream().isOver()).isTrue();
    assertThat(submit()).isCompletedExceptionally();
  }

  @Test
  void anotherTokenDoesNotSeeTheStream() {
    open(true, "");
    gateway.callAs(
        new Grant("id", "other", Set.of(Role.WORK), Grant.ALL, Grant.ALL, Optional.empty()));

    gateway.send("DELETE " + path).assertProblem(404, "no such stream");
  }

  @Test
  void aRejectedRegistrationIsAConflictAndFreesItsSlot() {
    WorkStreams.Registrar taken =
        (join, concurrency) -> {
          throw new IllegalArgumentException("taken");
        };

    new Reply(
            Await.join(
                Responses.catching(() -> WorkStreams.open(gateway.request("GET /"), taken))
                    .exceptionally(Responses::failure)))
        .assertProblem(409, "taken");

    assertThat(gateway.context.slots().count(WorkStreams.GAUGE)).isZero();
  }

  @Test
  void needsAreAmountsAndMemoryHasAUnit() {
    assertThat(WorkStreams.needs(gateway.request("GET /?needs=cpu=0.5,+memory=1KB").query()))
        .containsExactly(ResourceRequest.cpu(0.5), ResourceRequest.of("memory", 1_024));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cpu", "cpu=0", "cpu=1,", "memory=1"})
  void malformedNeedsAreRejected(String needs) {
    assertThatThrownBy(() -> WorkStreams.needs(gateway.request("GET /?needs=" + needs).query()))
        .isInstanceOf(ProblemException.class)
        .hasMessageContaining("positive amounts");
  }
}
