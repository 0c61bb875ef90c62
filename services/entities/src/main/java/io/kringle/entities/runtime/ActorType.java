package io.kringle.entities.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.entities.ActorEntity;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.entities.protocol.CallWatch;
import io.kringle.entities.protocol.HostedType;
import io.kringle.entities.protocol.QueuedCommand;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.node.spi.observe.HandlerCall;
import io.kringle.node.spi.observe.Tracing;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the Akka behaviors of an {@link ActorEntity}, one actor for each key. An interceptor unwraps
 * the commands on the actor's own thread, and reports when each is handled, which is what bounds
 * the mailbox. Thread-safe.
 */
// Justification for the broad catches: each failure of the application must reach its caller.
@SuppressWarnings("IllegalCatch")
final class ActorType<C, R, M> implements HostedType.Actors {
  /** Several nodes may share an actor system. */
  private static final AtomicLong NUMBERS = new AtomicLong();

  private static final Failed NO_REPLY =
      new Failed(Failure.Kind.TIMEOUT, "the actor did not reply within the timeout");

  private final ActorEntity<C, R, M> definition;
  private final ActorSystem<?> system;
  private final PayloadType<C> commands;
  private final PayloadType<R> replies;
  private final PayloadTypes types;
  private final LongSupplier clock;
  private final BiConsumer<String, Throwable> log;
  private final Tracing tracing;

  ActorType(ActorEntity<C, R, M> definition, NodeContext node, BiConsumer<String, Throwable> log) {
    tracing = node.calls().tracing();
    this.types = node.payloadTypes();
    this.clock = node.calls()::nanos;
    this.definition = definition;
    this.system = definition.system();
    this.log = log;
    commands = types.of(definition.type().commands());
    replies = types.of(definition.type().replies());
    replies.checkClass();
  }

  @Override
  public CallWatch watch() {
    return new ThreadWatch(clock, this::log);
  }

  @Override
  public HostedType.Actor spawn(String key, CallWatch watch, Consumer<Optional<Outcome>> stopped) {
    Interceptor interceptor = new Interceptor(key, watch, stopped);
    Behavior<M> inner = Behaviors.setup(context -> definition.behavior().apply(key));
    try {
      return new Handle(
          system.systemActorOf(
              Behaviors.intercept(() -> interceptor, inner),
              "kringle-entity-" + NUMBERS.incrementAndGet(),
              Props.empty()));
    } catch (IllegalStateException terminating) {
      // The application is probably stopping, so callers wait for the next owner.
      stopped.accept(
          Optional.of(new Failed(Failure.Kind.UNAVAILABLE, "its actor system has terminated")));
      return new Handle(system.ignoreRef());
    }
  }

  private void log(Throwable thrown) {
    log.accept("", thrown);
  }

  /** The messages that the behavior does not see. */
  private sealed interface Control {}

  private record Stop() implements Control {}

  private record Delivery(Pending call, ActorRef<?> replyTo) implements Control {}

  /** A command on its way through the actor. */
  private static final class Pending {
    final Command command;
    final QueuedCommand queued;
    private final Consumer<Outcome> done;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    volatile boolean isTaken;
    volatile boolean isExpired;

    Pending(Command command, QueuedCommand queued, Consumer<Outcome> done) {
      this.queued = queued;
      this.done = done;
      this.command = command;
    }

    void end(Outcome outcome) {
      if (hasEnded.compareAndSet(false, true)) {
        done.accept(outcome);
      }
    }

    void fail(Failure failure) {
      end(Failed.of(failure));
    }
  }

  private final class Handle implements HostedType.Actor {
    private final ActorRef<Control> actor;

    Handle(ActorRef<Control> actor) {
      this.actor = actor;
    }

    @Override
    public BooleanSupplier deliver(
        Command command, Duration timeout, QueuedCommand queued, Consumer<Outcome> done) {
      Pending call = new Pending(command, queued, done);
      if (command.needsReply()) {
        ask(call, timeout);
      } else {
        actor.tell(new Delivery(call, system.ignoreRef()));
      }
      return () -> call.isTaken;
    }

    /**
     * Sends the command only after the callback is in place, which an ordinary ask does not. A
     * reply is then reported from the actor's thread, and so before any stop or failure that
     * follows it.
     */
    private void ask(Pending call, Duration timeout) {
      AtomicReference<ActorRef<R>> receiver = new AtomicReference<>();
      try {
        // Akka's stages run other dependents on the common pool.
        var _ =
            AskPattern.<Pending, R>ask(
                    system.ignoreRef(),
                    replyTo -> {
                      receiver.set(replyTo);
                      return call;
                    },
                    timeout,
                    system.scheduler())
                .whenCompleteAsync((reply, failure) -> replied(call, reply), Runnable::run);
        actor.tell(new Delivery(call, Objects.requireNonNull(receiver.get())));
      } catch (RuntimeException terminated) {
        // The actor has stopped with its system, and the report of that returns the command.
        call.isExpired = true;
      }
    }

    private void replied(Pending call, @Nullable R reply) {
      if (reply == null) {
        call.isExpired = true;
        if (call.isTaken) {
          call.end(NO_REPLY);
        }
        return;
      }
      try {
        call.end(
            new Handled(
                Optional.of(EntityPayloads.limited("the reply", replies.write(reply))), ""));
      } catch (RuntimeException unserializable) {
        log(unserializable);
        call.fail(EntityPayloads.failure(unserializable));
      }
    }

    @Override
    public void stop() {
      actor.tell(new Stop());
    }
  }

  private final class Interceptor extends BehaviorInterceptor<Control, M> {
    private final Consumer<Optional<Outcome>> stopped;
    private final CallWatch watch;
    private final ApiOperation operation;
    private boolean hasStopped;

    Interceptor(String key, CallWatch watch, Consumer<Optional<Outcome>> stopped) {
      super(Control.class);
      operation = ApiOperation.call("entity", definition.type().name(), key);
      this.watch = watch;
      this.stopped = stopped;
    }

    @Override
    public Behavior<M> aroundStart(TypedActorContext<Control> context, PreStartTarget<M> target) {
      return watched(Bytes.EMPTY, () -> start(context, target));
    }

    /** Stops an abandoned actor, because its successor gets the commands in its mailbox. */
    private Behavior<M> watched(Bytes command, Supplier<Behavior<M>> call) {
      if (!watch.enter(command)) {
        return Behaviors.stopped();
      }
      Behavior<M> next;
      boolean isInTime;
      try {
        next = call.get();
      } finally {
        isInTime = watch.exit();
      }
      return isInTime ? next : Behaviors.stopped();
    }

    private Behavior<M> start(TypedActorContext<Control> context, PreStartTarget<M> target) {
      try {
        Behavior<M> started = target.start(context);
        if (!Behavior.isAlive(started)) {
          reportStop(Optional.empty());
        }
        return started;
      } catch (Throwable thrown) {
        reportStop(Optional.of(EntityPayloads.outcome(thrown, types, ActorType.this::log)));
        return Behaviors.stopped();
      }
    }

    @Override
    public Behavior<M> aroundReceive(
        TypedActorContext<Control> context, Control message, ReceiveTarget<M> target) {
      if (!(message instanceof Delivery delivery)) {
        return Behaviors.stopped();
      }
      Optional<Failed> obstacle = delivery.call().queued.obstacle(watch.nanos());
      if (obstacle.isPresent()) {
        delivery.call().end(obstacle.get());
        return Behaviors.same();
      }
      delivery.call().isTaken = true;
      delivery.call().queued.timing.start(watch.nanos());
      return watched(delivery.call().command.payload(), () -> receive(context, delivery, target));
    }

    private Behavior<M> receive(
        TypedActorContext<Control> context, Delivery delivery, ReceiveTarget<M> target) {
      Pending call = delivery.call();
      Envelope opened = Envelope.open(call.command.payload());
      HandlerCall observed = HandlerCall.ofRequest(operation, "", opened.headers());
      try {
        Behavior<M> next =
            tracing.call(
                observed,
                () ->
                    unwrap(delivery, opened)
                        .map(own -> target.apply(context, own))
                        .orElseGet(Behaviors::same));
        if (Behavior.isUnhandled(next)) {
          call.end(new Failed(Failure.Kind.REFUSED, "the actor does not handle this command"));
        } else if (!call.command.needsReply()) {
          call.end(Handled.NO_REPLY);
        } else if (call.isExpired) {
          call.end(NO_REPLY);
        }
        return next;
      } catch (Throwable thrown) {
        // An Error that reached Akka would terminate the application's actor system.
        Outcome outcome =
            EntityPayloads.outcome(thrown, types, bug -> log.accept(observed.describe(), bug));
        call.end(outcome);
        return outcome instanceof Handled ? Behaviors.same() : Behaviors.stopped();
      }
    }

    private Optional<M> unwrap(Delivery delivery, Envelope opened) {
      C command;
      try {
        command = commands.read(opened.payload());
      } catch (MalformedEntityException mismatch) {
        delivery.call().fail(EntityPayloads.invalidCommand(mismatch));
        return Optional.empty();
      }
      return Optional.of(
          definition
              .message()
              .create(command, delivery.replyTo().<R>unsafeUpcast(), opened.headers()));
    }

    @Override
    public Behavior<M> aroundSignal(
        TypedActorContext<Control> context, Signal signal, SignalTarget<M> target) {
      try {
        return target.apply(context, signal);
      } finally {
        if (signal instanceof PostStop) {
          reportStop(Optional.empty());
        }
      }
    }

    private void reportStop(Optional<Outcome> failure) {
      if (!hasStopped) {
        hasStopped = true;
        stopped.accept(failure);
      }
    }
  }
}
