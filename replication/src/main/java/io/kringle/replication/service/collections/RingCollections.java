package io.kringle.replication.service.collections;

import io.kringle.common.Bytes;
import io.kringle.common.DeferredCalls;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.LocalStorage;
import io.kringle.replication.LocalStorage.Placement;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.SuspendedCollections;
import io.kringle.replication.Suspension;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.requests.OperationServer;
import io.kringle.replication.service.collections.CollectionMessage.CollectionReply;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Lets callers on this node use replicated sorted maps (collections), wherever they are stored. */
public final class RingCollections implements ItemCollections, LocalStorage, SuspendedCollections {
  private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(50);

  public final CollectionHandlers handlers;

  private final EmptyShards emptyShards;
  private final ItemReader itemReader;
  private final ReplicationContext node;
  private final OperationClient client;
  private final OperationServer server;

  /** Defers callbacks, which would otherwise run within the code of a local handler. */
  private final DeferredCalls callbacks;

  public RingCollections(OperationClient client) {
    this.node = client.server().node;
    this.client = client;
    this.server = client.server();

    this.callbacks = new DeferredCalls(node.world);
    this.handlers = new CollectionHandlers(node.world);
    this.emptyShards = new EmptyShards(node.background);
    this.itemReader = new ItemReader(node.storage, emptyShards);
  }

  /** Registers the leader and the requests. */
  public void register() {
    node.onLeadershipChanged(handlers::leadershipChanged);
    node.onRowWritten(emptyShards::written);

    server.groups.subjects.addMender(new CollectionMender(node, handlers)::mend);
    server.groups.subjects.addDuty(leader -> new CollectionLeader(leader, handlers, itemReader));
    server.onLeader(
        CollectionRequest.class,
        CollectionRequest::collection,
        CollectionLeader.class,
        CollectionLeader::handle);
    server.onLeader(
        CollectionMessage.DeleteCollection.class,
        CollectionMessage.DeleteCollection::collection,
        CollectionLeader.class,
        CollectionLeader::delete);
  }

  /** Returns the collections of an id's arc, if this node leads it and serves requests. */
  private Optional<ArcCollections> collections(Id id) {
    return server.groups.settled(id).map(leader -> leader.duty(CollectionLeader.class).collections);
  }

  @Override
  public void request(
      Id collection, Message request, RequestOptions options, Consumer<Result<Message>> done) {
    Bytes encoded = Bytes.of(node.codec.encode(request));
    if (encoded.size() > MAX_MESSAGE_BYTES) {
      String reason =
          "the request has " + encoded.size() + " bytes, more than " + MAX_MESSAGE_BYTES;
      client.fail(done, Failure.Kind.TOO_LARGE, reason);
      return;
    }
    String token = node.callers.ofRequest.apply(request);
    Consumer<Result<ClientMessage.Reply>> deferred =
        result -> {
          Runnable delivery = () -> done.accept(result.then(this::answer));
          callbacks.add(client.counting(OperationClient.bytes(result), delivery));
        };
    CollectionRequest ask =
        new CollectionRequest(collection, encoded, options.isLongPoll(), options.id(), token);
    client.execute(collection, ask, options.timeout(), deferred);
  }

  private Result<Message> answer(ClientMessage.Reply reply) {
    try {
      return OperationClient.as(
          CollectionReply.class, response -> node.codec.decode(response.answer().array()), reply);
    } catch (MalformedMessageException unreadable) {
      return Result.failed(
          Failure.Kind.OUTCOME_UNKNOWN,
          "cannot decode the reply from the leader of a replicated collection: "
              + unreadable.getMessage());
    }
  }

  @Override
  public Optional<LeaderTerm> term(Id collection) {
    return server
        .groups
        .settled(collection)
        .filter(leader -> !leader.duty(CollectionLeader.class).collections.isClosed(collection))
        .map(leader -> termOf(leader.replica));
  }

  static LeaderTerm termOf(Replica replica) {
    return new LeaderTerm(
        replica.arc,
        replica.term(),
        replica.recoveries(),
        replica.marks().restored(),
        replica.marks().timedBase());
  }

  @Override
  public long time(Id collection) {
    return collections(collection).map(here -> here.time(collection)).orElse(0L);
  }

  @Override
  public Optional<Bytes> item(Id collection, String key) {
    return collections(collection).flatMap(here -> here.item(collection, key));
  }

  @Override
  public List<Item> items(Id collection, String after, int maxBytes) {
    return collections(collection)
        .map(here -> here.items(collection, after, maxBytes))
        .orElse(List.of());
  }

  @Override
  public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
    Optional<ArcCollections> here = collections(collection);
    if (here.isEmpty()) {
      String reason = "this node is not the leader of the key range that stores the collection";
      return Optional.of(Failure.of(Failure.Kind.UNAVAILABLE, reason));
    }

    return here.get().change(collection, change, ok -> callbacks.add(() -> done.accept(ok)));
  }

  @Override
  public void guard(Id collection, Runnable action) {
    handlers.guard(
        collection,
        action,
        fault -> collections(collection).ifPresent(here -> here.suspend(collection, fault)));
  }

  @Override
  public List<Id> suspended(CollectionKind kind) {
    return list().stream()
        .filter(each -> each.state() == Suspension.State.SUSPENDED)
        .map(Suspension::collection)
        .filter(collection -> CollectionKind.of(collection).equals(kind))
        .toList();
  }

  @Override
  public List<Suspension> list() {
    return server.groups.all().stream()
        .flatMap(group -> group.leader().stream())
        .flatMap(
            leader -> leader.duty(CollectionLeader.class).collections.suspensions.all().stream())
        .toList();
  }

  @Override
  public long total() {
    return node.counters.suspensions;
  }

  @Override
  public void delete(String id, Consumer<Result<Boolean>> done) {
    if (!id.matches("[0-9a-f]{40}")) {
      String reason = "the id of a collection must have 40 lower-case hexadecimal digits";
      client.fail(done, Failure.Kind.INVALID, reason);
      return;
    }
    Id collection = Id.ofHex(id);
    client.call(
        collection,
        new CollectionMessage.DeleteCollection(collection),
        DELETE_TIMEOUT,
        CollectionReply.class,
        reply -> true,
        done);
  }

  @Override
  public ItemLoader newLoader() {
    Prefetch prefetch = new Prefetch(node.storage);
    return (dryRun, retry) -> prefetch.isReady(from -> itemReader.dryRun(from, dryRun), retry);
  }

  @Override
  public StorageSpace space() {
    return node.space();
  }

  @Override
  public long storedBytes() {
    return node.storage.storedBytes().orElse(0);
  }

  @Override
  public void reclaimSpace() {
    node.storage.reclaim();
  }

  @Override
  public List<Placement> placements() {
    return server.groups.all().stream()
        .map(group -> group.replica)
        .filter(Replica::isAlive)
        .map(here ->
            new Placement(
                here.range(), here.configuration().members().stream().map(node::current).toList()))
        .toList();
  }

  @Override
  public LocalStorage storage() {
    return this;
  }

  @Override
  public LeaderMemory memory() {
    return node.leaderMemory;
  }

  @Override
  public void register(CollectionKind kind, RequestHandler requests, Handler handler) {
    handlers.register(kind, requests, handler);
    if (!node.self().isClient()) {
      emptyShards.track(kind, handler.shards());
    }
  }
}
