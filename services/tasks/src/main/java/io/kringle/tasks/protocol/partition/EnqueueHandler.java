package io.kringle.tasks.protocol.partition;

import io.kringle.common.Failure;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.TaskItem.OpenTask;
import io.kringle.tasks.messages.TaskItem.Pointer;
import io.kringle.tasks.messages.TaskItem.Session;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.messages.TaskMessage.Accepted;
import io.kringle.tasks.messages.TaskMessage.Enqueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Adds new tasks to a queue partition exactly once. A producer sends one request at a time, and the
 * last response of its session is stored, so any later leader also recognizes a duplicate.
 */
final class EnqueueHandler {
  /** The time after which no copy of a request can still be in transit. */
  private static final long SESSION_MILLIS = Duration.ofMinutes(10).toMillis();

  private static final int SESSION_BYTES = 144;

  private final PartitionState partition;
  private final TaskCompleter completer;

  /** The time of last use by session key, least recently used first. */
  private final Map<String, Long> sessions = new LinkedHashMap<>(16, 0.75f, true);

  /** The uncommitted requests, by session. */
  private final Map<Long, PendingRequest> inFlight = new HashMap<>();

  private record PendingRequest(long number, List<Consumer<Message>> replies) {}

  EnqueueHandler(PartitionState partition, TaskCompleter completer) {
    this.partition = partition;
    this.completer = completer;
    partition
        .items
        .all(Session.class, PartitionKeys.SESSION)
        .map(found -> Map.entry(found.key(), found.item().at()))
        .sorted(Map.Entry.comparingByValue())
        .forEach(session -> sessions.put(session.getKey(), session.getValue()));
  }

  long heapBytes() {
    return (long) SESSION_BYTES * sessions.size();
  }

  void add(Enqueue request, Consumer<Message> reply) {
    PendingRequest current = inFlight.get(request.session());
    if (current != null && current.number() == request.number()) {
      current.replies().add(reply);
      return;
    }
    String key = PartitionKeys.SESSION + Long.toHexString(request.session());
    Optional<Session> known = partition.items.find(Session.class, key);
    if (known.filter(last -> last.number() >= request.number()).isPresent()) {
      // An older request has had its response, so this is a delayed copy.
      reply.accept(
          known
              .filter(last -> last.number() == request.number())
              .<Message>map(last -> new TaskMessage.Enqueued(last.accepted()))
              .orElseGet(
                  () ->
                      new TaskMessage.Rejected(
                          Failure.Kind.CLOSED,
                          "the enqueue request is a delayed copy of an earlier request, and is"
                              + " ignored")));
      return;
    }
    if (partition.isDeleting()) {
      reply.accept(partition.busy());
      return;
    }
    if (request.generation() < partition.metadata().layout().generation()) {
      partition.reply(new TaskMessage.StaleLayout(), reply);
      return;
    }
    partition.named(request.queue());
    take(request, key, known.map(Session::unknown).orElse(UnknownFields.NONE), reply);
  }

  private void take(Enqueue request, String key, UnknownFields unknown, Consumer<Message> reply) {
    long now = partition.now();
    request.tasks().forEach(this::expireKeyHolder);
    WriteBatch draft = partition.items.batch();
    draft.markAddsData();
    Map<String, OpenTask> waiting = new LinkedHashMap<>();
    List<Accepted> accepted =
        request.tasks().stream().map(task -> accept(task, now, draft, waiting)).toList();
    List<String> old = oldSessions(now);
    old.forEach(draft::remove);
    draft.put(key, new Session(request.number(), accepted, now, unknown));
    PendingRequest pending = new PendingRequest(request.number(), new ArrayList<>(List.of(reply)));
    int fresh = (int) accepted.stream().filter(Accepted::isNew).count();
    Optional<Failure> refusal = partition.change(draft, fresh);
    if (refusal.isPresent()) {
      reply.accept(TaskMessage.Rejected.of(refusal.get()));
      // Old sessions may be what fills the memory.
      removeOldSessions();
    } else {
      inFlight.put(request.session(), pending);
      partition.items.whenCommitted(() -> decided(request, pending, accepted));
      old.forEach(sessions::remove);
      sessions.put(key, now);
      waiting.forEach(partition.fairQueue::add);
    }
  }

  /** Releases the unique key of an expired task, even if the queue has no workers. */
  private void expireKeyHolder(TaskMessage.NewTask task) {
    PartitionKeys.unique(task)
        .flatMap(key -> partition.items.find(Pointer.class, key))
        .map(Pointer::to)
        .filter(id -> !partition.attempts.containsKey(id))
        .filter(
            id ->
                partition
                    .waiting(id)
                    .filter(holder -> partition.isLate(partition.positionOf(id).orElse(id), holder))
                    .isPresent())
        .ifPresent(id -> completer.expired(List.of(id)));
  }

  /**
   * Adds a task to the batch unless its unique key is taken.
   *
   * @param waiting receives the task unless it has to wait behind another in its lane
   */
  private Accepted accept(
      TaskMessage.NewTask task, long now, WriteBatch draft, Map<String, OpenTask> waiting) {
    Optional<String> unique = PartitionKeys.unique(task);
    Optional<String> earlier =
        unique.flatMap(key -> partition.items.find(Pointer.class, key, draft)).map(Pointer::to);
    if (earlier.isPresent()) {
      return new Accepted(earlier.get(), false);
    }
    String position = partition.firstPosition(task);
    long due = now + Math.max(0, partition.untilDue(position));
    long expires = task.expireAfter() == 0 ? 0 : due + task.expireAfter();
    OpenTask fresh = OpenTask.fresh(position, task, expires);
    unique.ifPresent(key -> draft.put(key, new Pointer(position)));
    if (partition.lanes.enter(draft, fresh)) {
      draft.put(PartitionKeys.TASK + position, fresh);
      waiting.put(position, fresh);
    }
    return new Accepted(position, true);
  }

  /** Removes expired sessions without waiting for the next task, which may never come. */
  void removeOldSessions() {
    List<String> old = oldSessions(partition.now());
    WriteBatch draft = partition.items.batch();
    old.forEach(draft::remove);
    if (!old.isEmpty() && partition.change(draft, 0).isEmpty()) {
      old.forEach(sessions::remove);
    }
  }

  private List<String> oldSessions(long now) {
    List<String> old = new ArrayList<>();
    for (Map.Entry<String, Long> session : sessions.entrySet()) {
      if (now - session.getValue() <= SESSION_MILLIS || old.size() == TaskMessage.MAX_TASKS) {
        return old;
      }
      old.add(session.getKey());
    }
    return old;
  }

  private void decided(Enqueue request, PendingRequest pending, List<Accepted> accepted) {
    inFlight.remove(request.session(), pending);
    pending.replies().forEach(replies -> replies.accept(new TaskMessage.Enqueued(accepted)));
  }
}
