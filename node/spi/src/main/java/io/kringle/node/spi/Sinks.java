package io.kringle.node.spi;

import io.kringle.common.Failure;
import io.kringle.replication.Effect;
import io.kringle.replication.OutboxPosition;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Takes the effects in the outboxes of entities and transactions to task queues and topics. */
@FunctionalInterface
public interface Sinks {
  /**
   * Enqueues a task or publishes a message, unless its destination has taken it before.
   *
   * @param done runs at most once, in a later step; it gets the failure, if any, which is {@code
   *     UNAVAILABLE} if it may pass by itself
   */
  void send(Effect effect, OutboxPosition position, Consumer<Optional<Failure>> done);

  /** The number of effects that a destination accepted, and the failure of the next. */
  record Pushed(int count, Optional<Failure> failure) {}

  /**
   * Sends effects one by one, so that a failure cannot reorder them.
   *
   * @param window the oldest effects of an outbox for one destination, as {@link OutboxPosition}
   *     requires
   * @param count how many of them to send
   */
  default void push(
      Id sender, long version, List<Effect> window, int count, Consumer<Pushed> done) {
    OutboxPosition position =
        new OutboxPosition(sender, version, window.stream().map(Effect::id).toList());
    send(
        window.getFirst(),
        position,
        failure -> {
          if (failure.isPresent() || count == 1) {
            done.accept(new Pushed(failure.isPresent() ? 0 : 1, failure));
          } else {
            push(
                sender,
                version,
                window.subList(1, window.size()),
                count - 1,
                rest -> done.accept(new Pushed(rest.count + 1, rest.failure)));
          }
        });
  }
}
