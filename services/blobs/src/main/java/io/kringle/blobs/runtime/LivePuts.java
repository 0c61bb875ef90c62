package io.kringle.blobs.runtime;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.KringleFuture;
import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.protocol.BlobsLayer;
import io.kringle.blobs.protocol.WriteFault;
import io.kringle.blobs.runtime.net.BlobEngine;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.admission.Lane;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Completes the upload of a blob, from the copy on this node's disk to the replicated copies.
 * Thread-safe.
 *
 * @param reportCopies makes the node report the changes of its copies
 */
record LivePuts(NodeContext context, TransferWindows transfers, Runnable reportCopies) {
  /** The name of the window and the timer of puts. */
  static final String NAME = "blob_put";

  /**
   * Starts a put when its window has room.
   *
   * @throws IllegalArgumentException if the options are malformed
   */
  KringleFuture<BlobInfo> run(
      BlobEngine engine,
      BlobOptions options,
      Function<BlobEngine, CompletionStage<BlobEngine.Upload>> ingest) {
    Optional<String> name = options.name().map(CatalogItem::checkName);
    Optional<BlobId> expected = options.expectedId().map(BlobId::new);
    if (expected.isPresent() && name.isEmpty()) {
      throw new IllegalArgumentException("an expected id requires a name");
    }
    return transfers.run(
        NAME,
        () ->
            ingest
                .apply(engine)
                .exceptionallyCompose(thrown -> explain(engine, thrown))
                .thenCompose(upload -> store(upload, options.copies(), name, expected)));
  }

  private <T> CompletionStage<T> explain(BlobEngine engine, Throwable thrown) {
    return CompletableFuture.failedFuture(
        engine
            .writeFault()
            .filter(fault -> fault.kind() == ApiFailures.of(thrown).kind())
            .<Throwable>map(
                fault -> new WriteFault(fault).ofPut(context.node().members().self().name()))
            .orElse(thrown));
  }

  private CompletionStage<BlobInfo> store(
      BlobEngine.Upload upload,
      OptionalInt named,
      Optional<String> name,
      Optional<BlobId> expected) {
    Instant now = context.loopClock().now();
    int copies = named.orElse(context.settings().get(BlobsConfig.class).copies());
    return context
        .calls()
        .<BlobInfo>ask(
            Lane.NONE,
            (stack, done) -> {
              BlobsLayer layer = stack.layer(BlobsLayer.class);
              if (!layer.isDialable()) {
                upload.push();
              }
              layer
                  .puts()
                  .put(upload.manifest(), now, copies, named.isEmpty(), name, expected, done);
            })
        .onLoop()
        .whenComplete((info, failure) -> {
          if (failure == null) {
            upload.close();
          } else {
            upload.discard();
            // Frees a durable local copy too, unless the catalog still has the blob.
            reportCopies.run();
          }
        });
  }
}
