package io.kringle.tasks.internal.shard;

import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Failure;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Takes new tasks in, each once: a node asks one question after the other, and what it was told
 * last is remembered. So the same question is recognised, also by the next leader.
 */
final class EnqueueHandler {
  /** After so long no copy of a question is on its way any more. */
  private static final long SESSION_MILLIS = Duration.ofMinutes(10).toMillis();

  private final Shard shard;
  private final TaskCompleter endings;

  /** The items of sessions, and when each was used last; the one that was not for longest first. */
  private final Map<String, Long> sessions = new LinkedHashMap<>(16, 0.75f, true);

  /** Questions under way, by the sessions that ask them. */
  private final Map<Long, UnderWay> inFlight = new HashMap<>();

  private record UnderWay(long number, List<Consumer<Message>> asking) {}

  EnqueueHandler(Shard shard, TaskCompleter endings) {
    this.shard = shard;
    this.endings = endings;
    shard
        .items
        .from(TaskItem.Session.class, ShardKeys.SESSION, ShardKeys.SESSION, Integer.MAX_VALUE)
        .stream()
        .sorted(Comparator.comparingLong(found -> found.item().at()))
        .forEach(found -> sessions.put(found.key(), found.item().at()));
  }

  /** Adds tasks. */
  void add(TaskMessage.Enqueue request, Consumer<Message> answer) {
    UnderWay current = inFlight.get(request.session());
    if (current != null && current.number() == request.number()) {
      current.asking().add(answer);
      return;
    }
    String key = ShardKeys.SESSION + Long.toHexString(request.session());
    Optional<TaskItem.Session> known = shard.items.find(TaskItem.Session.class, key);
    if (known.filter(last -> last.number() >= request.number()).isPresent()) {
      // To a question before that one a caller has its answer: this copy comes late.
      answer.accept(
          known
              .filter(last -> last.number() == request.number())
              .<Message>map(last -> new TaskMessage.Enqueued(last.told()))
              .orElseGet(
                  () -> new TaskMessage.NotNow(Failure.Kind.CLOSED, "this question was answered")));
      return;
    }
    if (shard.isDeleting()) {
      answer.accept(shard.busy());
      return;
    }
    if (request.generation() < shard.tally().layout().generation()) {
      shard.items.whenDecided(() -> answer.accept(new TaskMessage.StaleLayout()));
      return;
    }
    shard.named(request.queue());
    take(request, key, known.map(TaskItem.Session::unknown).orElse(UnknownFields.NONE), answer);
  }

  private void take(
      TaskMessage.Enqueue request, String key, UnknownFields unknown, Consumer<Message> answer) {
    long now = shard.now();
    request.tasks().forEach(this::expireRival);
    CollectionView.WriteBatch draft = shard.items.draft();
    draft.markAddsData();
    Map<String, TaskItem.Waiting> waiting = new LinkedHashMap<>();
    List<TaskMessage.Accepted> told =
        request.tasks().stream().map(task -> accept(task, now, draft, waiting)).toList();
    List<String> old = oldSessions(now);
    old.forEach(draft::remove);
    draft.put(key, new TaskItem.Session(request.number(), told, now, unknown));
    UnderWay question = new UnderWay(request.number(), new ArrayList<>(List.of(answer)));
    int fresh = (int) told.stream().filter(TaskMessage.Accepted::isNew).count();
    Optional<Failure> refusal = shard.change(draft, fresh);
    if (refusal.isPresent()) {
      answer.accept(new TaskMessage.NotNow(refusal.get().kind(), refusal.get().message()));
    } else {
      inFlight.put(request.session(), question);
      shard.items.whenDecided(() -> decided(request, question, told));
      old.forEach(sessions::remove);
      sessions.put(key, now);
      waiting.forEach(shard.lines::add);
    }
  }

  /** A task that did not begin in time keeps its unique key from no other, also without workers. */
  private void expireRival(TaskMessage.NewTask task) {
    ShardKeys.unique(task)
        .flatMap(key -> shard.items.find(TaskItem.Pointer.class, key))
        .map(TaskItem.Pointer::to)
        .filter(id -> !shard.attempts.containsKey(id))
        .filter(
            id ->
                shard
                    .waiting(id)
                    .filter(rival -> shard.isLate(shard.placeOf(id).orElse(id), rival))
                    .isPresent())
        .ifPresent(id -> endings.expired(List.of(id)));
  }

  /**
   * Puts a task on the collection, unless there is one with its unique key.
   *
   * @param waiting takes it if it may wait in the lines
   */
  private TaskMessage.Accepted accept(
      TaskMessage.NewTask task,
      long now,
      CollectionView.WriteBatch draft,
      Map<String, TaskItem.Waiting> waiting) {
    Optional<String> unique = ShardKeys.unique(task);
    Optional<String> earlier =
        unique
            .flatMap(key -> shard.items.find(TaskItem.Pointer.class, key, draft))
            .map(TaskItem.Pointer::to);
    if (earlier.isPresent()) {
      return new TaskMessage.Accepted(earlier.get(), false);
    }
    String place = shard.firstPlace(task);
    long due = now + Math.max(0, shard.untilDue(place));
    long expires = task.expireAfter() == 0 ? 0 : due + task.expireAfter();
    TaskItem.Waiting fresh = TaskItem.Waiting.fresh(place, task, expires);
    unique.ifPresent(key -> draft.put(key, new TaskItem.Pointer(place)));
    if (shard.lanes.enter(draft, fresh)) {
      draft.put(ShardKeys.TASK + place, fresh);
      waiting.put(place, fresh);
    }
    return new TaskMessage.Accepted(place, true);
  }

  /** Removes expired sessions without waiting for the next task, which may never come. */
  void removeOldSessions() {
    List<String> old = oldSessions(shard.now()).stream().limit(TaskMessage.MAX_TASKS).toList();
    CollectionView.WriteBatch draft = shard.items.draft();
    old.forEach(draft::remove);
    if (!old.isEmpty() && shard.change(draft, 0).isEmpty()) {
      old.forEach(sessions::remove);
    }
  }

  private List<String> oldSessions(long now) {
    List<String> old = new ArrayList<>();
    for (Map.Entry<String, Long> session : sessions.entrySet()) {
      if (now - session.getValue() <= SESSION_MILLIS) {
        return old;
      }
      old.add(session.getKey());
    }
    return old;
  }

  private void decided(
      TaskMessage.Enqueue request, UnderWay question, List<TaskMessage.Accepted> told) {
    inFlight.remove(request.session(), question);
    question.asking().forEach(asking -> asking.accept(new TaskMessage.Enqueued(told)));
  }
}
