package io.kringle.pubsub.internal.anycast;

import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.pubsub.internal.tree.Topic;
import io.kringle.pubsub.internal.tree.TopicTable;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.messages.TreeMessage.Look;
import io.kringle.pubsub.messages.TreeMessage.Offer;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.routing.Delivery;
import io.kringle.routing.Responder;
import io.kringle.routing.Routing;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What the origin of an anycast asks of this node: to look at its subscribers, and to offer. */
public final class AnycastRequests {
  private final TopicsContext context;
  private final TopicTable topics;
  private final AnycastOffers offers;

  public AnycastRequests(TopicsContext context, TopicTable topics) {
    this.context = context;
    this.topics = topics;
    this.offers = new AnycastOffers(context);
  }

  /** Handles looks and offers from now on. */
  public void serve(Routing routing) {
    routing.onDeliver(Look.class, this::look);
    routing.onDeliver(
        Offer.class,
        (delivery, offer, responder) -> offer(offer, result -> answer(responder, result)));
  }

  /**
   * A look that has reached the end of its route. If this node is not the topic's root, it answers
   * with the root that it knows. If it knows none, it answers with a failure, as the number of
   * subscribers is unknown.
   */
  private void look(Delivery delivery, Look look, Responder responder) {
    Id key = Id.ofKey(look.topic());
    Optional<Peer> root = context.ledgers().leader(key).filter(peer -> !context.isSelf(peer.id()));
    boolean isRouted = delivery.key().equals(key);
    if (!isRouted || context.ledgers().leads(key)) {
      responder.reply(lookHere(look));
    } else if (root.isPresent()) {
      responder.reply(new TreeMessage.RootAt(look.topic(), root.get()));
    } else {
      responder.fail(
          Failure.of(
              Failure.Kind.UNAVAILABLE,
              context.self() + " knows no root of " + look.topic() + " now: try again"));
    }
  }

  /** What is below this node. */
  public Message lookHere(Look look) {
    Topic topic = topics.find(look.topic());
    return topic == null ? nothing(look) : topic.look(offers.life());
  }

  private TreeMessage.Looked nothing(Look look) {
    long rootMillis = context.ledgers().ledFor(Id.ofKey(look.topic())).toMillis();
    return new TreeMessage.Looked(
        look.topic(), context.self(), offers.life(), 0, 0, 0, rootMillis, List.of());
  }

  /** Offers an anycast to the subscribers here. */
  public void offer(Offer offer, Consumer<Result<Message>> answer) {
    Topic topic = topics.find(offer.topic());
    offers.offer(offer, topic == null ? List.of() : topic.subscribers().active(), answer);
  }

  public void checkInvariants() {
    offers.checkInvariants();
  }

  private static void answer(Responder responder, Result<Message> result) {
    if (result instanceof Result.Ok<Message> ok) {
      responder.reply(ok.value());
    } else {
      responder.fail(((Result.Failed<Message>) result).failure());
    }
  }
}
