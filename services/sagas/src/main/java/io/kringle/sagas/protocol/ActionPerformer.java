package io.kringle.sagas.protocol;

import io.kringle.Headers;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.MalformedMessageException;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.SagaPage;
import io.kringle.sagas.messages.SagaMessage.Ticket;
import io.kringle.tasks.TaskPerformer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs one step or compensation of a saga on a worker, and reports the outcome to the saga's
 * leader. It first asks the leader whether the ticket is still valid, and reports a final outcome
 * before the task may end. The task queue retries all other failures.
 */
final class ActionPerformer implements TaskPerformer {
  private static final Outcome DONE = new Outcome.Done(Optional.empty());
  private static final Duration RETURN_DELAY = Duration.ofMillis(250);
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final ServiceHost node;
  private final SagaClient client;
  private final BiConsumer<Action, Ticket> body;
  private final Optional<TaskPerformer> handler;
  private final Consumer<Failure> denied;

  /** The attempts that are neither over nor revoked, by token. */
  private final Map<Long, Action> actions = new HashMap<>();

  /** Creates a performer for a step or a compensation. */
  ActionPerformer(ServiceHost node, SagaClient client, TaskPerformer handler) {
    this.node = node;
    this.client = client;
    this.handler = Optional.of(handler);
    this.denied = handler::denied;
    this.body = (action, ticket) -> action.begin(ticket, handler);
  }

  /** Creates a performer that supplies the plan to sagas that were started without one. */
  ActionPerformer(
      ServiceHost node, SagaClient client, List<PlannedStep> plan, Consumer<Failure> denied) {
    this.node = node;
    this.client = client;
    this.handler = Optional.empty();
    this.denied = denied;
    this.body = (action, ticket) -> action.report(ticket, new SagaMessage.SupplyPlan(ticket, plan));
  }

  @Override
  public void perform(Run run, Consumer<Outcome> done) {
    Action action = new Action(run, done);
    actions.put(run.token(), action);
    ticket(run)
        .ifPresentOrElse(
            ticket -> body.accept(action, ticket),
            () ->
                action.endLater(
                    new Outcome.Failed(
                        "this node cannot decode the task that runs the saga's step")));
  }

  private Optional<Ticket> ticket(Run run) {
    try {
      return node.codec().decode(run.body().array()) instanceof Ticket ticket
          ? Optional.of(ticket)
          : Optional.empty();
    } catch (MalformedMessageException unreadable) {
      return Optional.empty();
    }
  }

  @Override
  public void denied(Failure denial) {
    denied.accept(denial);
  }

  @Override
  public void revoked(Run run) {
    actions.remove(run.token());
    handler.ifPresent(each -> each.revoked(run));
  }

  /** Only the handler's time counts towards the timeout, not the wait for the saga's leader. */
  @Override
  public Optional<Duration> sinceHeartbeat(Run run) {
    Duration running =
        Optional.ofNullable(actions.get(run.token()))
            .flatMap(action -> action.handlerSince)
            .map(since ->
                Duration.ofMillis(
                    (node.world().now() - since + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI))
            .orElse(Duration.ZERO);
    return handler
        .flatMap(each -> each.sinceHeartbeat(run))
        .or(() -> handler.flatMap(each -> each.sinceStart(run)))
        .filter(since -> since.compareTo(running) < 0)
        .or(() -> Optional.of(running));
  }

  /** One attempt. */
  private final class Action {
    private final Run run;
    private final Consumer<Outcome> done;

    /** The time at which the handler started, while it runs. */
    private Optional<Long> handlerSince = Optional.empty();

    Action(Run run, Consumer<Outcome> done) {
      this.run = run;
      this.done = done;
    }

    private boolean isLive() {
      return equals(actions.get(run.token()));
    }

    void begin(Ticket ticket, TaskPerformer performer) {
      client.request(
          ticket.name(),
          new SagaMessage.BeginAction(ticket, run.id()),
          result -> {
            if (!(result instanceof Result.Ok<SagaPage> page)) {
              endLater(new Outcome.Returned());
            } else if (page.value().sagas().isEmpty()) {
              end(DONE);
            } else if (isLive()) {
              handle(ticket, page.value().sagas().get(0), performer);
            }
          });
    }

    private void handle(Ticket ticket, SagaMessage.SagaView view, TaskPerformer performer) {
      if (!performer.reserve(() -> {})) {
        endLater(new Outcome.Returned());
        return;
      }
      handlerSince = Optional.of(node.world().now());
      Headers headers = view.input().map(Envelope::headers).orElse(Headers.NONE);
      performer.perform(
          new Run(
              run.queue(),
              ticket.id(),
              run.token(),
              Envelope.seal(headers, ActionInput.of(view).encode()),
              run.attempt(),
              run.attempts(),
              run.time(),
              run.timeout(),
              run.enqueued()),
          outcome -> handled(ticket, outcome));
    }

    private void handled(Ticket ticket, Outcome outcome) {
      handlerSince = Optional.empty();
      if (outcome instanceof Outcome.Done success) {
        report(ticket, new SagaMessage.ActionSucceeded(ticket, success.result()));
      } else if (outcome instanceof Outcome.Failed failure
          && (failure.isFinal() || run.attempt() >= run.attempts())) {
        report(ticket, new SagaMessage.ActionFailed(ticket, failure.reason()));
      } else {
        end(outcome);
      }
    }

    void report(Ticket ticket, LeaderRequest<SagaMessage.SagaAck> outcome) {
      if (isLive()) {
        client.report(
            ticket.name(),
            outcome,
            result ->
                end(
                    result.<Outcome>fold(
                        ack -> DONE,
                        failure ->
                            new Outcome.Failed(
                                "the outcome could not be recorded: " + failure.message()))));
      }
    }

    /** The delay keeps a task from circling between its queue and this node. */
    void endLater(Outcome outcome) {
      node.world().after(RETURN_DELAY, () -> end(outcome));
    }

    private void end(Outcome outcome) {
      if (actions.remove(run.token(), this)) {
        done.accept(outcome);
      }
    }
  }
}
