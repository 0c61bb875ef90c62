package io.kringle.node.hosts;

import io.kringle.Finding;
import io.kringle.HostedName;
import io.kringle.HostedName.Kind;
import io.kringle.Names;
import io.kringle.common.HandlerProgress;
import io.kringle.node.hosts.HostMessage.Heartbeat;
import io.kringle.node.hosts.HostMessage.HostRequest;
import io.kringle.node.hosts.HostMessage.Name;
import io.kringle.node.hosts.HostMessage.Register;
import io.kringle.node.hosts.HostMessage.Search;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MemberSettings;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.hosts.HostReports;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.replication.service.ClientProfile;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.routing.Routing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Implements {@link Hosts}. A node has up to three parts in it: host, registry and owner. */
final class HostsLayer implements Hosts, RingListener {
  final LocalHost local;

  private final LayerContext node;
  private final ClientProfile profile;
  private final HostRegistry registry;
  private final HostSessions sessions;

  HostsLayer(LayerContext node) {
    this.node = node;
    String name = node.settings().get(MemberSettings.class).name().orElse("");
    profile =
        new ClientProfile(
            name, node.settings().get(HostSettings.class).applicationVersion().orElse(""));
    local = new LocalHost(node, profile);
    registry = new HostRegistry(node, local::received);
    sessions = new HostSessions(node);
  }

  /** Connects this layer to the ring and to routing, and returns it. */
  HostsLayer listen() {
    node.ring().listen(this);
    Routing routing = node.routing();
    routing.onDeliver(
        HostRequest.class,
        (delivery, request, responder) -> local.handle(delivery.origin(), request, responder));
    if (!node.ring().self().isClient()) {
      routing.onDeliver(
          Register.class,
          (delivery, request, responder) ->
              registry.register(delivery.origin(), request, responder));
      routing.onDeliver(
          Search.class,
          (delivery, request, responder) -> registry.search(delivery.origin(), request, responder));
      routing.onDeliver(
          Heartbeat.class,
          (delivery, beat, responder) ->
              responder.reply(sessions.heartbeat(delivery.origin(), beat)));
    }
    return this;
  }

  @Override
  public void serve(Kind kind, Supplier<SortedMap<String, Message>> offers, Handler handler) {
    local.serve(kind, offers, handler);
  }

  @Override
  public HandlerProgress progress(Kind kind, String name) {
    return Name.isHostable(name) ? local.progress(new Name(kind, name)) : new HandlerProgress();
  }

  @Override
  public void offersChanged() {
    local.refresh();
  }

  @Override
  public Optional<Host> choose(Kind kind, String name, Id key, List<Peer> excluded) {
    return Name.isHostable(name)
        ? sessions.of(new Name(kind, name)).choose(key, excluded)
        : Optional.empty();
  }

  @Override
  public boolean isSearching(Kind kind, String name) {
    return Name.isHostable(name) && sessions.of(new Name(kind, name)).isSearching();
  }

  @Override
  public String explainAbsence(Kind kind, String name) {
    return "no process hosts the %s %s; start one that registers it, with a token that has the role work for that name"
        .formatted(kind == Kind.SERVICE ? "service" : "entity type", Names.abbreviate(name));
  }

  @Override
  public void joined() {
    local.refresh();
  }

  @Override
  public void leafSetChanged(LeafSet before, LeafSet after) {
    registry.ownershipChanged();
  }

  @Override
  public void met(Peer peer) {
    registry.met(peer);
  }

  @Override
  public void lost(Peer peer) {
    unreachable(peer, "it has left the ring");
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    registry.lost(peer);
    sessions.lost(peer, reason);
    local.lost(peer);
  }

  @Override
  public void received(Peer from, Message message) {
    if (message instanceof HostMessage notice) {
      local.received(notice);
    }
  }

  @Override
  public void health(HealthReport report) {
    local.health(report);
    List<String> missed =
        missed().stream()
            .map(name -> "requests wait for " + name + ", which no process hosts; start one")
            .toList();
    report.actions(Finding.NO_HOST, missed, "kringle status");
    report.warnings(
        Finding.HANDLER_STALLED,
        Stream.concat(
                local.names().stream()
                    .filter(local::isAvoided)
                    .map(name -> stalled("this node", name)),
                sessions
                    .avoidedClients()
                    .map(host ->
                        stalled(
                            node.identities().describe(host.peer().id(), Optional.empty()),
                            host.offer.name())))
            .toList());
  }

  private static String stalled(String host, Name name) {
    return host
        + " finishes no request for "
        + name
        + ", so other hosts take its keys; take a thread dump, and restart it";
  }

  private List<Name> missed() {
    return sessions.missed().stream().filter(name -> !local.names().contains(name)).toList();
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    metrics
        .gauge("hosts.names", local.names().size())
        .gauge("hosts.connected", sessions.size())
        .gauge("hosts.missing", missed().size());
  }

  @Override
  public Map<String, List<String>> resources(Predicate<String> isVisible) {
    Map<Name, List<HostedName.Host>> names = new LinkedHashMap<>();
    HostedName.Host self = HostReports.describe(node.ring().self(), profile);
    local.names().forEach(name -> names.put(name, new ArrayList<>(List.of(self))));
    registry
        .entries()
        .filter(entry -> entry.host().isClient())
        .forEach(entry ->
            names
                .computeIfAbsent(entry.name(), first -> new ArrayList<>())
                .add(HostReports.describe(entry.host(), entry.profile())));
    List<HostedName> visible = new ArrayList<>();
    names.forEach((name, hosts) -> {
      if (isVisible.test(name.text())) {
        visible.add(new HostedName(name.kind(), name.text(), hosts.size(), hosts));
      }
    });
    return visible.isEmpty()
        ? Collections.emptyMap()
        : Collections.singletonMap(HostReports.KIND, HostReports.write(visible));
  }
}
