package io.kringle.blobs.protocol;

import io.kringle.BlobPage;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Heartbeat;
import io.kringle.blobs.messages.BlobMessage.HeartbeatAck;
import io.kringle.blobs.messages.BlobMessage.Instructions;
import io.kringle.blobs.messages.BlobMessage.Lookup;
import io.kringle.blobs.messages.BlobMessage.MoveName;
import io.kringle.blobs.messages.BlobMessage.NameBlob;
import io.kringle.blobs.messages.BlobMessage.NameState;
import io.kringle.blobs.messages.BlobMessage.Outcome;
import io.kringle.blobs.messages.BlobMessage.ReadName;
import io.kringle.blobs.messages.BlobMessage.RefreshName;
import io.kringle.blobs.messages.BlobMessage.Report;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Async;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CommandId;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends this node's requests to the blob catalog, the replicated index of all blobs. Each callback
 * runs once, in a later step.
 */
public final class CatalogClient {
  /** Outlasts the election of a new leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** For the requests of a leader, which must respond before its own request expires. */
  static final Duration LEADER_TIMEOUT = OpenRequest.MAX_WAIT.minusMillis(200);

  /** For a heartbeat or a refresh, which is repeated anyway. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(4);

  private static final long SOURCES_LIFETIME_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int MAX_DELETE_ATTEMPTS = 8;
  private static final int MAX_REMEMBERED_BLOBS = 1_024;

  private final ServiceClient client;
  private final Supplier<Peer> self;
  private final World world;

  /** The sources that the catalog named in the latest lookups. */
  private final BoundedMap<BlobId, Sources> sources = new BoundedMap<>(MAX_REMEMBERED_BLOBS);

  private record Sources(List<Peer> peers, long askedAt) {}

  CatalogClient(ServiceClient client, Supplier<Peer> self, World world) {
    this.world = world;
    this.client = client;
    this.self = self;
  }

  Async<Optional<Found>> find(String blob) {
    return done ->
        lookup(blob)
            .start(result ->
                done.accept(
                    result.hasFailed(Failure.Kind.NOT_FOUND)
                        ? Result.ok(Optional.empty())
                        : result.map(Optional::of)));
  }

  /** Finds a blob by id or name. */
  public Async<Found> lookup(String blob) {
    return lookup(new BlobMessage.Lookup(self.get(), blob, false, false));
  }

  private Async<Found> lookup(BlobMessage.Lookup lookup) {
    return query(CatalogShards.of(lookup.blob()), lookup, TIMEOUT)
        .map(found -> {
          sources.putNewest(found.entry().id(), new Sources(found.sources(), world.now()));
          return found;
        });
  }

  /** Fetches a manifest, also that of a running put, and verifies it against the id. */
  public Async<Manifest> manifest(BlobId id) {
    return manifest(id, (manifest, isVisible) -> Async.of(manifest));
  }

  /** Like {@link #manifest(BlobId)}, and tells the next step whether the blob is visible. */
  <T> Async<T> manifest(BlobId id, BiFunction<Manifest, Boolean, Async<T>> next) {
    return lookup(new BlobMessage.Lookup(self.get(), id.hex(), true, true))
        .then(found ->
            verify(id, found).then(manifest -> next.apply(manifest, found.entry().isPublished())));
  }

  private static Async<Manifest> verify(BlobId id, Found found) {
    try {
      return Async.of(Manifest.decode(id, found.manifest().orElse(Bytes.EMPTY).array()));
    } catch (IllegalArgumentException mismatch) {
      return done -> done.accept(Result.failed(forged(id)));
    }
  }

  static Failure forged(BlobId id) {
    return Failure.of(Failure.Kind.CORRUPT, "the manifest does not match the blob id " + id);
  }

  /**
   * Returns the sources of a download, and looks them up again for a later call if they are old.
   * Idle holders do not announce themselves, and a catalog names none until they have reported.
   */
  List<Peer> knownSources(BlobId id) {
    Sources known = sources.getOrDefault(id, new Sources(List.of(), world.now()));
    if (world.now() - known.askedAt() >= SOURCES_LIFETIME_NANOS) {
      known = new Sources(known.peers(), world.now());
      lookup(new Lookup(self.get(), id.hex(), false, true)).start(result -> {});
    }
    sources.putNewest(id, known);
    return known.peers();
  }

  /** Lists the blobs whose ids follow {@code after}. */
  public Async<BlobPage> list(Optional<BlobId> after, int limit) {
    return new CatalogScan((shard, list) -> query(shard, list, TIMEOUT), after).page(limit);
  }

  public Async<Boolean> moveName(String name, Optional<BlobId> expected, Optional<BlobId> target) {
    return move(new MoveName(name, true, expected, target));
  }

  /** Also refreshes the name's earlier blob, so that the caller sees the move there at once. */
  Async<Boolean> move(MoveName move) {
    return send(move)
        .then(state ->
            state
                .id()
                .filter(id -> state.isMoved() && !state.id().equals(move.target()))
                .map(earlier -> refresh(earlier, move.name()).map(any -> true))
                .orElse(Async.of(state.isMoved())));
  }

  private Async<NameState> send(MoveName move) {
    if (move.target().isEmpty()) {
      return request(CatalogShards.of(move.name()), move, TIMEOUT);
    }
    NameBlob request =
        new NameBlob(
            self.get(),
            world.random().nextLong(),
            move.target().get(),
            move.name(),
            move.isConditional(),
            move.expected());
    return replacing(
        Failure.Kind.TIMEOUT, Failure.Kind.OUTCOME_UNKNOWN, request(request.id(), request));
  }

  /** Makes the entry of a blob agree with a name. Never fails: its value is the result. */
  Async<Result<Outcome>> refresh(BlobId id, String name) {
    return done ->
        query(CatalogShards.of(id), new RefreshName(id, name), SHORT_TIMEOUT)
            .start(result -> done.accept(Result.ok(result)));
  }

  Async<NameState> readForLeader(String name) {
    return query(CatalogShards.of(name), new ReadName(name), LEADER_TIMEOUT);
  }

  /** Passes the move of a name on to the name's shard, under the id of the origin's request. */
  void forwardMove(BlobMessage.NameBlob request, Consumer<Result<NameState>> done) {
    client.forward(
        CatalogShards.ALL.collection(CatalogShards.of(request.name())),
        new CommandId(request.requestId(), 1),
        request.move(),
        LEADER_TIMEOUT,
        done);
  }

  Async<Found> lookupForLeader(BlobId id, boolean wantsManifest) {
    return query(
        CatalogShards.of(id),
        new Lookup(self.get(), id.hex(), wantsManifest, false),
        LEADER_TIMEOUT);
  }

  Async<Boolean> delete(String blob) {
    if (BlobId.isValid(blob)) {
      return delete(new BlobId(blob), MAX_DELETE_ATTEMPTS);
    }
    return query(CatalogShards.of(blob), new ReadName(blob), TIMEOUT)
        .then(name -> name.id().map(id -> delete(id, MAX_DELETE_ATTEMPTS)).orElse(Async.of(false)));
  }

  /** Removes the names first, so that none is left behind if this node dies in between. */
  private Async<Boolean> delete(BlobId id, int attempts) {
    return done ->
        request(id, new BlobMessage.Delete(id))
            .start(result -> {
              if (result.hasFailed(Failure.Kind.REFUSED) && attempts > 1) {
                removeNames(id).then(removed -> delete(id, attempts - 1)).start(done);
              } else {
                done.accept(result.map(Outcome::isApplied));
              }
            });
  }

  private Async<List<Outcome>> removeNames(BlobId id) {
    return find(id.hex())
        .map(found -> found.map(each -> each.entry().names()).orElse(List.of()))
        .then(names -> Async.all(names, 1, name -> removeName(id, name)));
  }

  private Async<Outcome> removeName(BlobId id, String name) {
    return send(new MoveName(name, true, Optional.of(id), Optional.empty()))
        .then(state -> refresh(id, name))
        .then(result ->
            result.hasFailed(Failure.Kind.NOT_FOUND)
                ? Async.of(new Outcome(false))
                : done -> done.accept(result));
  }

  <R extends Message> Async<R> request(BlobId id, LeaderRequest<R> request) {
    return request(CatalogShards.of(id), request, TIMEOUT);
  }

  Async<Instructions> report(int shard, Report report) {
    return request(shard, report, TIMEOUT);
  }

  Async<HeartbeatAck> heartbeat(int shard, Heartbeat heartbeat) {
    return request(shard, heartbeat, SHORT_TIMEOUT);
  }

  private <R extends Message> Async<R> request(
      int shard, LeaderRequest<R> request, Duration timeout) {
    return done -> client.call(CatalogShards.ALL.collection(shard), request, timeout, done);
  }

  /** Sends a request whose effect, if any, does not matter to a caller that sees it fail. */
  private <R extends Message> Async<R> query(int shard, LeaderRequest<R> query, Duration timeout) {
    return replacing(
        Failure.Kind.TIMEOUT,
        Failure.Kind.UNAVAILABLE,
        replacing(
            Failure.Kind.OUTCOME_UNKNOWN,
            Failure.Kind.UNAVAILABLE,
            request(shard, query, timeout)));
  }

  static <T> Async<T> replacing(Failure.Kind kind, Failure.Kind by, Async<T> operation) {
    return done ->
        operation.start(result ->
            done.accept(
                result instanceof Result.Failed<T> failed && failed.failure().kind() == kind
                    ? Result.failed(by, failed.failure().message())
                    : result));
  }
}
