package io.kringle.store.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.replication.WatchTarget;
import io.kringle.store.GatewayStore;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open watches of the Java API, to reopen them after a restart of the node, and to end
 * them with it.
 *
 * @param end set once the node ends, for a watch that is still opening
 */
record StoreWatches(
    CallQueue calls, Set<LiveWatch> open, AtomicReference<@Nullable KringleException> end) {

  StoreWatches(CallQueue calls) {
    this(calls, Collections.synchronizedSet(new LinkedHashSet<>()), new AtomicReference<>());
  }

  KringleFuture<StoreWatch> open(
      WatchTarget what,
      Function<List<StoreChange>, CompletionStage<?>> listener,
      Handlers handlers) {
    return open(what, ResumeToken.START, (changes, position) -> listener.apply(changes), handlers);
  }

  KringleFuture<StoreWatch> open(
      WatchTarget what, ResumeToken from, GatewayStore.Listener listener, Handlers handlers) {
    LiveWatch watch = new LiveWatch(calls, handlers, what, listener, open::remove);
    KringleFuture<StoreWatch> opening =
        watch.open(from).onLoop().thenRun(() -> add(watch)).onLoop().thenApply(added -> watch);
    return calls.own(opening, StoreWatch::close, watch::close);
  }

  /** Opens a watch whose listener takes one change at a time. */
  // Justification for the broad catch: one failure must not cost the listener the rest of a batch.
  @SuppressWarnings("IllegalCatch")
  KringleFuture<StoreWatch> openEach(
      WatchTarget what, Consumer<StoreChange> listener, Handlers handlers) {
    Objects.requireNonNull(listener, "the listener is null");
    return open(
        what,
        changes -> {
          for (StoreChange change : changes) {
            try {
              listener.accept(change);
            } catch (Throwable thrown) {
              handlers.failed(LiveWatch.name(what), thrown);
            }
          }
          return CompletableFuture.completedFuture(null);
        },
        handlers);
  }

  void reopen() {
    List.copyOf(open).forEach(LiveWatch::reopen);
  }

  /** Ends all watches, because the node ends. */
  void close(String reason) {
    KringleException closed = new KringleException(KringleException.Kind.CLOSED, reason);
    end.set(closed);
    List.copyOf(open).forEach(watch -> watch.fail(closed));
  }

  private void add(LiveWatch watch) {
    open.add(watch);
    KringleException closed = end.get();
    if (closed != null) {
      watch.fail(closed);
    }
    if (watch.isClosed()) {
      open.remove(watch);
    }
  }
}
