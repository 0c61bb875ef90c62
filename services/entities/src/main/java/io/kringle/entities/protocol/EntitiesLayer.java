package io.kringle.entities.protocol;

import io.kringle.Finding;
import io.kringle.HostedName;
import io.kringle.common.Result;
import io.kringle.entities.EntitiesConfig;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Cancel;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.entities.messages.EntityMessage.Locate;
import io.kringle.entities.messages.EntityMessage.Notify;
import io.kringle.entities.messages.EntityMessage.Wake;
import io.kringle.entities.messages.HostingMessage.TypeOptions;
import io.kringle.entities.messages.MaintenanceMessage.DropMessage;
import io.kringle.entities.messages.MaintenanceMessage.DropTimer;
import io.kringle.entities.messages.MaintenanceMessage.Inspect;
import io.kringle.entities.messages.MaintenanceMessage.ListEntities;
import io.kringle.entities.messages.MaintenanceMessage.Purge;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.Sinks;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Implements entities (actors that are addressed by key) on one node. {@code
 * docs/internals/entities.md} describes it.
 */
public final class EntitiesLayer implements Layer {
  private final LayerContext context;
  private final EntityClient client;
  private final ActivationTable table;
  private final StuckEntities warnings;
  private Optional<EntityHost> host = Optional.empty();
  private Supplier<List<String>> types = List::of;
  private ToLongFunction<String> activations = type -> 0;

  public EntitiesLayer(LayerContext context) {
    this.context = context;
    client = new EntityClient(context.world(), context.ring(), context.routing());
    table = new ActivationTable(context.world(), context.settings().get(EntitiesConfig.class));
    warnings = new StuckEntities(context.world());
  }

  /**
   * Starts to serve. Call it once, before the node joins.
   *
   * @param inStep runs a task in a later step of this instance of the node; thread-safe
   */
  public void start(TypeRegistry registry, Hosts hosts, Sinks sinks, Consumer<Runnable> inStep) {
    Routing routing = context.routing();
    EntityRecords records = new EntityRecords(context.records(), context.codec());
    HostContext shared =
        new HostContext(
            context.world(),
            routing,
            records,
            table,
            warnings,
            new LostCommands(context.world()),
            registry,
            hosts,
            sinks,
            context.gateway(),
            inStep);
    Maintenance maintenance = new Maintenance(shared);
    serve(maintenance);
    EntityHost local = new EntityHost(context.ring(), shared, maintenance, context.slowLog());
    GuestEntities guests = new GuestEntities(shared);
    hosts.serve(
        HostedName.Kind.ENTITY,
        () -> offers(registry),
        (name, owner, request, responder) -> guests.handle(name, request, responder));
    host = Optional.of(local);
    types = registry::served;
    activations = registry::activations;
    routing.onDeliver(Locate.class, (delivery, request, responder) -> local.locate(responder));
    routing.onDeliver(
        Invoke.class,
        (delivery, request, responder) ->
            local.invoke(request, delivery.origin().id(), responder::reply));
    on(Notify.class, local::notified);
    on(Wake.class, local::wake);
    on(Cancel.class, local::cancel);
    context.records().onAlarm(local::alarm);
    context
        .ring()
        .listen(
            new RingListener() {
              @Override
              public void leafSetChanged(LeafSet before, LeafSet after) {
                local.ownershipChanged();
              }

              @Override
              public void lost(Peer peer) {
                client.lost(peer);
              }
            });
  }

  private static SortedMap<String, Message> offers(TypeRegistry registry) {
    SortedMap<String, Message> offers = new TreeMap<>();
    for (String name : registry.names()) {
      registry
          .find(name)
          .ifPresent(type -> offers.put(name, new TypeOptions(type instanceof HostedType.Durable)));
    }
    return offers;
  }

  /**
   * Sends a command, after this node's earlier commands to the entity.
   *
   * @param done runs exactly once
   * @return an action that keeps the command from beginning, if it still waits
   */
  public Runnable send(
      EntityId entity, Command command, Duration timeout, Consumer<Result<Handled>> done) {
    return client.send(entity, command, timeout, done);
  }

  private void serve(Maintenance maintenance) {
    on(Inspect.class, maintenance::inspect);
    on(ListEntities.class, maintenance::list);
    on(DropTimer.class, maintenance::remove);
    on(DropMessage.class, maintenance::remove);
    on(Purge.class, maintenance::remove);
  }

  private <M extends Message> void on(Class<M> type, BiConsumer<M, Consumer<Message>> handler) {
    context
        .routing()
        .onDeliver(
            type, (delivery, request, responder) -> handler.accept(request, responder::reply));
  }

  /** Returns the operations that inspect and purge durable entities. */
  public MaintenanceClient maintenance() {
    return new MaintenanceClient(context.routing());
  }

  /** Passivates the entities of a type. A durable one may finish its batch with any host. */
  public void passivate(String type) {
    table.stopIf(
        activation -> activation.entity.type().equals(type) && !activation.isRunningBatch());
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    client.owners.remove(peer);
  }

  @Override
  public void stop(Runnable done) {
    host.ifPresentOrElse(local -> local.stop(done), done);
  }

  @Override
  public void health(HealthReport report) {
    warnings.health(report);
    List<EntityId> blocked = new ArrayList<>();
    table.forEach(activation -> {
      if (activation.isBlocked()) {
        blocked.add(activation.entity);
      }
    });
    if (!blocked.isEmpty()) {
      report.warning(
          Finding.ENTITY_BLOCKED,
          "%d durable entities have been waiting for their handlers for seconds, such as %s; a"
                  .formatted(blocked.size(), blocked.get(0))
              + " handler should send messages instead of waiting");
    }
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    mailboxes()
        .forEach((type, sizes) ->
            metrics
                .series("entities.active", sizes.getCount(), "type", type)
                .series("entities.mailbox.messages", sizes.getSum(), "type", type)
                .series("entities.mailbox.largest", Math.max(0, sizes.getMax()), "type", type));
  }

  @Override
  public Map<String, List<String>> resources(Predicate<String> isVisible) {
    Map<String, List<String>> resources = new LinkedHashMap<>();
    List<String> reports =
        mailboxes().entrySet().stream()
            .filter(type -> isVisible.test(type.getKey()))
            .limit(TypeReports.MAX_TYPES)
            .map(type ->
                TypeReports.write(
                    type.getKey(), activations.applyAsLong(type.getKey()), type.getValue()))
            .toList();
    if (!reports.isEmpty()) {
      resources.put(TypeReports.KIND, reports);
    }
    return resources;
  }

  /** Returns the sizes of the mailboxes by type, also for the types without an active entity. */
  private Map<String, IntSummaryStatistics> mailboxes() {
    Map<String, IntSummaryStatistics> mailboxes = new LinkedHashMap<>();
    types.get().forEach(type -> mailboxes.put(type, new IntSummaryStatistics()));
    table.forEach(activation -> {
      // A guest is counted by the owner of its key.
      if (activation.proxy() == 0) {
        mailboxes
            .computeIfAbsent(activation.entity.type(), type -> new IntSummaryStatistics())
            .accept(activation.messages());
      }
    });
    return mailboxes;
  }

  @Override
  public void checkInvariants() {
    table.checkInvariants();
  }
}
