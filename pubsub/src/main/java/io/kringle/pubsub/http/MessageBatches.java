package io.kringle.pubsub.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.Headers;
import io.kringle.PublishResult;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.Responses;
import io.kringle.http.server.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Publishes the messages of one HTTP request, in order. Each has its own result. */
final class MessageBatches {
  private static final int MAX_MESSAGES = 4_096;

  private MessageBatches() {}

  static CompletionStage<Response> publish(Request request, String topic) {
    Headers headers = request.messageHeaders();
    return request.read(
        Request.MAX_BATCH_BYTES,
        body -> {
          List<TopicJson.NewMessage> messages =
              RequestJson.parse(body, TopicJson.Batch.class).messages();
          if (messages.size() > MAX_MESSAGES) {
            throw badRequest("a batch may have up to " + MAX_MESSAGES + " messages");
          }
          // Each message gets a copy of the headers.
          long copies = (long) messages.size() * headers.format().length();
          return request
              .context()
              .bodies()
              .expand(request.caller(), copies, () -> publish(request, topic, messages, headers));
        });
  }

  private static CompletionStage<Response> publish(
      Request request, String topic, List<TopicJson.NewMessage> messages, Headers headers) {
    List<byte[]> payloads = new ArrayList<>();
    for (TopicJson.NewMessage each : messages) {
      payloads.add(
          RequestJson.bytes("messages[" + payloads.size() + "]", each.value(), each.base64()));
    }

    List<CompletableFuture<TopicJson.Result>> results = new ArrayList<>();
    for (byte[] payload : payloads) {
      Optional<String> key = messages.get(results.size()).key();
      results.add(
          request
              .cancelOnDisconnect(publishOne(request, topic, key, payload, headers))
              .thenApply(done ->
                  new TopicJson.Result(
                      202, Optional.of(done.sequence()), Optional.empty(), Optional.empty()))
              .exceptionally(MessageBatches::failed)
              .toCompletableFuture());
    }
    return Responses.ok(
        request
            .after(CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)))
            .thenApply(done ->
                new TopicJson.Results(results.stream().map(CompletableFuture::join).toList())));
  }

  static CompletionStage<PublishResult> publishOne(
      Request request, String topic, Optional<String> key, byte[] payload, Headers headers) {
    return key.isPresent()
        ? request.node().topics().publishOnce(topic, key.get(), payload, headers)
        : request.node().topics().publish(topic, payload, headers);
  }

  private static TopicJson.Result failed(Throwable thrown) {
    ProblemJson problem = ProblemException.of(thrown).json();
    return new TopicJson.Result(
        problem.status(),
        Optional.empty(),
        Optional.of(problem.type()),
        Optional.of(problem.detail()));
  }
}
