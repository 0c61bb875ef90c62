package io.kringle.blobs.runtime;

import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.CopyChange;
import io.kringle.blobs.protocol.LocalCopy;
import io.kringle.blobs.protocol.LocalStore;
import io.kringle.blobs.runtime.disk.Purpose;
import io.kringle.blobs.runtime.net.BlobEngine;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Gives the blob protocol access to a {@link BlobEngine}, with results on the event loop. */
record EngineStore(BlobEngine engine, Executor steps) implements LocalStore {

  @Override
  public void changedShards(boolean includesUsed, Consumer<Result<BitSet>> done) {
    deliver(engine.changedShards(includesUsed), done);
  }

  @Override
  public void list(int shard, Consumer<Result<List<LocalCopy>>> done) {
    deliver(engine.list(shard), done);
  }

  @Override
  public void find(BlobId id, Consumer<Result<Optional<LocalCopy>>> done) {
    deliver(engine.find(id), done);
  }

  @Override
  public Optional<KringleException> writeFault() {
    return engine.writeFault();
  }

  @Override
  public Async<Long> room() {
    return done -> deliver(engine.room(), done);
  }

  @Override
  public Async<Boolean> fetch(Manifest manifest, boolean isDurable) {
    Purpose purpose = isDurable ? Purpose.DURABLE : Purpose.CACHE;
    return done -> deliver(engine.fetch(manifest, purpose).thenApply(fetched -> true), done);
  }

  @Override
  public Async<Boolean> fetchProvisional(Manifest manifest) {
    return done -> deliver(engine.fetchProvisional(manifest).thenApply(fetched -> true), done);
  }

  @Override
  public Async<Boolean> establish(BlobId id) {
    return done -> deliver(engine.establish(id), done);
  }

  private CompletionStage<?> change(BlobId id, CopyChange change) {
    return switch (change) {
      case ESTABLISH -> engine.establish(id);
      case PROTECT -> protect(id);
      case RELEASE -> engine.release(id, Purpose.DURABLE);
      case ABANDON -> engine.abandon(id);
      case DELETE -> engine.remove(id);
    };
  }

  private CompletionStage<Void> protect(BlobId id) {
    return engine
        .find(id)
        .thenCompose(found ->
            found
                .filter(LocalCopy::isComplete)
                .map(copy -> engine.fetch(copy.manifest(), Purpose.DURABLE))
                .orElseGet(() -> CompletableFuture.completedFuture(null)));
  }

  @Override
  public void change(Map<BlobId, CopyChange> changes, Runnable done) {
    CompletableFuture<?>[] all =
        changes.entrySet().stream()
            .map(each -> change(each.getKey(), each.getValue()).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    // After a failure, the next report shows the copy again.
    deliver(CompletableFuture.allOf(all).thenApply(changed -> true), result -> done.run());
  }

  @Override
  public void erase(List<BlobId> ids, Runnable done) {
    deliver(engine.erase(ids).thenApply(erased -> true), result -> done.run());
  }

  private <T> void deliver(CompletionStage<T> stage, Consumer<Result<T>> done) {
    stage.whenComplete((value, thrown) -> {
      Result<T> result = thrown == null ? Result.ok(value) : Result.failed(failure(thrown));
      steps.execute(() -> done.accept(result));
    });
  }

  private static Failure failure(Throwable thrown) {
    KringleException cause = ApiFailures.of(thrown);
    Failure.Kind kind =
        Stream.of(Failure.Kind.values())
            .filter(each -> each.name().equals(cause.kind().name()))
            .findFirst()
            .orElse(Failure.Kind.UNAVAILABLE);
    return Failure.of(kind, String.valueOf(cause.getMessage()));
  }
}
