package io.kringle.store.runtime;

import io.kringle.DeletedPage;
import io.kringle.KeyPage;
import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.ScanOptions;
import io.kringle.StoreWrite;
import io.kringle.WriteResult;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Demand;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.store.BatchFailure;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys with a prefix, by listing a page and deleting it in a batch. The deletes go
 * through the caller's view of the store, so they carry its fencing token and update its cache.
 * Only one step is in flight at a time.
 */
final class PrefixDeletion {
  private final KringleStore store;
  private final ScanOptions options;
  private final boolean allPages;
  private final CompletableFuture<DeletedPage> result = new CompletableFuture<>();
  private final Demand demand = Demand.deferred();
  private long deleted;
  private volatile boolean isCancelled;
  private volatile @Nullable KringleFuture<KeyPage> scan;

  private PrefixDeletion(KringleStore store, ScanOptions options, boolean allPages) {
    this.store = store;
    this.options = options;
    this.allPages = allPages;
  }

  static KringleFuture<DeletedPage> start(
      KringleStore store, CallQueue calls, ScanOptions options, boolean allPages) {
    return calls.validating(() -> {
      PrefixDeletion deletion = new PrefixDeletion(store, options, allPages);
      KringleFuture<DeletedPage> result = calls.expose(deletion.start(), deletion.demand);
      calls.whenCancelled(result, deletion::cancel);
      return result;
    });
  }

  private CompletableFuture<DeletedPage> start() {
    if (options.prefix().isEmpty()) {
      throw new IllegalArgumentException("the prefix is empty, which would delete every key");
    }
    if (options.prefix().startsWith(Names.INTERNAL)) {
      throw new IllegalArgumentException(
          "keys that begin with " + Names.INTERNAL + " are reserved");
    }
    deletePage(options.after());
    return result;
  }

  /** Completes the result directly: a chain of one stage per page could overflow the stack. */
  private void deletePage(Optional<String> after) {
    KringleFuture<KeyPage> listing = store.scanKeys(options.withAfter(after));
    scan = listing;
    if (isCancelled) {
      cancel();
    }
    var _ =
        listing
            .onLoop()
            .thenCompose(this::delete)
            .onLoop()
            .exceptionally(thrown -> {
              fail(
                  ApiFailures.cause(thrown) instanceof CancellationException
                      ? ApiFailures.of(CallWindows.CANCELLED)
                      : ApiFailures.of(thrown));
              return null;
            });
  }

  private KringleFuture<Void> delete(KeyPage page) {
    if (!demand.beginEffect()) {
      throw ApiFailures.of(CallWindows.CANCELLED);
    }
    return store
        .writeEach(page.keys().stream().map(StoreWrite::delete).toList())
        .onLoop()
        .thenAccept(outcomes -> pageEnded(outcomes, page.next()));
  }

  /** Stops before the next page is deleted. */
  private void cancel() {
    isCancelled = true;
    KringleFuture<KeyPage> listing = scan;
    if (listing != null) {
      listing.toCompletableFuture().cancel(false);
    }
  }

  private void pageEnded(List<KeyResult<WriteResult>> outcomes, Optional<String> next) {
    deleted += BatchFailure.written(outcomes);
    Optional<KringleException> failure = BatchFailure.of(outcomes);
    if (failure.isPresent()) {
      fail(failure.get());
    } else if (allPages && next.isPresent()) {
      deletePage(next);
    } else {
      result.complete(new DeletedPage(deleted, next));
    }
  }

  private void fail(KringleException cause) {
    String message = "stopped after deleting " + deleted + " keys: " + cause.getMessage();
    result.completeExceptionally(deleted == 0 ? cause : BatchFailure.afterWrites(message, cause));
  }
}
