package io.kringle.pubsub.protocol.anycast;

import io.kringle.AnycastOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.MessageId;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.messages.TreeMessage.AskClient;
import io.kringle.pubsub.messages.TreeMessage.Offer;
import io.kringle.pubsub.messages.TreeMessage.ProbeRequest;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.pubsub.protocol.tree.TopicNode;
import io.kringle.pubsub.protocol.tree.TopicTable;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Delivery;
import io.kringle.routing.Responder;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts the anycasts of this node, and answers the nodes that look for a subscriber here. */
public final class AnycastRequests {
  private final TopicsContext context;
  private final TopicTable topics;
  private final AnycastOffers offers;
  private long numbers;
  private int pending;

  public AnycastRequests(TopicsContext context, TopicTable topics) {
    this.context = context;
    this.topics = topics;
    this.offers = new AnycastOffers(context);
    this.numbers = context.world().random().nextLong() >>> 2;
  }

  public void serve(Routing routing) {
    routing.onDeliver(ProbeRequest.class, this::probe);
    routing.onDeliver(
        Offer.class, (delivery, offer, responder) -> offer(offer, responder::complete));
    routing.onDeliver(
        AskClient.class, (delivery, request, responder) -> askClient(request, responder));
  }

  /** Offers a valid message until {@code acceptors} subscribers have accepted it. */
  public <T> void send(
      String topic,
      Bytes payload,
      int acceptors,
      AnycastOptions options,
      Consumer<Result<T>> done,
      Function<AnycastOutcome, Result<T>> result) {
    if (pending >= context.config().maxPending()) {
      String text = pending + " anycasts are already in flight; retry later";
      context.fail(done, Failure.Kind.OVERLOADED, text);
      return;
    }
    pending++;
    MessageId id = new MessageId(context.self().id(), context.self().incarnation(), numbers++);
    Anycast.Request request = new Anycast.Request(topic, id, payload, acceptors);
    Consumer<AnycastOutcome> ended =
        outcome -> {
          pending--;
          done.accept(result.apply(outcome));
        };
    new Anycast(context, this, request, options, ended).start();
  }

  /** Sends a request to a peer, or handles it locally in a later step. */
  void ask(Peer peer, Message request, AskOptions options, Consumer<Result<Message>> done) {
    if (!context.isSelf(peer.id())) {
      context.routing().ask(peer, request, options, done);
    } else if (request instanceof Offer offer) {
      context.later(() -> offer(offer, done));
    } else {
      context.later(() -> done.accept(Result.ok(probeLocal((ProbeRequest) request))));
    }
  }

  private void askClient(AskClient request, Responder responder) {
    Optional<Peer> client =
        Optional.ofNullable(topics.find(request.topic()))
            .flatMap(topic -> topic.children().client(request.client()));
    if (client.isEmpty()) {
      responder.fail(
          Failure.Kind.UNAVAILABLE,
          "the subscribing client is no longer attached to " + context.self());
      return;
    }
    Message body =
        request.offer().map(Message.class::cast).orElseGet(() -> new ProbeRequest(request.topic()));
    Duration timeout =
        request
            .offer()
            .map(offer -> Duration.ofMillis(Math.max(1, offer.timeoutMillis())))
            .orElse(TopicsConfig.OFFER_TIMEOUT);
    context
        .routing()
        .ask(
            client.get(),
            body,
            AskOptions.within(timeout),
            answer -> responder.complete(relayed(answer)));
  }

  /**
   * {@code OVERLOADED} would let the sender offer the message to another subscriber. This node
   * cannot promise that the client has not got it, because it may have relayed the same request
   * before a restart.
   */
  private static Result<Message> relayed(Result<Message> answer) {
    return answer instanceof Result.Failed<Message> failed
            && answer.hasFailed(Failure.Kind.OVERLOADED)
        ? Result.failed(Failure.Kind.OUTCOME_UNKNOWN, failed.failure().message())
        : answer;
  }

  /**
   * A routed probe is meant for the root. Any other node redirects it, or fails it if no root is
   * known, because the number of subscribers is then unknown.
   */
  private void probe(Delivery delivery, ProbeRequest probe, Responder responder) {
    Id key = Id.ofKey(probe.topic());
    Optional<Peer> root = context.otherLeader(key);
    boolean isRouted = delivery.key().equals(key);
    if (!isRouted || context.ledgers().leads(key)) {
      responder.reply(probeLocal(probe));
    } else if (root.isPresent()) {
      responder.reply(new TreeMessage.RootRedirect(probe.topic(), root.get()));
    } else {
      responder.fail(
          Failure.Kind.UNAVAILABLE,
          context.self()
              + " does not know which node leads topic "
              + probe.topic()
              + "; try again");
    }
  }

  private Message probeLocal(ProbeRequest probe) {
    TopicNode topic = topics.find(probe.topic());
    return topic == null ? nothing(probe) : topic.probe(offers.bootId());
  }

  private TreeMessage.ProbeResponse nothing(ProbeRequest probe) {
    long rootMillis = context.ledgers().ledFor(Id.ofKey(probe.topic())).toMillis();
    return new TreeMessage.ProbeResponse(
        probe.topic(), context.self(), offers.bootId(), 0, 0, 0, rootMillis, List.of());
  }

  private void offer(Offer offer, Consumer<Result<Message>> answer) {
    TopicNode topic = topics.find(offer.topic());
    offers.offer(offer, topic == null ? List.of() : topic.subscribers().active(), answer);
  }

  public void checkInvariants() {
    offers.checkInvariants();
    Invariant.holds(pending >= 0, "the count of pending anycasts is negative", pending);
  }
}
