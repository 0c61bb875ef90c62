package io.kringle.node.spi;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.Failure;
import io.kringle.common.access.GatewayCallers;
import io.kringle.replication.Effect;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.TaskTerms;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Implements {@link Sinks} with the node's APIs, since no feature depends on another. */
public record LiveSinks(Kringle node, Consumer<Runnable> inStep) implements Sinks {
  @Override
  public void send(Effect effect, OutboxPosition position, Consumer<Optional<Failure>> done) {
    Consumer<Optional<Failure>> later = failure -> inStep.accept(() -> done.accept(failure));
    try {
      var _ =
          node.feature(GatewayCallers.class)
              .run(
                  effect.payer(),
                  List.of(resource(effect.to())),
                  () -> start(effect, position).onLoop())
              .whenComplete((sent, thrown) ->
                  later.accept(Optional.ofNullable(thrown).map(LiveSinks::failure)));
    } catch (IllegalArgumentException | IllegalStateException unusable) {
      // The name is reserved, or the node lacks the feature.
      later.accept(Optional.of(failure(unusable)));
    }
  }

  private KringleFuture<?> start(Effect effect, OutboxPosition position) {
    Envelope message = Envelope.open(effect.envelope());
    String name = effect.to().name();
    return effect.to().isQueue()
        ? node.feature(OutboxReceivers.Queues.class)
            .enqueue(
                name,
                position,
                message.payload(),
                TaskTerms.options(effect.terms(), message.headers()))
        : node.feature(OutboxReceivers.Topics.class)
            .publish(name, position, message.payload(), message.headers());
  }

  private static String resource(Effect.Destination to) {
    return to.isQueue() ? "queues/" + to.name() : GatewayCallers.topic(to.name());
  }

  private static Failure failure(Throwable thrown) {
    Throwable cause = ApiFailures.cause(thrown);
    boolean mayPass =
        cause instanceof KringleException known
            && switch (known.kind()) {
              case UNAVAILABLE, OVERLOADED, TIMEOUT, OUTCOME_UNKNOWN, CLOSED -> true;
              default -> false;
            };
    return Failure.of(
        mayPass ? Failure.Kind.UNAVAILABLE : Failure.Kind.REFUSED,
        String.valueOf(cause.getMessage()));
  }
}
