package io.kringle.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleServices;
import io.kringle.KringleTopics;
import io.kringle.MissedMessages;
import io.kringle.Registration;
import io.kringle.SubscribeOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Exposes topics and services to the actors of the application's Akka actor system. All methods are
 * thread-safe.
 */
public final class KringleActors {
  private final ActorSystem<?> system;
  private final KringleTopics topics;
  private final KringleServices services;
  private final ActorRef<ServiceCall> proxy;

  private KringleActors(ActorSystem<?> system, KringleTopics topics, KringleServices services) {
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
            "kringle-services-" + UUID.randomUUID(),
            Props.empty());
  }

  /**
   * Returns an adapter between a node and an actor system. The adapter has an actor that lives as
   * long as the actor system, so create it once and reuse it.
   */
  public static KringleActors of(Kringle node, ActorSystem<?> system) {
    return new KringleActors(system, node.topics(), node.services());
  }

  private void serve(ServiceCall call) {
    CompletableFuture.completedStage(call.timeout())
        .thenApply(CallOptions::timeout)
        .thenCompose(
            options -> services.service(call.service()).call(call.key(), call.request(), options))
        .whenComplete(
            (reply, failure) ->
                call.replyTo()
                    .tell(
                        failure == null
                            ? StatusReply.success(reply)
                            : StatusReply.error(
                                failure instanceof CompletionException
                                    ? failure.getCause()
                                    : failure)));
  }

  /**
   * Returns an actor that sends each {@link ServiceCall} to the ring and replies with the response.
   */
  public ActorRef<ServiceCall> services() {
    return proxy;
  }

  /**
   * Subscribes an actor to a topic. Messages are delivered without backpressure, so the actor's
   * mailbox can grow without bound. Close the subscription when the actor terminates.
   */
  public KringleFuture<TopicSubscription> subscribe(
      String topic, ActorRef<TopicMessage> subscriber) {
    return topics.onLoop().subscribe(topic, subscriber::tell);
  }

  /**
   * Subscribes an actor that acknowledges each message through {@link TopicDelivery.Message#done}.
   * The options limit the number of messages in its mailbox. Close the subscription when the actor
   * terminates.
   */
  public KringleFuture<TopicSubscription> subscribe(
      String topic, ActorRef<TopicDelivery> subscriber, SubscribeOptions options) {
    return topics.onLoop().subscribe(topic, new ActorHandler(subscriber), options);
  }

  /** Forwards the messages of a topic to an actor. */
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
    public void missed(MissedMessages messages) {
      actor.tell(new TopicDelivery.Missed(messages));
    }

    @Override
    public void ended(KringleException reason) {
      actor.tell(new TopicDelivery.Ended(reason));
    }
  }

  /**
   * Registers an actor as the handler of a service on this node.
   *
   * @param timeout the maximum time to wait for the actor's response; the call then fails with
   *     {@code REFUSED}
   * @return a registration that removes the service when closed
   * @throws IllegalArgumentException if this node already has a service with this name
   */
  public Registration register(String service, ActorRef<ServedRequest> handler, Duration timeout) {
    return services
        .onLoop()
        .service(service)
        .handleAsync(
            (request, context) ->
                AskPattern.askWithStatus(
                    handler,
                    (ActorRef<StatusReply<byte[]>> replyTo) -> new ServedRequest(request, replyTo),
                    timeout,
                    system.scheduler()));
  }
}
