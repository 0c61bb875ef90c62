package io.kringle.tasks.runtime;

import io.kringle.Headers;
import io.kringle.KringleException;
import io.kringle.Names;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.TaskContext;
import io.kringle.TaskWorker;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.observe.HandlerCall;
import io.kringle.tasks.TaskPerformer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * The base class of the features that run task handlers: task queues and sagas. It tracks the
 * workers across the restarts of a node. Thread-safe.
 */
public abstract class WorkerRuntime implements FeatureRuntime {
  private static final Logger LOG = Logs.get(WorkerRuntime.class);

  protected final NodeContext context;

  /** A closed worker stays here until its last task has ended. Ordered, for simulations. */
  private final Set<LiveWorker> work = Collections.synchronizedSet(new LinkedHashSet<>());

  private volatile boolean isStopping;

  /** Connects a worker to its queue, until the node stops or restarts. */
  @FunctionalInterface
  public interface Source {
    /** Starts to pass tasks to the performer. Called, like the result's close, in a step. */
    Registration open(ProtocolStack stack, int concurrency, TaskPerformer performer);
  }

  /** Runs one attempt of a task on a handler thread. */
  @FunctionalInterface
  public interface Handler {
    /** Returns the result, if any. An exception or a failed stage fails the attempt. */
    CompletionStage<Optional<?>> run(byte[] body, TaskContext context);
  }

  protected WorkerRuntime(NodeContext context) {
    this.context = context;
  }

  /** Starts a worker, with a lower concurrency if the node's capacity fits fewer tasks. */
  public TaskWorker start(
      String queue, int concurrency, List<ResourceRequest> needs, Source source, Handler handler) {
    int fitting = Math.min(concurrency, context.admission().fitting(needs));
    LiveWorker begun = new LiveWorker(this, queue, fitting, needs, source, handler, work::remove);
    work.add(begun);
    if (isStopping) {
      end(List.of(begun), "the node has stopped", Level.WARN);
    }
    begun.open();
    return begun;
  }

  boolean isStopping() {
    return isStopping;
  }

  /** Describes an attempt for its span and its log lines. */
  protected HandlerCall describe(TaskPerformer.Run run, Headers headers) {
    return HandlerCall.ofMessage(run.queue(), "", run.id(), run.attempt(), headers);
  }

  /** Interrupts the handlers: the node instance that would take their results is gone. */
  @Override
  public void attach(ProtocolStack stack) {
    close();
  }

  @Override
  public void close() {
    List.copyOf(work).forEach(LiveWorker::abandon);
  }

  /** Resumes polling after a restart of the node. */
  @Override
  public void restarted() {
    List.copyOf(work).forEach(LiveWorker::open);
  }

  @Override
  public void failed() {
    isStopping = true;
    end(List.copyOf(work), "the node has failed", Level.ERROR);
  }

  /** Starts no more tasks. Tasks that wait for a thread return to their queues. */
  @Override
  public CompletionStage<Void> drain() {
    isStopping = true;
    List<LiveWorker> workers = List.copyOf(work);
    end(workers, "the node stops", Level.INFO);

    return CompletableFuture.allOf(
        workers.stream().map(LiveWorker::drained).toArray(CompletableFuture<?>[]::new));
  }

  /** Ends workers with an error, and logs one line for those that were still open. */
  private static void end(List<LiveWorker> workers, String cause, Level level) {
    List<String> queues = new ArrayList<>();
    for (LiveWorker worker : workers) {
      if (worker.fail(
          new KringleException(
              KringleException.Kind.CLOSED, "the worker has ended, because " + cause))) {
        queues.add(Names.abbreviate(worker.queue()));
      }
    }
    if (!queues.isEmpty()) {
      LOG.atLevel(level)
          .log("the workers of {} have ended, because {}", String.join(", ", queues), cause);
    }
  }
}
