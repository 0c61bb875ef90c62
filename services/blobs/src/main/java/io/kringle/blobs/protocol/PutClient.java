package io.kringle.blobs.protocol;

import static io.kringle.blobs.protocol.CatalogClient.replacing;

import io.kringle.BlobInfo;
import io.kringle.Names;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.BeginPut;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.MoveName;
import io.kringle.blobs.messages.BlobMessage.Put;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.LayerContext;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Replicates the blobs uploaded here. Each callback runs once, in a later step. */
public record PutClient(LayerContext node, CatalogClient catalog, RemoteCopies remote) {

  /** Stores a blob of which this node has all pieces, and waits for its durable copies. */
  public void put(
      Manifest manifest,
      Instant created,
      int copies,
      boolean acceptsMajority,
      Optional<String> name,
      Optional<BlobId> expected,
      Consumer<Result<BlobInfo>> done) {
    Put put = new Put(node.ring().self(), manifest.id(), copies, acceptsMajority, name);
    store(new BeginPut(put, Bytes.of(manifest.encode()), created.toEpochMilli()), expected, done);
  }

  /** The name is checked early too, so that a refused put hardly ever leaves a visible blob. */
  private void store(BeginPut begin, Optional<BlobId> expected, Consumer<Result<BlobInfo>> done) {
    Put put = begin.put();
    checkName(put, expected)
        .then(checked -> catalog.request(put.id(), begin))
        .then(pending -> awaitCopies(put, expected))
        .then(found -> establish(put, found))
        .then(found -> name(put, expected, found))
        .map(Found::toInfo)
        .start(result -> {
          if (result.hasFailed(Failure.Kind.NOT_FOUND)) {
            // The blob was deleted meanwhile, or a new leader needs to see the manifest.
            store(begin, expected, done);
            return;
          }
          if (!result.isOk()) {
            // If this request fails too, the entry expires.
            catalog.request(put.id(), new BlobMessage.AwaitCopies(put, true)).start(freed -> {});
          }
          done.accept(result);
        });
  }

  private Async<Boolean> checkName(Put put, Optional<BlobId> expected) {
    if (expected.isEmpty() || put.name().isEmpty()) {
      return Async.of(true);
    }
    return catalog
        .find(put.name().get())
        .then(found ->
            found.map(each -> each.entry().id()).equals(expected)
                ? Async.of(true)
                : conflict(put.name().get()));
  }

  private static <T> Async<T> conflict(String name) {
    String reason = "the name " + Names.abbreviate(name) + " does not hold the expected id";
    return done -> done.accept(Result.failed(Failure.Kind.REFUSED, reason));
  }

  private Async<Found> awaitCopies(Put put, Optional<BlobId> expected) {
    return catalog
        .request(put.id(), new BlobMessage.AwaitCopies(put, false))
        .then(stored -> stored.isApplied() ? publish(put, expected) : awaitCopies(put, expected));
  }

  private Async<Found> publish(Put put, Optional<BlobId> expected) {
    return checkName(put, expected)
        .then(checked -> catalog.request(put.id(), new BlobMessage.Publish(put)))
        .then(response ->
            response instanceof Found found ? Async.of(found) : awaitCopies(put, expected));
  }

  /**
   * Lets the holders record that the blob is visible, after which they keep their copies even if
   * the catalog loses it. A second attempt follows a deletion, or the loss of holders.
   */
  private Async<Found> establish(Put put, Found found) {
    Async<Found> again =
        done ->
            awaitCopies(put, Optional.empty())
                .then(latest -> establishOr(latest, PutClient::unknownOutcome))
                .start(result -> {
                  if (result.isOk() || result.hasFailed(Failure.Kind.NOT_FOUND)) {
                    done.accept(result);
                  } else {
                    unknownOutcome(done);
                  }
                });
    return establishOr(found, again);
  }

  private Async<Found> establishOr(Found found, Async<Found> otherwise) {
    return remote.establish(found).then(isDone -> isDone ? Async.of(found) : otherwise);
  }

  private static void unknownOutcome(Consumer<Result<Found>> done) {
    done.accept(
        Result.failed(
            Failure.Kind.OUTCOME_UNKNOWN,
            "the blob may exist, but too few of its holders have responded; put it again, or see"
                + " 'kringle status'"));
  }

  private Async<Found> name(Put put, Optional<BlobId> expected, Found found) {
    if (put.name().isEmpty()) {
      return Async.of(found);
    }
    String name = put.name().get();
    MoveName move = new MoveName(name, expected.isPresent(), expected, Optional.of(put.id()));
    // A new leader denies the name until a restricted client has shown the manifest again.
    return replacing(Failure.Kind.PERMISSION_DENIED, Failure.Kind.NOT_FOUND, catalog.move(move))
        .then(isMoved -> isMoved ? Async.of(found.withName(name)) : conflict(name));
  }
}
