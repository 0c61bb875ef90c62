package io.kringle.node;

import io.kringle.KringleClock;
import io.kringle.Need;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Gets room from {@link Admission} for the tasks of one queue, one task at a time. The place in the
 * line belongs to the queue and not to a task: the task soon goes back, for a node that has room,
 * and the queue still gets its turn among the others here.
 */
final class TaskRoom {
  /** So long room is kept for a task that has to be asked for anew. */
  private static final Duration KEPT = Duration.ofMillis(250);

  private static final int USUAL_PRIORITY = 1;
  private static final Optional<Runnable> NOTHING_TO_GIVE_BACK = Optional.of(() -> {});

  private final Admission admission;
  private final KringleClock clock;
  private final String name;
  private final List<Need> needs;

  /** What gives back the room that no task has yet. */
  private final AtomicReference<@Nullable Runnable> kept = new AtomicReference<>();

  TaskRoom(Admission admission, KringleClock clock, String queue, List<Need> needs) {
    this.admission = admission;
    this.clock = clock;
    this.name = "queue '" + queue + "'";
    this.needs = needs;
  }

  /**
   * Takes room for one task.
   *
   * @param later runs on any thread when there is room, if there is none now
   * @return what gives the room back, to be run once; empty if there is none now
   */
  Optional<Runnable> take(Runnable later) {
    return needs.isEmpty()
        ? NOTHING_TO_GIVE_BACK
        : Optional.ofNullable(kept.getAndSet(null)).or(() -> ask(later));
  }

  private Optional<Runnable> ask(Runnable later) {
    CompletableFuture<Runnable> room = new CompletableFuture<>();
    admission.await(
        new Admission.Entrant(
            name, needs, USUAL_PRIORITY, 0, room::complete, refusal -> later.run()));
    if (room.isDone()) {
      return Optional.of(room.join());
    }
    var unused = room.thenAccept(this::keep).thenRun(later);
    return Optional.empty();
  }

  private void keep(Runnable giveBack) {
    // There is an earlier one only if the node has started again.
    Optional.ofNullable(kept.getAndSet(giveBack)).ifPresent(Runnable::run);
    clock.after(
        KEPT,
        () -> {
          if (kept.compareAndSet(giveBack, null)) {
            giveBack.run();
          }
        });
  }
}
