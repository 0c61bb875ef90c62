package io.kringle.node;

import io.kringle.KringleClock;
import io.kringle.KringleQueue;
import io.kringle.KringleTasks;
import io.kringle.QueueStatus;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.RingNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The {@link KringleTasks} of a node in this process. */
final class LiveTasks implements KringleTasks {

  private final CallQueue calls;
  private final Handlers handlers;
  private final AdmissionController admission;
  private final KringleClock clock;
  private final Supplier<CompletionStage<RingNodes>> nodes;

  /** Work that was closed stays until its last task has ended. */
  private final Set<LiveWork> work = ConcurrentHashMap.newKeySet();

  private volatile boolean isStopping;

  /**
   * Works on nothing yet.
   *
   * @param nodes all nodes of the ring, which know the queues
   */
  LiveTasks(
      CallQueue calls,
      Handlers handlers,
      AdmissionController admission,
      KringleClock clock,
      Supplier<CompletionStage<RingNodes>> nodes) {
    this.calls = calls;
    this.handlers = handlers;
    this.admission = admission;
    this.clock = clock;
    this.nodes = nodes;
  }

  @Override
  public <T> KringleQueue<T> queue(String name, Class<T> type) {
    return new LiveQueue<>(
        this,
        calls,
        Objects.requireNonNull(name, "the name is null"),
        PayloadType.of(type),
        List.of());
  }

  @Override
  public CompletionStage<List<QueueStatus>> queues() {
    return nodes
        .get()
        .thenCompose(
            ring -> {
              CompletionStage<List<QueueStatus>> all = CompletableFuture.completedFuture(List.of());
              for (String queue :
                  ring.nodes().stream()
                      .flatMap(node -> node.queues().stream())
                      .collect(Collectors.toCollection(TreeSet::new))) {
                all = all.thenCombine(status(queue), LiveTasks::with);
              }
              return all;
            });
  }

  private static List<QueueStatus> with(List<QueueStatus> some, QueueStatus another) {
    List<QueueStatus> all = new ArrayList<>(some);
    all.add(another);
    return all;
  }

  CompletionStage<QueueStatus> status(String queue) {
    return calls.ask((stack, done) -> stack.tasks().status(queue, done));
  }

  /** Begins to work on a queue. */
  Registration begin(
      String queue, int concurrency, List<ResourceRequest> needs, LiveWork.Handler handler) {
    int fitting = Math.min(concurrency, admission.fitting(needs));

    TaskAdmission room = new TaskAdmission(admission, clock, queue, needs);
    LiveWork begun = new LiveWork(calls, handlers, queue, fitting, room, handler, work::remove);
    work.add(begun);
    if (isStopping) {
      begun.close();
    }
    begun.open();
    return begun;
  }

  /** Goes on when the node has started again. */
  void reopen() {
    work.forEach(LiveWork::open);
  }

  /**
   * Begins no more tasks: those that wait for a thread go back to their queues.
   *
   * @return completes when none is being run
   */
  CompletionStage<Void> stop() {
    isStopping = true;
    return CompletableFuture.allOf(
        work.stream().map(LiveWork::end).toArray(CompletableFuture<?>[]::new));
  }

  /** Returns how many tasks are being run. */
  int running() {
    return work.stream().mapToInt(LiveWork::running).sum();
  }
}
