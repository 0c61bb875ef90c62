package io.kringle.entities.protocol;

import io.kringle.common.Alarm;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Cancel;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.entities.messages.EntityMessage.NotOwner;
import io.kringle.entities.messages.EntityMessage.Notify;
import io.kringle.entities.messages.EntityMessage.Owner;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.entities.messages.EntityMessage.Wake;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.replication.timing.SlowLog;
import io.kringle.replication.timing.Timing;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.RingView;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts the entities (keyed actors) whose keys this node owns, and passes requests to them. */
final class EntityHost {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
  private static final AskOptions WAKE = AskOptions.within(Duration.ofSeconds(2));

  private final RingView ring;
  private final HostContext context;
  private final ActivationTable table;
  private final TypeRegistry registry;
  private final Maintenance maintenance;
  private final SlowLog slowLog;
  private boolean isStopping;

  EntityHost(RingView ring, HostContext context, Maintenance maintenance, SlowLog slowLog) {
    this.slowLog = slowLog;
    this.maintenance = maintenance;
    this.ring = ring;
    this.context = context;
    this.table = context.table();
    this.registry = context.types();
  }

  void locate(Responder responder) {
    responder.reply(
        ring.ownsArc() && !isStopping
            ? new Owner(ring.self(), ring.leafSet().arc())
            : new NotOwner());
  }

  void invoke(Invoke request, Id sender, Consumer<Message> respond) {
    Activation activation = activate(request.entity(), false, respond);
    if (activation != null) {
      activation.admit(
          request,
          context.world().now(),
          respond,
          timing -> ended(request.entity(), sender, timing));
    }
  }

  private void ended(EntityId entity, Id sender, Timing timing) {
    if (slowLog.admits(timing, entity.type())) {
      slowLog.add(
          timing,
          entity.type(),
          sender,
          new SlowLog.Subject("command", "entities/" + entity.type() + "/" + entity.key()));
    }
  }

  void cancel(Cancel request, Consumer<Message> respond) {
    Activation activation = table.use(request.entity());
    if (activation != null) {
      activation.cancel(request, context.world().now());
    }
    respond.accept(Handled.NO_REPLY);
  }

  void notified(Notify request, Consumer<Message> respond) {
    if (activate(request.entity(), true, respond) instanceof DurableActivation durable) {
      durable.admit(request.bytes(), respond, once -> durable.notified(request, once));
    }
  }

  void wake(Wake request, Consumer<Message> respond) {
    if (activate(request.entity(), true, respond) instanceof DurableActivation durable) {
      durable.admit(0, respond, durable::wake);
    }
  }

  /** Passes the alarm of a record that this node leads to its owner, which is usually this node. */
  void alarm(String recordKey, Runnable done) {
    EntityId entity = EntityId.ofRecord(recordKey).orElse(null);
    if (entity == null) {
      done.run();
      return;
    }
    context
        .routing()
        .ask(
            entity.position(),
            new Wake(entity),
            WAKE,
            result -> {
              if (result instanceof Result.Ok<Message> ok
                  && ok.value() instanceof Rejected rejected
                  && rejected.isLasting()) {
                context.warnings().report(entity, "it cannot be woken: " + rejected.reason());
              }
              done.run();
            });
  }

  /** Returns the activation of an entity; if there can be none, responds and returns null. */
  private @Nullable Activation activate(
      EntityId entity, boolean mustBeDurable, Consumer<Message> respond) {
    Activation active = table.use(entity);
    boolean isPlaced = active != null && active.isPlaced();
    if (isPlaced && (!mustBeDurable || active instanceof DurableActivation)) {
      return active;
    }
    Id position = entity.position();
    if (isStopping || !ring.ownsArc() || !ring.owns(position)) {
      respond.accept(new NotOwner());
      return null;
    }
    table.stopIf(entity, misplaced -> !isPlaced);
    Optional<HostedType> type = registry.find(entity.type());
    Optional<Hosts.Host> host =
        type.isEmpty() ? context.hostOf(entity, position) : Optional.empty();
    boolean isActor =
        isPlaced
            || type.filter(HostedType.Actors.class::isInstance).isPresent()
            || host.filter(other -> !HostContext.isDurable(other)).isPresent();
    // An alarm needs no host to deliver the outbox.
    if (type.isEmpty() && host.isEmpty() && !mustBeDurable) {
      respond.accept(context.withoutHost(entity));
    } else if (mustBeDurable && isActor) {
      respond.accept(HostContext.notDurable(entity));
    } else if (maintenance.isChanging(entity)) {
      respond.accept(new Rejected(Failure.Kind.UNAVAILABLE, "an operator is changing it"));
    } else {
      Optional<Rejected> rejection = table.makeRoom(entity);
      if (rejection.isEmpty()) {
        return start(
            isActor
                ? actor(entity, position, type, host)
                : new DurableActivation(context, entity, position));
      }
      respond.accept(rejection.get());
    }
    return null;
  }

  private Activation actor(
      EntityId entity, Id position, Optional<HostedType> type, Optional<Hosts.Host> host) {
    return type.orElse(null) instanceof HostedType.Actors actors
        ? new ActorActivation(context, entity, position, actors, 0)
        : new ActorProxy(context, entity, position, host.orElseThrow());
  }

  private Activation start(Activation activation) {
    table.add(activation);
    registry.activated(activation.entity.type());
    return activation;
  }

  void ownershipChanged() {
    table.stopIf(activation -> activation.proxy() == 0 && !ring.owns(activation.position));
  }

  /** Lets the actors finish their mailboxes, but does not wait long for one that is blocked. */
  void stop(Runnable done) {
    isStopping = true;
    Alarm end = new Alarm(context.world(), done);
    end.within(STOP_TIMEOUT);
    table.stopAll(() -> {
      if (end.isSet()) {
        end.within(Duration.ZERO);
      }
    });
  }
}
