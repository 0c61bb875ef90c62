package io.kringle.tasks.runtime;

import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.NodeContext;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the application's task handlers and tracks their workers across the restarts of a node.
 * Thread-safe.
 */
public final class TaskWorkers {
  private final NodeContext context;
  private final Handlers handlers;

  /** A closed worker stays here until its last task has ended. */
  private final Set<LiveWorker> work = ConcurrentHashMap.newKeySet();

  private volatile boolean isStopping;

  public TaskWorkers(NodeContext context) {
    this.context = context;
    this.handlers = context.handlers();
  }

  /** Starts a worker, with a lower concurrency if the node's capacity fits fewer tasks. */
  public Registration start(
      String queue,
      int concurrency,
      List<ResourceRequest> needs,
      WorkerSource source,
      AttemptHandler handler) {
    int fitting = Math.min(concurrency, context.admission().fitting(needs));
    TaskAdmission resources =
        new TaskAdmission(context.admission(), context.loopClock(), queue, needs);
    LiveWorker begun =
        new LiveWorker(context, handlers, queue, fitting, resources, source, handler, work::remove);
    work.add(begun);
    if (isStopping) {
      begun.close();
    }
    begun.open();
    return begun;
  }

  /** Interrupts the handlers: the node instance that would take their results is gone. */
  public void abandon() {
    work.forEach(LiveWorker::abandon);
  }

  /** Resumes polling after a restart of the node. */
  public void reopen() {
    work.forEach(LiveWorker::open);
  }

  /** Starts no more tasks. Tasks that wait for a thread return to their queues. */
  public CompletionStage<Void> drain() {
    isStopping = true;
    return CompletableFuture.allOf(
        work.stream().map(LiveWorker::end).toArray(CompletableFuture<?>[]::new));
  }
}
