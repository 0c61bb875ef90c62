package io.kringle.blobs.protocol;

import io.kringle.BlobInfo;
import io.kringle.BlobPage;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Put;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends the requests of this node to the blob catalog. Each callback runs once, in a later step.
 */
public final class CatalogClient {
  /** Outlasts the election of a new leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final int MAX_REMEMBERED_BLOBS = 1_024;

  private final LayerContext node;

  /** The sources that the catalog named in the latest lookups. */
  private final BoundedMap<BlobId, List<Peer>> sources = new BoundedMap<>(MAX_REMEMBERED_BLOBS);

  CatalogClient(LayerContext node) {
    this.node = node;
  }

  /** Stores a blob of which this node has all pieces, and waits for its durable copies. */
  public void put(
      Manifest manifest,
      Instant created,
      int copies,
      Optional<String> name,
      Optional<BlobId> expected,
      Consumer<Result<BlobInfo>> done) {
    Optional<Bytes> encoded = Optional.of(Bytes.of(manifest.encode()));
    Put first =
        new Put(
            newId(),
            node.ring().self(),
            manifest.id(),
            encoded,
            created.toEpochMilli(),
            copies,
            name,
            expected);
    poll(first, first, done);
  }

  private void poll(Put first, Put put, Consumer<Result<BlobInfo>> done) {
    request(
        put,
        BlobMessage.class,
        result -> {
          if (result.equals(Result.ok(new BlobMessage.Pending()))) {
            poll(first, first.withManifest(Optional.empty()), done);
          } else if (is(Failure.Kind.NOT_FOUND, result) && put.manifest().isEmpty()) {
            // The blob was deleted meanwhile, so this put takes effect after the deletion.
            poll(first, first, done);
          } else {
            done.accept(result.then(response -> as(Found.class, response)).map(Found::toInfo));
          }
        });
  }

  /** Finds a blob by id or name. */
  public void lookup(String blob, Consumer<Result<Found>> done) {
    lookup(new BlobMessage.Lookup(blob, false, false), done);
  }

  private void lookup(BlobMessage.Lookup lookup, Consumer<Result<Found>> done) {
    query(
        lookup,
        Found.class,
        result -> {
          if (result instanceof Result.Ok<Found> ok) {
            sources.putNewest(ok.value().entry().id(), ok.value().sources());
          }
          done.accept(result);
        });
  }

  /** Fetches a manifest, also that of a running put, and verifies it against the id. */
  public void manifest(BlobId id, Consumer<Result<Manifest>> done) {
    lookup(
        new BlobMessage.Lookup(id.hex(), true, true),
        result -> done.accept(result.then(found -> verify(id, found))));
  }

  private static Result<Manifest> verify(BlobId id, Found found) {
    try {
      return Result.ok(Manifest.decode(id, found.manifest().orElse(Bytes.EMPTY).array()));
    } catch (IllegalArgumentException mismatch) {
      return Result.failed(forged(id));
    }
  }

  static Failure forged(BlobId id) {
    return Failure.of(Failure.Kind.CORRUPT, "the manifest does not match the blob id " + id);
  }

  List<Peer> knownSources(BlobId id) {
    return sources.getOrDefault(id, List.of());
  }

  public void list(BlobMessage.ListBlobs query, Consumer<Result<BlobPage>> done) {
    query(query, BlobMessage.Listing.class, result -> done.accept(result.map(CatalogClient::page)));
  }

  private static BlobPage page(BlobMessage.Listing listing) {
    List<BlobInfo> blobs = listing.entries().stream().map(Found::toInfo).toList();
    Optional<String> last = blobs.stream().reduce((one, next) -> next).map(BlobInfo::id);
    return new BlobPage(blobs, last.filter(id -> listing.hasMore()));
  }

  public void moveName(
      String name,
      Optional<BlobId> expected,
      Optional<BlobId> target,
      Consumer<Result<Boolean>> done) {
    change(new BlobMessage.MoveName(newId(), name, expected, target), done);
  }

  void delete(String blob, Consumer<Result<Boolean>> done) {
    change(new BlobMessage.Delete(newId(), blob), done);
  }

  private void change(BlobMessage request, Consumer<Result<Boolean>> done) {
    request(
        request,
        BlobMessage.Outcome.class,
        result -> done.accept(result.map(BlobMessage.Outcome::isApplied)));
  }

  /** Sends a request that changes nothing, so that its outcome is never unknown. */
  private <R> void query(BlobMessage query, Class<R> type, Consumer<Result<R>> done) {
    request(
        query,
        type,
        result ->
            done.accept(
                is(Failure.Kind.OUTCOME_UNKNOWN, result)
                    ? Result.failed(Failure.Kind.UNAVAILABLE, "the blob catalog does not respond")
                    : result));
  }

  /** Sends a request, and retries within the timeout while the leader cannot accept changes. */
  <R> void request(BlobMessage request, Class<R> type, Consumer<Result<R>> done) {
    attempt(request, TIMEOUT, result -> done.accept(result.then(response -> as(type, response))));
  }

  private void attempt(BlobMessage request, Duration timeout, Consumer<Result<Message>> done) {
    long deadline = node.world().now() + timeout.toNanos();
    Consumer<Result<Message>> receiver =
        result -> {
          Duration left = Duration.ofNanos(deadline - node.world().now()).minus(RETRY_DELAY);
          if (result instanceof Result.Ok<Message> ok
              && ok.value() instanceof BlobMessage.Rejected rejected
              && rejected.isTransient()
              && left.compareTo(ItemCollections.LONG_POLL_TIMEOUT) > 0) {
            node.world().after(RETRY_DELAY, () -> attempt(request, left, done));
          } else {
            done.accept(result);
          }
        };
    if (request instanceof Put) {
      node.collections().longPoll(CatalogTable.COLLECTION, request, timeout, receiver);
    } else {
      node.collections().request(CatalogTable.COLLECTION, request, timeout, receiver);
    }
  }

  private long newId() {
    return node.world().random().nextLong();
  }

  private static boolean is(Failure.Kind kind, Result<?> result) {
    return result.fold(value -> false, failure -> failure.kind() == kind);
  }

  /** Casts a response, and turns a rejection into its failure. */
  static <R> Result<R> as(Class<R> type, Message response) {
    if (response instanceof BlobMessage.Rejected rejected) {
      return Result.failed(rejected.kind(), rejected.reason());
    }
    return type.isInstance(response)
        ? Result.ok(type.cast(response))
        : Result.failed(
            Failure.Kind.REFUSED, "unexpected response: " + response.getClass().getSimpleName());
  }
}
