package io.kringle.store.http;

import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Watches keys for an HTTP client, and starts again from all current values if changes are lost.
 * The store resets one arc at a time, but an HTTP client cannot tell which keys an arc has. So a
 * reset replaces the store's watch with a new one, which sends all records again. Thread-safe.
 */
final class RestartingWatch {
  /** Takes changes; the result completes when the listener is ready for the next ones. */
  interface Listener extends Function<List<StoreChange>, CompletionStage<?>> {}

  private static final StoreChange.Reset ALL_KEYS = key -> true;

  private final Function<Listener, CompletionStage<StoreWatch>> store;
  private final Listener listener;
  private final Runnable failed;
  private volatile CompletableFuture<StoreWatch> current = new CompletableFuture<>();
  private volatile boolean isClosed;

  /**
   * Creates a watch that is not open yet.
   *
   * @param store opens a watch of the store
   * @param failed runs if the store refuses a watch; no changes follow
   */
  RestartingWatch(
      Function<Listener, CompletionStage<StoreWatch>> store, Listener listener, Runnable failed) {
    this.store = store;
    this.listener = listener;
    this.failed = failed;
  }

  /** Starts to deliver all records, and then their changes. */
  CompletionStage<?> open() {
    CompletableFuture<StoreWatch> opened = new CompletableFuture<>();
    current = opened;
    if (isClosed) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.<Listener>completedFuture(changes -> deliver(changes, opened))
        .thenCompose(store)
        .whenComplete(
            (watch, failure) -> {
              if (failure == null) {
                opened.complete(watch);
              } else {
                failed.run();
              }
            });
  }

  private CompletionStage<?> deliver(List<StoreChange> changes, CompletionStage<StoreWatch> from) {
    if (changes.stream().noneMatch(StoreChange.Reset.class::isInstance)) {
      return listener.apply(changes);
    }
    from.thenAccept(StoreWatch::close);
    listener.apply(List.of(ALL_KEYS)).thenCompose(taken -> open());
    // Never completes, so that the old watch delivers nothing while it is being closed.
    return new CompletableFuture<Void>();
  }

  void close() {
    isClosed = true;
    var unused = current.thenAccept(StoreWatch::close);
  }
}
