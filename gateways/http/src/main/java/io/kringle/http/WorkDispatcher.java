package io.kringle.http;

import io.kringle.UnfinishedException;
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
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Work of this node that clients of its HTTP interface do: requests to a service, or the tasks of a
 * queue. Each client has an {@link Worker}. A request goes to the client that has the most room;
 * while none has any, it waits. How many wait is bounded by the node, which takes or hands in no
 * more. A client is told when a request is over before it has answered. Thread-safe.
 */
final class WorkDispatcher {
  /** The clients that take further requests. Guarded by this, as all that follows. */
  private final Set<Worker> workers = new LinkedHashSet<>();

  private final Deque<Item> waiting = new ArrayDeque<>();
  private long last;

  /**
   * How many events may wait for a client that has so many requests at a time: each of them, and
   * the news that those before them are over.
   */
  static int maxEvents(int concurrency) {
    return 2 * concurrency;
  }

  /** The answer to a request. A caller that gives up cancels it. */
  static final class Result extends CompletableFuture<byte[]> {
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Guarded by the work. */
    private boolean isDispatched;

    /** Completes when the request no longer occupies a slot of a client, or never will. */
    CompletionStage<Void> released() {
      return released;
    }
  }

  /** A request that is to be answered, how a client is told of it, and its answer. */
  private record Item(long number, LongFunction<QueuedEvent> event, Result answer) {
    void fail(UnfinishedException why) {
      answer.completeExceptionally(why);
    }
  }

  /**
   * Has a client answer a request; fails with {@link UnfinishedException} if none does.
   *
   * @param event tells the client, by the number of the request
   * @param startTimeout how long it may wait for a client with room
   * @param timeout how long from now on the answer may take
   */
  Result submit(LongFunction<QueuedEvent> event, Duration startTimeout, Duration timeout) {
    Result answer = new Result();
    var unused = answer.whenComplete((result, failure) -> releaseUnlessDispatched(answer));
    Item item;
    synchronized (this) {
      if (workers.isEmpty()) {
        answer.completeExceptionally(noClient());
        return answer;
      }
      last++;
      item = new Item(last, event, answer);
      waiting.add(item);
    }
    dispatch();
    onTimeout(item, startTimeout, () -> expire(item));
    onTimeout(
        item,
        timeout,
        () -> item.fail(UnfinishedException.lost("its client did not answer in time")));
    return answer;
  }

  private void releaseUnlessDispatched(Result answer) {
    synchronized (this) {
      if (answer.isDispatched) {
        return;
      }
    }
    answer.released.complete(null);
  }

  private static void onTimeout(Item item, Duration time, Runnable late) {
    var unused =
        item.answer()
            .handle((answer, failure) -> (Runnable) () -> {})
            .completeOnTimeout(late, time.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(Runnable::run);
  }

  private void expire(Item item) {
    synchronized (this) {
      if (!waiting.remove(item)) {
        return;
      }
    }
    item.fail(UnfinishedException.notStarted("no client had room while the caller waited"));
  }

  private static UnfinishedException noClient() {
    return UnfinishedException.notStarted("its last client went before the request began");
  }

  /** A client answers requests from now on. */
  void add(Worker worker) {
    synchronized (this) {
      workers.add(worker);
    }
    dispatch();
  }

  /**
   * A client gets no further requests, and its stream ends when it has answered those that it has.
   *
   * @return whether it was the last one, until this call
   */
  boolean retire(Worker worker) {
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

  /** Gives requests that wait to clients with room. Those that their callers gave up are left. */
  void dispatch() {
    Optional<Runnable> next = next();
    while (next.isPresent()) {
      next.get().run();
      next = next();
    }
  }

  private synchronized Optional<Runnable> next() {
    waiting.removeIf(item -> item.answer().isDone());
    Optional<Worker> free =
        workers.stream()
            .filter(worker -> worker.freeSlots() > 0)
            .reduce((one, other) -> other.freeSlots() > one.freeSlots() ? other : one);
    if (waiting.isEmpty() || free.isEmpty()) {
      return Optional.empty();
    }
    Item item = waiting.remove();
    Worker to = free.get();
    item.answer().isDispatched = true;
    to.unanswered.put(item.number(), item.answer());
    return Optional.of(() -> to.deliver(item));
  }

  /** What a client has to answer over one stream. */
  final class Worker {
    private final EventQueue events;
    private final int concurrency;
    private final boolean confirms;

    /** Guarded by the work. */
    private final Map<Long, Result> unanswered = new LinkedHashMap<>();

    /**
     * A client that answers up to {@code atOnce} requests at a time.
     *
     * @param events takes {@link #maxEvents} at least
     * @param confirms whether a request that is over occupies its slot until the client answers it
     */
    Worker(EventQueue events, int concurrency, boolean confirms) {
      this.confirms = confirms;
      this.events = events;
      this.concurrency = concurrency;
    }

    private int freeSlots() {
      return concurrency - unanswered.size();
    }

    private void deliver(Item item) {
      QueuedEvent event = item.event().apply(item.number());
      events.offer(event);
      // Not before the event is in the queue: that the request is over has to come after it.
      var unused = item.answer().whenComplete((answer, failure) -> over(item.number(), event));
    }

    /** A request has ended, and unless that was by this client, it need not go on. */
    private void over(long request, QueuedEvent event) {
      if (isInFlight(request)) {
        boolean isDelivered = !events.remove(event);
        if (isDelivered) {
          events.offer(EventText.over(request));
        }
        if (!isDelivered || !confirms) {
          settle(request, over -> false);
        }
      }
    }

    private boolean isInFlight(long request) {
      synchronized (WorkDispatcher.this) {
        return unanswered.containsKey(request);
      }
    }

    private void endIfDone() {
      synchronized (WorkDispatcher.this) {
        if (workers.contains(this) || !unanswered.isEmpty()) {
          return;
        }
      }
      end();
    }

    /** Takes an answer; false if that request is not, or no more, to be answered here. */
    boolean complete(long request, byte[] answer) {
      return settle(request, item -> item.complete(answer));
    }

    /** Takes the reason why a request was not handled; as above. */
    boolean fail(long request, RuntimeException reason) {
      return settle(request, item -> item.completeExceptionally(reason));
    }

    /** Frees the slot of a request; returns whether {@code complete} has decided its outcome. */
    private boolean settle(long request, Predicate<Result> complete) {
      Optional<Result> taken = remove(request);
      dispatch();
      boolean isCompleted = taken.filter(complete).isPresent();
      taken.ifPresent(answer -> answer.released.complete(null));
      endIfDone();
      return isCompleted;
    }

    private Optional<Result> remove(long request) {
      synchronized (WorkDispatcher.this) {
        return Optional.ofNullable(unanswered.remove(request));
      }
    }

    /** The client has gone, and may have handled whatever it had to answer. */
    void disconnect() {
      Map<Long, Result> all;
      synchronized (WorkDispatcher.this) {
        all = new LinkedHashMap<>(unanswered);
        unanswered.clear();
      }
      UnfinishedException lost =
          UnfinishedException.lost("the client that handled the request has gone");
      all.values().forEach(each -> each.completeExceptionally(lost));
      all.values().forEach(each -> each.released.complete(null));
    }

    /** Ends the stream. */
    void end() {
      events.end();
    }
  }
}
