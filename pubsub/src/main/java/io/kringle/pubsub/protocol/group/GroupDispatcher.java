package io.kringle.pubsub.protocol.group;

import io.kringle.Finding;
import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.common.Failure;
import io.kringle.common.LostWork;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.HealthReport;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.FailedMessage;
import io.kringle.pubsub.messages.ConsumerMessage.LastFailure;
import io.kringle.pubsub.messages.GroupMessage;
import io.kringle.pubsub.messages.GroupMessage.Deliver;
import io.kringle.pubsub.messages.GroupMessage.FailureReason;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.GroupMessage.ReportAck;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.messages.StartNumbers;
import io.kringle.pubsub.protocol.group.GroupMembers.Member;
import io.kringle.pubsub.protocol.group.PendingMessages.Pending;
import io.kringle.pubsub.protocol.support.BacklogHold;
import io.kringle.pubsub.protocol.support.RelaySubscriber;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.Ledgers;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ServiceContext;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers each message of a topic to one member of a consumer group. It runs on the leader of the
 * group's offset, and receives the messages as a subscriber of the topic.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A message that has failed too often is dead-lettered before it counts as acknowledged.
 *   <li>The group opens only once the topic holds its messages.
 *   <li>A message fails only if a handler has begun it; time in a buffer does not count.
 *   <li>One member holds a message at a time. The message is redelivered only after that member has
 *       rejected it, left, died, fallen silent or timed out.
 *   <li>A message is neither claimed nor acknowledged before it is published.
 *   <li>First deliveries follow the order of the topic, unless a message waits for its {@linkplain
 *       KeyOrder ordering key}.
 *   <li>A message with a key counts as acknowledged only after a delivery of this dispatcher. So
 *       once a key starts again from an earlier message, it leaves out none of the later ones.
 *   <li>A new dispatcher delivers nothing until the members have had time to report their messages,
 *       unless the committed offset says that none is in flight.
 *   <li>An acknowledgement is confirmed only after it is committed; until then the member repeats
 *       it.
 * </ul>
 */
public final class GroupDispatcher implements RelaySubscriber {
  private static final Logger LOG = Logs.get(GroupDispatcher.class);

  /** The delay before a failed read or dead-letter publish is retried. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /** The time for which a member may be silent. */
  static final Duration LEASE = TopicsConfig.BEAT.multipliedBy(4);

  private static final Failure ENDED =
      Failure.of(Failure.Kind.UNAVAILABLE, "the consumer group is starting again; retry");

  private final TopicsContext context;
  private final ServiceContext service;
  private final Consumer<GroupDispatcher> onEnd;
  private final TopicOperations topics;
  private final GroupName name;
  private final int window;
  private final GroupProgress progress;
  private final GroupMembers members;
  private final PendingMessages pending;
  private final DeadLetterTopic deadLetters;
  private final BacklogHold hold;
  private final GapNotices gaps;
  private final GroupIntake intake;
  private final FailingMessages failing;
  private final Deliveries deliveries;

  /** Tells this dispatcher from the earlier ones of its group. */
  private final long number;

  private @Nullable Subscription subscription;

  /** The epoch of the committed offset; empty for a new group. */
  private OptionalInt storedEpoch = OptionalInt.empty();

  private LedgerEpochs epochs = LedgerEpochs.NONE;
  private boolean isOpen;
  private boolean hasEnded;

  /** The response to the reports that wait when this dispatcher ends. */
  private Failure endReason = ENDED;

  private long dispatchFrom;

  /** Until then, a member that has reported to an earlier dispatcher may report again. */
  private long expectsMemberUntil;

  /** The latest {@linkplain LostWork suspect} that was delivered. Others wait until it is over. */
  private @Nullable Pending suspect;

  private @Nullable Pending culprit;

  GroupDispatcher(
      TopicsContext context,
      ServiceContext service,
      BacklogHold hold,
      TopicOperations topics,
      DeadLetterTopic deadLetters,
      int window,
      String keyPrefix,
      Consumer<GroupDispatcher> onEnd) {
    GroupName name = deadLetters.name();
    this.service = service;
    this.onEnd = onEnd;
    this.window = window;
    this.context = context;
    this.topics = topics;
    this.name = name;
    this.progress = new GroupProgress(service, hold, keyPrefix);
    this.members = new GroupMembers(context);
    this.pending = new PendingMessages(progress, members, context.payloads());
    this.deadLetters = deadLetters;
    this.hold = hold;
    this.gaps = new GapNotices(context, name, members);
    this.intake =
        new GroupIntake(context, service, name.topic(), progress, pending, gaps, this::dispatch);
    this.deliveries = new Deliveries(context);
    this.failing = new FailingMessages(context, name, pending);
    this.number = context.world().random().nextLong() | 1;
    this.dispatchFrom = context.world().now();
    this.expectsMemberUntil = dispatchFrom;
  }

  /** Resumes from the committed offset, or creates the group with the given one. */
  public void begin(Optional<CommittedOffset> committed, long startAfter) {
    long after = startAfter;
    if (committed.isPresent()) {
      progress.restore(committed.get());
      dispatchFrom += committed.get().isQuiet() ? 0 : LEASE.toNanos();
      storedEpoch = OptionalInt.of(committed.get().epoch());
      after = progress.low();
    }
    service.after(TopicsConfig.BEAT, this::tick);
    SubscribeOptions options =
        SubscribeOptions.DEFAULT
            .from(StartNumbers.start(after))
            .keyPrefix(progress.keyPrefix())
            .buffer(window, PendingMessages.MAX_BYTES);
    // A new group takes space from the token of its first member.
    String token = service.tokens().caller();
    topics.subscribe(
        name.topic(),
        this,
        options,
        result -> service.tokens().runAs(token, () -> subscribed(result, committed.isEmpty())));
  }

  private void subscribed(Result<Subscription> result, boolean isNew) {
    if (!(result instanceof Result.Ok<Subscription> ok)) {
      endReason = result.fold(none -> ENDED, failure -> failure);
      end();
    } else if (hasEnded) {
      ok.value().cancel(() -> {});
    } else {
      subscription = ok.value();
      if (isNew) {
        progress.begin(ok.value().settled());
      }
      progress.followFilter(() -> gaps.isEmpty() && !hasEnded ? ok.value().settled() : 0);
      progress.aside().headMap(progress.low() + 1).values().forEach(pending::restore);
      intake.order.restore();

      progress.write(this::stored);
    }
  }

  private void stored(Optional<Failure> refusal) {
    if (refusal.isEmpty() && !hasEnded) {
      hold.place(new IndexEntry(Kind.GROUP, name.topic(), name.group()), this::opened);
    } else {
      opened(refusal);
    }
  }

  private void opened(Optional<Failure> refusal) {
    if (refusal.isPresent()) {
      endReason = refusal.get();
      end();
    } else if (!hasEnded) {
      isOpen = true;
      service.wake(this);
      long wait = Math.max(0, dispatchFrom - context.world().now());
      service.after(Duration.ofNanos(wait), this::dispatch);
    }
  }

  @Override
  public OptionalInt epoch() {
    return storedEpoch;
  }

  /** An epoch that starts later ends this dispatcher; the next one starts from the offset. */
  @Override
  public void entered(LedgerEpochs latest) {
    if (subscription == null) {
      epochs = latest;
      progress.enter(latest);
    } else {
      end();
    }
  }

  @Override
  public void received(Event event) {
    throw new IllegalStateException(
        "a consumer group received a message through the auto-acknowledging callback, but groups"
            + " must acknowledge explicitly");
  }

  @Override
  public void received(Event event, Runnable done) {
    if (hasEnded || progress.isDone(event.sequence())) {
      done.run();
    } else {
      intake.add(new Ledgers.Item(event.sequence(), event.payload(), event.time()), done);
      dispatch();
    }
  }

  @Override
  public void missed(MissedMessages missed) {
    gaps.add(
        missed.from(),
        missed.count(),
        () -> {
          progress.skip(missed.from(), missed.from() + missed.count() - 1);
          progress.write(written -> dispatch());
        });
    dispatch();
  }

  @Override
  public void ended(Failure reason) {
    end();
  }

  /** Applies a member's report, and responds once the result is committed. */
  public void report(MemberReport report, OpenRequest<ReportAck> open) {
    if (hasEnded) {
      open.complete(Result.failed(endReason));
    } else if (!isOpen) {
      open.hold(this, () -> report(report, open));
    } else if (isForAnother(report.dispatcher())) {
      expectsMemberUntil = context.world().now() + LEASE.toNanos();
      open.respondNow(new ReportAck(ConsumerMessage.NOBODY, number, false, progress.seek()));
    } else if (members.isFullFor(report)) {
      String reason = name + " already has the maximum number of members for a consumer group";
      open.complete(Result.failed(Failure.Kind.OVERLOADED, reason));
    } else {
      expectsMemberUntil = context.world().now();
      members.heard(report).ifPresent(member -> apply(report, member));
      progress.write(refusal -> confirm(report, refusal, open));
      dispatch();
    }
  }

  private boolean isForAnother(long dispatcher) {
    return dispatcher != 0 && dispatcher != number;
  }

  /** Frees the capacity of a member before its next report commits the acknowledgements. */
  void handled(Peer from, GroupMessage.Handled handled) {
    members
        .find(from.id(), handled.member())
        .filter(
            member -> handled.epoch() == epochs.current() && !isForAnother(handled.dispatcher()))
        .ifPresent(member ->
            service.guard(() -> {
              handled.sequences().stream()
                  .filter(member.inFlight::containsKey)
                  .forEach(sequence -> acknowledged(member, sequence));
              dispatch();
            }));
  }

  private void acknowledged(Member member, long sequence) {
    member.progress.finished();
    member.inFlight.remove(sequence);
    Pending message = pending.get(sequence);
    // After a late acknowledgement, the key's next message would run beside the redelivery.
    if (message == null || !message.hasKey() || !message.isHeldByOtherThan(member)) {
      intake.finish(sequence);
    }
  }

  private void apply(MemberReport report, Member member) {
    stillValid(report.done(), report).forEach(sequence -> acknowledged(member, sequence));
    for (long sequence : stillValid(report.returned(), report)) {
      member.progress.finished();
      rejected(member, report.reasonOf(sequence));
    }
    stillValid(report.declined(), report).forEach(sequence -> pending.revoke(sequence, member));
    stillValid(report.inFlight(), report)
        .forEach(sequence -> pending.claim(sequence, member, context.world().now()));
    stillValid(report.delayed(), report)
        .forEach(sequence -> member.inFlight.replace(sequence, context.world().now()));
    member.begun.clear();
    member.begun.addAll(report.inFlight());
    member.begun.retainAll(member.inFlight.keySet());
    report.delayed().forEach(member.begun::remove);
    if (report.leaving()) {
      members.remove(member);
      List.copyOf(member.inFlight.keySet()).forEach(sequence -> pending.revoke(sequence, member));
    }
    // Only a report tells whether a message has reached the handler.
    member
        .overdue(context.world().now())
        .forEach(sequence ->
            failed(
                member,
                new FailureReason(sequence, "it was not acknowledged in time", false, false)));
  }

  /**
   * Leaves out the numbers that have referred to other messages since the member got them, and
   * those of future messages, which the group would skip.
   */
  private List<Long> stillValid(List<Long> sequences, MemberReport report) {
    long published = subscription == null ? 0 : subscription.published();
    long kept = Math.min(published, epochs.lastKeptOf(report.epoch()));
    return sequences.stream().filter(sequence -> sequence <= kept).toList();
  }

  private void confirm(
      MemberReport report, Optional<Failure> refusal, OpenRequest<ReportAck> open) {
    if (refusal.isEmpty()) {
      open.respondNow(
          new ReportAck(ConsumerMessage.NOBODY, number, hasRevoked(report), progress.seek()));
      dispatch();
    } else {
      open.complete(Result.failed(refusal.get()));
    }
  }

  private boolean hasRevoked(MemberReport report) {
    return members
        .find(report.node().id(), report.member())
        .map(member -> !report.delayed().stream().allMatch(member.inFlight::containsKey))
        .orElse(true);
  }

  /**
   * A member repeats a rejection until it is confirmed, so one of the previous dispatcher's
   * deliveries may have been counted already, and is ignored. But a final one must still take
   * effect, even before this dispatcher has received the message.
   */
  private void rejected(Member member, FailureReason reason) {
    long sequence = reason.sequence();
    FailedMessage earlier = progress.aside().get(sequence);
    if (reason.isFinal() && (earlier == null || !earlier.isFinal())) {
      pending.claim(sequence, member, context.world().now());
      if (member.inFlight.containsKey(sequence) && !pending.has(sequence)) {
        LastFailure last = new LastFailure(context.world().wallClock(), member.name, reason.text());
        int failures = earlier == null ? 1 : earlier.failures() + 1;
        progress.setAside(new FailedMessage(sequence, failures, Optional.of(last), 0, true));
      }
    }
    failed(member, reason);
  }

  /** Counts a failed delivery, and schedules a retry with jitter while other messages proceed. */
  private void failed(Member member, FailureReason reason) {
    long sequence = reason.sequence();
    long begun = member.inFlight.getOrDefault(sequence, 0L);
    Pending message = pending.revoke(sequence, member).orElse(null);
    if (message != null) {
      failing.add(message, begun, reason.text());
      message.isFinal = reason.isFinal();
      message.losses = reason.isLost() ? message.losses + 1 : 0;
      culprit = LostWork.isCulprit(message.losses) ? message : culprit;
      message.last =
          ++message.failures < member.attempts && !message.isFinal
              ? Optional.empty()
              : Optional.of(
                  new LastFailure(context.world().wallClock(), member.name, reason.text()));
      long mean = message.isFinal ? 0 : member.pauseMillis(message.failures);
      delay(message, Duration.ofMillis(mean / 2 + context.world().random().nextLong(mean + 1)));
      if (message.hasKey()) {
        intake.order.failed(message);
      } else if (progress.setAside(message.asFailed())) {
        pending.setAside(message);
      }
    }
  }

  private void delay(Pending message, Duration delay) {
    message.notBefore = context.world().now() + delay.toNanos();
    pending.setPaused(message, message.failures > 0);
    service.after(
        delay,
        () -> {
          pending.setPaused(message, false);
          dispatch();
        });
  }

  /**
   * Removes a lost member. The messages that it had begun count as failed, because one may have
   * been the cause. If it has reported none, the first is the suspect.
   */
  private void remove(Member member) {
    members.remove(member);
    List<Long> held = List.copyOf(member.inFlight.keySet());
    List<Long> begun = held.stream().filter(member.begun::contains).toList();
    (begun.isEmpty() ? held.stream().limit(1) : begun.stream())
        .forEach(sequence ->
            failed(member, new FailureReason(sequence, "its member was lost", false, true)));
    held.forEach(sequence -> pending.revoke(sequence, member));
  }

  /** Delivers messages in the order of the topic, while members have capacity. */
  private void dispatch() {
    intake.admit();
    if (!isDispatching()) {
      return;
    }
    long now = context.world().now();
    gaps.send();
    for (Pending message = pending.unheldAfter(0);
        message != null;
        message = pending.unheldAfter(message.sequence)) {
      if (!progress.isFiltered() && !progress.isInWindow(message.sequence)) {
        progress.widenWindow(this::dispatch);
        return;
      }
      if (!message.isBusy
          && now - message.notBefore >= 0
          && !waitsForSuspect(message)
          && !members.isBusyWith(message.key)) {
        Optional<Member> member = members.next(message.lastHolder);
        if (member.isEmpty()) {
          return;
        }
        dispatch(message, member.get());
      }
      if (message.payload.isEmpty()
          && !message.isHeld()
          && message.failures == 0
          && !message.hasKey()) {
        // A first delivery waits for its payload, and later ones must not overtake it.
        return;
      }
    }
  }

  private boolean isDispatching() {
    return isOpen && !hasEnded && context.world().now() - dispatchFrom >= 0;
  }

  private boolean waitsForSuspect(Pending message) {
    return LostWork.isSuspect(message.losses)
        && suspect != null
        && suspect.isHeld()
        && pending.contains(suspect);
  }

  private void dispatch(Pending message, Member member) {
    if (message.payload.isEmpty()) {
      message.isBusy = true;
      deadLetters
          .read(message.sequence)
          .start(whenCurrent(message, payload -> loaded(message, payload)));
      return;
    }
    NumberedMessage numbered =
        new NumberedMessage(message.sequence, message.payload.get(), message.time);
    if (message.failures >= member.attempts || message.isFinal) {
      message.isBusy = true;
      LastFailure last =
          message.last.orElseGet(() ->
              new LastFailure(
                  context.world().wallClock(),
                  "",
                  "the group has not stored why its last attempt failed"));
      deadLetters
          .add(numbered, epochs, message.failures, last)
          .start(
              whenCurrent(
                  message,
                  isRetained -> {
                    if (isRetained) {
                      deadLettered(message, last);
                    } else {
                      dropped(message);
                    }
                  }));
      return;
    }

    suspect = LostWork.isSuspect(message.losses) ? message : suspect;
    culprit = LostWork.isCulprit(message.losses) ? message : culprit;
    member.begun(context.world().now());
    member.unconfirmed.add(message.sequence);
    pending.assign(message, member, context.world().now());
    deliveries.send(
        member,
        new Deliver(
            name,
            member.number(),
            numbered,
            epochs,
            message.failures + 1,
            number,
            message.key,
            progress.seek()),
        outcome -> delivered(message.sequence, member, outcome));
  }

  /** Returns a callback that retries after a failure, and ignores a message that has gone. */
  private <T> Consumer<Result<T>> whenCurrent(Pending message, Consumer<T> then) {
    return result -> {
      message.isBusy = false;
      if (hasEnded || !pending.contains(message)) {
        return;
      }
      if (result instanceof Result.Ok<T> ok) {
        then.accept(ok.value());
      } else {
        delay(message, RETRY_DELAY);
      }
    };
  }

  /** Skips the message if the topic no longer retains it. */
  private void loaded(Pending message, Optional<Ledgers.Item> item) {
    if (item.isPresent()) {
      pending.setPayload(message, item.get().payload(), item.get().time());
      dispatch();
    } else {
      dropped(message);
    }
  }

  private void dropped(Pending message) {
    message.isBusy = true;
    context.counters().skipped++;
    gaps.add(message.sequence, 1, () -> skip(message));
    dispatch();
  }

  private void deadLettered(Pending message, LastFailure last) {
    LOG.warn(
        "message {} of {} failed {} times, and was moved to the dead-letter topic '{}'; last on {}:"
            + " {}",
        message.sequence,
        name,
        message.failures,
        name.deadLetters(),
        last.worker(),
        last.reason().replaceAll("\\p{Cc}", " "));
    skip(message);
  }

  private void skip(Pending message) {
    intake.finish(message.sequence);
    progress.write(written -> dispatch());
  }

  /** Removes a member that is unreachable or does not know that it is a member. */
  private void delivered(long sequence, Member member, Deliveries.Outcome outcome) {
    member.unconfirmed.remove(sequence);
    if (outcome != Deliveries.Outcome.TAKEN && !hasEnded && member.inFlight.containsKey(sequence)) {
      pending.revoke(sequence, member);
      if (outcome == Deliveries.Outcome.REFUSED) {
        // The member is gone, so the messages on their way to it have not failed either.
        member.unconfirmed.forEach(other -> pending.revoke(other, member));
      }
      remove(member);
      dispatch();
    }
  }

  void health(HealthReport report) {
    report.warnings(
        Finding.HANDLER_STALLED,
        members.stalled().stream()
            .map(member ->
                member + " finishes no message of " + name + "; take a thread dump, and restart it")
            .toList());
    if (culprit != null && pending.contains(culprit) && LostWork.isCulprit(culprit.losses)) {
      report.action(
          Finding.WORK_LOSES_PROCESSES,
          "message %s of %s keeps losing its members, and may be what ends them; fix their handler"
              .formatted(culprit.sequence, name));
    }
  }

  void shrinkCache() {
    pending.shrinkCache();
  }

  /** Returns the number of members. Until the group is open, that is the one that has begun it. */
  public int memberCount() {
    if (hasEnded) {
      return 0;
    }
    return isOpen && !expectsMember() ? members.size() : Math.max(1, members.size());
  }

  private boolean expectsMember() {
    return context.world().now() - expectsMemberUntil < 0;
  }

  public String keyPrefix() {
    return progress.keyPrefix();
  }

  public boolean hasEnded() {
    return hasEnded;
  }

  /** Checks all timeouts. */
  private void tick() {
    if (!hasEnded && isOpen) {
      members.silent(LEASE).forEach(this::remove);
      if (members.isEmpty() && !expectsMember()) {
        progress.writeLast();
        end();
      } else if (subscription != null) {
        intake.beat(subscription.isBehind(), isDispatching() && members.hasCapacity());
        failing.report(progress.settled());
      }
    }
    if (!hasEnded) {
      service.after(TopicsConfig.BEAT, this::tick);
      dispatch();
    }
  }

  /** Stops dispatching. The members then look for the next dispatcher. */
  public void end() {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    failing.report(progress.settled());
    Subscription ending = subscription;
    subscription = null;
    if (ending != null) {
      ending.cancel(() -> {});
    }
    intake.clear();
    pending.clear();
    gaps.clear();
    progress.close(ENDED);
    service.wake(this);
    onEnd.accept(this);
  }

  void checkInvariants() {
    progress.checkInvariants();
    pending.checkInvariants();
    intake.order.checkInvariants();
  }
}
