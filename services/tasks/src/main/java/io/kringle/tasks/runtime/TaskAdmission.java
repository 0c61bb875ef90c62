package io.kringle.tasks.runtime;

import io.kringle.KringleClock;
import io.kringle.ResourceRequest;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.admission.AdmissionController;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reserves node resources, such as CPU, for the tasks of one queue, one task at a time. The
 * reservation belongs to the queue, not to a task: a waiting task soon returns to its queue so that
 * another node can run it, and the queue still gets its turn here. A pending reservation blocks
 * later requests, so the queue keeps it only while tasks keep arriving. Used on the event loop.
 */
final class TaskAdmission {
  /** The interval at which a waiting queue checks whether it still has a task. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The lifetime of a reservation for a task that has to be fetched again. */
  private static final Duration RESERVATION_TIMEOUT = Duration.ofMillis(250);

  private static final int DEFAULT_PRIORITY = 1;
  private static final Optional<Runnable> NOTHING_TO_GIVE_BACK = Optional.of(() -> {});

  private final AdmissionController admission;
  private final KringleClock clock;
  private final String name;
  private final List<ResourceRequest> needs;

  /** The pending reservation, or granted resources that no task uses yet. */
  private Optional<CompletableFuture<Runnable>> reservation = Optional.empty();

  /** Completes, on any thread, when the queue should retry. */
  private volatile CompletableFuture<Void> wake = new CompletableFuture<>();

  TaskAdmission(NodeContext context, String queue, List<ResourceRequest> needs) {
    this.admission = context.admission();
    this.clock = context.loopClock();
    this.name = "queue '" + queue + "'";
    this.needs = needs;
  }

  /**
   * Acquires the resources for one task.
   *
   * @param later runs on any thread when it is time to retry
   * @return an action that releases the resources and must run once; empty if they are unavailable
   */
  Optional<Runnable> take(Runnable later) {
    if (needs.isEmpty()) {
      return NOTHING_TO_GIVE_BACK;
    }
    CompletableFuture<Void> woken = new CompletableFuture<>();
    wake = woken;
    CompletableFuture<Runnable> held = reservation.orElseGet(this::lineUp);
    if (held.isDone()) {
      reservation = Optional.empty();
      return Optional.of(held.join());
    }
    reservation = Optional.of(held);
    clock.after(POLL_INTERVAL, () -> woken.complete(null));
    var _ =
        woken
            .thenRun(later)
            .thenRun(() -> clock.after(RESERVATION_TIMEOUT, () -> lapse(woken, held)));
    return Optional.empty();
  }

  private CompletableFuture<Runnable> lineUp() {
    CompletableFuture<Runnable> fresh = admission.await(name, needs, DEFAULT_PRIORITY);
    var _ = fresh.thenRun(() -> wake.complete(null));
    return fresh;
  }

  /** Gives up the reservation, unless another task has requested it since. */
  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  private void lapse(CompletableFuture<Void> woken, CompletableFuture<Runnable> held) {
    if (wake == woken) {
      reservation = Optional.empty();
      if (!held.cancel(false)) {
        held.join().run();
      }
    }
  }
}
