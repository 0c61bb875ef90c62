package io.kringle.node.hosts;

import io.kringle.Finding;
import io.kringle.HostedName.Kind;
import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.HandlerProgress;
import io.kringle.node.hosts.HostMessage.HostFailure;
import io.kringle.node.hosts.HostMessage.HostRequest;
import io.kringle.node.hosts.HostMessage.HostResponse;
import io.kringle.node.hosts.HostMessage.Name;
import io.kringle.node.hosts.HostMessage.Offer;
import io.kringle.node.hosts.HostMessage.RegistryMoved;
import io.kringle.node.hosts.HostMessage.Wanted;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.replication.service.ClientProfile;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.Responder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * Makes this node a host: registers its names, offers them to members, and takes their requests.
 */
final class LocalHost {
  private final LayerContext node;
  private final ClientProfile profile;
  private final Map<Kind, Served> kinds = new EnumMap<>(Kind.class);
  private final Map<Name, NameRegistration> names = new LinkedHashMap<>();
  private final Map<Peer, HostHeartbeats> members = new LinkedHashMap<>();
  private final Map<Name, HandlerProgress> progress = new HashMap<>();
  private final List<Runnable> draining = new ArrayList<>();
  private boolean isDrained;

  /** The names beyond {@link HostMessage#MAX_NAMES}. */
  private int excess;

  /** Drawn on first use. */
  private long session;

  private record Served(Supplier<SortedMap<String, Message>> offers, Hosts.Handler handler) {}

  LocalHost(LayerContext node, ClientProfile profile) {
    this.node = node;
    this.profile = profile;
  }

  void serve(Kind kind, Supplier<SortedMap<String, Message>> offers, Hosts.Handler handler) {
    kinds.put(kind, new Served(offers, handler));
    refresh();
  }

  /** Brings the registrations into line with what the application has registered. */
  void refresh() {
    Map<Name, Offer> offers = node.ring().isActive() && !isDrained ? offers() : Map.of();
    for (Name name : List.copyOf(names.keySet())) {
      if (!offers.containsKey(name)) {
        Objects.requireNonNull(names.remove(name)).end();
        members.values().forEach(member -> member.update(name, Optional.empty()));
      }
    }
    offers.values().forEach(this::register);
    progress.keySet().retainAll(names.keySet());
  }

  /** At the limit, the names that are registered already keep their places. */
  private Map<Name, Offer> offers() {
    List<Offer> all = new ArrayList<>();
    excess = 0;
    kinds.forEach((kind, served) ->
        served.offers().get().forEach((text, options) -> add(all, kind, text, options)));
    excess += Math.max(0, all.size() - HostMessage.MAX_NAMES);
    Map<Name, Offer> offers = new LinkedHashMap<>();
    all.stream()
        .sorted(Comparator.comparing(offer -> !names.containsKey(offer.name())))
        .limit(HostMessage.MAX_NAMES)
        .forEach(offer -> offers.put(offer.name(), offer));
    return offers;
  }

  private void add(List<Offer> offers, Kind kind, String text, Message options) {
    if (Name.isHostable(text)) {
      offers.add(new Offer(new Name(kind, text), Bytes.of(node.codec().encode(options))));
    } else if (!text.startsWith(Names.INTERNAL)) {
      excess++;
    }
  }

  private void register(Offer offer) {
    Name name = offer.name();
    NameRegistration known = names.get(name);
    if (known == null) {
      names.put(name, new NameRegistration(node, profile, offer, member -> offerTo(member, name)));
    } else if (!known.offer.equals(offer)) {
      known.offer = offer;
      members.values().forEach(member -> member.update(name, Optional.of(offer)));
    }
  }

  void received(HostMessage message) {
    if (message instanceof Wanted wanted) {
      offerTo(wanted.member(), wanted.name());
    } else if (message instanceof RegistryMoved moved) {
      Optional.ofNullable(names.get(moved.name())).ifPresent(NameRegistration::renewSoon);
    }
  }

  private void offerTo(Peer member, Name name) {
    NameRegistration hosted = names.get(name);
    if (hosted == null || member.id().equals(node.ring().self().id())) {
      return;
    }
    if (session == 0) {
      session = node.world().random().nextLong() | 1;
    }
    members
        .computeIfAbsent(
            member,
            first ->
                new HostHeartbeats(node, member, session, this::isAvoided, () -> ended(member)))
        .offer(hosted.offer);
  }

  private void ended(Peer member) {
    members.remove(member);
    endDrain();
  }

  void handle(Peer owner, HostRequest request, Responder responder) {
    if (request.session() != session) {
      responder.fail(Failure.Kind.OUTCOME_UNKNOWN, "it has restarted");
      return;
    }
    Responder wrapping = new WrappingResponder(responder);
    Name name = request.name();
    Served served = kinds.get(name.kind());
    if (served == null || !names.containsKey(name)) {
      wrapping.fail(Failure.Kind.NO_SERVICE, node.ring().self() + " no longer hosts " + name);
    } else {
      Message body = node.codec().decode(request.request().array());
      boolean wasAvoided = isAvoided(name);
      served.handler().handle(name.text(), owner, body, wrapping);
      if (!wasAvoided && isAvoided(name)) {
        // This was the probe, and one is enough.
        members.values().forEach(HostHeartbeats::changed);
      }
    }
  }

  private final class WrappingResponder implements Responder {
    private final Responder owner;

    WrappingResponder(Responder owner) {
      this.owner = owner;
    }

    @Override
    public void reply(Message message) {
      owner.reply(new HostResponse(Bytes.of(node.codec().encode(message))));
    }

    @Override
    public void fail(Failure failure) {
      owner.reply(new HostFailure(failure.kind(), failure.message()));
    }
  }

  /** A name that is offered to no other node has no progress that lasts. */
  HandlerProgress progress(Name name) {
    return names.containsKey(name)
        ? progress.computeIfAbsent(name, first -> new HandlerProgress())
        : new HandlerProgress();
  }

  boolean isAvoided(Name name) {
    HandlerProgress known = progress.get(name);
    return known != null && known.isAvoided(node.world().now());
  }

  void lost(Peer peer) {
    names.values().forEach(registration -> registration.lost(peer));
  }

  /** Withdraws all names, and runs {@code done} when no member waits for a response. */
  void drain(Runnable done) {
    isDrained = true;
    draining.add(done);
    refresh();
    endDrain();
  }

  private void endDrain() {
    if (members.isEmpty()) {
      List<Runnable> waiting = List.copyOf(draining);
      draining.clear();
      waiting.forEach(Runnable::run);
    }
  }

  Set<Name> names() {
    return names.keySet();
  }

  void health(HealthReport report) {
    List<String> refusals = new ArrayList<>();
    names.forEach((name, registration) ->
        registration
            .refusal()
            .ifPresent(reason -> refusals.add("this node cannot host " + name + ": " + reason)));
    if (excess > 0) {
      refusals.add(
          "this node offers %d of its names to no other node: it can host %d, each of 1 to %d bytes"
              .formatted(excess, HostMessage.MAX_NAMES, Names.MAX_BYTES));
    }
    report.actions(Finding.HOST_REFUSED, refusals, "kringle status");
  }
}
