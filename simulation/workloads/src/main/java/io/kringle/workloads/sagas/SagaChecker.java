package io.kringle.workloads.sagas;

import io.kringle.SagaContext;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.SagaStatus.StepState;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks in a simulation that each finished saga has either taken full effect or been undone. It
 * models the external system on which the steps act, and checks the invariants of {@code
 * docs/internals/sagas.md} against it. As the guide recommends, the system rejects a step that
 * arrives after its compensation.
 */
final class SagaChecker {
  static final Figure COMPLETED = Figure.total("completed", "sagas with all effects");
  static final Figure COMPENSATED = Figure.total("compensated", "sagas that were undone");
  static final Figure STUCK =
      Figure.total("stuck", "sagas that ended stuck on a failed compensation");
  static final Figure RESOLVED =
      Figure.total(
          "resolved", "failed compensations that the simulated operator retried or skipped");
  static final Figure LATE =
      Figure.total("late", "delayed saga steps that arrived after their own compensation");
  static final Figure REFUSED =
      Figure.total("at_quota", "starts that the quota of unfinished sagas refused");
  static final List<Figure> FIGURES =
      List.of(COMPLETED, COMPENSATED, STUCK, RESOLVED, REFUSED, LATE, Figure.MESSAGES);

  static final List<String> STEPS = List.of("flight", "hotel", "mail", "car");

  /** The only step without a compensation. */
  static final String IRREVERSIBLE = "mail";

  static final int MAX_ATTEMPTS = 3;

  private final RunContext context;
  private final Map<String, History> sagas = new LinkedHashMap<>();

  /** The externally observed history of one saga. */
  private static final class History {
    final Set<String> keys = new HashSet<>();
    final Map<String, Integer> attempts = new HashMap<>();
    final Set<String> applied = new HashSet<>();
    final Set<String> undone = new HashSet<>();

    /** The steps that were still in effect when an earlier step was compensated. */
    final Set<String> overtaken = new HashSet<>();

    int starts;
    boolean mustExist;
    long acknowledgedNanos = Long.MAX_VALUE;

    /** A restore forgets effects that the external system remembers, so the saga must only end. */
    boolean isRestored;

    boolean maySkip;
    boolean isChecked;
    String progress = "no status";

    boolean isInEffect(String step) {
      return applied.contains(step) && !undone.contains(step) && !step.equals(IRREVERSIBLE);
    }
  }

  SagaChecker(RunContext context) {
    this.context = context;
  }

  private void require(boolean holds, String id, String otherwise) {
    if (!holds) {
      context.fail("saga " + id + ": " + otherwise);
    }
  }

  private History of(String id) {
    return sagas.computeIfAbsent(id, none -> new History());
  }

  static String result(String id, String step) {
    return id + "/" + step;
  }

  void started(String id, boolean isNew) {
    History saga = of(id);
    saga.mustExist = true;
    saga.acknowledgedNanos = Math.min(saga.acknowledgedNanos, context.now());
    saga.starts += isNew ? 1 : 0;
    require(saga.starts <= 1, id, "two calls started it");
  }

  boolean isAcknowledged(String id) {
    return of(id).acknowledgedNanos != Long.MAX_VALUE;
  }

  /** Records that a start with another input has succeeded. */
  void reused(String id) {
    require(!isAcknowledged(id), id, "its id was accepted for another input");
  }

  /** Expects only those of the sagas so far that are in a backup which began at this time. */
  void restoredFrom(long backupNanos, Stream<String> ids) {
    ids.map(this::of)
        .forEach(saga -> {
          saga.isRestored = true;
          saga.mustExist = saga.acknowledgedNanos < backupNanos;
          saga.acknowledgedNanos = saga.mustExist ? saga.acknowledgedNanos : Long.MAX_VALUE;
          saga.starts = 0;
        });
  }

  void skipping(String id) {
    of(id).maySkip = true;
  }

  /** Checks what the handler of a step or compensation receives. */
  void begun(String input, SagaContext action, String step, boolean compensates) {
    String id = action.id();
    History saga = of(id);
    if (saga.isRestored) {
      return;
    }
    saga.mustExist = true;
    saga.keys.add(action.stepKey().replace(step, ""));
    require(saga.keys.size() == 1, id, "its idempotency key changed");
    require(input.equals(id), id, "its input changed");
    require(
        compensates || saga.attempts.merge(step, 1, Integer::sum) <= MAX_ATTEMPTS,
        id,
        step + " had too many attempts");
    for (String earlier : STEPS.subList(0, STEPS.indexOf(step))) {
      require(
          saga.applied.contains(earlier)
              && action.findResult(earlier, String.class).equals(Optional.of(result(id, earlier))),
          id,
          step + " ran without the result of " + earlier);
    }
  }

  /** Applies the effect of a step, unless the step was compensated. */
  boolean apply(String id, String step) {
    History saga = of(id);
    if (saga.undone.contains(step)) {
      context.count(LATE);
      return false;
    }
    saga.applied.add(step);
    return true;
  }

  void undo(String id, String step) {
    History saga = of(id);
    STEPS.subList(STEPS.indexOf(step) + 1, STEPS.size()).stream()
        .filter(saga::isInEffect)
        .forEach(saga.overtaken::add);
    saga.undone.add(step);
  }

  /** Returns the sagas that were acknowledged or have run, and whose end is not checked yet. */
  List<String> open() {
    return sagas.keySet().stream().filter(id -> of(id).mustExist && !of(id).isChecked).toList();
  }

  String progress(String id) {
    return of(id).progress;
  }

  /** Checks a saga's effects once it is finished, or stuck and listed as such. */
  void check(String id, Optional<SagaStatus> found, boolean isListedAsStuck) {
    History saga = of(id);
    require(found.isPresent(), id, "it was lost");
    saga.progress = found.map(status -> status.state() + ", " + status.reason()).orElse("lost");
    if (found.isEmpty()
        || saga.isChecked
        || !(found.get().state().isFinished() || isListedAsStuck)) {
      return;
    }
    saga.isChecked = true;
    if (saga.isRestored) {
      return;
    }
    SagaState state = found.get().state();
    context.count(
        state == SagaState.COMPLETED ? COMPLETED : state == SagaState.STUCK ? STUCK : COMPENSATED,
        1);
    for (SagaStatus.Step step : found.get().steps()) {
      String name = step.name();
      boolean isSkipped = step.state() == StepState.SKIPPED && saga.maySkip;
      require(
          isSkipped || !saga.overtaken.contains(name),
          id,
          "an earlier step was compensated before " + name);
      require(
          state != SagaState.COMPENSATED || isSkipped || !saga.isInEffect(name),
          id,
          "the saga is reported as undone, but its step " + name + " is in effect");
    }
    require(
        state != SagaState.COMPLETED || (saga.applied.containsAll(STEPS) && saga.undone.isEmpty()),
        id,
        "the saga is reported as completed, but not all its steps took effect");
  }
}
