package io.kringle.pubsub.protocol.admin;

import io.kringle.Seek;
import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Async;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.ReadConsumer;
import io.kringle.pubsub.messages.ConsumerMessage.SeekConsumer;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.StartNumbers;
import io.kringle.pubsub.protocol.support.TimeSearch;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.Summary;
import java.util.Optional;

/** Finds the message to which a consumer is to go, counts the effect, and asks for the move. */
record ConsumerSeek(TopicsContext context, IndexEntry consumer, Seek seek) {
  Async<Optional<Seek.Result>> run() {
    return context
        .call(consumer, new ReadConsumer(consumer))
        .then(state -> state.offset().map(this::from).orElse(Async.of(Optional.empty())));
  }

  private Async<Optional<Seek.Result>> from(CommittedOffset stored) {
    return TimeSearch.resolve(context, consumer.topic(), seek.to())
        .then(to ->
            context
                .describe(LedgerName.of(consumer.topic()))
                .then(topic -> move(stored.in(topic.epochs()), position(to, topic))));
  }

  private static long position(Start to, Summary topic) {
    long after = StartNumbers.of(to);
    return Math.clamp(
        after == StartNumbers.NOW ? topic.last() : after, topic.first() - 1, topic.last());
  }

  private Async<Optional<Seek.Result>> move(CommittedOffset offset, long after) {
    if (seek.isDryRun()) {
      return effect(offset, after).map(Optional::of);
    }
    long number = context.world().random().nextLong() | 1;
    SeekConsumer request = new SeekConsumer(consumer, offset.seek(), number, after, offset.epoch());
    // The count comes first, so that its failure does not hide a move.
    return effect(offset, after)
        .then(planned ->
            context
                .call(consumer, request)
                .map(response ->
                    response
                        .after()
                        .map(moved ->
                            new Seek.Result(moved + 1, planned.repeated(), planned.skipped()))));
  }

  private Async<Seek.Result> effect(CommittedOffset offset, long after) {
    MessageCounter counter = new MessageCounter(context, consumer, offset);
    long touched = offset.passed().done().stream().reduce(offset.passedUpTo(), Math::max);
    Async<Long> repeated =
        counter
            .all(after, touched)
            .then(
                all -> counter.unacknowledged(after, touched).map(open -> Math.max(0, all - open)));
    return repeated.then(again ->
        counter
            .unacknowledged(0, after)
            .map(skipped -> new Seek.Result(after + 1, again, skipped)));
  }
}
