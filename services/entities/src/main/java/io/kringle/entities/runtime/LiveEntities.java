package io.kringle.entities.runtime;

import io.kringle.DurableEntity;
import io.kringle.Entities;
import io.kringle.EntityBacklog;
import io.kringle.EntityDefinition;
import io.kringle.EntityType;
import io.kringle.EntityTypeStatus;
import io.kringle.KringleEntities;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.MemberList;
import io.kringle.Registration;
import io.kringle.common.BoundedMap;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.entities.ActorEntity;
import io.kringle.entities.EntityListing;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.MaintenanceMessage.DropMessage;
import io.kringle.entities.messages.MaintenanceMessage.DropTimer;
import io.kringle.entities.messages.MaintenanceMessage.Inspect;
import io.kringle.entities.messages.MaintenanceMessage.ListEntities;
import io.kringle.entities.messages.MaintenanceMessage.Purge;
import io.kringle.entities.protocol.EntitiesLayer;
import io.kringle.entities.protocol.HostedType;
import io.kringle.entities.protocol.MaintenanceClient;
import io.kringle.entities.protocol.TypeRegistry;
import io.kringle.entities.protocol.TypeReports;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.LiveSinks;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.OutgoingRequests;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.hosts.HostReports;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.node.spi.json.PayloadType;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Implements {@link KringleEntities}: keeps the registered types, and creates references. */
final class LiveEntities implements KringleEntities, EntityListing, FeatureRuntime, TypeRegistry {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(10);

  /** All entities of a type share these threads, of which only blocked handlers use many. */
  private static final int MIN_CONCURRENCY = 512;

  private static final int MAX_COUNTED_TYPES = 200;

  private final NodeContext context;
  private final OutgoingRequests outgoing;
  private final Map<String, HostedType> types = new ConcurrentHashMap<>();

  /** Tells the current instance. A later one reads the types when it joins. */
  private volatile Runnable offersChanged = () -> {};

  /** The counts of the latest types. Used in steps of the node. */
  private final BoundedMap<String, Activations> activations = BoundedMap.lru(MAX_COUNTED_TYPES);

  /** The meter cannot tell the total, because the application's registry may reset or drop it. */
  private record Activations(Counter meter, AtomicLong total) {}

  LiveEntities(NodeContext context) {
    this.context = context;
    outgoing =
        new OutgoingRequests(context.calls(), HeapShares.ENTITY_COMMANDS.bytes(), "commands");
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(KringleEntities.class, this, EntityListing.class, this);
  }

  @Override
  public void attach(ProtocolStack stack) {
    Consumer<Runnable> inStep = task -> context.calls().enter(stack, task);
    offersChanged = () -> inStep.accept(stack.layer(Hosts.class)::offersChanged);
    stack
        .layer(EntitiesLayer.class)
        .start(this, stack.layer(Hosts.class), new LiveSinks(context.node(), inStep), inStep);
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
            context,
            outgoing,
            type.name(),
            Objects.requireNonNull(key, "the key is null"),
            commands,
            replies);
  }

  @Override
  public Registration register(EntityDefinition<?, ?> definition) {
    String name = definition.type().name();
    HostedType added = adapt(definition);
    if (types.putIfAbsent(name, added) != null) {
      throw new IllegalArgumentException(
          "entity type '" + name + "' is already registered on this node");
    }
    offersChanged.run();
    return () -> {
      if (types.remove(name, added)) {
        offersChanged.run();
        context.inStep(stack -> {
          activations.remove(name);
          stack.layer(EntitiesLayer.class).passivate(name);
        });
      }
    };
  }

  @Override
  public KringleFuture<List<EntityTypeStatus>> list() {
    return list(Grant.ALL);
  }

  @Override
  public KringleFuture<List<EntityTypeStatus>> list(List<String> prefixes) {
    return context.listResources(Role.MONITOR, prefixes, LIST_TIMEOUT).thenApply(LiveEntities::sum);
  }

  private static List<EntityTypeStatus> sum(MemberList ring) {
    if (ring.partial()) {
      throw new KringleException(
          KringleException.Kind.UNAVAILABLE,
          "cannot list all entities, because not all nodes could be asked: retry, or see 'kringle"
              + " status'");
    }
    return TypeReports.sum(
        ring.reports().stream().flatMap(node -> node.resources(TypeReports.KIND).stream()).toList(),
        HostReports.read(ring));
  }

  @Override
  public KringleFuture<EntityBacklog> backlog(String type, String key) {
    return CallQueue.harmless(
        manage(() -> new Inspect(new EntityId(type, key)), client -> client::inspect));
  }

  @Override
  public KringleFuture<Boolean> dropTimer(String type, String key, String name) {
    return manage(() -> new DropTimer(new EntityId(type, key), name), client -> client::remove);
  }

  @Override
  public KringleFuture<Boolean> dropMessage(String type, String key, long id) {
    return manage(() -> new DropMessage(new EntityId(type, key), id), client -> client::remove);
  }

  @Override
  public KringleFuture<Boolean> purge(String type, String key) {
    return manage(() -> new Purge(new EntityId(type, key)), client -> client::remove);
  }

  @Override
  public KringleFuture<Long> purgeType(String type) {
    return manage(() -> new ListEntities(type, ""), client -> client::purgeType);
  }

  /** Creates a request on the caller's thread, which validates it, and sends it from the node. */
  private <Q, T> KringleFuture<T> manage(
      Supplier<Q> request,
      Function<MaintenanceClient, BiConsumer<Q, Consumer<Result<T>>>> operation) {
    CallQueue calls = context.calls();
    return calls.validating(() -> {
      Q valid = request.get();
      return calls.ask(
          "entity_manage",
          (stack, done) ->
              operation.apply(stack.layer(EntitiesLayer.class).maintenance()).accept(valid, done));
    });
  }

  private HostedType adapt(EntityDefinition<?, ?> definition) {
    String handler = "entity type '" + definition.type().name() + "'";
    BiConsumer<String, Throwable> log =
        (call, thrown) -> context.handlers().failed(handler, call, thrown);
    if (definition instanceof DurableEntity<?, ?, ?> durable) {
      int concurrency = Math.max(MIN_CONCURRENCY, context.handlers().defaultConcurrency());
      return new DurableType<>(
          durable, context, context.handlers().concurrent(handler, concurrency), log);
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
    return new ActorType<>(actors, context, log);
  }

  @Override
  public Optional<HostedType> find(String type) {
    return Optional.ofNullable(types.get(type));
  }

  @Override
  public List<String> names() {
    return types.keySet().stream().sorted().toList();
  }

  @Override
  public List<String> served() {
    return Stream.concat(types.keySet().stream(), activations.keySet().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Hosts can invent types, so only the first ones get a meter of their own. */
  @Override
  public void activated(String type) {
    Activations counted = activations.get(type);
    if (counted == null) {
      String label = activations.size() < MAX_COUNTED_TYPES ? type : "other";
      Counter meter = context.meters().counter("kringle.entities.activations", "type", label);
      counted = new Activations(meter, new AtomicLong());
      activations.put(type, counted);
    }
    counted.meter().increment();
    counted.total().incrementAndGet();
  }

  @Override
  public long activations(String type) {
    return activations.find(type).map(counted -> counted.total().get()).orElse(0L);
  }
}
