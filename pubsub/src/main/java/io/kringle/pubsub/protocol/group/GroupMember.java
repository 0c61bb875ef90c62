package io.kringle.pubsub.protocol.group;

import io.kringle.GroupOptions;
import io.kringle.MissedMessages;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.Rejection;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Member;
import io.kringle.pubsub.TopicOperations.Membership;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.GroupMessage;
import io.kringle.pubsub.messages.GroupMessage.FailureReason;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.GroupMessage.ReportAck;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.messages.StartNumbers;
import io.kringle.pubsub.protocol.support.ConfirmationDeadline;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one consumer of a consumer group, and reports its results to the group's dispatching node.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A delivered message is in flight until it is acknowledged or rejected. The result is then
 *       reported to the current dispatcher until that has committed it.
 *   <li>The member does not handle a message that is in flight, acknowledged, or among the last
 *       {@value #RECENT} committed. As an exception, a timed-out message is handled again on
 *       redelivery, because the group may have no other member.
 *   <li>What it knows of a message with an ordering key is valid for one dispatcher. The next
 *       learns only which keys are still being handled, and delivers their messages again.
 *   <li>After a seek, that holds for all messages.
 *   <li>One report is in flight at a time. An idle member reports once per heartbeat.
 * </ul>
 */
final class GroupMember implements Membership {

  private static final int RECENT = 1_024;
  private static final int MAX_IN_FLIGHT = 2 * GroupOptions.MAX_CONCURRENCY;
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Three seconds of retries. A client is also denied while it reconnects. */
  private static final int MAX_DENIALS = 15;

  private final TopicsContext context;
  private final GroupName name;
  private final long number;
  private final Member handler;
  private final GroupOptions options;
  private final Runnable gone;
  private final ConfirmationDeadline deadline;
  private final BoundedMap<Long, Delivery> inFlight = new BoundedMap<>(MAX_IN_FLIGHT);

  /** The attempt number, from 1, the start time of a delivery, and the hash of its ordering key. */
  private record Delivery(int number, long since, long key) {
    boolean hasKey() {
      return key != OrderingKeys.NONE;
    }
  }

  /** The number of the dispatcher, or 0. */
  private long dispatcherNumber;

  /** The seek that the dispatcher follows. */
  private long seek;

  /** The unfinished messages with a key that earlier dispatchers have delivered. */
  private final BoundedMap<Long, Delivery> inherited = new BoundedMap<>(MAX_IN_FLIGHT);

  /** The messages with a key among the latest finished ones. */
  private final Set<Long> withKey = BoundedMap.newSet(2 * RECENT + MAX_IN_FLIGHT);

  private final Set<Long> done = new LinkedHashSet<>();
  private final Set<Long> returned = new LinkedHashSet<>();

  /** The messages that are given back without a failed attempt. */
  private final Set<Long> declined = new LinkedHashSet<>();

  /** The messages that waited for the handler at the last report. */
  private List<Long> waited = List.of();

  /** The latest gap that the handler knows of, and the one that it is being told of. */
  private @Nullable MissedMessages toldGap;

  private @Nullable MissedMessages pendingGap;
  private Consumer<Boolean> onTold = isHandled -> {};

  /** The deletion of the group that this member has seen before its confirmation. */
  private long replaces = ConsumerMessage.NOBODY;

  /** Why the returned messages have failed. */
  private final Map<Long, FailureReason> reasons = new LinkedHashMap<>();

  /** The rejections in the report in flight, except for messages redelivered here since. */
  private final Set<Long> reportedFailures = new LinkedHashSet<>();

  private final Set<Long> recent = BoundedMap.newSet(RECENT);

  /** The topic's epochs. All numbers above refer to the latest. */
  private LedgerEpochs epochs = LedgerEpochs.NONE;

  /** The sender of the latest message, and the acknowledgements of this step for it. */
  private @Nullable Peer dispatcher;

  private final List<Long> untold = new ArrayList<>();

  private long reports;
  private int denials;
  private @Nullable Consumer<Result<Membership>> confirmed;
  private Timer timeout = Timer.NONE;
  private Timer next = Timer.NONE;
  private final List<Runnable> onLeft = new ArrayList<>();
  private boolean isReporting;
  private boolean isNews;
  private boolean isLeaving;
  private boolean hasEnded;

  GroupMember(
      TopicsContext context,
      GroupName name,
      long number,
      Member handler,
      GroupOptions options,
      Runnable gone,
      Consumer<Result<Membership>> confirmed) {
    this.context = context;
    this.name = name;
    this.number = number;
    this.handler = handler;
    this.options = options;
    this.gone = gone;
    this.deadline = new ConfirmationDeadline(context.world());
    this.confirmed = confirmed;
  }

  GroupName name() {
    return name;
  }

  void begin() {
    Failure late = Failure.of(Failure.Kind.TIMEOUT, "timed out finding the leader of " + name);
    timeout = context.after(TopicsConfig.SUBSCRIBE_TIMEOUT, () -> giveUp(late));
    handler.renewed(GroupDispatcher.LEASE);
    report();
  }

  private void giveUp(Failure reason) {
    Consumer<Result<Membership>> waiting = confirmed;
    if (waiting != null) {
      end();
      waiting.accept(Result.failed(reason));
    }
  }

  private void confirm() {
    Consumer<Result<Membership>> waiting = confirmed;
    confirmed = null;
    timeout.cancel();
    if (waiting != null) {
      waiting.accept(Result.ok(this));
    }
  }

  /**
   * Accepts a message, unless it is of a past epoch or another dispatcher. A leaving member returns
   * it. A delivery also confirms the membership, because the response to a report may be late or
   * lost.
   */
  boolean onDeliver(Peer from, GroupMessage.Deliver request) {
    if (request.epochs().current() < epochs.current()
        || (dispatcherNumber != 0
            && request.dispatcher() != 0
            && request.dispatcher() != dispatcherNumber)) {
      return false;
    }
    follow(request.dispatcher(), request.seek());
    dispatcher = from;
    enter(request.epochs());
    NumberedMessage message = request.message();
    long sequence = message.sequence();
    boolean isKnown = isHandling(request) || done.contains(sequence) || recent.contains(sequence);
    if (isKnown) {
      again(sequence);
    } else if (isLeaving) {
      declined.add(sequence);
    } else {
      confirm();
      returned.remove(sequence);
      declined.remove(sequence);
      reasons.remove(sequence);
      reportedFailures.remove(sequence);
      inFlight.putNewest(
          sequence, new Delivery(request.delivery(), context.world().now(), request.key()));
      context.later(() -> handle(message, request.epochs().current()));
    }
    return true;
  }

  /** If the dispatcher is another one, forgets the messages with a key, or all after a seek. */
  private void follow(long latest, long latestSeek) {
    if (latest == dispatcherNumber) {
      return;
    }
    boolean isMoved = latestSeek != seek;
    dispatcherNumber = latest;
    seek = latestSeek;
    if (isMoved) {
      withdraw();
      handler.sought(seek);
    }
    for (long sequence : List.copyOf(inFlight.keySet())) {
      Delivery delivery = Objects.requireNonNull(inFlight.get(sequence));
      if (delivery.hasKey()) {
        inherited.putNewest(sequence, delivery);
      }
      if (delivery.hasKey() || isMoved) {
        inFlight.remove(sequence);
      }
    }
    for (Set<Long> numbers : List.of(done, returned, declined, reasons.keySet(), recent)) {
      numbers.removeIf(sequence -> isMoved || withKey.contains(sequence));
    }
    untold.clear();
    withKey.clear();
  }

  /** Returns the keys of the inherited messages that have not timed out. */
  private List<Long> busyKeys() {
    if (inherited.isEmpty()) {
      return List.of();
    }
    long limit = context.world().now() - options.ackTimeout().toNanos();
    inherited
        .keySet()
        .removeIf(sequence -> Objects.requireNonNull(inherited.get(sequence)).since() - limit < 0);
    return inherited.values().stream().map(Delivery::key).toList();
  }

  /** Tells the handler of a gap, unless it knows of it; {@code told} learns whether it does. */
  void onGap(MissedMessages gap, Consumer<Boolean> told) {
    if (gap.equals(toldGap) || isLeaving || (pendingGap != null && !gap.equals(pendingGap))) {
      told.accept(gap.equals(toldGap));
      return;
    }
    onTold = told;
    if (pendingGap == null) {
      pendingGap = gap;
      confirm();
      context.later(() -> handler.missed(gap, this::told));
    }
  }

  private void told(boolean isHandled) {
    toldGap = isHandled ? pendingGap : toldGap;
    pendingGap = null;
    onTold.accept(isHandled);
  }

  /** Forgets the messages whose numbers the topic has used again. */
  private void enter(LedgerEpochs latest) {
    if (latest.current() > epochs.current()) {
      long kept = latest.lastKeptOf(epochs.current());
      for (Set<Long> numbers :
          List.of(inFlight.keySet(), done, returned, declined, reasons.keySet(), recent)) {
        numbers.removeIf(sequence -> sequence > kept);
      }
      untold.clear();
      epochs = latest;
    }
  }

  /** Returns whether a number still refers to the message that had it in an epoch. */
  private boolean isValid(long sequence, int epoch) {
    return sequence <= epochs.lastKeptOf(epoch);
  }

  private boolean isHandling(GroupMessage.Deliver request) {
    Delivery last = inFlight.get(request.message().sequence());
    return last != null
        && (request.delivery() <= last.number()
            || context.world().now() - last.since() < options.ackTimeout().toNanos());
  }

  /** Reports an acknowledgement again, because only a former dispatcher has seen it. */
  private void again(long sequence) {
    if (recent.remove(sequence)) {
      done.add(sequence);
    }
    if (!inFlight.containsKey(sequence)) {
      reportSoon();
    }
  }

  private void handle(NumberedMessage message, int epoch) {
    context
        .chunks()
        .read(name.topic(), message.payload())
        .start(result -> handle(message, epoch, result));
  }

  /**
   * Reports a message that is no longer retained as missed, and rejects one that cannot be read
   * now.
   */
  private void handle(NumberedMessage message, int epoch, Result<Optional<Bytes>> read) {
    Optional<Bytes> whole = read.fold(found -> found, failure -> Optional.empty());
    if (whole.isPresent()) {
      invokeHandler(message, epoch, whole.get());
    } else if (read instanceof Result.Failed<?> failed) {
      settleIfValid(message.sequence(), epoch, false, Rejection.failed(failed.failure().message()));
    } else if (!hasEnded) {
      context.counters().skipped++;
      handler.missed(
          new MissedMessages(name.topic(), message.sequence(), 1),
          isHandled -> settleIfValid(message.sequence(), epoch, isHandled, handler.lastFailure()));
    }
  }

  private void settleIfValid(long sequence, int epoch, boolean isHandled, Rejection why) {
    if (isValid(sequence, epoch)) {
      settle(sequence, isHandled, why);
    }
  }

  private void invokeHandler(NumberedMessage message, int epoch, Bytes payload) {
    long sequence = message.sequence();
    Delivery delivery = inFlight.get(sequence);
    if (hasEnded || delivery == null || !isValid(sequence, epoch)) {
      inherited.remove(sequence);
      return;
    }
    long deliverer = dispatcherNumber;
    long deliveredAfter = seek;
    context.counters().delivered++;
    try {
      handler.deliver(
          new Event(name.topic(), sequence, payload, message.time(), delivery.number()),
          isHandled -> {
            // The failure of an earlier delivery was counted when it timed out. Its success would
            // let the key's next message run beside the current one.
            boolean counts = isCurrent(sequence, delivery) || (isHandled && !delivery.hasKey());
            if (delivery.hasKey() && deliverer != dispatcherNumber) {
              inherited.remove(sequence);
              reportSoon();
            } else if (isValid(sequence, epoch) && counts && deliveredAfter == seek) {
              settle(sequence, isHandled, handler.lastFailure());
            }
          });
    } catch (RuntimeException thrown) {
      String call = "message %d of consumer group '%s', which will be redelivered";
      context.subscriberFailed(name.topic(), call.formatted(sequence, name.group()), thrown);
      settle(sequence, false, Rejection.of(thrown));
    }
  }

  private boolean isCurrent(long sequence, Delivery delivery) {
    Delivery current = inFlight.get(sequence);
    return current != null && current.number() == delivery.number();
  }

  private void settle(long sequence, boolean isHandled, Rejection why) {
    Delivery delivery = inFlight.remove(sequence);
    if (delivery != null) {
      if (delivery.hasKey()) {
        withKey.add(sequence);
      }
      boolean isFinal = why.kind() == Rejection.Kind.FINAL;
      boolean isLost = why.kind() == Rejection.Kind.LOST;
      if (isHandled) {
        done.add(sequence);
      } else if (why.kind() == Rejection.Kind.DECLINED) {
        declined.add(sequence);
      } else {
        returned.add(sequence);
        reasons.put(sequence, new FailureReason(sequence, why.reason(), isFinal, isLost));
      }
      if (isHandled && isReporting) {
        tellSoon(sequence);
      }
      reportSoon();
    }
  }

  private void tellSoon(long sequence) {
    if (untold.isEmpty()) {
      context.later(this::tellHandled);
    }
    untold.add(sequence);
  }

  private void tellHandled() {
    if (dispatcher != null && !untold.isEmpty()) {
      context
          .world()
          .send(
              dispatcher,
              new GroupMessage.Handled(
                  name, number, epochs.current(), List.copyOf(untold), dispatcherNumber));
    }
    untold.clear();
  }

  /** Batches the acknowledgements of one step. */
  private void reportSoon() {
    if (!isNews) {
      isNews = true;
      context.later(this::report);
    }
  }

  private void report() {
    next.cancel();
    if (isReporting || hasEnded) {
      return;
    }
    isReporting = true;
    isNews = reasons.size() > MemberReport.MAX_REASONS;
    reportedFailures.clear();
    reportedFailures.addAll(returned);
    reasons.keySet().stream().skip(MemberReport.MAX_REASONS).forEach(reportedFailures::remove);
    int capacity = Math.max(options.concurrency(), options.parallelism());
    // A message that was accepted before the leave may have reached the closed handler only since.
    if (handler.isStuck() || isLeaving) {
      withdraw();
      capacity = 0;
    } else if (handler.isBlocked()) {
      // A handler that hangs must hold up no other key.
      withdraw(this::hasKey);
      capacity = Math.clamp(inFlight.size(), 1, capacity);
    }
    List<Long> busyKeys = busyKeys();
    MemberReport report =
        new MemberReport(
            name,
            context.self(),
            context.services().identities().own(),
            number,
            ++reports,
            StartNumbers.of(options.from()),
            replaces,
            capacity,
            options.ackTimeout().toMillis(),
            isLeaving && inFlight.isEmpty() && busyKeys.isEmpty(),
            epochs.current(),
            List.copyOf(inFlight.keySet()),
            restartDelayed(),
            List.copyOf(done),
            List.copyOf(reportedFailures),
            List.copyOf(declined),
            reasons.values().stream().limit(MemberReport.MAX_REASONS).toList(),
            options.maxAttempts(),
            options.retryDelay().toMillis(),
            dispatcherNumber,
            busyKeys,
            options.keyPrefix());
    long sent = context.world().now();
    context
        .consumers()
        .call(report.collection(), report, TIMEOUT, answer -> answered(report, sent, answer));
  }

  /** Another member may have gone on with the key of a message that still waits here. */
  private void withdrawRevoked(MemberReport report) {
    if (report.delayed().stream().anyMatch(this::hasKey)) {
      withdraw();
      reportSoon();
    }
  }

  private boolean hasKey(long sequence) {
    Delivery delivery = inFlight.get(sequence);
    return delivery == null ? inherited.containsKey(sequence) : delivery.hasKey();
  }

  /** Gives back the messages that the handler has not begun. */
  private void withdraw() {
    withdraw(_ -> true);
  }

  private void withdraw(LongPredicate isChosen) {
    for (long sequence : handler.withdraw(isChosen)) {
      inherited.remove(sequence);
      if (inFlight.remove(sequence) != null) {
        declined.add(sequence);
      }
    }
  }

  /** A message that waited at the last report may have begun only just now. */
  private List<Long> restartDelayed() {
    List<Long> waiting = handler.waiting();
    List<Long> delayed =
        Stream.concat(waited.stream(), waiting.stream())
            .distinct()
            .filter(inFlight.keySet()::contains)
            .toList();
    waited = waiting;
    for (long sequence : delayed) {
      Delivery delivery = Objects.requireNonNull(inFlight.get(sequence));
      inFlight.putNewest(
          sequence, new Delivery(delivery.number(), context.world().now(), delivery.key()));
    }
    return delayed;
  }

  private void answered(MemberReport report, long sent, Result<ReportAck> answer) {
    isReporting = false;
    if (hasEnded) {
      return;
    }
    Duration pause = RETRY_DELAY;
    if (answer instanceof Result.Ok<ReportAck> ok
        && ok.value().deletion() != ConsumerMessage.NOBODY) {
      deleted(ok.value().deletion());
      pause = Duration.ZERO;
    } else if (answer instanceof Result.Ok<ReportAck> ok) {
      long latest = ok.value().dispatcher();
      boolean isApplied = latest == 0 || report.dispatcher() == 0 || latest == report.dispatcher();
      if (ok.value().hasRevoked()) {
        withdrawRevoked(report);
      }
      if (isApplied) {
        handler.renewed(GroupDispatcher.LEASE.minusNanos(context.world().now() - sent));
        recorded(report);
      }
      follow(latest, ok.value().seek());
      pause = isNews || !isApplied ? Duration.ZERO : TopicsConfig.BEAT;
    } else if (answer instanceof Result.Failed<ReportAck> failed
        && deadline.endsWith(failed.failure())) {
      giveUp(failed.failure());
      endIfDenied(failed.failure());
    }
    if (!hasEnded) {
      next = context.after(pause, this::report);
    }
  }

  /**
   * A member with too weak a token, or with another filter than its group, would wait for messages
   * for ever.
   */
  private void endIfDenied(Failure failure) {
    if (!hasEnded && ConfirmationDeadline.isFinal(failure) && ++denials > MAX_DENIALS) {
      end();
      handler.ended(failure);
    }
  }

  /** A new member creates the group again. An earlier one has lost its backlog, and must know. */
  private void deleted(long deletion) {
    replaces = deletion;
    if (confirmed == null) {
      end();
      handler.ended(Failure.of(Failure.Kind.REFUSED, name + " was deleted"));
    }
  }

  private void recorded(MemberReport report) {
    denials = 0;
    report.declined().forEach(declined::remove);
    returned.removeAll(reportedFailures);
    reasons.keySet().removeAll(reportedFailures);
    for (long sequence : report.done()) {
      if (done.remove(sequence)) {
        recent.add(sequence);
      }
    }
    confirm();
    if (report.leaving() && done.isEmpty()) {
      end();
    }
  }

  /**
   * Returns the messages in flight, and reports the acknowledgements if time permits. A message
   * with a key that the handler has begun stays until it ends or times out, so that no other member
   * overtakes it.
   */
  @Override
  public void leave(Runnable ended) {
    if (hasEnded) {
      context.later(ended);
      return;
    }
    onLeft.add(ended);
    if (!isLeaving) {
      isLeaving = true;
      withdraw();
      for (long sequence : List.copyOf(inFlight.keySet())) {
        if (!Objects.requireNonNull(inFlight.get(sequence)).hasKey()) {
          inFlight.remove(sequence);
          declined.add(sequence);
        }
      }
      reportSoon();
      boolean isHandling = !inFlight.isEmpty() || !inherited.isEmpty();
      context.after(
          TopicsConfig.SUBSCRIBE_TIMEOUT.plus(isHandling ? options.ackTimeout() : Duration.ZERO),
          this::end);
      context.after(TopicsConfig.SUBSCRIBE_TIMEOUT, this::tellLeft);
    }
  }

  private void end() {
    if (!hasEnded) {
      hasEnded = true;
      next.cancel();
      timeout.cancel();
      inFlight.clear();
      gone.run();
      tellLeft();
    }
  }

  private void tellLeft() {
    onLeft.forEach(Runnable::run);
    onLeft.clear();
  }

  void checkInvariants() {
    List<Long> all = new ArrayList<>(inFlight.keySet());
    all.addAll(done);
    all.addAll(recent);
    boolean areDisjoint = new LinkedHashSet<>(all).size() == all.size();
    Invariant.holds(areDisjoint, "a member has a message twice", name, inFlight, done, recent);
  }
}
