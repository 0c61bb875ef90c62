package io.kringle.entities.protocol;

import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Cancel;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.InDoubt;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.entities.messages.HostingMessage.InvokeActor;
import io.kringle.entities.messages.HostingMessage.StopActor;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes the commands of an actor from the owner of its key to its host, which keeps their order.
 *
 * <p>Invariant: when the key gets another host, the next proxy starts only after this one's
 * commands have ended, and its host has been told to stop the actor.
 */
final class ActorProxy extends Activation {
  private static final Duration CONTROL_TIMEOUT = Duration.ofSeconds(2);

  private final HostContext node;
  private final Hosts.Host host;
  private final long id;

  /** The requests to the host that have not ended. */
  private int inFlight;

  ActorProxy(HostContext node, EntityId entity, Id position, Hosts.Host host) {
    super(node.table(), entity, position);
    this.node = node;
    this.host = host;
    id = node.world().random().nextLong(1, Ranges.MAX_NUMBER);
  }

  @Override
  boolean isPlaced() {
    return node.types().find(entity.type()).isEmpty()
        && node.hostOf(entity, position).equals(Optional.of(host));
  }

  @Override
  void invoke(QueuedCommand command, Consumer<Message> respond) {
    Invoke request = command.request;
    command.timing.start(node.world().now());
    ask(new InvokeActor(request, id), Duration.ofMillis(request.timeoutMillis()), respond);
  }

  @Override
  void cancel(Cancel request, long now) {
    ask(request, CONTROL_TIMEOUT, ignored -> {});
  }

  @Override
  void stop() {
    ask(new StopActor(entity, id), CONTROL_TIMEOUT, ignored -> {});
  }

  private void ask(Message request, Duration timeout, Consumer<Message> respond) {
    inFlight++;
    Consumer<Message> end =
        response -> {
          respond.accept(response);
          if (--inFlight == 0 && isStopping) {
            table.remove(this);
          }
        };
    host.ask(
        request,
        timeout,
        result -> end.accept(result.fold(this::checked, ActorProxy::failed)),
        reason -> end.accept(new InDoubt(reason)));
  }

  private Message checked(Message response) {
    boolean isValid =
        response instanceof Handled handled
            ? handled.isValid()
            : response instanceof Failed || response instanceof Rejected;
    return isValid
        ? response
        : new Failed(
            Failure.Kind.OUTCOME_UNKNOWN, "host " + host.peer() + " sent an invalid response");
  }

  private static Message failed(Failure failure) {
    return switch (failure.kind()) {
      case NO_SERVICE -> new Rejected(Failure.Kind.UNAVAILABLE, failure.message());
      case OVERLOADED -> new Rejected(failure.kind(), failure.message());
      default -> new InDoubt(failure.message());
    };
  }
}
