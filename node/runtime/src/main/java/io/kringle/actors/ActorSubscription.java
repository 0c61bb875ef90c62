package io.kringle.actors;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleTopic;
import io.kringle.MissedMessages;
import io.kringle.MissedMessagesException;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Forwards the events of a topic to an actor, and stays in the actor's scope while it is open. */
final class ActorSubscription<M> implements TopicHandler, TopicSubscription {
  private final KringleTopic<M> topic;
  private final Consumer<TopicDelivery<M>> actor;
  private final ActorScope scope;
  private final boolean allowsGaps;
  private final CompletableFuture<TopicSubscription> confirmed = new CompletableFuture<>();

  ActorSubscription(
      KringleTopic<M> topic,
      Consumer<TopicDelivery<M>> actor,
      ActorScope scope,
      boolean allowsGaps) {
    this.topic = topic;
    this.actor = actor;
    this.scope = scope;
    this.allowsGaps = allowsGaps;
  }

  /** Takes over the node's subscription, and cancels it if the actor has stopped meanwhile. */
  TopicSubscription confirm(TopicSubscription subscription) {
    confirmed.complete(subscription);
    scope.add(this);
    return this;
  }

  @Override
  public void received(TopicMessage message) {
    accept(message);
  }

  @Override
  public CompletionStage<?> accept(TopicMessage message) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    actor.accept(
        new TopicDelivery.Message<>(
            topic.decode(message), message.sequence(), () -> done.complete(null)));
    return done;
  }

  @Override
  public void missed(MissedMessages messages) {
    if (!allowsGaps) {
      throw new MissedMessagesException(messages);
    }
    actor.accept(new TopicDelivery.Missed<>(messages));
  }

  @Override
  public void ended(KringleException reason) {
    scope.remove(this);
    actor.accept(new TopicDelivery.Ended<>(reason));
  }

  @Override
  public KringleFuture<Void> ended() {
    return confirmed.join().ended();
  }

  @Override
  public long first() {
    return confirmed.join().first();
  }

  @Override
  public KringleFuture<Void> cancel() {
    scope.remove(this);
    return confirmed.join().cancel();
  }
}
