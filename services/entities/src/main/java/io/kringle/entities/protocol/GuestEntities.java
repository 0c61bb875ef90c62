package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Cancel;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.entities.messages.HostingMessage.Effect;
import io.kringle.entities.messages.HostingMessage.Evaluate;
import io.kringle.entities.messages.HostingMessage.Evaluated;
import io.kringle.entities.messages.HostingMessage.Evaluation;
import io.kringle.entities.messages.HostingMessage.InvokeActor;
import io.kringle.entities.messages.HostingMessage.NoEffect;
import io.kringle.entities.messages.HostingMessage.StopActor;
import io.kringle.entities.protocol.HostedType.Transition;
import io.kringle.ring.Message;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs the application's code for entities that other nodes own. It keeps nothing of a durable
 * entity. An actor lives here until its owner stops it, or it is idle.
 */
final class GuestEntities {
  /**
   * With the other fields, the results fit a message. No effect that an owner accepts is larger.
   */
  private static final int MAX_RESULT_BYTES = 900 * 1024;

  private final HostContext node;
  private final ActivationTable table;

  GuestEntities(HostContext node) {
    this.node = node;
    table = node.table();
  }

  void handle(String name, Message message, Responder responder) {
    HostedType type = node.types().find(name).orElse(null);
    switch (message) {
      case Evaluate request when type instanceof HostedType.Durable durable ->
          evaluate(request, durable, responder);
      case InvokeActor request when type instanceof HostedType.Actors actors ->
          invoke(request, actors, responder);
      case StopActor request -> {
        table.stopIf(request.entity(), actor -> actor.proxy() == request.proxy());
        responder.reply(Handled.NO_REPLY);
      }
      case Cancel request -> {
        Optional.ofNullable(table.use(request.entity()))
            .ifPresent(actor -> actor.cancel(request, node.world().now()));
        responder.reply(Handled.NO_REPLY);
      }
      default -> responder.fail(Failure.Kind.NO_SERVICE, "the host no longer has this type");
    }
  }

  private void evaluate(Evaluate request, HostedType.Durable type, Responder responder) {
    String name = request.entity().type();
    int bytes = request.bytes();
    if (!table.mailboxes.tryTake(name, bytes)) {
      responder.fail(
          Failure.Kind.OVERLOADED, "its host is overloaded: " + table.mailboxes.describe(name));
      return;
    }
    new WatchedRun<>(
            node,
            type,
            request.entity(),
            handler -> new Evaluated(results(request, handler), type.contentType()),
            () -> true,
            result -> {
              table.mailboxes.release(name, bytes);
              responder.complete(result);
            })
        .start();
  }

  /** Runs on a handler thread. Like a local batch, it begins no further command after a while. */
  private static List<Evaluation> results(Evaluate request, Evaluator handler) {
    List<Evaluation> results = new ArrayList<>();
    long end = handler.nanos() + Duration.ofMillis(EntityBatch.MAX_MILLIS).toNanos();
    Optional<Bytes> state = request.state();
    int bytes = 0;
    for (Bytes command : request.commands()) {
      Result<Transition> outcome = handler.handle(state, command);
      Evaluation result = describe(state, outcome);
      bytes += result.bytes();
      if (bytes > MAX_RESULT_BYTES) {
        return results.isEmpty() ? List.of(new NoEffect(EntityBatch.tooLarge(bytes))) : results;
      }
      results.add(result);
      if (outcome instanceof Result.Ok<Transition> ok) {
        state = ok.value().state();
      }
      if (handler.nanos() - end >= 0 || outcome.equals(Result.failed(TimeLimit.EXCEEDED))) {
        break;
      }
    }
    return results;
  }

  private static Evaluation describe(Optional<Bytes> before, Result<Transition> outcome) {
    return outcome.<Evaluation>fold(
        step ->
            new Effect(
                step.state().filter(after -> !step.state().equals(before)),
                step.isDeleted(),
                step.response(),
                step.messages(),
                step.timers(),
                step.headers(),
                step.payer()),
        failure -> new NoEffect(Failed.of(failure)));
  }

  /** The actor of another proxy is stale: its key has been elsewhere in the meantime. */
  private void invoke(InvokeActor request, HostedType.Actors type, Responder responder) {
    EntityId entity = request.request().entity();
    table.stopIf(entity, other -> other.proxy() != request.proxy());
    Activation actor = table.use(entity);
    if (actor == null) {
      Optional<Rejected> rejection = table.makeRoom(entity);
      if (rejection.isPresent()) {
        responder.reply(rejection.get());
        return;
      }
      actor = new ActorActivation(node, entity, entity.position(), type, request.proxy());
      table.add(actor);
    }
    actor.admit(request.request(), node.world().now(), responder::reply, timing -> {});
  }
}
