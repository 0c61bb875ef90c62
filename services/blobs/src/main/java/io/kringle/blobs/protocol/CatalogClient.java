package io.kringle.blobs.protocol;

import io.kringle.BlobInfo;
import io.kringle.BlobPage;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.BeginPut;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Put;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Async;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends the requests of this node to the blob catalog. Each callback runs once, in a later step.
 */
public final class CatalogClient {
  /** Outlasts the election of a new leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final int MAX_REMEMBERED_BLOBS = 1_024;

  private final ServiceClient client;
  private final Supplier<Peer> self;

  /** The sources that the catalog named in the latest lookups. */
  private final BoundedMap<BlobId, List<Peer>> sources = new BoundedMap<>(MAX_REMEMBERED_BLOBS);

  CatalogClient(ServiceClient client, Supplier<Peer> self) {
    this.client = client;
    this.self = self;
  }

  /** Stores a blob of which this node has all pieces, and waits for its durable copies. */
  public void put(
      Manifest manifest,
      Instant created,
      int copies,
      Optional<String> name,
      Optional<BlobId> expected,
      Consumer<Result<BlobInfo>> done) {
    Put put = new Put(self.get(), manifest.id(), copies, name, expected);
    begin(new BeginPut(put, Bytes.of(manifest.encode()), created.toEpochMilli()), done);
  }

  private void begin(BeginPut first, Consumer<Result<BlobInfo>> done) {
    Consumer<Result<BlobInfo>> ended =
        result -> {
          if (result instanceof Result.Failed<?> failed
              && failed.failure().kind() == Failure.Kind.NOT_FOUND) {
            // The blob was deleted meanwhile, or a new leader needs to see the manifest.
            begin(first, done);
          } else {
            done.accept(result);
          }
        };
    request(first)
        .start(begun -> begun.proceed(done, pending -> awaitCopies(first.put()).start(ended)));
  }

  private Async<BlobInfo> awaitCopies(Put put) {
    return request(new BlobMessage.AwaitCopies(put))
        .then(stored -> stored.isApplied() ? publish(put) : awaitCopies(put));
  }

  private Async<BlobInfo> publish(Put put) {
    return request(new BlobMessage.Publish(put))
        .then(
            response ->
                response instanceof Found found ? Async.of(found.toInfo()) : awaitCopies(put));
  }

  /** Finds a blob by id or name. */
  public Async<Found> lookup(String blob) {
    return lookup(new BlobMessage.Lookup(self.get(), blob, false, false));
  }

  private Async<Found> lookup(BlobMessage.Lookup lookup) {
    return request(lookup)
        .map(
            found -> {
              sources.putNewest(found.entry().id(), found.sources());
              return found;
            });
  }

  /** Fetches a manifest, also that of a running put, and verifies it against the id. */
  public Async<Manifest> manifest(BlobId id) {
    return lookup(new BlobMessage.Lookup(self.get(), id.hex(), true, true))
        .then(found -> done -> done.accept(verify(id, found)));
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

  public Async<BlobPage> list(BlobMessage.ListBlobs query) {
    return request(query).map(CatalogClient::page);
  }

  private static BlobPage page(BlobMessage.Listing listing) {
    List<BlobInfo> blobs = listing.entries().stream().map(Found::toInfo).toList();
    Optional<String> last = blobs.stream().reduce((one, next) -> next).map(BlobInfo::id);
    return new BlobPage(blobs, last.filter(id -> listing.hasMore()));
  }

  public Async<Boolean> moveName(String name, Optional<BlobId> expected, Optional<BlobId> target) {
    return request(new BlobMessage.MoveName(self.get(), name, expected, target))
        .map(BlobMessage.Outcome::isApplied);
  }

  Async<Boolean> delete(String blob) {
    return request(new BlobMessage.Delete(blob)).map(BlobMessage.Outcome::isApplied);
  }

  <R extends Message> Async<R> request(LeaderRequest<R> request) {
    return done -> client.call(CatalogTable.COLLECTION, request, TIMEOUT, done);
  }
}
