package io.kringle.pubsub.protocol;

import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.Commit;
import io.kringle.pubsub.messages.ConsumerMessage.CommitResult;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.ConsumerDeleted;
import io.kringle.pubsub.messages.ConsumerMessage.ConsumerSought;
import io.kringle.pubsub.messages.ConsumerMessage.ConsumerState;
import io.kringle.pubsub.messages.ConsumerMessage.CountMatches;
import io.kringle.pubsub.messages.ConsumerMessage.DeleteConsumer;
import io.kringle.pubsub.messages.ConsumerMessage.HoldState;
import io.kringle.pubsub.messages.ConsumerMessage.Holder;
import io.kringle.pubsub.messages.ConsumerMessage.ReadConsumer;
import io.kringle.pubsub.messages.ConsumerMessage.SeekConsumer;
import io.kringle.pubsub.messages.ConsumerMessage.SubscriptionTombstone;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.GroupMessage.ReportAck;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.pubsub.protocol.durable.CommitValidator;
import io.kringle.pubsub.protocol.durable.DurableSubscription;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.group.GroupDispatcher;
import io.kringle.pubsub.protocol.group.SharedGroups;
import io.kringle.pubsub.protocol.support.BacklogHold;
import io.kringle.pubsub.protocol.support.StuckConsumers;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the offset of one consumer group or durable subscription, on the node that leads it.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A group has at most one dispatcher in a term, and only that writes its offset. A deposed
 *       leader commits nothing.
 *   <li>Only the holder of a durable subscription commits its offset, which goes back within an
 *       epoch of the topic only by a seek. A takeover stores the holder and the offset together.
 *   <li>A seek ends the dispatcher or replaces the holder in the step in which it sets the offset.
 *   <li>A commit or report that was sent before a deletion does not undo it while the tombstone
 *       lasts.
 *   <li>A subscriber is confirmed only once the topic holds its messages.
 * </ul>
 */
final class ConsumerLeader implements ServiceState {
  private static final Failure NO_ROOM =
      Failure.of(
          Failure.Kind.OVERLOADED,
          "the node already leads the maximum number of consumer groups for its heap and limits, or"
              + " the token has had its share of them");

  private static final Failure MAY_HAVE_MEMBERS =
      Failure.of(
          Failure.Kind.UNAVAILABLE,
          "the consumer group may have members that its new leader does not know yet; retry");

  /** The time within which the members of a group report to a new leader. */
  private static final long REPORT_NANOS = TopicsConfig.BEAT.multipliedBy(3).toNanos();

  /** The time after which no copy of a commit can still be in transit. */
  private static final long TOMBSTONE_MILLIS = Duration.ofMinutes(10).toMillis();

  private final ServiceContext context;
  private final SharedGroups groups;
  private final DurableSubscriptions durables;
  private final CommitValidator validator;
  private final BacklogHold hold;
  private final SeekPreparation seeks;
  private final FilteredBacklog filtered;
  private final StuckConsumers stuck;
  private final Peer self;
  private final long createdAt;
  private Optional<GroupDispatcher> dispatcher = Optional.empty();

  private ConsumerLeader(
      TopicsContext topics,
      ServiceContext context,
      SharedGroups groups,
      DurableSubscriptions durables,
      CommitValidator validator) {
    this.hold = new BacklogHold(topics, context);
    this.seeks = new SeekPreparation(topics, context, hold);
    this.filtered = new FilteredBacklog(topics, context, hold, this::isDispatching);
    this.stuck = topics.stuck();
    this.self = topics.self();
    this.context = context;
    this.groups = groups;
    this.durables = durables;
    this.validator = validator;
    this.createdAt = context.now();
  }

  static void start(TopicsContext topics, SharedGroups groups, DurableSubscriptions durables) {
    CommitValidator validator = new CommitValidator(topics);
    ReplicatedService.of(
            ConsumerMessage.KIND,
            context -> new ConsumerLeader(topics, context, groups, durables, validator))
        .async(MemberReport.class, ConsumerLeader::report)
        .async(Commit.class, ConsumerLeader::commit)
        .async(SeekConsumer.class, ConsumerLeader::seek)
        .async(CountMatches.class, (leader, request, open) -> leader.filtered.count(request, open))
        .query(ReadConsumer.class, ConsumerLeader::read)
        .command(DeleteConsumer.class, ConsumerLeader::delete)
        .describedAs(items -> "the offset of a consumer group or durable subscription")
        // The holder and the tombstone belong to the original ring.
        .onRestore((key, item) ->
            Optional.of(item)
                .filter(any -> key.equals(CommittedOffset.KEY) || key.equals(HoldState.KEY)))
        .start(topics.services());
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    if (!(request instanceof MemberReport) || !isDispatching()) {
      items.item(HoldState.KEY);
      items.item(CommittedOffset.KEY);
      items.item(Holder.KEY);
      items.item(SubscriptionTombstone.KEY);
    }
  }

  private Result<ConsumerState> read(ReadConsumer read) {
    // The request may name another consumer than the one to whose leader it was sent.
    if (isOwn(read.consumer())) {
      hold.placeIfMissing(read.consumer());
    }
    return Result.ok(
        new ConsumerState(offset(), holderNumber(), members(), stuck.find(read.consumer())));
  }

  private boolean isOwn(IndexEntry consumer) {
    return ConsumerMessage.collection(consumer).equals(context.id());
  }

  private void report(MemberReport report, OpenRequest<ReportAck> open) {
    Optional<Failure> mismatch = mismatch(report.keyPrefix());
    if (mismatch.isPresent()) {
      open.complete(Result.failed(mismatch.get()));
      return;
    }
    if (!isDispatching() && offset().isEmpty()) {
      long deletion = holderNumber();
      if (report.leaving()
          || (deletion != ConsumerMessage.NOBODY && deletion != report.replaces())) {
        // A late copy must not bring a deleted group back.
        open.respond(
            new ReportAck(report.leaving() ? ConsumerMessage.NOBODY : deletion, 0, false, 0));
        return;
      }
    }
    if (!isDispatching()) {
      dispatcher = groups.newDispatcher(context, hold, report);
      dispatcher.ifPresent(started -> started.begin(offset(), report.startAfter()));
    }
    dispatcher.ifPresentOrElse(
        current -> current.report(report, open), () -> open.complete(Result.failed(NO_ROOM)));
  }

  /** Rejects another filter than that with which the consumer was created. */
  private Optional<Failure> mismatch(String keyPrefix) {
    Optional<String> own =
        isDispatching()
            ? dispatcher.map(GroupDispatcher::keyPrefix)
            : offset().map(CommittedOffset::keyPrefix);
    String reason =
        "the consumer was created with the key prefix %s, and not %s; use another name, or delete"
            + " it with 'kringle topic forget'";
    return own.filter(prefix -> !prefix.equals(keyPrefix))
        .map(prefix ->
            Failure.of(
                Failure.Kind.INVALID,
                reason.formatted(Names.abbreviate(prefix), Names.abbreviate(keyPrefix))));
  }

  private void commit(Commit commit, OpenRequest<CommitResult> open) {
    if (!advances(commit)) {
      respond(commit, store(commit), open);
      return;
    }
    String token = context.tokens().caller();
    validator.check(
        commit,
        verdict -> {
          Runnable complete =
              () -> {
                if (open.isOpen()) {
                  context
                      .tokens()
                      .runAs(token, () -> respond(commit, verdict.then(this::store), open));
                }
              };
          context.whenLoaded(this::load, () -> context.guard(complete));
        });
  }

  private void respond(Commit commit, Result<CommitResult> stored, OpenRequest<CommitResult> open) {
    boolean isNew =
        commit.replaces() != commit.subscriber()
            && stored.equals(Result.ok(new CommitResult(commit.subscriber())));
    if (isNew) {
      hold.place(
          commit.consumer(),
          failure -> open.complete(failure.map(Result::<CommitResult>failed).orElse(stored)));
    } else {
      open.complete(stored);
    }
  }

  private boolean advances(Commit commit) {
    return offset()
        .map(stored ->
            commit.epoch() == stored.epoch()
                ? commit.offset() > stored.low()
                : commit.epoch() > stored.epoch())
        .orElse(true);
  }

  private Result<CommitResult> store(Commit commit) {
    Optional<Holder> former = holder();
    long current = holderNumber();
    if (current != commit.subscriber() && current != commit.replaces()) {
      return Result.ok(new CommitResult(current));
    }
    Optional<Failure> mismatch = mismatch(commit.keyPrefix());
    if (mismatch.isPresent()) {
      return Result.failed(mismatch.get());
    }
    CollectionView.WriteBatch batch = context.items().batch();
    if (advances(commit)) {
      batch.put(
          CommittedOffset.KEY,
          new CommittedOffset(commit.offset(), List.of(), List.of(), true, commit.epoch())
              .following(latestSeek(), commit.keyPrefix()));
      hold.advance();
    }
    if (offset().isEmpty()) {
      batch.markAddsStoredData();
      tombstone().ifPresent(any -> batch.remove(SubscriptionTombstone.KEY));
    }
    boolean takesOver = former.isEmpty() || current != commit.subscriber();
    if (takesOver) {
      batch.put(Holder.KEY, new Holder(commit.node(), commit.subscriber()));
    }
    CommitResult response = new CommitResult(commit.subscriber());
    Result<CommitResult> result =
        batch.isEmpty() ? Result.ok(response) : context.items().change(batch, response);
    if (takesOver && result.isOk()) {
      former
          .filter(
              holder -> !DurableSubscription.isSameClient(holder.subscriber(), commit.subscriber()))
          .ifPresent(holder -> dismiss(commit.topic(), holder, ConsumerMessage.NOBODY));
    }
    stuck.passed(commit.consumer(), commit.offset());
    commit
        .current()
        .ifPresent(message ->
            stuck.report(commit.consumer(), message, commit.subscriber(), context.now()));
    return result;
  }

  private long latestSeek() {
    return offset().map(CommittedOffset::seek).orElse(0L);
  }

  private void seek(SeekConsumer request, OpenRequest<ConsumerSought> open) {
    Optional<Result<ConsumerSought>> moot = withoutEffect(request);
    if (moot.isPresent()) {
      open.complete(moot.get());
    } else if (seeks.isBusy()) {
      open.hold(seeks, () -> context.whenLoaded(this::load, () -> seek(request, open)));
    } else {
      seeks.prepare(
          request,
          this::load,
          held -> {
            if (open.isOpen()) {
              open.complete(
                  withoutEffect(request).orElseGet(() -> held.then(to -> move(request, to))));
            }
          });
    }
  }

  /** Returns the response to a seek that must not be applied, or not again. */
  private Optional<Result<ConsumerSought>> withoutEffect(SeekConsumer request) {
    if (offset().isEmpty() || !isOwn(request.consumer())) {
      return Optional.of(Result.ok(new ConsumerSought(Optional.empty())));
    }
    if (latestSeek() == request.seek()) {
      return Optional.of(Result.ok(new ConsumerSought(Optional.of(request.after()))));
    }
    return latestSeek() == request.previous()
        ? Optional.empty()
        : Optional.of(
            Result.failed(Failure.Kind.REFUSED, "another seek has moved the consumer meanwhile"));
  }

  private Result<ConsumerSought> move(SeekConsumer request, SeekPreparation.Position to) {
    CommittedOffset before = offset().orElseThrow();
    end();
    CollectionView.WriteBatch batch = context.items().batch();
    batch.put(
        CommittedOffset.KEY,
        new CommittedOffset(to.after(), List.of(), List.of(), before.isQuiet(), to.epoch())
            .following(request.seek(), before.keyPrefix()));
    Optional<Holder> former = holder();
    long next = DurableSubscription.sibling(holderNumber(), context.random().nextLong());
    if (request.consumer().kind() == IndexMessage.Kind.DURABLE) {
      batch.put(Holder.KEY, new Holder(former.map(Holder::node).orElse(self), next));
    }
    Result<ConsumerSought> result =
        context.items().change(batch, new ConsumerSought(Optional.of(to.after())));
    if (result.isOk()) {
      stuck.forget(request.consumer());
      former.ifPresent(holder -> dismiss(request.consumer().topic(), holder, next));
    }
    return result;
  }

  private Result<ConsumerDeleted> delete(DeleteConsumer request) {
    if (members() > 0) {
      return Result.ok(new ConsumerDeleted(true, true));
    }
    boolean wasActive = offset().filter(stored -> !stored.isQuiet()).isPresent();
    if (!isDispatching() && wasActive && context.now() - createdAt < REPORT_NANOS) {
      return Result.failed(MAY_HAVE_MEMBERS);
    }
    end();
    if (offset().isEmpty() && !request.hasBacklog()) {
      return Result.ok(new ConsumerDeleted(false, false));
    }
    Optional<Holder> former = holder();
    CollectionView.WriteBatch batch = context.items().batch();
    batch.remove(CommittedOffset.KEY);
    batch.remove(Holder.KEY);
    long number = 1 + context.random().nextLong(Long.MAX_VALUE);
    batch.put(SubscriptionTombstone.KEY, new SubscriptionTombstone(number, context.time()));
    hold.release(request.consumer(), batch);
    Result<ConsumerDeleted> result =
        context.items().change(batch, new ConsumerDeleted(true, false));
    if (result.isOk()) {
      stuck.forget(request.consumer());
      former.ifPresent(
          holder -> dismiss(request.consumer().topic(), holder, ConsumerMessage.NOBODY));
    }
    return result;
  }

  private void dismiss(String topic, Holder former, long sibling) {
    TakenOver notice = new TakenOver(topic, former.subscriber(), sibling);
    context.items().whenCommitted(() -> durables.notifyHolder(former.node(), notice));
  }

  private void load() {
    var unusedOffset = offset();
    var unusedHolder = holderNumber();
  }

  private Optional<CommittedOffset> offset() {
    return context.items().find(CommittedOffset.class, CommittedOffset.KEY);
  }

  private Optional<Holder> holder() {
    return context.items().find(Holder.class, Holder.KEY);
  }

  private Optional<SubscriptionTombstone> tombstone() {
    return context.items().find(SubscriptionTombstone.class, SubscriptionTombstone.KEY);
  }

  private long holderNumber() {
    return holder()
        .map(Holder::subscriber)
        .or(() -> tombstone().map(SubscriptionTombstone::number))
        .orElse(ConsumerMessage.NOBODY);
  }

  private int members() {
    return dispatcher.map(GroupDispatcher::memberCount).orElse(0);
  }

  @Override
  public void sweep() {
    context.whenLoaded(this::tombstone, () -> tombstone().ifPresent(this::expire));
    hold.sweep();
    filtered.sweep();
  }

  /** If the change is rejected, the next sweep repeats it. */
  private void expire(SubscriptionTombstone tombstone) {
    long now = context.time();
    CollectionView.WriteBatch batch = context.items().batch();
    if (now < tombstone.time()) {
      // A merge of arcs has set the clock back.
      batch.put(SubscriptionTombstone.KEY, new SubscriptionTombstone(tombstone.number(), now));
    } else if (now - tombstone.time() >= TOMBSTONE_MILLIS) {
      batch.remove(SubscriptionTombstone.KEY);
    }
    if (!batch.isEmpty()) {
      var _ = context.items().change(batch);
    }
  }

  @Override
  public boolean isIdle() {
    return !isDispatching() && hold.isIdle() && !seeks.isBusy() && filtered.isIdle();
  }

  private boolean isDispatching() {
    return dispatcher.filter(current -> !current.hasEnded()).isPresent();
  }

  /** The dispatchers have a budget of their own. */
  @Override
  public boolean isUnloadable() {
    return false;
  }

  @Override
  public void end() {
    dispatcher.ifPresent(GroupDispatcher::end);
  }
}
