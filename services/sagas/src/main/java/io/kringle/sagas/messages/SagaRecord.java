package io.kringle.sagas.messages;

import io.kringle.SagaState;
import io.kringle.SagaStatus.StepState;
import io.kringle.TaskOptions;
import io.kringle.common.Ranges;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The stored progress of one saga, and its state transitions. At any time a saga has at most one
 * current <i>action</i>: obtaining its plan, a step, or a compensation.
 *
 * @param token drawn by the caller that started the saga; distinguishes sagas that reuse an id
 * @param plan the steps; empty until a node that defines the saga has supplied them
 * @param progress replaced as a whole by each transition
 * @param task the only task that may run the current action; empty until its first attempt
 * @param startedAt by the collection's clock in milliseconds, like {@code changedAt}
 */
public record SagaRecord(
    String name,
    String id,
    long token,
    List<PlannedStep> plan,
    Progress progress,
    String task,
    long startedAt,
    long changedAt,
    UnknownFields unknown)
    implements Message {

  public SagaRecord {
    SagaLimits.checkName("name", name);
    SagaLimits.checkName("id", id);
    Ranges.number("startedAt", startedAt);
    Ranges.number("changedAt", changedAt);
    plan = SagaLimits.checkPlan(plan);
    Ranges.within("the number of step states", progress.steps().size(), plan.size(), plan.size());
  }

  /**
   * The states of a saga's steps, of which at most one is running, compensating or stuck.
   *
   * @param sequence the number of the current action; it only rises
   * @param failure why the saga is compensated
   * @param error why the saga is stuck
   */
  public record Progress(
      long sequence, List<StepState> steps, String failure, String error, UnknownFields unknown) {
    public Progress {
      Ranges.number("sequence", sequence);
      steps = List.copyOf(steps);
      failure = SagaLimits.truncate(failure);
      error = SagaLimits.truncate(error);
    }
  }

  /** Returns a new saga, which runs its first step if the request has a plan. */
  public static SagaRecord of(SagaMessage.StartSaga start, long now) {
    Progress none = new Progress(0, List.of(), "", "", UnknownFields.NONE);
    return new SagaRecord(
            start.name(),
            start.id(),
            start.token(),
            List.of(),
            none,
            "",
            now,
            now,
            UnknownFields.NONE)
        .planned(start.plan());
  }

  public SagaState state() {
    List<StepState> steps = progress.steps();
    if (steps.isEmpty() || steps.contains(StepState.RUNNING)) {
      return SagaState.RUNNING;
    }
    if (steps.contains(StepState.COMPENSATING)) {
      return SagaState.COMPENSATING;
    }
    if (steps.contains(StepState.STUCK)) {
      return SagaState.STUCK;
    }
    return progress.failure().isEmpty() ? SagaState.COMPLETED : SagaState.COMPENSATED;
  }

  private int position() {
    List<StepState> steps = progress.steps();
    return Math.max(
        steps.indexOf(StepState.RUNNING),
        Math.max(steps.indexOf(StepState.COMPENSATING), steps.indexOf(StepState.STUCK)));
  }

  /** Returns the step of the current action. The saga must have a plan and be unfinished. */
  public PlannedStep step() {
    return plan.get(position());
  }

  /** Returns the ticket of the current action. */
  public SagaMessage.Ticket ticket() {
    return new SagaMessage.Ticket(name, id, token, progress.sequence());
  }

  /** Returns the task queue of the current action. */
  public String queue() {
    if (plan.isEmpty()) {
      return SagaQueues.plan(name);
    }
    return state() == SagaState.RUNNING
        ? SagaQueues.step(name, step().name())
        : SagaQueues.compensation(name, step().name());
  }

  /** Returns the options of the current action's task. */
  public TaskOptions options() {
    if (plan.isEmpty()) {
      return TaskOptions.DEFAULT;
    }
    return (state() == SagaState.RUNNING ? step().action() : step().compensation().orElseThrow())
        .toApi();
  }

  /** Adopts a plan and goes to its first step; with an empty plan, requests one again. */
  public SagaRecord planned(List<PlannedStep> steps) {
    List<StepState> states =
        IntStream.range(0, steps.size())
            .mapToObj(index -> index == 0 ? StepState.RUNNING : StepState.PENDING)
            .toList();
    return next(steps, states, "", "");
  }

  /** Goes to the next step, or to the compensation of an earlier step. */
  public SagaRecord succeeded() {
    if (state() != SagaState.RUNNING) {
      return compensateBefore(StepState.COMPENSATED, progress.failure());
    }
    List<StepState> states = withCurrent(StepState.DONE);
    if (position() + 1 < plan.size()) {
      states.set(position() + 1, StepState.RUNNING);
    }
    return next(plan, states, "", "");
  }

  /** Ends the current action after its last attempt. Even a failed step may have had its effect. */
  public SagaRecord failed(String reason) {
    if (plan.isEmpty()) {
      return planned(plan);
    }
    String failure = "step '" + step().name() + "' failed: " + reason;
    if (state() != SagaState.RUNNING) {
      return next(
          plan, withCurrent(StepState.STUCK), progress.failure(), "the compensation of " + failure);
    }
    return step().compensation().isPresent()
        ? next(plan, withCurrent(StepState.COMPENSATING), failure, "")
        : compensateBefore(StepState.FAILED, failure);
  }

  /** Retries or skips the compensation at which the saga is stuck. */
  public SagaRecord resolved(SagaMessage.ResolveSaga request) {
    return request.skips()
        ? compensateBefore(StepState.SKIPPED, progress.failure())
        : next(plan, withCurrent(StepState.COMPENSATING), progress.failure(), "");
  }

  /** Binds the current action to a task. */
  public SagaRecord runBy(String newTask) {
    return new SagaRecord(name, id, token, plan, progress, newTask, startedAt, changedAt, unknown);
  }

  public SagaRecord at(long now) {
    return new SagaRecord(name, id, token, plan, progress, task, startedAt, now, unknown);
  }

  private SagaRecord compensateBefore(StepState current, String failure) {
    List<StepState> states = withCurrent(current);
    int earlier = position() - 1;
    while (earlier >= 0 && plan.get(earlier).compensation().isEmpty()) {
      earlier--;
    }
    if (earlier >= 0) {
      states.set(earlier, StepState.COMPENSATING);
    }
    return next(plan, states, failure, "");
  }

  private List<StepState> withCurrent(StepState state) {
    List<StepState> states = new ArrayList<>(progress.steps());
    states.set(position(), state);
    return states;
  }

  private SagaRecord next(
      List<PlannedStep> steps, List<StepState> states, String failure, String error) {
    Progress next =
        new Progress(progress.sequence() + 1, states, failure, error, progress.unknown());
    return new SagaRecord(name, id, token, steps, next, "", startedAt, changedAt, unknown);
  }
}
