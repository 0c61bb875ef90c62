package io.kringle.tasks.protocol.worker;

import io.kringle.common.Alarm;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Id;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Polls one partition of a queue for tasks to run, and reports their results. One poll and one
 * report are in flight at a time, except for the final poll when the worker stops.
 *
 * <p>Invariants: every accepted attempt is in {@link #held} until its result is committed or it is
 * revoked. The leader thus resends no attempt that is here, and a duplicate starts only once. An
 * attempt starts only within {@link #START_WINDOW} of the poll that fetched it.
 */
final class PartitionPoller {

  private static final Duration RESULT_BATCH_DELAY = Duration.ofMillis(1);

  /** A report above this size takes no further result; the largest result still fits on top. */
  private static final int MAX_BATCH_BYTES = 512 * 1024;

  /** The interval at which a worker without free slots renews its lease. */
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

  /**
   * A poll renews the worker's lease no earlier than it is sent. After this time the leader may
   * have given its attempts up, and started later tasks of their lanes. The rest of the lease
   * allows for clocks of different speeds.
   */
  private static final Duration START_WINDOW = TasksConfig.MIN_LEASE.minusSeconds(1);

  private final ServiceHost node;
  final QueueWorker work;
  final int partition;
  private final Id collection;
  private final Map<Long, Attempt> held = new LinkedHashMap<>();
  private List<TaskMessage.AttemptResult> finished = new ArrayList<>();

  private int pollsInFlight;

  /** The time of the latest response to a poll. */
  private long lastContact;

  /** The slots that requests in flight have offered. */
  private int offeredSlots;

  /** The number of the worker's request that last offered slots to this partition. */
  private long lastServed;

  /** Returned attempts that the leader has not acknowledged; they must not be overtaken. */
  private int returning;

  private boolean hasBacklog;
  private boolean isFinishing;
  private boolean isStopped;

  /** The number of held attempts without an outcome. */
  private int running;

  private final Alarm report;
  private Timer again = Timer.NONE;

  PartitionPoller(QueueWorker work, int partition) {
    this.node = work.node;
    this.work = work;
    this.partition = partition;
    this.collection = Partitions.collection(work.queue, partition);
    this.report = new Alarm(node.world(), this::report);
  }

  boolean isReady() {
    return pollsInFlight == 0 && returning == 0;
  }

  boolean hasBacklog() {
    return hasBacklog;
  }

  int offeredSlots() {
    return offeredSlots;
  }

  long lastServed() {
    return lastServed;
  }

  /**
   * Requests tasks for free slots.
   *
   * @param waits whether the leader may hold the request, and so the slots, until it has a task
   */
  void request(int slots, boolean waits, long number) {
    lastServed = number;
    ask(slots, waits);
  }

  /** Waits for the partition to report a backlog, without tying up a slot. */
  void watch() {
    ask(0, true);
  }

  /** Supersedes the open poll, so that the leader assigns no more tasks. */
  void stop() {
    isStopped = true;
    if (pollsInFlight > 0) {
      ask(0, false);
    }
  }

  boolean isIdle() {
    return pollsInFlight == 0 && held.isEmpty();
  }

  private void ask(int slots, boolean waits) {
    again.cancel();
    pollsInFlight++;
    offeredSlots += slots;
    TaskMessage.PollRequest request =
        new TaskMessage.PollRequest(
            work.queue,
            node.ring().self().id(),
            node.identities().own(),
            work.session,
            slots,
            waits,
            List.copyOf(held.keySet()),
            work.progress.isAvoided(node.world().now()));
    long startBy = node.world().clock() + START_WINDOW.toNanos();
    work.client.poll(collection, request, result -> onPollResponse(slots, startBy, result));
  }

  private void onPollResponse(int slots, long startBy, Result<TaskMessage.PollResponse> result) {
    if (result instanceof Result.Ok<TaskMessage.PollResponse> ok) {
      TaskMessage.PollResponse response = ok.value();
      lastContact = node.world().now();
      hasBacklog = response.hasBacklog();
      if (partition == 0) {
        work.partitions(response.partitions());
      }
      response.revoked().forEach(this::revoke);
      boolean isLate = node.world().clock() - startBy > 0;
      if (!isLate) {
        response.assignments().forEach(task -> arrived(task, startBy));
      }
      if ((isLate || isStopped) && pollsInFlight == 1 && !response.assignments().isEmpty()) {
        // The leader resends the attempts of a late response that are still valid. A response
        // carries only one commit, so a stopped worker must fetch the rest to return them unused.
        ask(0, false);
      }
    } else {
      // An unreachable partition must not keep slots from the others.
      hasBacklog = false;
    }
    pollsInFlight--;
    offeredSlots -= slots;
    result.denial().ifPresent(work::denied);
    work.poll();
    if (pollsInFlight == 0) {
      again.cancel();
      again = node.world().after(HEARTBEAT_INTERVAL, this::heartbeat);
    }
  }

  /** A worker without free slots renews its claims, and learns which of them were revoked. */
  private void heartbeat() {
    work.poll();
    if (pollsInFlight == 0 && (work.uses(partition) || !held.isEmpty())) {
      ask(0, false);
    }
  }

  private void revoke(long token) {
    Attempt revoked = held.get(token);
    if (revoked != null && !revoked.isOver()) {
      held.remove(token);
      running--;
      revoked.revoke();
    }
  }

  private void arrived(TaskMessage.Assignment task, long startBy) {
    if (held.containsKey(task.token())) {
      return;
    }
    Attempt attempt = new Attempt(this, task, startBy);
    held.put(task.token(), attempt);
    running++;
    if (returning > 0) {
      attempt.giveBack();
    } else {
      work.arrived(attempt);
    }
  }

  /** Returns the time since the leader last responded. */
  Duration sinceContact() {
    return Duration.ofNanos(node.world().now() - lastContact);
  }

  /** Reports the result of an attempt that was not revoked. */
  void ended(TaskPerformer.Outcome outcome, TaskMessage.AttemptResult result) {
    work.counts.add(outcome);
    returning += result.isReturned() ? 1 : 0;
    finished.add(result);
    running--;
    // The report waits briefly while other attempts run, so that results are batched.
    report.within(running > 0 ? RESULT_BATCH_DELAY : Duration.ZERO);
  }

  private void report() {
    finish();
    work.poll();
  }

  private void finish() {
    if (isFinishing || finished.isEmpty()) {
      return;
    }
    int count = 0;
    int bytes = 0;
    while (count < Math.min(TaskMessage.MAX_TASKS, finished.size()) && bytes <= MAX_BATCH_BYTES) {
      bytes += finished.get(count++).bytes();
    }
    List<TaskMessage.AttemptResult> results = List.copyOf(finished.subList(0, count));
    finished = new ArrayList<>(finished.subList(count, finished.size()));
    isFinishing = true;
    // No failure may drop results, or their attempts would run again.
    work.client.callUntilOk(
        collection, new TaskMessage.ReportResults(work.queue, results), () -> onCommitted(results));
  }

  private void onCommitted(List<TaskMessage.AttemptResult> results) {
    isFinishing = false;
    results.forEach(each -> held.remove(each.token()));
    returning -= (int) results.stream().filter(TaskMessage.AttemptResult::isReturned).count();
    report();
  }
}
