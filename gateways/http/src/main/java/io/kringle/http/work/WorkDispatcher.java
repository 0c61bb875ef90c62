package io.kringle.http.work;

import io.kringle.UnfinishedException;
import io.kringle.common.HandlerProgress;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.WorkJson;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Distributes the calls of a service, or the tasks of a queue, among HTTP clients. Each item goes
 * to the {@link Worker} with the most free slots, or waits until one has a slot. The node bounds
 * the number of waiting items. They start in order until one times out, and then newest first until
 * none waits, because the oldest have too little time left (adaptive LIFO: Maurer 2015, "Fail at
 * scale"). A worker is notified if an item ends before it has replied. One that has {@linkplain
 * HandlerProgress stalled} gets items only if all have. Thread-safe.
 */
public final class WorkDispatcher {
  /** A worker gets no item while its client has not read this much. */
  private static final int MAX_UNREAD_BYTES = 1 << 20;

  /** The workers that accept new items. Guarded by this, like the fields below. */
  private final Set<Worker> workers = new LinkedHashSet<>();

  private final Deque<Item> waiting = new ArrayDeque<>();
  private long last;
  private boolean isOverloaded;

  /** Returns the queue capacity of a worker: per slot, an item and the end of the previous one. */
  static int maxEvents(int concurrency) {
    return 2 * concurrency;
  }

  /** The result of an item. A caller that gives up cancels it. */
  public static final class Result extends CompletableFuture<byte[]> {
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Guarded by the dispatcher. */
    private boolean isDispatched;

    /** Whether it is too late to start it. Guarded by the dispatcher. */
    private boolean isLate;

    private final BooleanSupplier heartbeat;

    private Result(BooleanSupplier heartbeat) {
      this.heartbeat = heartbeat;
    }

    /** Completes when the item no longer occupies a slot, or never will. */
    public CompletionStage<Void> released() {
      return released;
    }
  }

  private record Item(
      long number, LongFunction<QueuedEvent> event, Duration stallTimeout, Result result) {
    void fail(UnfinishedException reason) {
      result.completeExceptionally(reason);
    }
  }

  /**
   * Submits an item. The result fails with {@link UnfinishedException} if no worker replies.
   *
   * @param event creates the event for the worker from the number of the item
   * @param startTimeout the maximum wait for a free slot, and the time in which a reply is expected
   * @param timeout the maximum time from now until the reply
   */
  public Result submit(LongFunction<QueuedEvent> event, Duration startTimeout, Duration timeout) {
    return submit(event, startTimeout, timeout, startTimeout, () -> true);
  }

  /**
   * Submits an item that may take long.
   *
   * @param stallTimeout the time in which a reply or a heartbeat is expected
   * @param heartbeat the action for its heartbeats, which returns false once it is over
   */
  public Result submit(
      LongFunction<QueuedEvent> event,
      Duration startTimeout,
      Duration timeout,
      Duration stallTimeout,
      BooleanSupplier heartbeat) {
    Result result = new Result(heartbeat);
    var _ = result.whenComplete((reply, failure) -> releaseUnlessDispatched(result));
    Item item;
    synchronized (this) {
      if (workers.isEmpty()) {
        result.completeExceptionally(noClient());
        return result;
      }
      last++;
      item = new Item(last, event, stallTimeout, result);
      waiting.add(item);
    }
    dispatch();
    onTimeout(item, startTimeout, () -> expire(item));
    String late = "the worker connected over HTTP did not reply in time";
    onTimeout(item, timeout, () -> item.fail(UnfinishedException.lost(late)));
    return result;
  }

  private void releaseUnlessDispatched(Result result) {
    synchronized (this) {
      if (result.isDispatched) {
        return;
      }
    }
    result.released.complete(null);
  }

  private static void onTimeout(Item item, Duration time, Runnable late) {
    var _ =
        item.result()
            .handle((result, failure) -> (Runnable) () -> {})
            .completeOnTimeout(late, time.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(Runnable::run);
  }

  private void expire(Item item) {
    synchronized (this) {
      // Also if the item has started, perhaps with too little time left.
      isOverloaded = true;
      item.result().isLate = true;
      if (!waiting.remove(item)) {
        return;
      }
    }
    item.fail(
        UnfinishedException.notStarted(
            "all workers connected over HTTP stayed busy until the timeout"));
  }

  private static UnfinishedException noClient() {
    return UnfinishedException.notStarted(
        "the last worker connected over HTTP disconnected before the call or task started");
  }

  /**
   * Adds a worker.
   *
   * @param events has a capacity of at least {@link #maxEvents}
   * @param confirms whether an item that has ended occupies its slot until the client replies
   */
  Worker add(EventQueue events, int concurrency, boolean confirms) {
    Worker worker = new Worker(events, concurrency, confirms);
    synchronized (this) {
      workers.add(worker);
    }
    dispatch();
    return worker;
  }

  /** Whether a worker is the only one that accepts new items. */
  public synchronized boolean isLast(Worker worker) {
    return workers.size() == 1 && workers.contains(worker);
  }

  /**
   * Stops dispatching to a worker. Its stream ends when it has replied to all its items.
   *
   * @return whether this call removed the last worker
   */
  public boolean retire(Worker worker) {
    boolean isLast;
    List<Item> stranded = List.of();
    synchronized (this) {
      isLast = workers.remove(worker) && workers.isEmpty();
      if (isLast) {
        stranded = List.copyOf(waiting);
        waiting.clear();
      }
    }
    stranded.forEach(item -> item.fail(noClient()));
    worker.endIfDone();
    return isLast;
  }

  /** Assigns waiting items to free slots, and drops the items that have ended. */
  void dispatch() {
    for (Optional<Runnable> next = next(); next.isPresent(); next = next()) {
      next.get().run();
    }
  }

  private synchronized Optional<Runnable> next() {
    waiting.removeIf(item -> item.result().isDone());
    isOverloaded &= !waiting.isEmpty();
    boolean areAllAvoided = workers.stream().allMatch(Worker::isAvoided);
    Optional<Worker> free =
        workers.stream()
            .filter(worker -> worker.hasRoom() && (areAllAvoided || !worker.isAvoided()))
            .reduce((one, other) -> other.freeSlots() > one.freeSlots() ? other : one);
    if (waiting.isEmpty() || free.isEmpty()) {
      return Optional.empty();
    }
    Item item = isOverloaded ? waiting.removeLast() : waiting.removeFirst();
    Worker to = free.get();
    item.result().isDispatched = true;
    to.progress.begun(System.nanoTime(), item.stallTimeout());
    to.unanswered.put(item.number(), item);

    return Optional.of(() -> to.deliver(item));
  }

  /** One stream of a client, with the items that await its reply. */
  public final class Worker {
    private final EventQueue events;
    private final int concurrency;
    private final boolean confirms;
    private final HandlerProgress progress = new HandlerProgress();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile EndedJson ending = EndedJson.CLOSED;

    /** Guarded by the dispatcher. */
    private final Map<Long, Item> unanswered = new LinkedHashMap<>();

    /** The events of the items, until they have left this node. */
    private final Map<Long, QueuedEvent> unsent = new ConcurrentHashMap<>();

    private Worker(EventQueue events, int concurrency, boolean confirms) {
      this.confirms = confirms;
      this.events = events;
      this.concurrency = concurrency;
    }

    private int freeSlots() {
      return concurrency - unanswered.size();
    }

    private boolean hasRoom() {
      return freeSlots() > 0 && events.bytes() < MAX_UNREAD_BYTES;
    }

    private void deliver(Item item) {
      QueuedEvent event = item.event().apply(item.number());
      unsent.put(item.number(), event);
      var unusedSent = event.sent().thenRun(() -> sent(item));
      events.offer(event);
      // Registered only now, so that the event "over" follows the item in the queue.
      long begun = System.nanoTime();
      var _ =
          item.result()
              .whenComplete((result, failure) -> {
                if (inFlight(item.number()).isPresent()) {
                  progress.cancelled(
                      item.stallTimeout().minusNanos(System.nanoTime() - begun),
                      item.stallTimeout());
                }
                over(item.number(), event);
              });
    }

    private void sent(Item item) {
      unsent.remove(item.number());
      dispatch();
    }

    /**
     * Withdraws an item that has ended without a reply from this worker, or notifies the worker.
     */
    private void over(long number, QueuedEvent event) {
      if (inFlight(number).isPresent()) {
        boolean isDelivered = !events.remove(event);
        if (isDelivered) {
          events.offer(QueuedEvent.of(QueuedEvent.json(number, "over", new WorkJson.Over())));
        }
        if (!isDelivered || !confirms) {
          settle(number, over -> false);
        }
      }
    }

    private Optional<Result> inFlight(long number) {
      synchronized (WorkDispatcher.this) {
        return Optional.ofNullable(unanswered.get(number)).map(Item::result);
      }
    }

    private void endIfDone() {
      synchronized (WorkDispatcher.this) {
        if (workers.contains(this) || !unanswered.isEmpty()) {
          return;
        }
      }
      events.end(ending);
    }

    /** Sets why the stream ends, once the worker is retired. */
    void endWith(EndedJson reason) {
      ending = reason;
    }

    boolean isAvoided() {
      return progress.isAvoided(System.nanoTime());
    }

    /** Passes on a heartbeat; false if the item is unknown or has ended. */
    boolean heartbeat(long number) {
      progress.finished();
      return inFlight(number)
          .filter(result -> !result.isDone() && result.heartbeat.getAsBoolean())
          .isPresent();
    }

    /** Records a reply; false if the item is unknown or has ended. */
    boolean complete(long number, byte[] reply) {
      progress.finished();
      return settle(number, item -> item.complete(reply));
    }

    /** Records a failure; false if the item is unknown or has ended. */
    boolean fail(long number, RuntimeException reason) {
      progress.finished();
      return settle(number, item -> item.completeExceptionally(reason));
    }

    /** Passes an item that this retired worker has not begun to another; false if there is none. */
    boolean handOver(long number) {
      synchronized (WorkDispatcher.this) {
        Item item = unanswered.get(number);
        if (item == null || item.result().isDone() || item.result().isLate || workers.isEmpty()) {
          return false;
        }
        unanswered.remove(number);
        item.result().isDispatched = false;
        waiting.addFirst(item);
      }
      dispatch();
      endIfDone();
      return true;
    }

    /** Frees the slot of an item; returns whether {@code complete} has decided its outcome. */
    private boolean settle(long number, Predicate<Result> complete) {
      Optional<Result> taken;
      synchronized (WorkDispatcher.this) {
        taken = Optional.ofNullable(unanswered.remove(number)).map(Item::result);
        unsent.remove(number);
      }
      dispatch();
      boolean isCompleted = taken.filter(complete).isPresent();
      taken.ifPresent(result -> result.released.complete(null));
      endIfDone();
      return isCompleted;
    }

    /** Fails the items that were sent as lost: the client may have handled any of them. */
    void disconnect() {
      // An event that the connection has begun to send may still arrive.
      List<Long> withdrawn =
          unsent.entrySet().stream()
              .filter(each -> events.remove(each.getValue()))
              .map(Map.Entry::getKey)
              .toList();
      withdrawn.forEach(this::handOver);
      Map<Long, Item> all;
      synchronized (WorkDispatcher.this) {
        all = new LinkedHashMap<>(unanswered);
        unanswered.clear();
      }
      UnfinishedException lost =
          UnfinishedException.lost(
              "the event stream that delivers calls or tasks to the HTTP worker was closed");
      all.values()
          .forEach(each -> each.fail(withdrawn.contains(each.number()) ? noClient() : lost));
      all.values().forEach(each -> each.result().released.complete(null));
      ended.complete(null);
    }

    /** Completes when the stream has closed. */
    public CompletionStage<Void> ended() {
      return ended;
    }
  }
}
