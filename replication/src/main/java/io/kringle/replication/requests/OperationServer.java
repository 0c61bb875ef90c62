package io.kringle.replication.requests;

import io.kringle.replication.arcs.ArcHealthCheck;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.timing.Timing;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.placement.Zones;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Passes each incoming request to the handler of its type, or redirects it if this node is not the
 * leader.
 */
public final class OperationServer {
  private static final int HINTS = 6;

  public final ReplicationContext node;
  public final RaftGroups groups;

  private final Map<Class<? extends ClientMessage>, Handler<ClientMessage>> handlers =
      new LinkedHashMap<>();

  /** The leaders of arcs that this node owns and has no replica of yet. */
  private final LeaderCache remoteLeaders = new LeaderCache();

  public OperationServer(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
    on(ClientMessage.Locate.class, this::locate);
    on(ClientMessage.NeighboursRequest.class, this::neighbours);
    on(
        ClientMessage.ConfigurationRequest.class,
        (request, reply) -> reply.accept(configuration(request)));
  }

  /** Receives the requests of other nodes from now on. */
  public void listen() {
    handlers
        .keySet()
        .forEach(type ->
            node.routing.onDeliver(
                type,
                (delivery, request, to) -> {
                  if (node.callers.isUnknown(delivery)
                      && !(request instanceof ClientMessage.Locate)) {
                    to.reply(new ClientMessage.NotLeader(Optional.of(node.self()), List.of()));
                  } else {
                    serve(
                        delivery.origin().id(),
                        request,
                        reply -> to.reply(visibleTo(delivery.origin(), reply)));
                  }
                }));
  }

  /** Serves a request of this node. */
  public void serve(ClientMessage request, Consumer<ClientMessage.Reply> reply) {
    serve(node.self().id(), request, reply);
  }

  private void serve(Id sender, ClientMessage request, Consumer<ClientMessage.Reply> reply) {
    Handler<ClientMessage> handler = Objects.requireNonNull(handlers.get(request.getClass()));
    Served served = new Served(sender, request, reply);
    node.callers.serve(sender, served, () -> handler.serve(request, served));
  }

  /** Passes on the reply to a request, and adds the request to the slow log if it was slow. */
  private final class Served extends Timing implements Consumer<ClientMessage.Reply> {
    private final Id sender;
    private final ClientMessage request;
    private final Consumer<ClientMessage.Reply> done;

    Served(Id sender, ClientMessage request, Consumer<ClientMessage.Reply> done) {
      super(node.world.now());
      this.sender = sender;
      this.request = request;
      this.done = done;
    }

    @Override
    public void accept(ClientMessage.Reply reply) {
      if (!request.isLongPoll() && node.slowLog.admits(this, request.getClass())) {
        request
            .subject(node.codec)
            .ifPresent(subject -> node.slowLog.add(this, request.getClass(), sender, subject));
      }
      done.accept(reply);
    }
  }

  private ClientMessage.Reply visibleTo(Peer caller, ClientMessage.Reply reply) {
    return reply instanceof ClientMessage.Located found
        ? new ClientMessage.Located(
            found.leader(), found.status().visibleTo(node.world.links().grant(caller)))
        : reply;
  }

  /** Registers a request, before {@link #listen}. */
  public <M extends ClientMessage> void on(Class<M> type, Handler<M> handler) {
    handlers.put(type, (request, reply) -> handler.serve(type.cast(request), reply));
  }

  /** Registers a request that only the leader of its id serves. */
  public <M extends ClientMessage, D extends LeaderDuty> void onLeader(
      Class<M> type, Function<M, Id> id, Class<D> duty, LeaderHandler<D, M> handler) {
    on(
        type,
        (request, reply) ->
            leading(id.apply(request), duty, reply)
                .ifPresent(here -> handler.serve(here, request, reply)));
  }

  /**
   * Returns the token whose space the current request takes. A client's own token replaces the one
   * that it claims, and is looked up only while space is short.
   */
  public String payer(String claimed) {
    return node.spaceShares.isCounting()
        ? node.callers.ofClient.apply(node.callers.sender()).orElse(claimed)
        : claimed;
  }

  /** Serves a type of request. */
  public interface Handler<M> {
    void serve(M request, Consumer<ClientMessage.Reply> reply);
  }

  /** Serves a request at the leader of its id. */
  public interface LeaderHandler<D, M> {
    void serve(D duty, M request, Consumer<ClientMessage.Reply> reply);
  }

  public boolean leads(Id id) {
    RaftGroup group = groups.atOrNull(id);
    return group != null && group.replica.isLeader();
  }

  /** Returns the applied index of the local replica of an id. */
  public long applied(Id id) {
    RaftGroup group = groups.atOrNull(id);
    return group == null ? 0 : group.replica.known();
  }

  /** Returns the leader that the local replica follows. */
  public Optional<LeaderCache.Known> known(Id id) {
    RaftGroup group = groups.atOrNull(id);
    if (group == null || group.replica.leader().isEmpty()) {
      return Optional.empty();
    }
    Replica here = group.replica;
    return Optional.of(new LeaderCache.Known(here.range(), here.leader().get(), here.known()));
  }

  /** Returns the local replica of an id, whether or not it leads. */
  public Optional<Replica> replica(Id id) {
    return groups.at(id).map(group -> group.replica);
  }

  private void locate(ClientMessage.Locate request, Consumer<ClientMessage.Reply> reply) {
    Optional<RaftGroup> group = groups.at(request.id());
    group.filter(each -> isSuspect(each, request)).ifPresent(each -> each.election.pingLeader());
    reply.accept(
        groups.leading(request.id()).isPresent()
            ? new ClientMessage.Located(node.self(), ArcHealthCheck.status(group.orElseThrow()))
            : elsewhere(request.id()));
  }

  private void neighbours(
      ClientMessage.NeighboursRequest request, Consumer<ClientMessage.Reply> reply) {
    remoteLeaders.remember(request.arc(), request.leader(), 0);
    reply.accept(ClientMessage.NeighboursReply.of(node.ring));
  }

  private ClientMessage.Reply configuration(ClientMessage.ConfigurationRequest vouch) {
    return Optional.ofNullable(groups.byArc().get(vouch.arc()))
        .filter(group -> group.replica.isAlive())
        .or(() -> groups.at(vouch.at()))
        .<ClientMessage.Reply>map(group ->
            new ClientMessage.ConfigurationReply(
                node.self(),
                group.replica.arc,
                group.replica.term(),
                group.replica.configurations.applied(),
                group.replica.configurations.latest(),
                group.replica.splits.all(),
                group.replica.leader().isEmpty()))
        .orElseGet(() -> elsewhere(vouch.at()));
  }

  private static boolean isSuspect(RaftGroup group, ClientMessage.Locate locate) {
    return locate.unreachable().isPresent()
        && group.replica.leader().map(Peer::id).equals(locate.unreachable());
  }

  /** Returns a duty of the leader of an id if that is this node; otherwise redirects the caller. */
  public <D extends LeaderDuty> Optional<D> leading(
      Id id, Class<D> duty, Consumer<ClientMessage.Reply> reply) {
    Optional<ArcLeader> leading = groups.leading(id);
    if (leading.isEmpty()) {
      reply.accept(elsewhere(id));
      return Optional.empty();
    }
    return Optional.of(leading.get().duty(duty));
  }

  /** Returns the reply that redirects a request. */
  public ClientMessage.NotLeader elsewhere(Id id) {
    Optional<Replica> here = replica(id);
    List<Peer> others =
        here.map(it -> it.configuration().voters()).orElseGet(() -> likelyReplicas(id));
    Optional<Peer> leader =
        here.isPresent()
            ? here.get().leader()
            : remoteLeaders.find(id).map(LeaderCache.Known::leader);
    return new ClientMessage.NotLeader(
        leader, others.stream().filter(peer -> !node.isSelf(peer)).map(node::current).toList());
  }

  /**
   * Guesses which nodes replicate an id of which this node has no replica. With mixed zones, any
   * leaf may have a replica, and most likely the nearest of its zone. For an id beyond the leaves
   * there is no hint, because following hints would cross the ring node by node. The caller routes
   * its lookup instead.
   */
  private List<Peer> likelyReplicas(Id id) {
    LeafSet leaves = node.ring.leafSet();
    if (!leaves.isInSight(id)) {
      return List.of();
    }
    List<Peer> near = leaves.closest(id, Integer.MAX_VALUE);
    int count = Zones.areMixed(near, node.ring::zoneOf) ? near.size() : HINTS;
    return Zones.spread(near, count, node.ring::zoneOf);
  }
}
