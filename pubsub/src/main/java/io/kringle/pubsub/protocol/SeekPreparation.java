package io.kringle.pubsub.protocol;

import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.ConsumerMessage.SeekConsumer;
import io.kringle.pubsub.protocol.support.BacklogHold;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.service.ServiceContext;
import java.util.function.Consumer;

/**
 * Makes a topic keep the messages to which a consumer is about to be moved, while the consumer runs
 * on. A busy topic trims its oldest messages all the time, so the position is final only then.
 */
final class SeekPreparation {
  private final TopicsContext topics;
  private final ServiceContext context;
  private final BacklogHold hold;
  private boolean isBusy;

  /** A position after which the topic has and holds all messages. */
  record Position(long after, int epoch) {}

  SeekPreparation(TopicsContext topics, ServiceContext context, BacklogHold hold) {
    this.topics = topics;
    this.context = context;
    this.hold = hold;
  }

  /** Whether a seek is being prepared. This object is woken when that has ended. */
  boolean isBusy() {
    return isBusy;
  }

  /**
   * Holds the messages until {@code then} has returned.
   *
   * @param load reads the items that {@code then} needs
   */
  void prepare(SeekConsumer request, Runnable load, Consumer<Result<Position>> then) {
    isBusy = true;
    Async<Boolean> placed =
        done ->
            hold.limit(
                request.consumer(),
                request.after(),
                failure ->
                    done.accept(failure.map(Result::<Boolean>failed).orElse(Result.ok(true))));
    placed
        .then(_ -> topics.describe(LedgerName.of(request.consumer().topic())))
        .map(topic -> within(topic, request))
        .start(position ->
            context.guard(() -> context.whenLoaded(load, () -> finish(position, then))));
  }

  private static Position within(Ledgers.Summary topic, SeekConsumer request) {
    long valid = Math.min(request.after(), topic.epochs().lastKeptOf(request.epoch()));
    return new Position(
        Math.clamp(valid, topic.first() - 1, topic.last()), topic.epochs().current());
  }

  private void finish(Result<Position> position, Consumer<Result<Position>> then) {
    then.accept(position);
    isBusy = false;
    hold.unlimit();
    context.wake(this);
  }
}
