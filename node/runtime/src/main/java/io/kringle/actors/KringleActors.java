package io.kringle.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import akka.pattern.StatusReply;
import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.Registration;
import io.kringle.SubscribeOptions;
import io.kringle.TopicSubscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Connects an Akka actor of the application to topics and services. The node's codec converts the
 * messages, requests and responses. An <i>adapter</i> wraps each in a message of the actor's own
 * protocol, and runs in the actor.
 *
 * <p>Subscriptions and services have the lifetime of the actor's children: they are closed when the
 * actor stops, and when it restarts unless its supervisor keeps the children.
 *
 * @param <T> the type of the actor's messages
 */
public final class KringleActors<T> {
  private final Kringle node;
  private final ActorContext<T> context;
  private final ActorScope scope;

  private KringleActors(Kringle node, ActorContext<T> context, ActorScope scope) {
    this.node = node;
    this.context = context;
    this.scope = scope;
  }

  /**
   * Connects an actor to a node. Call this once, in the actor's setup: it spawns a child. The other
   * methods are thread-safe.
   */
  public static <T> KringleActors<T> of(Kringle node, ActorContext<T> context) {
    return new KringleActors<>(node, context, ActorScope.of(context));
  }

  /**
   * Subscribes the actor to a topic. The actor acknowledges each message through {@link
   * TopicDelivery.Message#done}, so the buffer of the options bounds its mailbox. A gap, or a
   * message that cannot be deserialized, ends the subscription unless the options {@linkplain
   * SubscribeOptions#allowGaps allow gaps}.
   *
   * @return a stage that completes when the subscription is confirmed
   */
  public <M> KringleFuture<TopicSubscription> subscribe(
      String topic,
      Class<M> type,
      SubscribeOptions options,
      Function<TopicDelivery<M>, T> adapter) {
    ActorSubscription<M> subscription =
        new ActorSubscription<>(
            node.topics().topic(topic, type),
            event -> tell(() -> adapter.apply(event)),
            scope,
            options.continuesAfterGap());
    return node.topics().subscribe(topic, subscription, options).thenApply(subscription::confirm);
  }

  /**
   * Registers the actor as the handler of a service on this node. A request counts against the
   * node's limits for unanswered requests while it is in the mailbox, so callers get {@code
   * OVERLOADED} before the mailbox grows further. If the service is closed because the actor stops
   * or restarts, the unanswered calls fail with {@code REFUSED}, and may still take effect.
   *
   * @param timeout the time in which the actor must respond, counted from when it takes the request
   *     from its mailbox; the call then fails with {@code REFUSED}
   * @param adapter receives a request, and the recipient of the response or error. An error counts
   *     like an exception of a handler
   * @return a registration that removes the service when closed
   * @throws IllegalArgumentException if this node already has a service with this name
   */
  public <Q, A> Registration register(
      KringleService<Q, A> service,
      Duration timeout,
      BiFunction<Q, ActorRef<StatusReply<A>>, T> adapter) {
    Registration registration =
        service.handleAsync((request, call) -> {
          CompletableFuture<A> response = new CompletableFuture<>();
          Registration unanswered =
              () ->
                  response.completeExceptionally(
                      new IllegalStateException("the actor has stopped"));
          if (scope.add(unanswered)) {
            tell(() -> adapter.apply(request, replyTo(response, timeout)));
          }
          return response.whenComplete((value, failure) -> scope.remove(unanswered));
        });
    scope.add(registration);
    return () -> {
      scope.remove(registration);
      registration.close();
    };
  }

  /**
   * Sends a request to the node that owns a key.
   *
   * @param adapter receives the response, or the {@link io.kringle.KringleException} of the call
   */
  public <Q, A> void call(
      KringleService<Q, A> service,
      String key,
      Q request,
      CallOptions options,
      Function<StatusReply<A>, T> adapter) {
    context.pipeToSelf(
        service.call(key, request, options),
        (response, failure) ->
            adapter.apply(
                failure == null
                    ? StatusReply.success(response)
                    : StatusReply.error(
                        failure instanceof CompletionException ? failure.getCause() : failure)));
  }

  /** Enqueues a message that is created in the actor, when its turn comes. Keeps the order. */
  private void tell(Supplier<T> message) {
    context.pipeToSelf(CompletableFuture.completedFuture(message), (next, never) -> next.get());
  }

  /**
   * Returns a temporary actor that completes a response. Only {@code ask} creates such an actor
   * cheaply, so this asks a recipient that ignores the question.
   */
  private <A> ActorRef<StatusReply<A>> replyTo(CompletableFuture<A> response, Duration timeout) {
    ActorSystem<Void> system = context.getSystem();
    CompletableFuture<ActorRef<StatusReply<A>>> recipient = new CompletableFuture<>();
    var _ =
        AskPattern.<Boolean, A>askWithStatus(
                system.ignoreRef(), recipient::complete, timeout, system.scheduler())
            .handle((value, failure) ->
                failure == null
                    ? response.complete(value)
                    : response.completeExceptionally(failure));
    return recipient.join();
  }
}
