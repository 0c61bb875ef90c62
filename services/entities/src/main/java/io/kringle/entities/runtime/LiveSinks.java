package io.kringle.entities.runtime;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.access.GatewayCallers;
import io.kringle.entities.messages.Receiver;
import io.kringle.entities.protocol.Sinks;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.replication.OutboxPosition;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Implements {@link Sinks} with the node's APIs, since no feature depends on another. */
record LiveSinks(Kringle node, Consumer<Runnable> inStep) implements Sinks {
  @Override
  public void send(
      Receiver to,
      OutboxPosition position,
      Bytes payload,
      String payer,
      Consumer<Optional<Failure>> done) {
    Consumer<Optional<Failure>> later = failure -> inStep.accept(() -> done.accept(failure));
    try {
      var _ =
          node.feature(GatewayCallers.class)
              .run(
                  payer,
                  List.of(resource(to)),
                  () -> start(to, position, Envelope.open(payload)).onLoop())
              .whenComplete((sent, thrown) ->
                  later.accept(Optional.ofNullable(thrown).map(LiveSinks::failure)));
    } catch (IllegalArgumentException | IllegalStateException unusable) {
      // The name is reserved, or the node lacks the feature.
      later.accept(Optional.of(failure(unusable)));
    }
  }

  private KringleFuture<?> start(Receiver to, OutboxPosition position, Envelope message) {
    return to instanceof Receiver.ToQueue queue
        ? node.feature(OutboxReceivers.Queues.class)
            .enqueue(queue.name(), position, message.payload(), message.headers())
        : node.feature(OutboxReceivers.Topics.class)
            .publish(
                ((Receiver.ToTopic) to).name(), position, message.payload(), message.headers());
  }

  private static String resource(Receiver to) {
    return to instanceof Receiver.ToQueue queue
        ? "queues/" + queue.name()
        : GatewayCallers.topic(((Receiver.ToTopic) to).name());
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
