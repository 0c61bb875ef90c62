package io.kringle.store.http;

import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import io.kringle.store.GatewayStore;
import io.kringle.store.GatewayStore.Listener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches keys for an HTTP client, and starts again from all current values if changes are lost.
 * The store resets one arc at a time, but an HTTP client cannot tell which keys an arc has. So a
 * reset replaces the store's watch with a new one, which sends all records again. Thread-safe.
 */
final class RestartingWatch {
  /** Opens a watch of the store from a position. */
  interface Source extends BiFunction<String, Listener, CompletionStage<StoreWatch>> {}

  private static final StoreChange.Reset ALL_KEYS = key -> true;

  private final Source store;
  private final Listener listener;
  private final Consumer<Throwable> failed;
  private volatile CompletableFuture<StoreWatch> current = new CompletableFuture<>();
  private volatile boolean isClosed;

  /**
   * Creates a watch that is not open yet.
   *
   * @param store opens a watch of the store
   * @param failed runs if the store refuses or ends a watch; no changes follow
   */
  RestartingWatch(Source store, Listener listener, Consumer<Throwable> failed) {
    this.store = store;
    this.listener = listener;
    this.failed = failed;
  }

  /** Starts to deliver the changes after a position, or all records and then their changes. */
  CompletionStage<?> open(String position) {
    CompletableFuture<StoreWatch> opened = new CompletableFuture<>();
    current = opened;
    if (isClosed) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.<Listener>completedFuture(
            (changes, reached) -> deliver(changes, reached, opened))
        .thenCompose(each -> store.apply(position, each))
        .whenComplete((watch, failure) -> {
          if (failure == null) {
            opened.complete(watch);
            var _ = watch.ended().onLoop().exceptionally(this::fail);
          } else {
            failed.accept(failure);
          }
        });
  }

  private @Nullable Void fail(Throwable reason) {
    failed.accept(reason);
    return null;
  }

  private CompletionStage<?> deliver(
      List<StoreChange> changes, String position, CompletionStage<StoreWatch> from) {
    if (changes.stream().noneMatch(StoreChange.Reset.class::isInstance)) {
      return listener.changed(changes, position);
    }
    from.thenAccept(StoreWatch::close);
    listener
        .changed(List.of(ALL_KEYS), GatewayStore.START)
        .thenCompose(taken -> open(GatewayStore.START));
    // Never completes, so that the old watch delivers nothing while it is being closed.
    return new CompletableFuture<Void>();
  }

  void close() {
    isClosed = true;
    var _ = current.thenAccept(StoreWatch::close);
  }
}
