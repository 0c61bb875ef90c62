package io.kringle.tasks.runtime;

import io.kringle.KringleClock;
import io.kringle.ResourceRequest;
import io.kringle.node.spi.admission.AdmissionController;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Gets room from {@link AdmissionController} for the tasks of one queue, one task at a time. The
 * place in the line belongs to the queue and not to a task: the task soon goes back, for a node
 * that has room, and the queue still gets its turn among the others here. A place holds up those
 * behind it, so a queue keeps it only while tasks keep coming. Used on the node's loop.
 */
final class TaskAdmission {
  /** So often a queue in the line looks whether it still has a task. */
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

  /** So long a place or room is kept for a task that has to be asked for anew. */
  private static final Duration KEPT = Duration.ofMillis(250);

  private static final int DEFAULT_PRIORITY = 1;
  private static final Optional<Runnable> NOTHING_TO_GIVE_BACK = Optional.of(() -> {});

  private final AdmissionController admission;
  private final KringleClock clock;
  private final String name;
  private final List<ResourceRequest> needs;

  /** The place in the line, or room that no task has yet. */
  private Optional<CompletableFuture<Runnable>> place = Optional.empty();

  /** Completes, on any thread, when the queue is to ask again after its latest question. */
  private volatile CompletableFuture<Void> wake = new CompletableFuture<>();

  TaskAdmission(
      AdmissionController admission,
      KringleClock clock,
      String queue,
      List<ResourceRequest> needs) {
    this.admission = admission;
    this.clock = clock;
    this.name = "queue '" + queue + "'";
    this.needs = needs;
  }

  /**
   * Takes room for one task.
   *
   * @param later runs on any thread when it is time to ask again, if there is no room now
   * @return what gives the room back, to be run once; empty if there is none now
   */
  Optional<Runnable> take(Runnable later) {
    if (needs.isEmpty()) {
      return NOTHING_TO_GIVE_BACK;
    }
    CompletableFuture<Void> woken = new CompletableFuture<>();
    wake = woken;
    CompletableFuture<Runnable> held = place.orElseGet(this::lineUp);
    if (held.isDone()) {
      place = Optional.empty();
      return Optional.of(held.join());
    }
    place = Optional.of(held);
    clock.after(LOOK_AGAIN, () -> woken.complete(null));
    var unused = woken.thenRun(later).thenRun(() -> clock.after(KEPT, () -> lapse(woken, held)));
    return Optional.empty();
  }

  private CompletableFuture<Runnable> lineUp() {
    CompletableFuture<Runnable> fresh = admission.await(name, needs, DEFAULT_PRIORITY);
    var unused = fresh.thenRun(() -> wake.complete(null));
    return fresh;
  }

  /** Gives up the place or the room, unless another task has asked since. */
  private void lapse(CompletableFuture<Void> woken, CompletableFuture<Runnable> held) {
    if (wake == woken) {
      place = Optional.empty();
      if (!held.cancel(false)) {
        held.join().run();
      }
    }
  }
}
