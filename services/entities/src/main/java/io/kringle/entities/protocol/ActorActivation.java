package io.kringle.entities.protocol;

import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Scheduler;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Passes commands to an actor, at most once and in each sender's order.
 *
 * <p>Invariant: a command that the actor never took from its mailbox is returned to its caller, who
 * sends it to the next activation.
 */
final class ActorActivation extends Activation {
  /** A forgotten sender only loses its pipelining until its open calls have ended. */
  private static final int MAX_SESSIONS = 64;

  private final Consumer<Runnable> inStep;
  private final Scheduler scheduler;
  private final long proxy;
  private final HostedType.Actor actor;

  /** Runs while a caller or the table waits for the actor. */
  private final TimeLimit limit;

  /** The sequence number of each sender's last command. */
  private final BoundedMap<Long, Long> last = BoundedMap.lru(MAX_SESSIONS);

  private final Set<Pending> pending = new LinkedHashSet<>(2);
  private long answeredAt;
  private boolean hasHandledAny;
  private boolean hasStopped;

  private static final class Pending {
    final Consumer<Message> respond;
    BooleanSupplier isTaken = () -> false;

    Pending(Consumer<Message> respond) {
      this.respond = respond;
    }
  }

  ActorActivation(
      HostContext host, EntityId entity, Id position, HostedType.Actors type, long proxy) {
    super(host.table(), entity, position);
    this.proxy = proxy;
    inStep = host.inStep();
    scheduler = host.world();
    answeredAt = scheduler.now();
    CallWatch watch = type.watch();
    limit =
        new TimeLimit(
            scheduler, watch, command -> stopped(Optional.of(Failed.of(TimeLimit.EXCEEDED))));
    actor = type.spawn(entity.key(), watch, reason -> inStep.accept(() -> stopped(reason)));
  }

  @Override
  long proxy() {
    return proxy;
  }

  @Override
  void invoke(QueuedCommand command, Consumer<Message> respond) {
    Invoke request = command.request;
    long delivered = last.getOrDefault(request.session(), 0L);
    if (!request.command().idempotencyKey().isEmpty()) {
      respond.accept(
          new Rejected(
              Failure.Kind.INVALID, entity + " is not durable, so it accepts no idempotency key"));
    } else if (request.mayRepeat() || request.sequence() <= delivered) {
      respond.accept(unknown("was out of reach, and may have received the command"));
    } else if (request.previous() > delivered) {
      respond.accept(Rejected.OUT_OF_ORDER);
    } else {
      last.put(request.session(), request.sequence());
      Pending call = new Pending(respond);
      pending.add(call);
      limit.start();
      call.isTaken =
          actor.deliver(
              request.command(),
              Duration.ofMillis(request.timeoutMillis()),
              command,
              outcome -> inStep.accept(() -> answered(call, command, outcome)));
    }
  }

  private void answered(Pending call, QueuedCommand command, Outcome outcome) {
    hasHandledAny = true;
    if (pending.remove(call)) {
      if (!command.isSkipped()) {
        long now = scheduler.now();
        backlog().served(Math.min(now - answeredAt, now - command.since));
        answeredAt = now;
      }
      call.respond.accept(outcome);
    }
    if (pending.isEmpty() && !isStopping) {
      limit.stop();
    }
  }

  @Override
  void stop() {
    limit.start();
    actor.stop();
  }

  /** Runs twice for an actor that has exceeded its time limit, and returns later. */
  private void stopped(Optional<Outcome> reason) {
    if (hasStopped) {
      return;
    }
    hasStopped = true;
    limit.stop();
    Optional<Failed> failure = reason.filter(Failed.class::isInstance).map(Failed.class::cast);
    String cause = failure.map(known -> ": " + known.reason()).orElse("");
    boolean hasStarted =
        hasHandledAny || pending.stream().anyMatch(call -> call.isTaken.getAsBoolean());
    // Another activation would most likely fail in the same way.
    Message returned =
        hasStarted
            ? new Rejected(Failure.Kind.UNAVAILABLE, "its actor has stopped")
            : reason.isPresent() && failure.isEmpty() ? reason.get() : notStarted(failure);
    for (Pending call : pending) {
      call.respond.accept(
          call.isTaken.getAsBoolean()
              ? unknown("stopped before it had replied" + cause)
              : returned);
    }
    pending.clear();
    table.remove(this);
  }

  private Rejected notStarted(Optional<Failed> failure) {
    return new Rejected(
        failure.map(Failed::kind).orElse(Failure.Kind.REFUSED),
        entity
            + " did not start: "
            + failure.map(Failed::reason).orElse("its actor stopped at once"));
  }

  private Failed unknown(String predicate) {
    return new Failed(Failure.Kind.OUTCOME_UNKNOWN, entity + " " + predicate);
  }
}
