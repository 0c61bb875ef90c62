package io.kringle.replication.internal.operations;

import io.kringle.common.Async;
import io.kringle.common.Callbacks;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Placement;
import io.kringle.replication.Reads;
import io.kringle.replication.Suspension;
import io.kringle.replication.Versioned;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.internal.group.ArcHealthCheck;
import io.kringle.replication.internal.group.EmptyArcs;
import io.kringle.replication.internal.group.RaftGroup;
import io.kringle.replication.internal.group.RaftGroups;
import io.kringle.replication.internal.leading.CollectionService;
import io.kringle.replication.internal.leading.LedgerReader;
import io.kringle.replication.internal.leading.ReadReplies;
import io.kringle.replication.internal.leading.RecordService;
import io.kringle.replication.messages.BackupMessage;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.CollectionMessage;
import io.kringle.replication.messages.CutMessage;
import io.kringle.replication.messages.HintMessage;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.TransactionMessage;
import io.kringle.replication.messages.WatchMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Serves incoming reads and writes, or redirects them if this node is not the leader. */
public final class OperationServer {

  private final ReplicationContext node;
  private final RaftGroups groups;
  private final BackupSnapshots snapshots;
  private final Map<Class<? extends ClientMessage>, Handler> handlers = new LinkedHashMap<>();

  /** The leaders of arcs that this node owns and has no replica of yet. */
  private final LeaderCache remoteLeaders = new LeaderCache();

  public OperationServer(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
    this.snapshots = new BackupSnapshots(node, groups);
    onLeader(RecordMessage.Read.class, read -> Id.ofKey(read.key()), RecordService::read);
    onLeader(
        RecordMessage.ReadAttached.class,
        read -> Id.ofKey(read.key()),
        RecordService::readAttached);
    onLeader(
        TransactionMessage.Observe.class, read -> Id.ofKey(read.key()), RecordService::observe);
    onLeader(
        TransactionMessage.Validate.class, read -> Id.ofKey(read.key()), RecordService::validate);
    onLeader(RecordMessage.ScanRequest.class, RecordMessage.ScanRequest::id, RecordService::scan);
    handlers.put(
        WatchMessage.WatchRequest.class,
        (sender, request, reply) -> watch(sender, (WatchMessage.WatchRequest) request, reply));
    onLeader(HintMessage.CollectArc.class, HintMessage.CollectArc::at, RecordService::report);
    onWrite(LedgerMessage.Add.class, this::add);
    onLeader(LedgerMessage.Retain.class, LedgerMessage.Retain::ledger, RecordService::retain);
    onLeader(
        LedgerMessage.ReadLedger.class,
        LedgerMessage.ReadLedger::ledger,
        RecordService::readLedger);
    onLeader(
        LedgerMessage.DescribeLedger.class,
        LedgerMessage.DescribeLedger::ledger,
        RecordService::describeLedger);
    handlers.put(
        CollectionMessage.CollectionRequest.class,
        (sender, request, reply) ->
            handle(sender, (CollectionMessage.CollectionRequest) request, reply));
    onLeader(
        CollectionMessage.DeleteCollection.class,
        CollectionMessage.DeleteCollection::collection,
        RecordService::delete);
    onLeader(BackupMessage.TakeStep.class, BackupMessage.TakeStep::at, RecordService::restoreStep);
    onLeader(
        BackupMessage.WriteRows.class,
        BackupMessage.WriteRows::at,
        (here, request, reply) -> here.restore.write(request, reply));
    on(BackupMessage.ReadPage.class, this::readPage);
    onLeader(CutMessage.Pause.class, pause -> pause.range().from(), RecordService::pause);
    onLeader(CutMessage.TakeSnapshot.class, take -> take.range().from(), this::takeSnapshot);
    on(CutMessage.ReadDecision.class, this::readDecision);
    on(
        CutMessage.Renew.class,
        (request, reply) -> {
          snapshots.renew(request);
          reply.accept(new CutMessage.Renewed());
        });
    on(BackupMessage.CreateEmpty.class, new EmptyArcs(node, groups)::create);
    UpdateTurns turns = new UpdateTurns(node.world, this, node.callers);
    onWrite(
        RecordMessage.WriteRequest.class,
        (token, write, reply) -> turns.write(charged(token, write), reply));
    on(RecordMessage.ReadAll.class, this::readAll);
    onWrite(RecordMessage.WriteAll.class, this::writeAll);
    onWrite(LedgerMessage.AddAll.class, this::addAll);
    on(RecordMessage.ReadStale.class, this::readStale);
    on(ClientMessage.Locate.class, this::locate);
    on(ClientMessage.NeighboursRequest.class, this::neighbours);
    on(
        ClientMessage.ConfigurationRequest.class,
        (request, reply) -> reply.accept(configuration(request)));
  }

  /** Receives the requests of other nodes from now on. */
  public void listen() {
    handlers.forEach(
        (type, handler) ->
            node.routing.onDeliver(
                type,
                (delivery, request, to) -> {
                  if (node.callers.isUnknown(delivery)
                      && !(request instanceof ClientMessage.Locate)) {
                    to.reply(new ClientMessage.NotLeader(Optional.of(node.self()), List.of()));
                  } else {
                    serve(
                        handler,
                        delivery.origin().id(),
                        request,
                        reply -> to.reply(visibleTo(delivery.origin(), reply)));
                  }
                }));
  }

  private void serve(
      Handler handler, Id sender, ClientMessage request, Consumer<ClientMessage.Reply> reply) {
    node.callers.serve(sender, () -> handler.serve(sender, request, reply));
  }

  private ClientMessage.Reply visibleTo(Peer caller, ClientMessage.Reply reply) {
    return reply instanceof ClientMessage.Located found
        ? new ClientMessage.Located(
            found.leader(), found.status().visibleTo(node.world.links().grant(caller)))
        : reply;
  }

  private <M extends ClientMessage> void on(
      Class<M> type, BiConsumer<M, Consumer<ClientMessage.Reply>> handler) {
    handlers.put(type, (sender, request, reply) -> handler.accept(type.cast(request), reply));
  }

  /** Registers a request that only the leader of its id serves. */
  private <M extends ClientMessage> void onLeader(
      Class<M> type, Function<M, Id> id, LeaderHandler<M> handler) {
    on(
        type,
        (request, reply) ->
            leading(id.apply(request), reply)
                .ifPresent(here -> handler.serve(here, request, reply)));
  }

  /** Registers a request that takes space. Its sender matters only while space is short. */
  private <M extends ClientMessage> void onWrite(Class<M> type, WriteHandler<M> handler) {
    handlers.put(
        type,
        (sender, request, reply) ->
            handler.serve(
                node.spaceShares.isCounting()
                    ? node.callers.ofClient.apply(sender)
                    : Optional.empty(),
                type.cast(request),
                reply));
  }

  private static RecordMessage.WriteRequest charged(
      Optional<String> token, RecordMessage.WriteRequest write) {
    return write.chargedTo(token.orElse(write.token()));
  }

  private interface WriteHandler<M> {
    /** A client's {@code token} replaces the one that its request claims. */
    void serve(Optional<String> token, M request, Consumer<ClientMessage.Reply> reply);
  }

  private interface Handler {
    void serve(Id sender, ClientMessage request, Consumer<ClientMessage.Reply> reply);
  }

  private interface LeaderHandler<M> {
    void serve(RecordService service, M request, Consumer<ClientMessage.Reply> reply);
  }

  boolean leads(Id id) {
    return groups.at(id).filter(group -> group.replica.isLeader()).isPresent();
  }

  Optional<LeaderTerm> term(Id id) {
    return groups
        .at(id)
        .filter(group -> collections(id).filter(here -> !here.isClosed(id)).isPresent())
        .map(
            group ->
                new LeaderTerm(
                    group.replica.arc, group.replica.term(), group.replica.recoveries()));
  }

  /** Returns the service for an id, if the local replica leads and has applied all commits. */
  Optional<RecordService> settled(Id id) {
    return groups.at(id).flatMap(RaftGroup::service).filter(RecordService::isSettled);
  }

  /** Returns the collections of the arc of an id, under the conditions of {@link #settled}. */
  Optional<CollectionService> collections(Id id) {
    return settled(id).map(here -> here.collections);
  }

  /** Reads a page from the local replica; empty if there is none, or it is corrupt. */
  Optional<Ledgers.Page> ledgerPage(Id ledger, long after) {
    return replica(ledger)
        .filter(here -> !here.watermark().isRestoring())
        .flatMap(here -> new LedgerReader(here).page(ledger, after));
  }

  /** Runs an action once a {@link #ledgerPage} is in memory; never, if too many requests wait. */
  boolean prefetchLedger(Id ledger, long after, Runnable then) {
    Reads page =
        from ->
            replica(ledger).ifPresent(here -> LedgerReader.dryRun(here, from).page(ledger, after));
    return node.waiting.inAnyOrder(0, page, then);
  }

  /** Returns the applied index of the local replica of an id. */
  long applied(Id id) {
    return groups.at(id).map(group -> group.replica.known()).orElse(0L);
  }

  /** Returns the leader that the local replica follows. */
  Optional<LeaderCache.Known> known(Id id) {
    return replica(id)
        .flatMap(
            here ->
                here.leader().map(peer -> new LeaderCache.Known(here.range(), peer, here.known())));
  }

  private Optional<Replica> replica(Id id) {
    return groups.at(id).map(group -> group.replica);
  }

  void serve(ClientMessage request, Consumer<ClientMessage.Reply> reply) {
    serve(
        Objects.requireNonNull(handlers.get(request.getClass())), node.self().id(), request, reply);
  }

  private void handle(
      Id sender, CollectionMessage.CollectionRequest request, Consumer<ClientMessage.Reply> reply) {
    node.callers.claim(request.token());
    leading(request.collection(), reply).ifPresent(here -> here.handle(sender, request, reply));
  }

  private void watch(
      Id sender, WatchMessage.WatchRequest request, Consumer<ClientMessage.Reply> reply) {
    leading(request.at(), reply).ifPresent(here -> here.watch(sender, request, reply));
  }

  List<Placement> placements() {
    return groups.all().stream()
        .map(group -> group.replica)
        .filter(Replica::isAlive)
        .map(
            here ->
                new Placement(
                    here.range(),
                    here.configuration().members().stream().map(node::current).toList()))
        .toList();
  }

  /** Returns the collections that have failed on this node. */
  List<Suspension> suspensions() {
    return groups.all().stream()
        .flatMap(group -> group.service().stream())
        .flatMap(service -> service.collections.suspensions().stream())
        .toList();
  }

  void write(RecordMessage.WriteRequest request, Consumer<ClientMessage.Reply> reply) {
    Id id = Id.ofKey(request.key());
    node.callers.claim(request.token());
    leading(id, reply).ifPresent(here -> here.write(id, request, reply));
  }

  /** A former leader still serves the snapshots that it has taken. */
  private void readPage(BackupMessage.ReadPage request, Consumer<ClientMessage.Reply> reply) {
    Reads rows = snapshots.reads(request);
    if (request.after().isEmpty()) {
      leading(request.at(), reply)
          .ifPresent(
              here -> here.snapshot(rows, replica -> snapshots.start(replica, request), reply));
    } else if (!node.waiting.inAnyOrder(0, rows, () -> reply.accept(nextPage(request)))) {
      reply.accept(new ClientMessage.Busy());
    }
  }

  private void takeSnapshot(
      RecordService here, CutMessage.TakeSnapshot request, Consumer<ClientMessage.Reply> reply) {
    here.snapshot(
        none -> {},
        replica ->
            here.pause.end(request.token())
                ? snapshots.take(replica, request)
                : new BackupMessage.SnapshotLost(),
        reply);
  }

  private void readDecision(CutMessage.ReadDecision request, Consumer<ClientMessage.Reply> reply) {
    Reads row = Reads.record(Id.ofKey(request.primary()), request.primary());
    if (!node.waiting.inAnyOrder(0, row, () -> reply.accept(snapshots.decision(request)))) {
      reply.accept(new ClientMessage.Busy());
    }
  }

  private ClientMessage.Reply nextPage(BackupMessage.ReadPage request) {
    return snapshots
        .resume(request.backup(), request.after().orElseThrow())
        .orElseGet(
            () -> leads(request.at()) ? new BackupMessage.SnapshotLost() : elsewhere(request.at()));
  }

  /** Returns the number of storage snapshots that backups hold on this node. */
  public int openSnapshots() {
    return snapshots.size();
  }

  private void readStale(RecordMessage.ReadStale read, Consumer<ClientMessage.Reply> reply) {
    Id id = Id.ofKey(read.key());
    readStale(
        read.key(),
        found ->
            reply.accept(
                found.isPresent() ? RecordMessage.ReadReply.of(found.get()) : elsewhere(id)));
  }

  private void locate(ClientMessage.Locate request, Consumer<ClientMessage.Reply> reply) {
    Optional<RaftGroup> group = groups.at(request.id());
    group.filter(each -> isSuspect(each, request)).ifPresent(each -> each.election.pingLeader());
    if (leading(request.id(), reply).isPresent()) {
      reply.accept(
          new ClientMessage.Located(node.self(), ArcHealthCheck.status(group.orElseThrow())));
    }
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

  /** Drops leader hints, as the caller must look up several leaders. */
  private void writeAll(
      Optional<String> token, RecordMessage.WriteAll all, Consumer<ClientMessage.Reply> reply) {
    Callbacks.gather(
        all.writes(),
        (RecordMessage.WriteRequest write, Consumer<ClientMessage.Reply> done) ->
            write(charged(token, write), done),
        each ->
            reply.accept(
                new RecordMessage.WriteAllReply(
                    each.stream().map(OperationServer::withoutHints).toList())));
  }

  private static ClientMessage.MutationReply withoutHints(ClientMessage.Reply reply) {
    return reply instanceof ClientMessage.NotLeader
        ? ClientMessage.NotLeader.UNKNOWN
        : (ClientMessage.MutationReply) reply;
  }

  private void add(
      Optional<String> token, LedgerMessage.Add add, Consumer<ClientMessage.Reply> reply) {
    node.callers.claim(add.token());
    LedgerMessage.Add charged = add.chargedTo(token.orElse(add.token()));
    Runnable append = () -> leading(add.ledger(), reply).ifPresent(at -> at.add(charged, reply));
    Optional<Async<Boolean>> check = node.ledgerListeners.validation(add.name(), add.payloads());
    if (check.isEmpty()) {
      append.run();
    } else if (leading(add.ledger(), reply).isPresent()) {
      Runnable refuse = () -> reply.accept(add.refusal());
      Runnable accept = node.callers.bind(append);
      Consumer<Boolean> decide = isValid -> (isValid ? accept : refuse).run();
      check.get().start(it -> it.proceed(failed -> reply.accept(new ClientMessage.Busy()), decide));
    }
  }

  private void addAll(
      Optional<String> token, LedgerMessage.AddAll all, Consumer<ClientMessage.Reply> reply) {
    Callbacks.gather(
        all.adds(),
        (LedgerMessage.Add add, Consumer<ClientMessage.Reply> done) -> add(token, add, done),
        each ->
            reply.accept(LedgerMessage.AddAllReply.of(each.toArray(ClientMessage.Reply[]::new))));
  }

  private static boolean isSuspect(RaftGroup group, ClientMessage.Locate locate) {
    return locate.unreachable().isPresent()
        && group.replica.leader().map(Peer::id).equals(locate.unreachable());
  }

  /**
   * Reads a possibly stale record, within the call or later; empty if there is no consistent local
   * replica, or too many requests wait for the disk.
   */
  void readStale(String key, Consumer<Optional<Versioned>> done) {
    Id id = Id.ofKey(key);
    Runnable read = () -> done.accept(stored(id, key));
    if (groups.at(id).isEmpty()
        || !node.waiting.inOrder(id, key.length(), Reads.record(id, key), read)) {
      done.accept(Optional.empty());
    }
  }

  private Optional<Versioned> stored(Id id, String key) {
    return groups
        .at(id)
        .filter(group -> group.consistency.holds() && !group.replica.watermark().isRestoring())
        .map(group -> group.replica)
        .flatMap(here -> here.read(id, key).map(state -> state.versioned(here.clock.now())));
  }

  /** Returns the service for an id if this node leads it; otherwise replies with a hint. */
  private Optional<RecordService> leading(Id id, Consumer<ClientMessage.Reply> reply) {
    Optional<RecordService> leading = groups.at(id).flatMap(RaftGroup::service);
    if (leading.isEmpty()) {
      reply.accept(elsewhere(id));
    }
    return leading;
  }

  private ClientMessage.NotLeader elsewhere(Id id) {
    Optional<Replica> here = replica(id);
    List<Peer> others =
        here.map(it -> it.configuration().voters())
            .orElseGet(() -> LikelyReplicas.of(node.ring, id));
    Optional<Peer> leader =
        here.isPresent()
            ? here.get().leader()
            : remoteLeaders.find(id).map(LeaderCache.Known::leader);
    return new ClientMessage.NotLeader(
        leader, others.stream().filter(peer -> !node.isSelf(peer)).map(node::current).toList());
  }
}
