package io.kringle.blobs.protocol;

import io.kringle.BlobInfo;
import io.kringle.BlobPage;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.BeginPut;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Put;
import io.kringle.blobs.messages.Manifest;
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
    request(first, result -> result.proceed(done, pending -> awaitCopies(first, done)));
  }

  private void awaitCopies(BeginPut first, Consumer<Result<BlobInfo>> done) {
    continuePut(
        first,
        new BlobMessage.AwaitCopies(first.put()),
        done,
        stored -> {
          if (stored.isApplied()) {
            publish(first, done);
          } else {
            awaitCopies(first, done);
          }
        });
  }

  private void publish(BeginPut first, Consumer<Result<BlobInfo>> done) {
    continuePut(
        first,
        new BlobMessage.Publish(first.put()),
        done,
        response -> {
          if (response instanceof Found found) {
            done.accept(Result.ok(found.toInfo()));
          } else {
            awaitCopies(first, done);
          }
        });
  }

  private <R extends Message> void continuePut(
      BeginPut first, LeaderRequest<R> request, Consumer<Result<BlobInfo>> done, Consumer<R> next) {
    request(
        request,
        result -> {
          if (result instanceof Result.Failed<R> failed
              && failed.failure().kind() == Failure.Kind.NOT_FOUND) {
            // The blob was deleted meanwhile, so this put takes effect after the deletion.
            begin(first, done);
          } else {
            result.proceed(done, next);
          }
        });
  }

  /** Finds a blob by id or name. */
  public void lookup(String blob, Consumer<Result<Found>> done) {
    lookup(new BlobMessage.Lookup(blob, false, false), done);
  }

  private void lookup(BlobMessage.Lookup lookup, Consumer<Result<Found>> done) {
    request(
        lookup,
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
    request(query, result -> done.accept(result.map(CatalogClient::page)));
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
    change(new BlobMessage.MoveName(name, expected, target), done);
  }

  void delete(String blob, Consumer<Result<Boolean>> done) {
    change(new BlobMessage.Delete(blob), done);
  }

  private void change(LeaderRequest<BlobMessage.Outcome> request, Consumer<Result<Boolean>> done) {
    request(request, result -> done.accept(result.map(BlobMessage.Outcome::isApplied)));
  }

  <R extends Message> void request(LeaderRequest<R> request, Consumer<Result<R>> done) {
    client.call(CatalogTable.COLLECTION, request, TIMEOUT, done);
  }
}
