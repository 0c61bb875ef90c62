package io.kringle.store.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.store.GatewayStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Notifies an application's listener of changes to watched keys. After a restart of the node, the
 * listener receives a reset of all keys, followed by all existing entries.
 */
final class LiveWatch implements StoreWatch {
  private static final Logger LOG = Logs.get(LiveWatch.class);

  private final CallQueue calls;
  private final Handlers handlers;
  private final Executor lane;
  private final WatchTarget what;
  private final GatewayStore.Listener listener;
  private final Consumer<LiveWatch> whenClosed;
  private final AtomicBoolean isEnding = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile @Nullable Watch current;
  private volatile boolean closed;

  /** Used in steps of the node only. */
  private @Nullable ProtocolStack openedOn;

  /** Completes when the listener has processed the latest batch. Used in steps of the node only. */
  private CompletableFuture<Void> delivered = CompletableFuture.completedFuture(null);

  LiveWatch(
      CallQueue calls,
      Handlers handlers,
      WatchTarget what,
      GatewayStore.Listener listener,
      Consumer<LiveWatch> whenClosed) {
    this.calls = calls;
    this.handlers = handlers;
    this.lane = handlers.inOrder(name(what));
    this.what = what;
    this.listener = listener;
    this.whenClosed = whenClosed;
  }

  static String name(WatchTarget what) {
    return "a watcher of '" + what.text() + "'";
  }

  KringleFuture<Void> open(ResumeToken from) {
    return CallQueue.harmless(
        calls
            .<Watch>ask("watch", (stack, done) -> open(stack, from, done))
            .onLoop()
            .thenAccept(this::opened));
  }

  private void open(ProtocolStack stack, ResumeToken from, Consumer<Result<Watch>> done) {
    openedOn = stack;
    long ring = stack.ringId().map(Id::middle).orElse(0L);
    WatchTarget target = what;
    if (!from.position().isStart() && from.ring() == ring) {
      target = what.from(from.position());
    } else if (!from.position().isStart()) {
      reset(stack);
    }
    WatchListener events =
        new WatchListener() {
          @Override
          public void onEvents(List<WatchEvent> batch, Runnable taken) {
            List<StoreChange> changes = new ArrayList<>(batch.size());
            String position = GatewayStore.START;
            for (WatchEvent event : batch) {
              if (event instanceof WatchEvent.Reached reached) {
                position = new ResumeToken(ring, reached.position()).format(what);
              } else {
                changes.add(change(event));
              }
            }
            deliver(stack, Collections.unmodifiableList(changes), position, taken);
          }

          @Override
          public void onDenied(Failure denial) {
            fail(ApiFailures.of(denial));
          }
        };
    StoreLayer.store(stack).watch(target, events).proceed(done, watch -> watch.whenAdmitted(done));
  }

  private void reset(ProtocolStack stack) {
    deliver(stack, List.of(new ArcReset(Arc.CIRCLE)), GatewayStore.START, () -> {});
  }

  void reopen() {
    var _ =
        calls
            .<Watch>cleanUp((stack, done) -> {
              Watch known = current;
              if (known != null && stack.equals(openedOn)) {
                done.accept(Result.ok(known));
              } else {
                reset(stack);
                open(stack, ResumeToken.START, done);
              }
            })
            .onLoop()
            .thenAccept(this::opened)
            .onLoop()
            .exceptionally(failure -> {
              KringleException reason = ApiFailures.of(failure);
              // The node has failed again, and its next restart or its end follows.
              if (reason.kind() != KringleException.Kind.OUTCOME_UNKNOWN) {
                fail(reason);
              }
              return null;
            });
  }

  /** Ends the watch although the application has not asked for that. */
  void fail(KringleException reason) {
    if (!isEnding.getAndSet(true)) {
      String message = "the watch of '" + what.text() + "' has ended: " + reason.getMessage();
      // A stop of the node is no fault, and an HTTP gateway can have a thousand watches.
      LOG.atLevel(reason.kind() == KringleException.Kind.CLOSED ? Level.INFO : Level.WARN)
          .log("{}", message);
      var _ = stop();
      ended.completeExceptionally(new KringleException(reason.kind(), message, reason));
    }
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public KringleFuture<Void> ended() {
    return CallQueue.harmless(calls.expose(ended));
  }

  private void opened(Watch watch) {
    current = watch;
    if (closed) {
      var _ = stop();
    }
  }

  /** Runs after all earlier calls, including those of a previous stack. */
  private void deliver(
      ProtocolStack stack, List<StoreChange> changes, String position, Runnable taken) {
    delivered = delivered.thenComposeAsync(before -> take(changes, position), lane);
    var _ = delivered.whenComplete((done, thrown) -> calls.enter(stack, taken));
  }

  // Justification for the broad catch: a failure of the application must not end the node.
  @SuppressWarnings("IllegalCatch")
  private CompletionStage<Void> take(List<StoreChange> changes, String position) {
    CompletionStage<?> taking = CompletableFuture.completedFuture(null);
    try {
      taking =
          closed
              ? taking
              : Objects.requireNonNull(listener.changed(changes, position), "it returned null");
    } catch (Throwable thrown) {
      taking = CompletableFuture.failedFuture(thrown);
    }
    return taking.handle((done, thrown) -> {
      if (thrown != null) {
        handlers.failed(name(what), thrown);
      }
      return null;
    });
  }

  private static StoreChange change(WatchEvent event) {
    if (event instanceof WatchEvent.Changed changed) {
      return new StoreChange.Entry(
          changed.key(),
          changed.version(),
          changed.value().map(Bytes::array),
          changed.contentType());
    }
    return event instanceof WatchEvent.Reset reset
        ? new ArcReset(reset.arc())
        : new StoreChange.Current();
  }

  @Override
  public KringleFuture<Void> cancel() {
    boolean isFirst = !isEnding.getAndSet(true);
    KringleFuture<Void> stopped = stop();
    if (isFirst) {
      ended.complete(null);
    }
    return stopped;
  }

  private KringleFuture<Void> stop() {
    closed = true;
    whenClosed.accept(this);
    Watch ending = current;
    current = null;
    return ending == null
        ? calls.expose(CompletableFuture.completedFuture(null))
        : calls
            .<Boolean>cleanUp((stack, done) -> {
              ending.close();
              done.accept(Result.ok(true));
            })
            .onLoop()
            .thenApply(ended -> null);
  }

  /** A reset of all keys in an arc. */
  private record ArcReset(Arc arc) implements StoreChange.Reset {
    @Override
    public boolean affects(String key) {
      return arc.contains(Id.ofKey(key));
    }
  }
}
