package io.kringle.pubsub.internal.group;

import io.kringle.MissedMessages;
import io.kringle.PublishResult;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.internal.RelaySubscriber;
import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.pubsub.messages.GroupMessage.Deliver;
import io.kringle.pubsub.messages.GroupMessage.DeliverAck;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.GroupMessage.ReportAck;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the messages of a topic to the members of a group, each to one of them: the node that leads
 * the group's ledger. It hears of the messages as a subscriber of the topic.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Every message above {@link GroupLedger#low} that has come and is not acknowledged is in
 *       {@code messages}, and every one that is set aside: at most {@link CommittedOffset#WINDOW}
 *       and 4 MiB, or one, and {@link CommittedOffset#MAX_ASIDE} and as much.
 *   <li>A message that failed too often is a dead letter before it counts as acknowledged.
 *   <li>A message is with one member at a time; it goes to another only when that one has given it
 *       back, left, died, been silent, or not acknowledged it in time.
 *   <li>A message is handed out for the first time in the order of the topic.
 *   <li>A new dispatcher hands out nothing until members have had time to tell what they have in
 *       hand, unless the place that it found says that no member has anything.
 *   <li>What a member says to be done is confirmed to it once it is written into the ledger; until
 *       then it says so again.
 * </ul>
 */
final class GroupDispatcher implements RelaySubscriber {
  private static final int MAX_BYTES = 4 << 20;

  /** Until a dead letter that could not be published is tried again. */
  private static final Duration BURY_AGAIN = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(GroupDispatcher.class);
  private final TopicsContext context;
  private final TopicOperations topics;
  private final GroupName name;
  private final GroupLedger ledger;
  private final GroupMembers roster;
  private final DeadLetterTopic deadLetters;
  private final TreeMap<Long, Waiting> messages = new TreeMap<>();

  /** Of the messages that are set aside and at hand. */
  private int asideBytes;

  /** Reports that came before the group's place was known. */
  private List<Runnable> early = new ArrayList<>();

  private @Nullable Subscription subscription;
  private boolean isOpen;
  private boolean hasEnded;
  private long handsOutAt;

  GroupDispatcher(TopicsContext context, TopicOperations topics, GroupName name) {
    this.context = context;
    this.topics = topics;
    this.name = name;
    this.ledger = new GroupLedger(context, name);
    this.roster = new GroupMembers(context);
    this.deadLetters = new DeadLetterTopic(context, topics, name);
    this.handsOutAt = context.world().now();
  }

  // ---- beginning

  /**
   * Finds the group's place, or gives it one.
   *
   * @param startAfter where it is to begin if it is new
   */
  void begin(long startAfter) {
    Result<Optional<CommittedOffset>> read = ledger.read();
    if (read instanceof Result.Ok<Optional<CommittedOffset>> ok) {
      if (ok.value().isEmpty()) {
        ledger.create(created -> subscribe(created, startAfter, true));
      } else {
        Duration grace = ok.value().get().isQuiet() ? Duration.ZERO : lease();
        handsOutAt = context.world().now() + grace.toNanos();
        ledger.aside().headMap(ledger.low() + 1).forEach(this::remember);
        subscribe(read, ledger.low(), false);
      }
    } else {
      end();
    }
  }

  /** It does not come again: it is read when it is to be handed out. */
  private void remember(long sequence, int failures) {
    Waiting waiting = new Waiting(new NumberedMessage(sequence, Bytes.EMPTY), () -> {}, null);
    waiting.failures = failures;
    waiting.isLoaded = false;
    messages.put(sequence, waiting);
  }

  private void subscribe(Result<?> prepared, long after, boolean isNew) {
    if (!prepared.isOk() || hasEnded) {
      end();
      return;
    }
    Start start = after == MemberReport.FROM_NOW ? new Start.Now() : new Start.After(after);
    SubscribeOptions options =
        SubscribeOptions.DEFAULT.from(start).buffer(CommittedOffset.WINDOW, MAX_BYTES);
    topics.subscribe(name.topic(), this, options, result -> subscribed(result, isNew));
  }

  private void subscribed(Result<Subscription> result, boolean isNew) {
    if (result instanceof Result.Ok<Subscription> ok) {
      subscription = ok.value();
      if (hasEnded) {
        ok.value().cancel(() -> {});
        return;
      }
      if (isNew) {
        ledger.begin(ok.value().next() - 1);
      }
      ledger.reopen();
      ledger.write(false, this::opened);
    } else {
      end();
    }
  }

  private void opened(Result<Long> written) {
    if (!written.isOk()) {
      end();
    } else if (!hasEnded) {
      isOpen = true;
      List<Runnable> waiting = early;
      early = new ArrayList<>();
      waiting.forEach(Runnable::run);
      long wait = Math.max(0, handsOutAt - context.world().now());
      context.world().after(Duration.ofNanos(wait), this::dispatch);
    }
  }

  // ---- what the topic brings

  @Override
  public void received(Event event) {
    throw new IllegalStateException("a dispatcher takes its time");
  }

  @Override
  public void received(Event event, Runnable done) {
    long sequence = event.sequence();
    if (hasEnded || ledger.isDone(sequence)) {
      done.run();
    } else {
      NumberedMessage message = new NumberedMessage(sequence, event.payload());
      Waiting waiting = new Waiting(message, done, roster.holderOf(sequence));
      waiting.failures = ledger.aside().getOrDefault(sequence, 0);
      messages.put(sequence, waiting);
      if (waiting.failures > 0) {
        setAside(waiting);
      }
      dispatch();
    }
  }

  /** Messages that the topic does not keep any more are handed to no member. */
  @Override
  public void missed(MissedMessages missed) {
    ledger.skip(missed.from(), missed.from() + missed.count() - 1);
  }

  @Override
  public void ended(Failure reason) {
    end();
  }

  // ---- what members say

  /** A member's report; its answer comes once what it says is written. */
  void report(MemberReport report, Responder responder) {
    if (hasEnded) {
      refuse(responder);
    } else if (isOpen) {
      take(report, responder);
    } else if (early.size() >= context.config().limits().pending()) {
      refuse(responder);
    } else {
      early.add(() -> report(report, responder));
    }
  }

  private void refuse(Responder responder) {
    responder.fail(
        Failure.of(
            Failure.Kind.UNAVAILABLE,
            context.self() + " does not dispatch for " + name + " now: try again"));
  }

  private void take(MemberReport report, Responder responder) {
    if (roster.isFullFor(report)) {
      responder.fail(Failure.of(Failure.Kind.OVERLOADED, name + " has too many members"));
      return;
    }
    GroupMembers.Member member = roster.heard(report);
    report.done().forEach(sequence -> acknowledged(sequence, member));
    for (long sequence : report.returned()) {
      if (report.leaving()) {
        giveBack(sequence, member);
      } else {
        failed(sequence, member);
      }
    }
    for (long sequence : report.inFlight()) {
      claim(sequence, member);
    }
    if (report.leaving()) {
      roster.remove(member);
      List.copyOf(member.inFlight().keySet()).forEach(sequence -> giveBack(sequence, member));
    }
    ledger.write(false, written -> confirm(written, responder));
    dispatch();
  }

  private void confirm(Result<Long> written, Responder responder) {
    if (written.isOk()) {
      responder.reply(new ReportAck(context.self()));
      dispatch();
    } else {
      refuse(responder);
    }
  }

  private void acknowledged(long sequence, GroupMembers.Member member) {
    member.inFlight().remove(sequence);
    if (ledger.done(sequence)) {
      Waiting waiting = messages.remove(sequence);
      if (waiting != null) {
        forget(waiting);
      }
    }
  }

  /** It is acknowledged, a dead letter, or kept no more. */
  private void forget(Waiting waiting) {
    long sequence = waiting.message.sequence();
    waiting.holder().ifPresent(holder -> holder.inFlight().remove(sequence));
    asideBytes -= waiting.asideBytes;
    waiting.asideBytes = 0;
    waiting.done.run();
  }

  /**
   * It has in hand what the dispatcher before has handed it. What was taken from a member here is
   * no claim of any: members that never are done with it would have it in turn, and for ever.
   */
  private void claim(long sequence, GroupMembers.Member member) {
    Waiting waiting = messages.get(sequence);
    boolean isFree = waiting == null || waiting.member == null && waiting.last == null;
    if (isFree && !ledger.isDone(sequence) && roster.holderOf(sequence) == null) {
      member.inFlight().put(sequence, context.world().now());
      if (waiting != null) {
        waiting.member = member;
      }
    }
  }

  /** It can be handed to another at once. */
  private Optional<Waiting> giveBack(long sequence, GroupMembers.Member member) {
    Waiting waiting = member.inFlight().remove(sequence) == null ? null : messages.get(sequence);
    if (waiting != null) {
      waiting.member = null;
      waiting.last = member;
    }
    return Optional.ofNullable(waiting);
  }

  /** A member could not handle it, did not in time, or died: it waits, and others go on. */
  private void failed(long sequence, GroupMembers.Member member) {
    giveBack(sequence, member)
        .ifPresent(
            waiting -> {
              waiting.failures++;
              if (ledger.setAside(sequence, waiting.failures)) {
                setAside(waiting);
              }
              rest(waiting, pause(member, waiting.failures));
            });
  }

  /** Half of the mean to one and a half times that, so that what failed together comes apart. */
  private Duration pause(GroupMembers.Member member, int failures) {
    long mean = member.pauseMillis(failures);
    return Duration.ofMillis(mean / 2 + context.world().random().nextLong(mean + 1));
  }

  private void rest(Waiting waiting, Duration pause) {
    waiting.notBefore = context.world().now() + pause.toNanos();
    context.world().after(pause, this::dispatch);
  }

  /** The topic's cursor goes on without it; what is too much to be kept here is read again. */
  private void setAside(Waiting waiting) {
    int size = waiting.message.payload().size();
    if (waiting.asideBytes == 0 && waiting.isLoaded) {
      if (asideBytes + size > MAX_BYTES) {
        waiting.message = new NumberedMessage(waiting.message.sequence(), Bytes.EMPTY);
        waiting.isLoaded = false;
      } else {
        waiting.asideBytes = size;
        asideBytes += size;
      }
    }
    waiting.done.run();
  }

  /** It is gone: what it has in hand may be why. */
  private void remove(GroupMembers.Member member) {
    roster.remove(member);
    List.copyOf(member.inFlight().keySet()).forEach(sequence -> failed(sequence, member));
  }

  // ---- handing out

  /** As long as there are messages and members with room, in the order of the topic. */
  private void dispatch() {
    long now = context.world().now();
    if (!isOpen || hasEnded || now - handsOutAt < 0 || ledger.isStale()) {
      return;
    }
    for (Waiting waiting : List.copyOf(messages.values())) {
      if (!ledger.isInWindow(waiting.message.sequence())) {
        return;
      }
      if (waiting.isFree() && now - waiting.notBefore >= 0) {
        Optional<GroupMembers.Member> free = roster.next(waiting.last);
        if (free.isEmpty()) {
          return;
        }
        if (!waiting.isLoaded) {
          fetch(waiting);
        } else if (waiting.failures >= free.get().attempts()) {
          bury(waiting);
        } else {
          hand(waiting, free.get());
        }
      }
    }
  }

  private void fetch(Waiting waiting) {
    waiting.isBusy = true;
    deadLetters.read(waiting.message.sequence(), found -> fetched(waiting, found));
  }

  /** A message that the topic does not keep any more is handed to no member. */
  private void fetched(Waiting waiting, Result<Optional<Bytes>> found) {
    waiting.isBusy = false;
    if (hasEnded || messages.get(waiting.message.sequence()) != waiting) {
      return;
    }
    if (found instanceof Result.Ok<Optional<Bytes>> ok && ok.value().isPresent()) {
      waiting.message = new NumberedMessage(waiting.message.sequence(), ok.value().get());
      waiting.isLoaded = true;
      dispatch();
    } else if (found.isOk()) {
      settle(waiting);
    } else {
      rest(waiting, BURY_AGAIN);
    }
  }

  private void settle(Waiting waiting) {
    long sequence = waiting.message.sequence();
    messages.remove(sequence);
    ledger.done(sequence);
    forget(waiting);
    ledger.write(false, written -> dispatch());
  }

  /** Publishes it as a dead letter, and then passes it over. */
  private void bury(Waiting waiting) {
    waiting.isBusy = true;
    deadLetters.add(waiting.message, buried -> buried(waiting, buried));
  }

  private void buried(Waiting waiting, Result<Optional<PublishResult>> buried) {
    waiting.isBusy = false;
    if (hasEnded || messages.get(waiting.message.sequence()) != waiting) {
      return;
    }
    if (buried.isOk()) {
      LOG.warn(
          "message {} of {} failed {} times: it is with the dead letters, '{}'",
          waiting.message.sequence(),
          name,
          waiting.failures,
          name.deadLetters());
      settle(waiting);
    } else {
      rest(waiting, BURY_AGAIN);
    }
  }

  private void hand(Waiting waiting, GroupMembers.Member member) {
    long sequence = waiting.message.sequence();
    waiting.member = member;
    member.inFlight().put(sequence, context.world().now());
    context
        .routing()
        .ask(
            member.node(),
            new Deliver(name, member.number(), waiting.message, false, waiting.failures + 1),
            AskOptions.within(lease()),
            answer -> handed(sequence, member, answer));
  }

  /** A member that cannot be reached, or does not know that it is a member, is removed. */
  private void handed(long sequence, GroupMembers.Member member, Result<Message> answer) {
    boolean isHeld = answer instanceof Result.Ok<Message> ok && ok.value() instanceof DeliverAck;
    if (!isHeld && !hasEnded && member.inFlight().containsKey(sequence)) {
      giveBack(sequence, member);
      remove(member);
      dispatch();
    }
  }

  /** How long a member may be silent. */
  private Duration lease() {
    return context.config().tree().beat().multipliedBy(4);
  }

  // ---- the end

  /** Looks at everything that may be overdue; false if it has ended. */
  boolean tick() {
    if (!hasEnded && ledger.isStale()) {
      end();
    }
    if (!hasEnded && isOpen) {
      roster.silent(lease()).forEach(this::remove);
      roster.overdue((member, sequence) -> failed(sequence, member));
      if (roster.isEmpty()) {
        ledger.write(true, written -> {});
        end();
      } else {
        dispatch();
      }
    }
    return !hasEnded;
  }

  /** From now on no member is handed anything; members will look for the next dispatcher. */
  void end() {
    hasEnded = true;
    Subscription ending = subscription;
    subscription = null;
    if (ending != null) {
      ending.cancel(() -> {});
    }
    messages.clear();
    asideBytes = 0;
    List<Runnable> waiting = early;
    early = new ArrayList<>();
    waiting.forEach(Runnable::run);
  }

  void checkInvariants() {
    ledger.checkInvariants();
    for (Map.Entry<Long, Waiting> each : messages.entrySet()) {
      GroupMembers.Member member = each.getValue().member;
      if (ledger.isDone(each.getKey())
          || member != null && !member.inFlight().containsKey(each.getKey())) {
        throw new IllegalStateException(
            name + ": message " + each.getKey() + " is done, or its member does not have it");
      }
    }
  }

  /** A message that is not acknowledged. */
  private static final class Waiting {
    private final Runnable done;
    private NumberedMessage message;

    /** How often it has failed. */
    private int failures;

    /** Whether its payload is here; else it is in the topic. */
    private boolean isLoaded = true;

    /** What it counts for while it is set aside. */
    private int asideBytes;

    /** Whether it is being read, or becomes a dead letter. */
    private boolean isBusy;

    private GroupMembers.@Nullable Member member;

    /** The member that gave it back; another one is preferred. */
    private GroupMembers.@Nullable Member last;

    private long notBefore;

    private Waiting(NumberedMessage message, Runnable done, GroupMembers.@Nullable Member member) {
      this.message = message;
      this.done = done;
      this.member = member;
    }

    private boolean isFree() {
      return member == null && !isBusy;
    }

    private Optional<GroupMembers.Member> holder() {
      return Optional.ofNullable(member);
    }
  }
}
