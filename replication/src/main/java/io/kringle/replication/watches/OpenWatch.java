package io.kringle.replication.watches;

import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchPosition;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.requests.ArcWalk;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.watches.SharedPolls.Sent;
import io.kringle.replication.watches.WatchMessage.WatchReply;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Watches a key or prefix for a local caller: polls the leaders of the key ranges (arcs), and
 * delivers the changes. The log indexes are kept here, so any leader can answer the next poll.
 *
 * <p>A range is polled after a hint, and again while its changes are frequent. It then rests as
 * long as the {@link HintTree} reports on it, and is otherwise polled all the time; in a large
 * ring, in turn with the other such ranges.
 *
 * <p>Invariants: each range rests, has one poll in flight, waits for its next, is parked, or waits
 * for memory; at most {@value #MAX_BATCHES} replies wait for the listener.
 */
final class OpenWatch implements Watch {

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final int MAX_BATCHES = 4;

  /**
   * Limits the polls of ranges without a hint: those that the tree has not reported on, that have
   * fallen behind its reports, or whose last poll has failed. An overloaded ring causes all three
   * on every arc, and would never recover if each node then polled each arc at once.
   */
  private static final int MAX_UNHINTED_POLLS = 8;

  /** Longer than the tree needs to replace a node, or all watchers would poll all leaders then. */
  private static final Duration MAX_UNREPORTED = Duration.ofSeconds(15);

  private final RequestContext node;
  private final SharedPolls polls;
  private final long openedAt;
  private final WatchMemory memory;
  private final WatchTarget what;
  private final WatchListener listener;
  private final Consumer<OpenWatch> whenAdmitted;
  private final Consumer<OpenWatch> whenClosed;
  private final WatchRanges ranges;
  private final Window unhinted = new Window(MAX_UNHINTED_POLLS);

  /** The replies that wait for the listener. */
  private final Deque<Batch> batches = new ArrayDeque<>();

  /** The ranges whose replies were dropped for lack of capacity, to be polled again. */
  private final List<WatchRange> parked = new ArrayList<>();

  /** The last delivered change, for a watch of one key. */
  private Optional<WatchMessage.Change> last = Optional.empty();

  /** The memory taken by the batches that are not acknowledged yet. */
  private long heldBytes;

  /** The memory taken for the replies of polls in flight. */
  private long reservedBytes;

  /** Waits for the result of a client's first poll. */
  private Optional<Consumer<Result<Watch>>> admission = Optional.empty();

  /** Takes the changes in place of the listener. */
  private Optional<Consumer<List<WatchMessage.Change>>> diversion = Optional.empty();

  /** Whether it rests for good once it is current. */
  private boolean isOneShot;

  private boolean awaitsReport;
  private boolean isAdmitted;
  private boolean isSurveying;
  private boolean isCurrent;
  private boolean isDelivering;
  private boolean isClosed;

  private record Batch(
      List<WatchEvent> events, WatchRange stretch, Optional<OptionalLong> asOf, long bytes) {}

  OpenWatch(
      OperationClient client,
      SharedPolls polls,
      WatchMemory memory,
      WatchTarget what,
      WatchListener listener,
      Consumer<OpenWatch> whenAdmitted,
      Consumer<OpenWatch> whenClosed) {
    this.node = client.node;
    this.whenAdmitted = whenAdmitted;
    this.polls = polls;
    this.openedAt = node.world.clock();
    this.memory = memory;
    this.what = what;
    this.listener = listener;
    this.whenClosed = whenClosed;
    Id id = Id.ofKey(what.text());
    List<Arc> parts = what.isPrefix() ? ArcWalk.sectors(client) : List.of(new Arc(id, id.next()));
    this.ranges =
        resumedFrom()
            .map(position -> new WatchRanges(position, what.isPrefix() ? Id.ZERO : id.next()))
            .orElseGet(() -> new WatchRanges(parts, what.fromNow()));
  }

  private Optional<WatchPosition> resumedFrom() {
    return what.position().filter(position -> !position.isStart());
  }

  /** Passes all changes to an action as they arrive; the listener gets only the other events. */
  void divert(Consumer<List<WatchMessage.Change>> action) {
    diversion = Optional.of(action);
  }

  /**
   * Like {@link #begin}, but polls only until the watch is current. Thousands may resume at once,
   * so none of them makes a leader scan its arc to get there. After a reset it may: the first state
   * of a large prefix could otherwise be outdated each time that it is complete.
   */
  void beginOneShot(HintTree tree) {
    isOneShot = true;
    begin(tree);
  }

  NavigableMap<Id, Long> indexes() {
    return ranges.indexes();
  }

  /**
   * Sends the first polls, in a later step. In a large ring, it asks only the arcs that it must.
   */
  void begin(HintTree tree) {
    long now = node.world.now();
    long clock = node.world.clock();
    awaitsReport = what.isPrefix() && tree.isTrusted();
    if (awaitsReport) {
      ranges.all().forEach(range -> range.reported(clock));
    }
    if (!awaitsReport || !isRingLarge() || resumedFrom().isPresent()) {
      node.world.after(Duration.ZERO, this::pollAll);
    } else if (what.fromNow()) {
      node.world.after(Duration.ZERO, () -> beginWith(List.of(), now, clock));
    } else {
      isSurveying = true;
      tree.survey(
          what.text(),
          result ->
              beginWith(result.fold(OpenWatch::named, failure -> List.of(Arc.CIRCLE)), now, clock));
    }
  }

  /** In a small ring, an index for each arc costs little, and needs no history at the leader. */
  private boolean isRingLarge() {
    return what.isPrefix() && node.ring.leafSet().sectors(2).size() > 1;
  }

  /** Returns the arcs that a survey has not shown to be empty. */
  private static List<Arc> named(TimedReport survey) {
    List<Arc> arcs = new ArrayList<>(survey.report().silent());
    survey.report().gaps().forEach(gap -> arcs.add(gap.arc()));
    survey.report().hints().forEach(hint -> arcs.add(hint.arc()));
    return arcs;
  }

  /** One id is polled in any case. The reply admits a client, and may make the watch current. */
  private void beginWith(List<Arc> arcs, long now, long clock) {
    Id own = node.self().id();
    List<Arc> polled = new ArrayList<>(arcs);
    polled.add(new Arc(own, own.next()));
    isSurveying = false;
    ranges.skipAllBut(polled, now, clock);
    ranges.all().forEach(range -> range.reported(node.world.clock()));
    ranges.at(own).ifPresent(this::wake);
    pollUnconfirmed();
  }

  private void pollUnconfirmed() {
    if (!isSurveying) {
      ranges.unconfirmed().stream().limit(ArcWalk.MAX_CONCURRENCY).toList().forEach(this::wake);
    }
  }

  WatchTarget target() {
    return what;
  }

  /** Whether the first poll has ended without a denial, or needs no permission. */
  boolean isAdmitted() {
    return isAdmitted;
  }

  private void admit() {
    if (!isAdmitted) {
      isAdmitted = true;
      whenAdmitted.accept(this);
    }
  }

  void onHints(List<Hint> hints) {
    note(hints).stream().filter(WatchRange::isHinted).forEach(this::wake);
  }

  /** Passes hints to their ranges, and returns those. */
  private Set<WatchRange> note(List<Hint> hints) {
    List<Hint> own = hints.stream().filter(this::concerns).toList();
    if (isRingLarge()) {
      own.forEach(hint -> ranges.isolate(hint.arc()));
    }
    Set<WatchRange> hinted = new LinkedHashSet<>();
    for (Hint hint : own) {
      for (WatchRange range : rangesOf(hint)) {
        range.hint(hint.last());
        hinted.add(range);
      }
    }
    return hinted;
  }

  private boolean concerns(Hint hint) {
    boolean isHidden = hint.isInternal() && !what.text().startsWith(Names.INTERNAL);
    return what.isPrefix() ? hint.mayBeginWith(what.text()) && !isHidden : hint.mayBe(what.text());
  }

  private Collection<WatchRange> rangesOf(Hint hint) {
    return hint.exact()
        ? ranges.at(Id.ofKey(hint.text())).stream().toList()
        : ranges.overlapping(hint.arc());
  }

  /** Polls the ranges that may have changed, and confirms the others; returns whether any has. */
  boolean onReport(TimedReport report) {
    boolean isLarge = isRingLarge();
    if (isLarge) {
      ranges.isolateUnproven(report);
    }
    Set<WatchRange> hinted = note(report.report().hints());
    boolean isDelivered = batches.isEmpty() && !isDelivering;
    long asOf = node.world.now() - (node.world.clock() - report.asOf());
    Set<WatchRange> proven = new LinkedHashSet<>();
    for (WatchRange range : ranges.all()) {
      if (range.took(report) && isDelivered) {
        range.freshAsOf(OptionalLong.of(asOf));
        proven.add(range);
      }
    }
    if (isLarge) {
      // Without its index, a range would be polled for each report that repeats a hint.
      proven.removeAll(hinted);
      ranges.coalesce(proven);
    }
    hinted.stream().filter(WatchRange::isHinted).forEach(this::wake);
    wakeInTurn(WatchRange::isHinted);
    return !hinted.isEmpty();
  }

  void pollUnreported() {
    long since = node.world.clock() - MAX_UNREPORTED.toNanos();
    wakeInTurn(range -> !range.isReportedSince(since));
  }

  void pollAll() {
    List.copyOf(ranges.all()).forEach(this::wake);
  }

  private void wakeInTurn(Predicate<WatchRange> isDue) {
    ranges.all().stream()
        .filter(range -> !range.isPolling && isDue.test(range))
        .toList()
        .forEach(this::pollInTurn);
  }

  /** Without a tree, or in a small ring, polls of all arcs are the normal way to stay current. */
  private void pollInTurn(WatchRange range) {
    if (awaitsReport && isRingLarge()) {
      range.isPolling = true;
      unhinted.submitIfAbsent(range, release -> poll(range, 0, release));
    } else {
      poll(range);
    }
  }

  private void wake(WatchRange range) {
    if (unhinted.withdraw(range) || !range.isPolling) {
      poll(range);
    }
  }

  @Override
  public void whenAdmitted(Consumer<Result<Watch>> done) {
    if (node.self().isClient()) {
      admission = Optional.of(done);
    } else {
      done.accept(Result.ok(this));
    }
  }

  private void poll(WatchRange range) {
    poll(range, 0, () -> {});
  }

  private void poll(WatchRange range, long reserved, Runnable ended) {
    if (!isClosed) {
      if (!node.self().isClient()) {
        admit();
      }
      Sent sent = new Sent(node.world.now(), node.world.clock(), range.isConfirmed());
      range.isPolling = true;
      WatchMessage.WatchRequest request =
          range.request(what, sent.validUntil(), isOneShot && isAsResumed(range));
      polls.send(
          request,
          sent,
          new SharedPolls.Waiter(
              openedAt,
              () -> isClosed,
              (shared, result) -> onReply(range, shared, reserved, ended, result)));
    }
  }

  private boolean isAsResumed(WatchRange range) {
    return resumedFrom()
        .map(position -> position.indexes().floorEntry(range.from()))
        .filter(resumed -> resumed.getValue() == range.index())
        .isPresent();
  }

  private void onReply(
      WatchRange range, Sent sent, long reserved, Runnable ended, Result<Reply> result) {
    Optional<Failure> denial = result.denial();
    boolean wasOpen = !isClosed && admission.isEmpty();
    denial.ifPresent(failure -> close());
    Optional<Consumer<Result<Watch>>> waiting = admission;
    admission = Optional.empty();
    waiting.ifPresent(
        done -> done.accept(denial.isPresent() ? Result.failed(denial.get()) : Result.ok(this)));
    if (wasOpen) {
      denial.ifPresent(listener::onDenied);
    }
    if (isClosed) {
      return;
    }
    admit();
    reservedBytes -= reserved;
    ended.run();
    if (!(result instanceof Result.Ok<Reply> ok && ok.value() instanceof WatchReply reply)
        || node.world.clock() - sent.validUntil() > 0) {
      pollLater(range);
    } else if (batches.size() >= MAX_BATCHES || (heldBytes > 0 && !memory.fitsAhead(size(reply)))) {
      parked.add(range);
    } else if (heldBytes == 0 && !memory.fits(size(reply), reserved)) {
      pollWhenReserved(range, size(reply));
    } else {
      take(range, sent, reply);
      proceed(range, sent, reply);
    }
    memory.release(reserved);
  }

  /** A long poll delivers the changes of a busy range sooner than hints do. */
  private void proceed(WatchRange range, Sent sent, WatchReply reply) {
    if (isOneShot && reply.all()) {
      range.isPolling = false;
    } else if (!reply.all() || (sent.isHeld() && range.isBusy()) || range.isHinted()) {
      poll(range);
    } else if (range.isReportedSince(node.world.clock() - MAX_UNREPORTED.toNanos())) {
      range.isPolling = false;
    } else if (sent.isHeld() && node.world.now() - sent.now() < RETRY_DELAY.toNanos()) {
      // The leader holds as many polls as it can.
      pollLater(range);
    } else {
      pollInTurn(range);
    }
  }

  private void pollLater(WatchRange range) {
    long rest = RETRY_DELAY.toMillis() + node.world.random().nextLong(RETRY_DELAY.toMillis());
    node.world.after(Duration.ofMillis(rest), () -> pollInTurn(range));
  }

  private void pollWhenReserved(WatchRange range, long bytes) {
    memory.reserve(
        this,
        bytes,
        () -> {
          reservedBytes += bytes;
          node.world.after(Duration.ZERO, () -> poll(range, bytes, () -> {}));
        });
  }

  private static long size(WatchReply reply) {
    long bytes = 0;
    for (WatchMessage.Change change : reply.changes()) {
      bytes += change.heapBytes();
    }
    return bytes;
  }

  private void take(WatchRange range, Sent sent, WatchReply reply) {
    WatchRange rest = range.took(reply, sent.clock()).orElse(null);
    if (rest != null) {
      ranges.track(rest);
      if (rest.isConfirmed()) {
        pollInTurn(rest);
      } else {
        poll(rest);
      }
    }
    ranges.track(range);
    pollUnconfirmed();
    List<WatchEvent> events = new ArrayList<>();
    if (reply.reset()) {
      isCurrent = false;
      last = Optional.empty();
      events.add(new WatchEvent.Reset(range.arc()));
    }
    diversion.ifPresentOrElse(
        action -> action.accept(reply.changes()),
        () -> reply.changes().forEach(change -> event(change).ifPresent(events::add)));
    if (isClosed) {
      return;
    }
    if (!isCurrent && ranges.unconfirmed().isEmpty()) {
      isCurrent = true;
      events.add(new WatchEvent.Current());
    }
    if (what.position().isPresent() && !events.isEmpty()) {
      events.add(new WatchEvent.Reached(WatchRanges.position(indexes())));
    }
    Optional<OptionalLong> asOf = Optional.empty();
    if (reply.reset()) {
      asOf = Optional.of(OptionalLong.empty());
    } else if (reply.all()) {
      asOf = Optional.of(OptionalLong.of(sent.now()));
    }
    long bytes = events.isEmpty() ? 0 : size(reply);
    heldBytes += bytes;
    memory.take(bytes);
    batches.add(new Batch(events, range, asOf, bytes));
    deliver();
  }

  private Optional<WatchEvent> event(WatchMessage.Change change) {
    if (what.isPrefix()) {
      return Optional.of(change.asEvent(change.version()));
    }
    Optional<WatchMessage.Change> before = last;
    boolean isFirst = before.isEmpty();
    boolean isNewer = before.filter(each -> change.version() > each.version()).isPresent();
    boolean isGone =
        change.version() == 0 && before.filter(WatchMessage.Change::present).isPresent();
    if (!isFirst && !isNewer && !isGone) {
      return Optional.empty();
    }
    // The tombstone was already collected; it had at least the next version.
    long version = isGone ? before.get().version() + 1 : change.version();
    last =
        Optional.of(
            new WatchMessage.Change(
                change.key(),
                version,
                change.present(),
                Optional.empty(),
                Optional.empty(),
                change.index()));
    return Optional.of(change.asEvent(version));
  }

  /** Delivers the waiting batches, one at a time. */
  private void deliver() {
    while (!isDelivering && !isClosed && !batches.isEmpty()) {
      Batch batch = batches.remove();
      if (batch.events().isEmpty()) {
        batch.asOf().ifPresent(batch.stretch()::freshAsOf);
      } else {
        isDelivering = true;
        listener.onEvents(batch.events(), acknowledger(batch));
      }
    }
    if (!isClosed && batches.isEmpty()) {
      List<WatchRange> again = List.copyOf(parked);
      parked.clear();
      again.forEach(this::poll);
    }
  }

  /** Returns the idempotent callback by which the listener acknowledges a batch. */
  private Runnable acknowledger(Batch batch) {
    boolean[] taken = new boolean[1];
    return () -> {
      if (!taken[0]) {
        taken[0] = true;
        isDelivering = false;
        if (!isClosed) {
          heldBytes -= batch.bytes();
          memory.release(batch.bytes());
        }
        batch.asOf().ifPresent(batch.stretch()::freshAsOf);
        deliver();
      }
    };
  }

  @Override
  public OptionalLong asOf(String key) {
    return ranges.at(Id.ofKey(key)).map(WatchRange::asOf).orElse(OptionalLong.empty());
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      batches.clear();
      parked.clear();
      memory.withdraw(this);
      memory.release(heldBytes + reservedBytes);
      whenClosed.accept(this);
    }
  }
}
