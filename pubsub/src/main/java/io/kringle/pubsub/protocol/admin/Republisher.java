package io.kringle.pubsub.protocol.admin;

import io.kringle.PublishResult;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.GroupMessage.Republish;
import io.kringle.pubsub.messages.GroupMessage.Republished;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import java.util.List;
import java.util.Optional;

/**
 * Publishes a message from a dead-letter topic to its original topic again. A client has a member
 * do that, because its token may permit publishing without reading.
 */
public record Republisher(TopicsContext context, TopicOperations topics, TopicIndex index) {
  /** The read of the dead letter, the transfer of its chunks, and the publication. */
  private static final int LEDGER_TIMEOUTS = 3;

  void serve() {
    context
        .routing()
        .onDeliver(
            Republish.class,
            (delivery, request, responder) -> runHere(request).start(responder::complete));
  }

  /** Implements {@link io.kringle.KringleTopics#republish}. */
  public Async<Optional<PublishResult>> republish(GroupName name, long number) {
    Republish request = new Republish(name, number);
    return (context.self().isClient() ? askMember(request) : runHere(request))
        .map(done ->
            done.sequence() == 0
                ? Optional.empty()
                : Optional.of(new PublishResult(done.sequence(), done.subscribers())));
  }

  private Async<Republished> askMember(Republish request) {
    AskOptions timeout = AskOptions.within(context.ledgerTimeout().multipliedBy(LEDGER_TIMEOUTS));
    return done ->
        context
            .routing()
            .ask(
                Id.ofKey(request.name().topic()),
                request,
                timeout,
                result -> done.accept(result.fold(Republisher::outcome, Republisher::failed)));
  }

  private static Result<Republished> outcome(Message response) {
    return response instanceof Republished republished
        ? Result.ok(republished)
        : Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "the member sent an unexpected response");
  }

  private static Result<Republished> failed(Failure failure) {
    return failure.kind() == Failure.Kind.TIMEOUT
        ? Result.failed(Failure.Kind.OUTCOME_UNKNOWN, failure.message())
        : Result.failed(failure);
  }

  private Async<Republished> runHere(Republish request) {
    long number = request.number();
    Async<List<TopicOperations.Event>> read =
        done -> topics.read(request.name().deadLetters(), Math.max(number, 1) - 1, done);
    return read.then(page ->
        page.stream()
            .filter(letter -> letter.sequence() == number)
            .findFirst()
            .map(letter -> publish(request, Envelope.annotate(letter.payload(), Bytes.EMPTY)))
            .orElse(Async.of(new Republished(0, 0))));
  }

  /** The idempotency key makes a repeated request harmless. */
  private Async<Republished> publish(Republish request, Bytes payload) {
    String key = "dead letter " + request.number() + " of " + request.name().group();
    String once = key.length() <= TopicOperations.MAX_KEY_LENGTH ? key : Id.ofKey(key).toString();
    String topic = request.name().topic();
    index.addTopic(topic);
    Async<PublishResult> publish = done -> topics.publish(topic, Optional.of(once), payload, done);
    return publish.map(published -> new Republished(published.sequence(), published.subscribers()));
  }
}
