package io.kringle.tasks.protocol.worker;

import io.kringle.common.Failure;
import io.kringle.common.HandlerProgress;
import io.kringle.common.Timer;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * Fetches a queue's tasks for one worker. It requests a task only for a free slot and never
 * prefetches, so tasks start in the order in which the leader dispatches them. Of several
 * partitions with due tasks, the one that was served least recently gets the next slots, so none
 * starves.
 *
 * <p>Invariants: at most {@code concurrency} attempts run, and requests in flight offer only slots
 * that are free. An attempt waits here only if the node lacks capacity or its response was lost.
 * Waiting attempts return to the queue together, so that none overtakes another.
 */
public final class QueueWorker {
  /** After this time a waiting attempt is returned, because another node may be able to run it. */
  private static final Duration MAX_WAIT = Duration.ofMillis(100);

  final String queue;
  final TaskPerformer performer;
  final ServiceHost node;
  final ServiceClient client;
  private final int concurrency;
  final long session;
  final AttemptCounts counts;
  final HandlerProgress progress = new HandlerProgress();

  /** The number of attempts that the handler has ended. */
  long finished;

  /** By partition. Those from {@link #partitions} on belong to a deleted queue, and only drain. */
  private final List<PartitionPoller> pollers = new ArrayList<>();

  private final Deque<Attempt> waiting = new ArrayDeque<>();
  private Timer waitTimeout = Timer.NONE;
  private int partitions;
  private int running;
  private long requests;
  private boolean isStopped;

  /** Whether other work holds the capacity that a task needs; no task is requested meanwhile. */
  private boolean isReserving;

  /** Starts to request tasks, under a session as described in {@link TaskMessage.PollRequest}. */
  public QueueWorker(
      ServiceHost node,
      ServiceClient client,
      String queue,
      int concurrency,
      TaskPerformer performer,
      long session,
      AttemptCounts counts) {
    this.node = node;
    this.client = client;
    this.counts = counts;
    this.queue = queue;
    this.concurrency = concurrency;
    this.performer = performer;
    this.session = session;
    partitions(1);
    poll();
  }

  /** Sets the number of partitions, which the first partition reports with each response. */
  void partitions(int count) {
    partitions = count;
    while (pollers.size() < count) {
      pollers.add(new PartitionPoller(this, pollers.size()));
    }
  }

  boolean uses(int partition) {
    return !isStopped && partition < partitions;
  }

  /** Offers the free slots to partitions that may have tasks, and watches the other partitions. */
  void poll() {
    if (isStopped) {
      return;
    }
    int free = isReserving ? 0 : concurrency - running - waiting.size();
    List<PartitionPoller> candidates = new ArrayList<>();
    for (PartitionPoller poller : pollers) {
      free -= poller.offeredSlots();
      if (uses(poller.partition) && poller.isReady()) {
        if (partitions == 1 || poller.hasBacklog()) {
          candidates.add(poller);
        } else {
          poller.watch();
        }
      }
    }
    candidates.sort(Comparator.comparingLong(PartitionPoller::lastServed));
    for (int i = 0; i < candidates.size() && free > 0; i++) {
      int share = Math.min(TaskMessage.MAX_TASKS, 1 + (free - 1) / (candidates.size() - i));
      free -= share;
      candidates.get(i).request(share, partitions == 1, ++requests);
    }
  }

  /** Starts an attempt that a partition has dispatched, or holds it for a moment. */
  void arrived(Attempt attempt) {
    waiting.add(attempt);
    beginSome();
    if (waiting.size() == 1) {
      waitTimeout.cancel();
      waitTimeout = node.world().after(isStopped ? Duration.ZERO : MAX_WAIT, this::returnWaiting);
    }
  }

  private void returnWaiting() {
    List<Attempt> returned = List.copyOf(waiting);
    waiting.clear();
    returned.forEach(Attempt::giveBack);
  }

  /** Frees the slot of an attempt that is over, or will not be made. */
  void left(Attempt attempt, boolean hadBegun) {
    if (hadBegun) {
      running--;
    } else {
      waiting.remove(attempt);
    }
    beginSome();
  }

  /** An attempt that is too old to begin stays, with those behind it, until they are returned. */
  private void beginSome() {
    while (!isStopped
        && running < concurrency
        && !waiting.isEmpty()
        && waiting.element().mayBegin()
        && reserve()) {
      running++;
      waiting.remove().begin();
    }
  }

  private boolean reserve() {
    isReserving = isReserving || !performer.reserve(this::reserved);
    return !isReserving;
  }

  private void reserved() {
    isReserving = false;
    beginSome();
    poll();
  }

  void denied(Failure denial) {
    if (!isStopped) {
      stop();
      performer.denied(denial);
    }
  }

  /** Stops requesting tasks. Running tasks continue. */
  public void stop() {
    if (!isStopped) {
      isStopped = true;
      returnWaiting();
      pollers.forEach(PartitionPoller::stop);
    }
  }

  /** Returns whether the worker has stopped and all its results are acknowledged. */
  public boolean isOver() {
    return isStopped && pollers.stream().allMatch(PartitionPoller::isIdle);
  }
}
