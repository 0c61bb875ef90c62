package io.kringle;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Topics and services for the actors of the application's actor system. All methods may be called
 * from any thread.
 */
public final class KringleActors {
  private final ActorSystem<?> system;
  private final KringleTopics topics;
  private final KringleServices services;
  private final ActorRef<ServiceCall> proxy;

  KringleActors(ActorSystem<?> system, KringleTopics topics, KringleServices services) {
    this.system = system;
    this.topics = topics;
    this.services = services;
    this.proxy =
        system.systemActorOf(
            Behaviors.receiveMessage(
                call -> {
                  serve(call);
                  return Behaviors.same();
                }),
            "kringle-tasks-" + UUID.randomUUID(),
            Props.empty());
  }

  private void serve(ServiceCall call) {
    services
        .ask(call.key(), call.service(), call.request(), call.timeout())
        .whenComplete(
            (reply, failure) ->
                call.replyTo()
                    .tell(
                        failure == null ? StatusReply.success(reply) : StatusReply.error(failure)));
  }

  /**
   * Returns an actor that sends each {@link ServiceCall} to the ring, and replies with the answer.
   */
  public ActorRef<ServiceCall> services() {
    return proxy;
  }

  /**
   * Subscribes an actor to a topic. The actor gets each message at once, so its mailbox can grow
   * without limit. Cancel the subscription when the actor ends.
   */
  public CompletionStage<TopicSubscription> subscribe(
      String topic, ActorRef<TopicMessage> subscriber) {
    return topics.onLoop().subscribe(topic, subscriber::tell);
  }

  /**
   * Subscribes an actor that confirms each message by {@link TopicDelivery.Message#done}. No more
   * messages wait in its mailbox than the options allow. Cancel the subscription when the actor
   * ends.
   */
  public CompletionStage<TopicSubscription> subscribe(
      String topic, ActorRef<TopicDelivery> subscriber, SubscribeOptions options) {
    return topics.onLoop().subscribe(topic, new ActorHandler(subscriber), options);
  }

  /** Passes the messages of a topic on to an actor. */
  private record ActorHandler(ActorRef<TopicDelivery> actor) implements TopicHandler {
    @Override
    public void received(TopicMessage message) {
      accept(message);
    }

    @Override
    public CompletionStage<?> accept(TopicMessage message) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      actor.tell(new TopicDelivery.Message(message, () -> done.complete(null)));
      return done;
    }

    @Override
    public void missed(MissedMessages some) {
      actor.tell(new TopicDelivery.Missed(some));
    }

    @Override
    public void ended(KringleException reason) {
      actor.tell(new TopicDelivery.Ended(reason));
    }
  }

  /**
   * Adds a service to this node that an actor answers.
   *
   * @param timeout how long to wait for the answer of the actor; after that the caller gets {@code
   *     REFUSED}
   * @return removes the service when closed
   * @throws IllegalArgumentException if this node has a service of that name
   */
  public Registration register(String service, ActorRef<ServedRequest> handler, Duration timeout) {
    return services
        .onLoop()
        .register(
            service,
            request ->
                AskPattern.askWithStatus(
                    handler,
                    (ActorRef<StatusReply<byte[]>> replyTo) -> new ServedRequest(request, replyTo),
                    timeout,
                    system.scheduler()));
  }
}
