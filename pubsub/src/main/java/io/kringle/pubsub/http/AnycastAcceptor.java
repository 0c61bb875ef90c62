package io.kringle.pubsub.http;

import io.kringle.AnycastOptions;
import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.UnfinishedException;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.server.Response;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.http.work.WorkDispatcher;
import io.kringle.http.work.WorkStreams;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A subscriber that lets an HTTP client accept or decline the anycasts of a topic, and reply. */
final class AnycastAcceptor implements TopicHandler {
  /** A client that is busy for longer declines, so that the search continues. */
  private static final Duration START_TIMEOUT = Duration.ofMillis(250);

  private final WorkDispatcher dispatcher = new WorkDispatcher();
  private final CompletableFuture<KringleException> failed = new CompletableFuture<>();

  private AnycastAcceptor() {}

  static CompletionStage<Response> open(Request request, String topic) {
    AnycastAcceptor acceptor = new AnycastAcceptor();
    return request
        .after(request.node().topics().onLoop().subscribe(topic, acceptor))
        .thenCompose(subscription ->
            Responses.catching(() -> acceptor.serve(request, topic, subscription::cancel))
                .whenComplete((response, failure) -> {
                  if (failure != null) {
                    subscription.cancel();
                  }
                }));
  }

  private CompletionStage<Response> serve(Request request, String topic, Runnable unsubscribe) {
    return WorkStreams.open(
        request,
        (join, concurrency) -> {
          WorkDispatcher.Worker worker = join.apply(dispatcher);
          WorkStreams.Session session =
              new WorkStreams.Session(
                  topic,
                  false,
                  worker,
                  request.context().settings().maxValueBytes(),
                  () -> dispatcher.retire(worker));
          // Only then, because the replies of a retired client must still reach their senders.
          var _ = worker.ended().thenRun(unsubscribe);
          var unusedFailure = failed.thenAccept(reason -> session.retire(EndedJson.of(reason)));
          return session;
        });
  }

  @Override
  public void received(TopicMessage message) {}

  /** The client takes no published messages, so it misses none. */
  @Override
  public void missed(MissedMessages messages) {}

  @Override
  public void ended(KringleException reason) {
    failed.complete(reason);
  }

  /** A lost client may have handled the message, so it neither accepts nor declines. */
  @Override
  public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
    byte[] payload = message.payload();
    return dispatcher
        .submit(
            number ->
                QueuedEvent.lazy(
                    number,
                    "offer",
                    () -> new TopicJson.Offer(message.headers(), JsonBytes.of(payload)),
                    payload),
            START_TIMEOUT,
            AnycastOptions.MAX_TIMEOUT,
            AnycastOptions.MAX_TIMEOUT,
            () -> true)
        .thenApply(Optional::of)
        .exceptionallyCompose(thrown ->
            ProblemException.unwrap(thrown) instanceof UnfinishedException unfinished
                    && unfinished.hasStarted()
                ? new CompletableFuture<>()
                : CompletableFuture.failedFuture(thrown));
  }
}
