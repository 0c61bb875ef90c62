package io.kringle.tasks.internal.shard;

import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.internal.Recurrence;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Adds tasks when it is time for them. That a task is there, and that its schedule waits for the
 * next time, is decided together: so no time is lost, and none comes twice, whatever dies.
 */
final class Scheduler {
  private static final int MAX_SIZE = 4_000;

  /** A page of this many schedules with the longest names fits one message. */
  private static final int PAGE_SIZE = 200;

  /** A time is missed if it was noticed so much later. */
  private static final long LATE = Duration.ofMinutes(1).toMillis();

  /**
   * So many times of day that are left out are counted one by one, and no more: that takes time.
   */
  private static final int MAX_COUNTED = 200;

  private final Shard shard;
  private final TaskQueries reports;
  private final TaskCompleter endings;
  private final NavigableMap<String, Known> byName = new TreeMap<>();

  /** The schedules that are due, and wait for their previous tasks, as of the last look. */
  private final Set<String> held = new TreeSet<>();

  private record Known(TaskItem.Recurring item, Recurrence times) {}

  Scheduler(Shard shard, TaskQueries reports, TaskCompleter endings) {
    this.endings = endings;
    this.shard = shard;
    this.reports = reports;
    shard
        .items
        .from(TaskItem.Recurring.class, ShardKeys.SCHEDULE, ShardKeys.SCHEDULE, Integer.MAX_VALUE)
        .forEach(found -> know(found.item()));
  }

  /** One that this build cannot read is left alone. */
  private void know(TaskItem.Recurring item) {
    if (Recurrence.parse(item.times()) instanceof Result.Ok<Recurrence> times) {
      byName.put(item.name(), new Known(item, times.value()));
    }
  }

  boolean isEmpty() {
    return byName.isEmpty();
  }

  /** Whether a schedule is running by the arc's clock. */
  boolean hasPeriod() {
    return byName.values().stream()
        .anyMatch(known -> !known.item().isPaused() && !known.times().isByDate());
  }

  private long now(Recurrence times) {
    return times.isByDate() ? shard.node.world().wallClock() : shard.now();
  }

  /** In how many milliseconds the next task is to be added; empty: none is. */
  Optional<Long> untilDue() {
    return byName.values().stream()
        .filter(known -> !known.item().isPaused() && known.item().next() != 0)
        .filter(known -> !held.contains(known.item().name()))
        .map(known -> known.item().next() - now(known.times()))
        .min(Long::compare);
  }

  /** Adds the tasks that are due. */
  void look() {
    held.clear();
    for (Known known : List.copyOf(byName.values())) {
      TaskItem.Recurring item = known.item();
      boolean isDue = !item.isPaused() && item.next() != 0 && item.next() <= now(known.times());
      if (isDue && expireIfLate(item.lastTask())) {
        new Turn(known).make();
      }
    }
  }

  /**
   * Ends a task that can no longer start. Without a worker it would stay open, and block its
   * schedule.
   *
   * @return false if the change is refused; the next look retries
   */
  private boolean expireIfLate(String task) {
    return untilExpiry(task).filter(millis -> millis <= 0).isEmpty()
        || endings.expired(List.of(task));
  }

  /** Returns the milliseconds until a task expires; empty if it has started, or cannot expire. */
  private Optional<Long> untilExpiry(String id) {
    return shard
        .placeOf(id)
        .filter(place -> !shard.isClaimed(place))
        .flatMap(place -> shard.waiting(id).flatMap(task -> shard.untilExpiry(place, task)));
  }

  /** What one schedule adds now; if that is more than fits a change, the next turn goes on. */
  private final class Turn {
    private final TaskItem.Recurring item;
    private final Recurrence times;
    private final long now;
    private final CollectionView.WriteBatch draft = shard.items.draft();
    private final Map<String, TaskItem.Waiting> fresh = new TreeMap<>();
    private long time;
    private long last;
    private String lastTask;
    private long leftOut;

    /** The number of missed times in a row that got a task; positive while catching up. */
    private int madeUp;

    Turn(Known known) {
      this.item = known.item();
      this.times = known.times();
      this.now = now(times);
      this.time = item.next();
      this.last = item.last();
      this.lastTask = item.lastTask();
      this.madeUp = item.madeUp();
    }

    void make() {
      while (isDue() && draft.hasRoom() && !held.contains(item.name())) {
        long expireAfter = item.task().expireAfter();
        if (times.isByDate() && expireAfter != 0 && now - time >= expireAfter) {
          leaveOutThrough(now - expireAfter);
        } else if (isMissed() && madeUp >= item.missed()) {
          leaveOutThrough(now - LATE - 1);
        } else if (item.overlaps() || !isLastOpen()) {
          add();
        } else if (waitsForLast()) {
          held.add(item.name());
        } else {
          leaveOutThrough(time);
        }
      }
      if (time != item.next()) {
        madeUp = isDue() ? madeUp : 0;
        change();
      }
    }

    private boolean isDue() {
      return time != 0 && time <= now;
    }

    private boolean isMissed() {
      return now - time > LATE;
    }

    private boolean isLastOpen() {
      return fresh.containsKey(lastTask) || shard.placeOf(lastTask).isPresent();
    }

    /**
     * Whether this time waits for the previous task instead of being left out. It does while the
     * schedule catches up, and if the previous task may expire before a later time can take over.
     */
    private boolean waitsForLast() {
      long untilLater = times.next(time) - now;
      return isMissed()
          || madeUp > 0
          || untilExpiry(lastTask).filter(millis -> millis < untilLater).isPresent();
    }

    /** Leaves out all times up to and including the limit. Periods keep their phase. */
    private void leaveOutThrough(long limit) {
      if (times instanceof Recurrence.Every every) {
        long count = (limit - time) / every.period() + 1;
        leftOut += count;
        time += count * every.period();
      } else {
        for (int count = 0; time != 0 && time <= limit && count < MAX_COUNTED; count++) {
          leftOut++;
          time = times.next(time);
        }
        time = time != 0 && time <= limit ? times.next(limit) : time;
      }
    }

    private void add() {
      TaskMessage.NewTask task = item.task().at(times.isByDate() ? time : 0);
      String place = shard.firstPlace(task);
      long expires = task.expireAfter() == 0 ? 0 : shard.now() + task.expireAfter();
      TaskItem.Waiting added = TaskItem.Waiting.fresh(place, task, expires);
      fresh.put(place, added);
      draft.put(ShardKeys.TASK + place, added);
      last = times.isByDate() ? time : shard.node.world().wallClock();
      lastTask = place;
      madeUp = isMissed() ? madeUp + 1 : 0;
      time = times.next(time);
    }

    /** If it is refused, the next look tries again. */
    private void change() {
      TaskItem.Recurring later = item.wentOn(time, last, lastTask, fresh.size(), leftOut, madeUp);
      draft.put(key(item.name()), later);
      draft.markAddsData();
      if (shard.change(draft, fresh.size()).isEmpty()) {
        byName.put(item.name(), new Known(later, times));
        fresh.forEach(shard.lines::add);
      }
    }
  }

  private static String key(String name) {
    return ShardKeys.SCHEDULE + Id.ofKey(name);
  }

  /**
   * Defines a schedule. With the same times it goes on where it was: the question may come again.
   */
  void put(TaskMessage.PutSchedule request, Consumer<Message> answer) {
    if (!(Recurrence.parse(request.times()) instanceof Result.Ok<Recurrence> read)) {
      answer.accept(
          new TaskMessage.NotNow(
              Failure.Kind.INVALID, "there are no times '" + request.times() + "'"));
      return;
    }
    Recurrence times = read.value();
    Optional<Known> before = Optional.ofNullable(byName.get(request.name()));
    Optional<TaskItem.Recurring> same =
        before.map(Known::item).filter(item -> item.times().equals(request.times()));
    if (same.isEmpty() && times.next(now(times)) == 0) {
      answer.accept(
          new TaskMessage.NotNow(
              Failure.Kind.INVALID, "the time '" + request.times() + "' never comes, or is over"));
      return;
    }

    if (before.isEmpty() && byName.size() >= MAX_SIZE) {
      answer.accept(
          new TaskMessage.NotNow(
              Failure.Kind.OVERLOADED,
              "the queue already has the maximum of " + MAX_SIZE + " schedules"));
      return;
    }

    TaskItem.Recurring item =
        new TaskItem.Recurring(
            request.name(),
            request.times(),
            request.missed(),
            request.overlaps() || times instanceof Recurrence.Once,
            request.task(),
            same.map(TaskItem.Recurring::isPaused).orElse(false),
            same.map(TaskItem.Recurring::next).orElseGet(() -> times.next(now(times))),
            before.map(known -> known.item().last()).orElse(0L),
            before.map(known -> known.item().lastTask()).orElse(""),
            before.map(known -> known.item().added()).orElse(0L),
            before.map(known -> known.item().leftOut()).orElse(0L),
            same.map(TaskItem.Recurring::madeUp).orElse(0),
            before.map(known -> known.item().unknown()).orElse(UnknownFields.NONE));
    change(item, times, () -> new TaskMessage.Schedules(List.of(told(item, times))), answer);
  }

  /** Has one end, pause or go on. */
  void manage(TaskMessage.ManageSchedule request, Consumer<Message> answer) {
    Optional<Known> known = Optional.ofNullable(byName.get(request.name()));
    Message told = new TaskMessage.Managed(known.isPresent());
    if (known.isEmpty()) {
      shard.items.whenDecided(() -> answer.accept(told));
    } else if (request.ends()) {
      CollectionView.WriteBatch draft = shard.items.draft();
      draft.remove(key(request.name()));
      answer(shard.change(draft, 0), () -> byName.remove(request.name()), () -> told, answer);
    } else {
      TaskItem.Recurring item = known.get().item();
      Recurrence times = known.get().times();
      boolean goesOn = item.isPaused() && !request.isPaused() && item.next() != 0;
      long next = goesOn ? Math.max(item.next(), times.next(now(times))) : item.next();
      TaskItem.Recurring changed = item.pausing(request.isPaused(), next);
      change(changed, times, () -> told, answer);
    }
  }

  private void change(
      TaskItem.Recurring item, Recurrence times, Supplier<Message> told, Consumer<Message> answer) {
    CollectionView.WriteBatch draft = shard.items.draft();
    draft.put(key(item.name()), item);
    Known stored = byName.get(item.name());
    if (stored == null || !stored.item().task().equals(item.task())) {
      draft.markAddsData();
    }
    answer(
        shard.change(draft, 0),
        () -> byName.put(item.name(), new Known(item, times)),
        told,
        answer);
  }

  private void answer(
      Optional<Failure> refusal,
      Runnable changed,
      Supplier<Message> told,
      Consumer<Message> answer) {
    if (refusal.isPresent()) {
      answer.accept(new TaskMessage.NotNow(refusal.get().kind(), refusal.get().message()));
    } else {
      changed.run();
      shard.items.whenDecided(() -> answer.accept(told.get()));
    }
  }

  void find(TaskMessage.FindSchedule request, Consumer<Message> answer) {
    describe(Stream.ofNullable(byName.get(request.name())), answer);
  }

  void list(TaskMessage.ListSchedules request, Consumer<Message> answer) {
    describe(byName.tailMap(request.after(), false).values().stream().limit(PAGE_SIZE), answer);
  }

  private void describe(Stream<Known> schedules, Consumer<Message> answer) {
    Message told =
        new TaskMessage.Schedules(
            schedules.map(known -> told(known.item(), known.times())).toList());
    shard.items.whenDecided(() -> answer.accept(told));
  }

  private TaskMessage.KnownSchedule told(TaskItem.Recurring item, Recurrence times) {
    long wait = item.next() - now(times);
    return new TaskMessage.KnownSchedule(
        item.name(),
        item.times(),
        item.isPaused(),
        item.next() == 0 ? 0 : shard.node.world().wallClock() + wait,
        item.last(),
        item.lastTask(),
        item.added(),
        item.leftOut(),
        reports.whyWaits(item, wait));
  }
}
