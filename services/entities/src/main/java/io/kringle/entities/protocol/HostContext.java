package io.kringle.entities.protocol;

import io.kringle.HostedName;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.access.GatewayCallers;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.entities.messages.HostingMessage.TypeOptions;
import io.kringle.node.spi.Sinks;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The facilities that all active entities (keyed actors) of a node share.
 *
 * @param inStep runs a task in a step of the node; may be called from any thread
 */
record HostContext(
    World world,
    Routing routing,
    EntityRecords records,
    ActivationTable table,
    StuckEntities warnings,
    LostCommands losses,
    TypeRegistry types,
    Hosts hosts,
    Sinks sinks,
    Supplier<GatewayCallers> callers,
    Consumer<Runnable> inStep) {
  /** Returns the other node that runs the code of an entity. */
  Optional<Hosts.Host> hostOf(EntityId entity, Id position) {
    return hosts.choose(HostedName.Kind.ENTITY, entity.type(), position, List.of());
  }

  /** Runs a write of an entity's record that counts for a token. */
  <T> void charging(
      Optional<String> payer, EntityId entity, Consumer<Consumer<T>> write, Consumer<T> done) {
    Runnable end =
        callers
            .get()
            .beginInStack(
                payer.orElse(FairShare.ANONYMOUS), GatewayCallers.record(entity.recordKey()));
    write.accept(result -> {
      end.run();
      done.accept(result);
    });
  }

  static boolean isDurable(Hosts.Host host) {
    return !(host.options() instanceof TypeOptions options) || options.isDurable();
  }

  Rejected withoutHost(EntityId entity) {
    return new Rejected(
        Failure.Kind.NO_SERVICE, hosts.explainAbsence(HostedName.Kind.ENTITY, entity.type()));
  }

  static Rejected notDurable(EntityId entity) {
    return new Rejected(Failure.Kind.INVALID, entity + " is not durable");
  }
}
