package io.kringle.pubsub.protocol;

import io.kringle.common.Result;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.CountMatches;
import io.kringle.pubsub.messages.ConsumerMessage.HoldState;
import io.kringle.pubsub.messages.ConsumerMessage.MatchCount;
import io.kringle.pubsub.protocol.support.BacklogHold;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ServiceContext;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Keeps the messages that a consumer's filter leaves out from counting as its backlog. It runs on
 * the leader of the offset, so those messages reach no client.
 */
final class FilteredBacklog {
  private final TopicsContext topics;
  private final ServiceContext context;
  private final BacklogHold hold;

  /** Whether a dispatcher owns the offset. */
  private final BooleanSupplier isDispatching;

  private boolean isSkipping;

  FilteredBacklog(
      TopicsContext topics,
      ServiceContext context,
      BacklogHold hold,
      BooleanSupplier isDispatching) {
    this.topics = topics;
    this.context = context;
    this.hold = hold;
    this.isDispatching = isDispatching;
  }

  boolean isIdle() {
    return !isSkipping;
  }

  void count(CountMatches request, OpenRequest<MatchCount> open) {
    String prefix =
        offset()
            .filter(_ -> ConsumerMessage.collection(request.consumer()).equals(context.id()))
            .map(CommittedOffset::keyPrefix)
            .orElse("");
    new FilterScan(topics, request.consumer().topic(), prefix, request.after(), request.upTo())
        .run()
        .map(found -> new MatchCount(estimate(request, found)))
        .start(count -> context.guard(() -> open.complete(count)));
  }

  /** A scan that has read nothing says nothing about the share of the matches. */
  private static long estimate(CountMatches request, FilterScan.Found found) {
    long read = found.position() - request.after();
    double share = read == 0 ? 1 : (double) found.matches() / read;
    return found.matches() + Math.round(share * Math.max(0, request.upTo() - found.position()));
  }

  /** Moves the offset of a consumer that is away up to its next message. */
  void sweep() {
    if (!isSkipping) {
      isSkipping = true;
      context.whenLoaded(this::load, this::scan);
    }
  }

  private void load() {
    var unusedOffset = offset();
    var unusedTopic = topic();
  }

  private void scan() {
    CommittedOffset from =
        offset().filter(it -> !it.keyPrefix().isEmpty() && it.parking().isEmpty()).orElse(null);
    isSkipping = from != null && topic().isPresent() && !isDispatching.getAsBoolean();
    if (from != null && isSkipping) {
      new FilterScan(topics, topic().orElseThrow(), from.keyPrefix(), from.low(), Long.MAX_VALUE)
          .run()
          .start(found ->
              context.guard(() -> context.whenLoaded(this::load, () -> scanned(from, found))));
    }
  }

  private void scanned(CommittedOffset from, Result<FilterScan.Found> result) {
    isSkipping = false;
    if (result instanceof Result.Ok<FilterScan.Found>(FilterScan.Found found)
        && found.unmatchedUpTo() > from.low()
        && found.epoch() == from.epoch()
        && !isDispatching.getAsBoolean()
        && offset().equals(Optional.of(from))) {
      CollectionView.WriteBatch batch = context.items().batch();
      batch.put(
          CommittedOffset.KEY,
          new CommittedOffset(
                  found.unmatchedUpTo(), from.done(), from.aside(), from.isQuiet(), from.epoch())
              .following(from.seek(), from.keyPrefix()));
      if (context.items().change(batch).isEmpty()) {
        hold.advance();
        if (found.isCut() && found.matches() == 0) {
          sweep();
        }
      }
    }
  }

  private Optional<CommittedOffset> offset() {
    return context.items().find(CommittedOffset.class, CommittedOffset.KEY);
  }

  private Optional<String> topic() {
    return context.items().find(HoldState.class, HoldState.KEY).map(it -> it.consumer().topic());
  }
}
