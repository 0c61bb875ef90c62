package io.kringle.entities.runtime;

import io.kringle.DurableEntity;
import io.kringle.Entities;
import io.kringle.EntityDefinition;
import io.kringle.EntityType;
import io.kringle.KringleEntities;
import io.kringle.Registration;
import io.kringle.common.Result;
import io.kringle.entities.actors.ActorEntity;
import io.kringle.entities.protocol.EntitiesLayer;
import io.kringle.entities.protocol.HostedType;
import io.kringle.entities.protocol.TypeRegistry;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.json.PayloadType;
import io.micrometer.core.instrument.Counter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Implements {@link KringleEntities}: keeps the registered types, and creates references. */
final class LiveEntities implements KringleEntities, FeatureRuntime, TypeRegistry {
  private final NodeContext context;
  private final OutgoingCommands outgoing;
  private final Map<String, Registered> types = new ConcurrentHashMap<>();

  private record Registered(HostedType type, Counter activations) {}

  LiveEntities(NodeContext context) {
    this.context = context;
    outgoing = new OutgoingCommands(context.calls());
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(KringleEntities.class, this);
  }

  @Override
  public void attach(ProtocolStack stack) {
    stack.layer(EntitiesLayer.class).start(this, task -> context.calls().enter(stack, task));
  }

  /** The node hosts entities until it leaves the ring, because no other node owns their keys. */
  @Override
  public CompletionStage<Void> drain() {
    return outgoing.drain();
  }

  @Override
  public <C, R> Entities<C, R> of(EntityType<C, R> type) {
    PayloadType<C> commands = context.payloadTypes().of(type.commands());
    PayloadType<R> replies = context.payloadTypes().of(type.replies());
    return key ->
        new LiveEntityRef<>(
            outgoing,
            type.name(),
            Objects.requireNonNull(key, "the key is null"),
            commands,
            replies);
  }

  @Override
  public Registration register(EntityDefinition<?, ?> definition) {
    String name = definition.type().name();
    context
        .memberOnly()
        .require(
            "a client owns no keys, so it cannot host entities; register '"
                + name
                + "' on the members");
    Registered added =
        new Registered(
            adapt(definition),
            context.meters().counter("kringle.entities.activations", "type", name));
    if (types.putIfAbsent(name, added) != null) {
      throw new IllegalArgumentException(
          "entity type '" + name + "' is already registered on this node");
    }
    return () -> {
      if (types.remove(name, added)) {
        var unused =
            context
                .calls()
                .cleanUp(
                    (stack, done) -> {
                      stack.layer(EntitiesLayer.class).passivate(name);
                      done.accept(Result.ok(name));
                    });
      }
    };
  }

  private HostedType adapt(EntityDefinition<?, ?> definition) {
    String handler = "entity type '" + definition.type().name() + "'";
    Consumer<Throwable> log = thrown -> context.handlers().failed(handler, thrown);
    if (definition instanceof DurableEntity<?, ?, ?> durable) {
      return new DurableType<>(
          durable, context.payloadTypes(), context.handlers().concurrent(handler), log);
    }
    if (!(definition instanceof ActorEntity<?, ?, ?> actors)) {
      throw new IllegalArgumentException(handler + " must be a DurableEntity or an ActorEntity");
    }
    if (context.sideConnections().isEmpty()) {
      throw new IllegalArgumentException(
          "actors run in real time, so a simulated node cannot host "
              + handler
              + "; use a DurableEntity, or real nodes");
    }
    return new ActorType<>(actors, context.payloadTypes(), log);
  }

  @Override
  public Optional<HostedType> find(String type) {
    return Optional.ofNullable(types.get(type)).map(Registered::type);
  }

  @Override
  public List<String> names() {
    return types.keySet().stream().sorted().toList();
  }

  @Override
  public void activated(String type) {
    Registered registered = types.get(type);
    if (registered != null) {
      registered.activations().increment();
    }
  }
}
