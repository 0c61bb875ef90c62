package io.kringle.replication.internal.operations;

import io.kringle.replication.ItemCollections;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Versioned;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.group.ArcHealthCheck;
import io.kringle.replication.internal.group.RaftGroup;
import io.kringle.replication.internal.group.RaftGroups;
import io.kringle.replication.internal.leading.LedgerReader;
import io.kringle.replication.internal.leading.ReadReplies;
import io.kringle.replication.internal.leading.RecordService;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.CollectionMessage;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.StoredState;
import io.kringle.replication.messages.WatchMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The leader's side of operations. A node that does not lead answers which one does, as far as it
 * knows.
 */
public final class OperationServer {
  private static final int HINTS = 6;

  private final ReplicationContext node;
  private final RaftGroups groups;

  /** The leaders of arcs that this node owns and has no replica of yet. */
  private final LeaderCache remoteLeaders = new LeaderCache();

  public OperationServer(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
  }

  public void listen() {
    Routing routing = node.routing;
    routing.onDeliver(
        ClientMessage.Locate.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        RecordMessage.Read.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        RecordMessage.ReadStale.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        RecordMessage.ScanRequest.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        WatchMessage.WatchRequest.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        RecordMessage.WriteRequest.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        RecordMessage.ReadAll.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        RecordMessage.WriteAll.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        LedgerMessage.Add.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        LedgerMessage.ReadLedger.class, (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        ClientMessage.NeighboursRequest.class,
        (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        ClientMessage.ConfigurationRequest.class,
        (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        CollectionMessage.CollectionRequest.class,
        (delivery, request, to) -> serve(request, to::reply));
    routing.onDeliver(
        LedgerMessage.Retain.class, (delivery, request, to) -> serve(request, to::reply));
  }

  boolean leads(Id id) {
    return groups.at(id).filter(group -> group.replica.isLeader()).isPresent();
  }

  /** Whether a replica here leads, with everything applied that was ever decided. */
  boolean isSettledAt(Id id) {
    return settled(id).isPresent();
  }

  /** For how long the replica here has led like that; zero if it does not. */
  Duration ledFor(Id id) {
    return settled(id).map(RecordService::settledFor).orElse(Duration.ZERO);
  }

  /** The term in which the replica here has led like that. */
  Optional<ItemCollections.LeaderTerm> term(Id id) {
    return groups
        .at(id)
        .filter(group -> group.service().filter(RecordService::isSettled).isPresent())
        .map(group -> new ItemCollections.LeaderTerm(group.replica.arc, group.replica.term()));
  }

  /** What serves an id, while the replica here leads like that. */
  Optional<RecordService> settled(Id id) {
    return groups.at(id).flatMap(RaftGroup::service).filter(RecordService::isSettled);
  }

  /** Some items, from the replica here; none if there is no replica, or it is damaged. */
  Optional<Ledgers.Page> ledgerPage(Id ledger, long after) {
    return groups.at(ledger).flatMap(group -> new LedgerReader(group.replica).page(ledger, after));
  }

  /** How far the records of an id are here. */
  long applied(Id id) {
    return groups.at(id).map(group -> group.replica.known()).orElse(0L);
  }

  /** The leader that a replica here follows, and the arc. */
  Optional<LeaderCache.Known> known(Id id) {
    return groups
        .at(id)
        .flatMap(
            group ->
                group
                    .replica
                    .leader()
                    .map(
                        peer ->
                            new LeaderCache.Known(
                                group.replica.range(), peer, group.replica.known())));
  }

  void serve(ClientMessage request, Consumer<ClientMessage.Reply> reply) {
    if (request instanceof RecordMessage.WriteRequest operate) {
      Id id = Id.ofKey(operate.key());
      leading(id, reply).ifPresent(here -> here.write(id, operate, reply));
    } else if (request instanceof RecordMessage.Read read) {
      Id id = Id.ofKey(read.key());
      leading(id, reply).ifPresent(here -> here.read(read.key(), reply));
    } else if (request instanceof LedgerMessage.Add add) {
      leading(add.ledger(), reply).ifPresent(here -> here.add(add, reply));
    } else if (request instanceof LedgerMessage.Retain retain) {
      leading(retain.ledger(), reply).ifPresent(here -> here.retain(retain, reply));
    } else if (request instanceof CollectionMessage.CollectionRequest ask) {
      leading(ask.collection(), reply).ifPresent(here -> here.ask(ask, reply));
    } else if (request instanceof LedgerMessage.ReadLedger read) {
      leading(read.ledger(), reply).ifPresent(here -> here.read(read, reply));
    } else if (request instanceof RecordMessage.ReadAll all) {
      readAll(all, reply);
    } else if (request instanceof RecordMessage.WriteAll all) {
      operateAll(all, reply);
    } else if (request instanceof RecordMessage.ScanRequest browse) {
      leading(browse.id(), reply).ifPresent(here -> here.browse(browse, reply));
    } else if (request instanceof WatchMessage.WatchRequest watch) {
      leading(watch.at(), reply).ifPresent(here -> here.watch(watch, reply));
    } else if (request instanceof RecordMessage.ReadStale read) {
      reply.accept(
          readStale(read.key())
              .<ClientMessage.Reply>map(RecordMessage.ReadReply::of)
              .orElseGet(() -> elsewhere(Id.ofKey(read.key()))));
    } else if (request instanceof ClientMessage.Locate locate) {
      Optional<RaftGroup> group = groups.at(locate.id());
      group.filter(each -> isSuspect(each, locate)).ifPresent(each -> each.election.doubtLeader());
      leading(locate.id(), reply)
          .ifPresent(here -> group.ifPresent(each -> reply.accept(located(each))));
    } else if (request instanceof ClientMessage.NeighboursRequest look) {
      remoteLeaders.remember(look.arc(), look.leader(), 0);
      reply.accept(ClientMessage.NeighboursReply.of(node.ring.leafSet()));
    } else if (request instanceof ClientMessage.ConfigurationRequest vouch) {
      reply.accept(vouch(vouch));
    }
  }

  private ClientMessage.Reply vouch(ClientMessage.ConfigurationRequest vouch) {
    return Optional.ofNullable(groups.byArc().get(vouch.arc()))
        .filter(group -> group.replica.isAlive())
        .or(() -> groups.at(vouch.at()))
        .<ClientMessage.Reply>map(
            group ->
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

  private void readAll(RecordMessage.ReadAll all, Consumer<ClientMessage.Reply> reply) {
    Map<RecordService, Map<Integer, String>> here = new LinkedHashMap<>();
    for (int i = 0; i < all.keys().size(); i++) {
      String key = all.keys().get(i);
      Optional<RecordService> leading = groups.at(Id.ofKey(key)).flatMap(RaftGroup::service);
      if (leading.isPresent()) {
        here.computeIfAbsent(leading.get(), none -> new TreeMap<>()).put(i, key);
      }
    }
    if (here.isEmpty()) {
      reply.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    ReadReplies together = new ReadReplies(here.size(), reply);
    here.forEach((leading, keys) -> leading.readAll(keys, together));
  }

  private void operateAll(RecordMessage.WriteAll all, Consumer<ClientMessage.Reply> reply) {
    int count = all.writes().size();
    if (count == 0) {
      reply.accept(new RecordMessage.WriteAllReply(List.of()));
      return;
    }
    WriteReplies replies = new WriteReplies(count, reply);
    for (int i = 0; i < count; i++) {
      int place = i;
      serve(all.writes().get(i), each -> replies.take(place, each));
    }
  }

  private static boolean isSuspect(RaftGroup group, ClientMessage.Locate locate) {
    return locate.unreachable().isPresent()
        && group.replica.leader().map(Peer::id).equals(locate.unreachable());
  }

  /** What a replica here has under a key, maybe not the latest; empty if there is none to trust. */
  Optional<Versioned> readStale(String key) {
    Id id = Id.ofKey(key);
    return groups
        .at(id)
        .filter(group -> group.consistency.holds())
        .flatMap(group -> group.replica.read(id, key))
        .map(StoredState::versioned);
  }

  /** What serves an id while this node leads there; if it does not, the caller gets a hint. */
  private Optional<RecordService> leading(Id id, Consumer<ClientMessage.Reply> reply) {
    Optional<RecordService> leading = groups.at(id).flatMap(RaftGroup::service);
    if (leading.isEmpty()) {
      reply.accept(elsewhere(id));
    }
    return leading;
  }

  private ClientMessage.NotLeader elsewhere(Id id) {
    Optional<RaftGroup> group = groups.at(id);
    List<Peer> others = new ArrayList<>();
    group.ifPresentOrElse(
        each -> others.addAll(each.replica.configuration().voters()),
        () -> others.addAll(node.ring.leafSet().closest(id, HINTS)));
    others.removeIf(node::isSelf);
    Optional<Peer> leader =
        group.isPresent()
            ? group.get().replica.leader()
            : remoteLeaders.find(id).map(LeaderCache.Known::leader);
    return new ClientMessage.NotLeader(leader, others);
  }

  private ClientMessage.Located located(RaftGroup group) {
    return new ClientMessage.Located(node.self(), ArcHealthCheck.status(group));
  }
}
