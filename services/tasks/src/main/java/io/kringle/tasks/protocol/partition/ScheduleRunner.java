package io.kringle.tasks.protocol.partition;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.TimeOfDay;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.ScheduleMessage;
import io.kringle.tasks.messages.TaskItem.OpenTask;
import io.kringle.tasks.messages.TaskItem.ScheduleBody;
import io.kringle.tasks.messages.TaskItem.ScheduleState;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Recurrence;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Enqueues recurring tasks when their schedules are due. One change adds the task and advances its
 * schedule, so no occurrence is lost or duplicated after a crash.
 */
final class ScheduleRunner {
  private static final int MAX_SCHEDULES = 4_000;

  /** A page of this many schedules with the longest names fits one message. */
  private static final int PAGE_SIZE = 200;

  private static final long MISSED_AFTER_MILLIS = Duration.ofMinutes(1).toMillis();

  /** The clocks of two leaders may differ by this much, which must not repeat a run. */
  private static final long SKEW_MILLIS = TimeOfDay.TOLERANCE.multipliedBy(2).toMillis();

  /** The maximum number of skipped wall-clock occurrences that are counted, to bound the work. */
  private static final int MAX_COUNTED = 200;

  /** The assumed heap of a schedule's recurrence, its index entry and its tenant queue. */
  private static final int ENTRY_BYTES = 512;

  private final PartitionState partition;
  private final TaskQueries queries;
  private final ItemLoader loader;
  private final TaskCompleter completer;
  private final NavigableMap<String, Entry> byName = new TreeMap<>();

  /**
   * The schedules that were due at the last tick, but waited for their previous task or for the
   * removal of dead tasks.
   */
  private final Set<String> held = new TreeSet<>();

  /** No schedule was planned at a later time of day. That of earlier leaders is unknown. */
  private long plannedAtMillis = Long.MAX_VALUE;

  private long heapBytes;

  private record Entry(ScheduleState item, Recurrence times, long heapBytes) {}

  ScheduleRunner(PartitionState partition, TaskQueries queries, TaskCompleter completer) {
    this.completer = completer;
    this.partition = partition;
    this.queries = queries;
    this.loader = partition.context.newLoader();
    partition
        .items
        .all(ScheduleState.class, PartitionKeys.SCHEDULE)
        .forEach(found -> register(found.item()));
  }

  /** Ignores a schedule that this release cannot parse. */
  private void register(ScheduleState item) {
    if (item.task().body().size() > 0) {
      throw new IllegalStateException(
          "the stored schedule " + Names.abbreviate(item.name()) + " contains its body");
    }
    if (Recurrence.parse(item.times()) instanceof Result.Ok<Recurrence> times) {
      index(item, times.value());
    }
  }

  private void index(ScheduleState item, Recurrence times) {
    unindex(item.name());
    Entry entry = new Entry(item, times, ENTRY_BYTES + partition.items.bytesOf(item));
    byName.put(item.name(), entry);
    heapBytes += entry.heapBytes();
  }

  private void unindex(String name) {
    Optional.ofNullable(byName.remove(name)).ifPresent(entry -> heapBytes -= entry.heapBytes());
  }

  long heapBytes() {
    return heapBytes;
  }

  /** Reads the body of a schedule's tasks, which is never kept in memory. */
  private Bytes body(String name) {
    Optional<ScheduleBody> body = partition.items.find(ScheduleBody.class, bodyKey(name));
    // A corrupt item reads as absent too, but it ends the term, so that no change follows.
    if (body.isEmpty() && partition.context.isLeading()) {
      throw new IllegalStateException(
          "the body of schedule " + Names.abbreviate(name) + " is missing");
    }
    return body.map(ScheduleBody::body).orElse(Bytes.EMPTY);
  }

  boolean isEmpty() {
    return byName.isEmpty();
  }

  /** Returns whether an active schedule follows the arc's clock. */
  boolean hasPeriod() {
    return byName.values().stream()
        .anyMatch(known -> !known.item().isPaused() && !known.times().isByDate());
  }

  private long now(Recurrence times) {
    if (!times.isByDate()) {
      return partition.now();
    }
    long now = partition.wallClock();
    plannedAtMillis = Math.max(plannedAtMillis, now);
    return now;
  }

  private Stream<Entry> active() {
    return byName.values().stream()
        .filter(known -> !known.item().isPaused() && known.item().next() != 0);
  }

  Optional<Long> untilDue() {
    if (!partition.isWallClockChecked()) {
      return Optional.of(PartitionState.CLOCK_CHECK_MILLIS);
    }
    return active()
        .filter(known -> !held.contains(known.item().name()))
        .map(known -> known.item().next() - now(known.times()))
        .min(Long::compare);
  }

  /** Stops at a rejected change, as each try reads a body. The next tick continues. */
  void tick() {
    if (!partition.isWallClockChecked()) {
      return;
    }
    followClock();
    List<Entry> due = active().filter(known -> known.item().next() <= now(known.times())).toList();
    if (partition.dead.refusal().isPresent()) {
      due.forEach(known -> held.add(known.item().name()));
      return;
    }
    if (!due.isEmpty() && !loader.isLoaded(() -> prefetchDue(due), () -> {})) {
      return;
    }
    held.clear();
    long byArc = partition.now();
    long byDate = partition.wallClock();
    Comparator<Entry> mostOverdueFirst =
        Comparator.comparingLong(
            known -> known.item().next() - (known.times().isByDate() ? byDate : byArc));
    for (Entry known : due.stream().sorted(mostOverdueFirst).toList()) {
      if (!unblock(known.item()) || !new Firing(known).make()) {
        return;
      }
    }
  }

  /** Plans again after the time of day has gone back. The next tick retries a rejected change. */
  private void followClock() {
    long now = partition.wallClock();
    if (now < plannedAtMillis && List.copyOf(byName.values()).stream().allMatch(this::replan)) {
      plannedAtMillis = now;
    }
  }

  private boolean replan(Entry known) {
    long next = nextRun(known);
    if (next == known.item().next()) {
      return true;
    }
    ScheduleState item = known.item().withPaused(known.item().isPaused(), next);
    WriteBatch draft = partition.items.batch();
    draft.put(key(item.name()), item);
    boolean isAccepted = partition.change(draft, 0).isEmpty();
    if (isAccepted) {
      index(item, known.times());
    }
    return isAccepted;
  }

  /** Returns the planned run, unless it lies further ahead than a cron expression allows. */
  private long nextRun(Entry known) {
    Recurrence times = known.times();
    long planned = known.item().next();
    if (!times.isByDate() || times instanceof Recurrence.Once) {
      return planned;
    }
    long now = now(times);
    long latest = times.next(now + SKEW_MILLIS);
    return latest != 0 && latest < planned ? times.next(now) : planned;
  }

  private void prefetchDue(List<Entry> due) {
    due.forEach(this::prefetchWithBody);
    completer.prefetchDrops(
        due.stream()
            .map(Entry::item)
            .filter(item -> isLate(item.lastTask()) || isBlockedByLaterDate(item))
            .map(ScheduleState::lastTask)
            .toList());
  }

  private void prefetchWithBody(Entry known) {
    partition.context.stored().get(bodyKey(known.item().name()));
    prefetchLastTask(known);
  }

  private void prefetchLastTask(Entry known) {
    partition.prefetchDrop(known.item().lastTask());
  }

  /**
   * Keeps a schedule's previous task from blocking it for good: expires the task if it can no
   * longer start, and makes it due if it waits for a later date. Returns false if the change is
   * rejected; the next tick retries.
   */
  private boolean unblock(ScheduleState item) {
    String task = item.lastTask();
    return isLate(task)
        ? completer.expire(task)
        : !isBlockedByLaterDate(item) || completer.makeDue(task);
  }

  private boolean isLate(String task) {
    return untilExpiry(task).filter(millis -> millis <= 0).isPresent();
  }

  /**
   * Returns whether the time has gone back since the previous task was added. Either time may be
   * the wrong one, so the task must not be dropped.
   */
  private boolean isBlockedByLaterDate(ScheduleState item) {
    return !item.overlaps()
        && partition
            .positionOf(item.lastTask())
            .filter(position -> PartitionKeys.isByDate(position) && !partition.isClaimed(position))
            .filter(position -> partition.untilDue(position) > SKEW_MILLIS)
            .isPresent();
  }

  /** Returns the milliseconds until a task expires; empty if it has started, or cannot expire. */
  private Optional<Long> untilExpiry(String id) {
    return partition
        .positionOf(id)
        .filter(position -> !partition.isClaimed(position))
        .flatMap(position ->
            partition.waiting(id).flatMap(task -> partition.untilExpiry(position, task)));
  }

  /** Enqueues the due tasks of one schedule, as many as fit into one change. */
  private final class Firing {
    private final ScheduleState item;
    private final Recurrence times;
    private final long now;
    private final WriteBatch draft = partition.items.batch();
    private final Map<String, OpenTask> fresh = new TreeMap<>();
    private long time;
    private long last;
    private String lastTask;
    private long skipped;

    /** The number of missed times in a row that got a task; positive while catching up. */
    private int caughtUp;

    Firing(Entry known) {
      this.item = known.item();
      this.times = known.times();
      this.now = now(times);
      this.time = item.next();
      this.last = item.last();
      this.lastTask = item.lastTask();
      this.caughtUp = item.caughtUp();
    }

    /** Returns false if the change is rejected. */
    boolean make() {
      while (isDue() && draft.hasCapacity() && !held.contains(item.name())) {
        long expireAfter = item.task().expireAfter();
        if (times.isByDate() && expireAfter != 0 && now - time >= expireAfter) {
          skipThrough(now - expireAfter);
        } else if (isMissed() && caughtUp >= item.missed()) {
          skipThrough(now - MISSED_AFTER_MILLIS - 1);
        } else if (item.overlaps() || !isLastOpen()) {
          add();
        } else if (waitsForLast()) {
          held.add(item.name());
        } else {
          skipThrough(time);
        }
      }
      if (time != item.next()) {
        caughtUp = isDue() ? caughtUp : 0;
        return change();
      }
      return true;
    }

    private boolean isDue() {
      return time != 0 && time <= now;
    }

    private boolean isMissed() {
      return now - time > MISSED_AFTER_MILLIS;
    }

    private boolean isLastOpen() {
      return fresh.containsKey(lastTask) || partition.positionOf(lastTask).isPresent();
    }

    /**
     * Returns whether this occurrence waits for the previous task instead of being skipped. It does
     * while the schedule catches up, if that task is for a later date, and if it may expire before
     * the next occurrence.
     */
    private boolean waitsForLast() {
      long untilLater = times.next(time) - now;
      return isMissed()
          || caughtUp > 0
          || (times.isByDate() && last > time)
          || untilExpiry(lastTask).filter(millis -> millis < untilLater).isPresent();
    }

    /** Skips all occurrences up to and including the limit. Intervals keep their phase. */
    private void skipThrough(long limit) {
      if (times instanceof Recurrence.Every every) {
        long count = (limit - time) / every.period() + 1;
        skipped += count;
        time += count * every.period();
      } else {
        for (int count = 0; time != 0 && time <= limit && count < MAX_COUNTED; count++) {
          skipped++;
          time = times.next(time);
        }
        time = time != 0 && time <= limit ? times.next(limit) : time;
      }
    }

    private void add() {
      TaskMessage.NewTask task =
          item.task().withBody(body(item.name())).at(times.isByDate() ? time : 0);
      String position = partition.firstPosition(task);
      long expires = task.expireAfter() == 0 ? 0 : partition.now() + task.expireAfter();
      OpenTask added = OpenTask.fresh(position, task, expires, partition.wallClock());
      fresh.put(position, added);
      draft.put(PartitionKeys.TASK + position, added);
      last = times.isByDate() ? time : partition.wallClock();
      lastTask = position;
      caughtUp = isMissed() ? caughtUp + 1 : 0;
      time = times.next(time);
    }

    /** If the change is rejected, the next tick retries. */
    private boolean change() {
      ScheduleState later = item.advanced(time, last, lastTask, fresh.size(), skipped, caughtUp);
      draft.put(key(item.name()), later);
      draft.markAddsStoredData();
      boolean isAccepted = partition.change(draft, fresh.size()).isEmpty();
      if (isAccepted) {
        index(later, times);
        fresh.forEach(partition::addWaiting);
      }
      return isAccepted;
    }
  }

  private static String key(String name) {
    return PartitionKeys.SCHEDULE + Id.ofKey(name);
  }

  private static String bodyKey(String name) {
    return PartitionKeys.SCHEDULE_BODY + Id.ofKey(name);
  }

  /** Creates or replaces a schedule. Unchanged times keep their position. */
  Result<ScheduleMessage.SchedulePage> put(ScheduleMessage.PutSchedule request) {
    if (!request.task().isRepeatable()) {
      return Result.failed(Failure.Kind.INVALID, ScheduleMessage.NOT_REPEATABLE);
    }
    partition.named(request.queue());
    if (!(Recurrence.parse(request.times()) instanceof Result.Ok<Recurrence> read)) {
      return Result.failed(Failure.Kind.INVALID, "invalid schedule '" + request.times() + "'");
    }
    Recurrence times = read.value();
    Optional<Entry> before = Optional.ofNullable(byName.get(request.name()));
    Optional<ScheduleState> same =
        before.map(Entry::item).filter(item -> item.times().equals(request.times()));
    if (same.isEmpty() && times.next(now(times)) == 0) {
      return Result.failed(
          Failure.Kind.INVALID, "the schedule '" + request.times() + "' has no future occurrence");
    }

    if (before.isEmpty() && byName.size() >= MAX_SCHEDULES) {
      return Result.failed(
          Failure.Kind.OVERLOADED,
          "the queue already has the maximum of " + MAX_SCHEDULES + " schedules");
    }

    ScheduleState item =
        new ScheduleState(
            request.name(),
            request.times(),
            request.missed(),
            request.overlaps() || times instanceof Recurrence.Once,
            request.task().withBody(Bytes.EMPTY),
            same.map(ScheduleState::isPaused).orElse(false),
            same.isPresent() ? nextRun(before.orElseThrow()) : times.next(now(times)),
            before.map(known -> known.item().last()).orElse(0L),
            before.map(known -> known.item().lastTask()).orElse(""),
            before.map(known -> known.item().added()).orElse(0L),
            before.map(known -> known.item().skipped()).orElse(0L),
            same.map(ScheduleState::caughtUp).orElse(0),
            partition.context.tokens().caller(),
            before.map(known -> known.item().unknown()).orElse(UnknownFields.NONE));
    WriteBatch draft = partition.items.batch();
    boolean isSameTask =
        before.filter(known -> known.item().task().equals(item.task())).isPresent()
            && body(item.name()).equals(request.task().body());
    if (!isSameTask) {
      draft.put(bodyKey(item.name()), new ScheduleBody(request.task().body()));
      draft.markAddsData();
    }
    return change(draft, item, times, new ScheduleMessage.SchedulePage(List.of(info(item, times))));
  }

  Result<TaskMessage.Ack> update(ScheduleMessage.UpdateSchedule request) {
    Entry known = byName.get(request.name());
    TaskMessage.Ack response = new TaskMessage.Ack(known != null);
    if (known == null) {
      return Result.ok(response);
    }
    WriteBatch draft = partition.items.batch();
    if (request.ends()) {
      draft.remove(key(request.name()));
      draft.remove(bodyKey(request.name()));
      return change(draft, response, () -> unindex(request.name()));
    }
    ScheduleState item = known.item();
    Recurrence times = known.times();
    boolean resumes = item.isPaused() && !request.isPaused() && item.next() != 0;
    long next = resumes ? Math.max(item.next(), times.next(now(times))) : item.next();
    return change(draft, item.withPaused(request.isPaused(), next), times, response);
  }

  private <R extends Message> Result<R> change(
      WriteBatch draft, ScheduleState item, Recurrence times, R response) {
    draft.put(key(item.name()), item);
    return change(draft, response, () -> index(item, times));
  }

  private <R extends Message> Result<R> change(WriteBatch draft, R response, Runnable accepted) {
    Result<R> result = partition.change(draft, partition.metadata(), response);
    if (result.isOk()) {
      accepted.run();
    }
    return result;
  }

  Result<ScheduleMessage.SchedulePage> find(ScheduleMessage.FindSchedule request) {
    return page(Stream.ofNullable(byName.get(request.name())));
  }

  Result<ScheduleMessage.SchedulePage> list(ScheduleMessage.ListSchedules request) {
    return page(listed(request));
  }

  private Stream<Entry> listed(ScheduleMessage.ListSchedules request) {
    return byName.tailMap(request.after(), false).values().stream().limit(PAGE_SIZE);
  }

  /** Makes the dry run of a request, if it concerns schedules. */
  void prefetch(LeaderRequest<?> request) {
    if (request instanceof ScheduleMessage.PutSchedule put) {
      Stream.ofNullable(byName.get(put.name())).forEach(this::prefetchWithBody);
    } else if (request instanceof ScheduleMessage.FindSchedule find) {
      Stream.ofNullable(byName.get(find.name())).forEach(this::prefetchLastTask);
    } else if (request instanceof ScheduleMessage.ListSchedules list) {
      listed(list).forEach(this::prefetchLastTask);
    }
  }

  private Result<ScheduleMessage.SchedulePage> page(Stream<Entry> schedules) {
    return Result.ok(
        new ScheduleMessage.SchedulePage(
            schedules.map(known -> info(known.item(), known.times())).toList()));
  }

  private ScheduleMessage.ScheduleInfo info(ScheduleState item, Recurrence times) {
    long wait = item.next() - now(times);
    return new ScheduleMessage.ScheduleInfo(
        item.name(),
        item.times(),
        item.isPaused(),
        item.next() == 0 ? 0 : partition.wallClock() + wait,
        item.last(),
        item.lastTask(),
        item.added(),
        item.skipped(),
        queries.waitReason(item, wait),
        item.token());
  }
}
