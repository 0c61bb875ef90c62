package io.kringle.pubsub.protocol.support;

import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.HoldState;
import io.kringle.pubsub.messages.ConsumerMessage.SubscriptionTombstone;
import io.kringle.pubsub.messages.HoldNames;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.Hold;
import io.kringle.replication.Ledgers.HoldResult;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.ServiceContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Makes a topic keep the messages that one consumer has not acknowledged. It runs on the leader of
 * the consumer's offset, and copies that offset to a hold on the topic's ledger.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Only committed state is sent, so a hold is never ahead of its offset, even if a deposed
 *       leader sends it.
 *   <li>A deletion, a creation and a seek each commit a higher generation, so earlier requests
 *       neither advance nor release the hold.
 *   <li>Each sweep sends the state again. That completes what an earlier leader has left, and
 *       replaces a hold that a restore or a recovery has lost.
 * </ul>
 */
public final class BacklogHold {
  /** The time by which a hold trails its offset. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(2);

  /** All holds of a topic share a row, which is thus written about ten times a second at most. */
  private static final Duration INTERVAL_PER_HOLDER = Duration.ofMillis(100);

  /** Spreads the requests of a sweep. */
  private static final Duration SWEEP_SPREAD = Duration.ofSeconds(10);

  private final TopicsContext topics;
  private final ServiceContext context;
  private List<Consumer<Optional<Failure>>> waiting = new ArrayList<>();
  private Optional<IndexEntry> consumer = Optional.empty();
  private Duration interval = MIN_INTERVAL;
  private Timer timer = Timer.NONE;
  private OptionalLong dueAt = OptionalLong.empty();
  private boolean isSending;
  private boolean isOverdue;

  /** The position beyond which the hold does not follow the offset. */
  private long limit = Long.MAX_VALUE;

  private boolean needsGeneration;

  public BacklogHold(TopicsContext topics, ServiceContext context) {
    this.topics = topics;
    this.context = context;
  }

  /**
   * Places the hold of a consumer whose offset has been stored.
   *
   * @param done receives the reason for a failure; it is not called if the term ends first
   */
  public void place(IndexEntry of, Consumer<Optional<Failure>> done) {
    consumer = Optional.of(of);
    waiting.add(done);
    send();
  }

  /** Like {@link #place}, but keeps the messages after a position too, until {@link #unlimit}. */
  public void limit(IndexEntry of, long after, Consumer<Optional<Failure>> done) {
    limit = after;
    needsGeneration = true;
    place(of, done);
  }

  public void unlimit() {
    limit = Long.MAX_VALUE;
    advance();
  }

  /** Places the hold of a consumer that has an offset but never had one. Both items are loaded. */
  public void placeIfMissing(IndexEntry of) {
    if (offset().isPresent() && state().isEmpty()) {
      consumer = Optional.of(of);
      sendWithin(Duration.ZERO);
    }
  }

  /** Lets the hold follow the offset soon. */
  public void advance() {
    sendWithin(interval);
  }

  /** Releases the hold once the batch that deletes the consumer is committed. */
  public void release(IndexEntry of, WriteBatch deletion) {
    deletion.put(HoldState.KEY, next(of, 0, true));
    sendWithin(Duration.ZERO);
  }

  /** Sends the state again. */
  public void sweep() {
    sendWithin(Duration.ofNanos(context.random().nextLong(SWEEP_SPREAD.toNanos())));
  }

  public boolean isIdle() {
    return !isSending && dueAt.isEmpty();
  }

  private void sendWithin(Duration delay) {
    long at = context.now() + delay.toNanos();
    if (dueAt.isEmpty() || at - dueAt.getAsLong() < 0) {
      timer.cancel();
      dueAt = OptionalLong.of(at);
      timer = context.after(delay, this::send);
    }
  }

  private void send() {
    timer.cancel();
    dueAt = OptionalLong.empty();
    isOverdue = isSending;
    if (!isSending) {
      isSending = true;
      List<Consumer<Optional<Failure>>> callbacks = waiting;
      waiting = new ArrayList<>();
      attempt(0, failure -> finish(callbacks, failure));
    }
  }

  private void finish(List<Consumer<Optional<Failure>>> callbacks, Optional<Failure> failure) {
    isSending = false;
    callbacks.forEach(each -> each.accept(failure));
    if (isOverdue) {
      send();
    } else if (failure.filter(reason -> reason.kind() == Failure.Kind.UNAVAILABLE).isPresent()) {
      advance();
    }
  }

  /** Sends the state, in a generation above {@code rejected}. */
  private void attempt(long rejected, Consumer<Optional<Failure>> done) {
    Runnable dryRun =
        () -> {
          var unusedOffset = offset();
          var unusedState = state();
        };
    context.whenLoaded(dryRun, () -> prepare(rejected, done));
  }

  private void prepare(long rejected, Consumer<Optional<Failure>> done) {
    Optional<CommittedOffset> offset = offset();
    Optional<HoldState> stored = state();
    IndexEntry of = stored.map(HoldState::consumer).or(() -> consumer).orElse(null);
    if (of == null || (offset.isEmpty() && stored.isEmpty())) {
      done.accept(Optional.empty());
      return;
    }
    HoldState state =
        stored
            .filter(
                found -> found.isReleased() == offset.isEmpty() && found.generation() > rejected)
            .filter(_ -> !needsGeneration)
            .orElseGet(() -> next(of, rejected, offset.isEmpty()));
    if (!stored.equals(Optional.of(state))) {
      WriteBatch batch = context.items().batch();
      batch.put(HoldState.KEY, state);
      Optional<Failure> refusal = context.items().change(batch);
      if (refusal.isPresent()) {
        done.accept(unavailable(refusal.get()));
        return;
      }
      needsGeneration = false;
    }
    Hold hold =
        new Hold(
            HoldNames.of(of),
            state.generation(),
            offset.map(found -> Math.min(limit, found.settled())),
            offset.map(CommittedOffset::epoch).orElse(0));
    context
        .items()
        .whenCommitted(() ->
            topics
                .ledgers()
                .hold(
                    LedgerName.of(of.topic()),
                    hold,
                    topics.ledgerTimeout(),
                    result -> context.guard(() -> answered(state, result, done))));
  }

  /**
   * The random step keeps a consumer from taking the generation of a predecessor that only the
   * topic remembers, as after a restore. The topic rejects one that is too low.
   */
  private HoldState next(IndexEntry of, long rejected, boolean isReleased) {
    long used = Math.max(rejected, state().map(HoldState::generation).orElse(0L));
    return new HoldState(of, used + 1 + context.random().nextInt(Integer.MAX_VALUE), isReleased);
  }

  private void answered(
      HoldState sent, Result<HoldResult> result, Consumer<Optional<Failure>> done) {
    if (!(result instanceof Result.Ok<HoldResult> ok)) {
      done.accept(result.fold(none -> Optional.empty(), BacklogHold::unavailable));
      return;
    }
    Duration shared = INTERVAL_PER_HOLDER.multipliedBy(ok.value().holders());
    interval = shared.compareTo(MIN_INTERVAL) > 0 ? shared : MIN_INTERVAL;
    switch (ok.value().outcome()) {
      case STALE -> attempt(ok.value().generation(), done);
      case FULL -> {
        String reason =
            "topic %s has the maximum number of consumer groups and durable subscriptions; delete"
                + " some with 'kringle topic forget', and allow ten minutes for their removal";
        done.accept(
            Optional.of(
                Failure.of(
                    Failure.Kind.OVERLOADED,
                    reason.formatted(Names.abbreviate(sent.consumer().topic())))));
      }
      case APPLIED -> {
        if (sent.isReleased()) {
          context.whenLoaded(() -> isObsolete(sent), () -> forget(sent));
        }
        done.accept(Optional.empty());
      }
    }
  }

  /** While the tombstone lasts, the next consumer of this name needs the generation. */
  private boolean isObsolete(HoldState released) {
    return state().equals(Optional.of(released))
        && offset().isEmpty()
        && context.items().find(SubscriptionTombstone.class, SubscriptionTombstone.KEY).isEmpty();
  }

  /** If the change is rejected, the next sweep repeats it. */
  private void forget(HoldState released) {
    if (isObsolete(released)) {
      WriteBatch batch = context.items().batch();
      batch.remove(HoldState.KEY);
      var _ = context.items().change(batch);
    }
  }

  private static Optional<Failure> unavailable(Failure cause) {
    String reason = "cannot tell the topic to keep the consumer's messages: " + cause.message();
    return Optional.of(Failure.of(Failure.Kind.UNAVAILABLE, reason));
  }

  private Optional<CommittedOffset> offset() {
    return context.items().find(CommittedOffset.class, CommittedOffset.KEY);
  }

  private Optional<HoldState> state() {
    return context.items().find(HoldState.class, HoldState.KEY);
  }
}
