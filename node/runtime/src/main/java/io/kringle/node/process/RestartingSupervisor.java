package io.kringle.node.process;

import io.kringle.DurationText;
import io.kringle.KringleException;
import io.kringle.OnStop;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.io.DaemonThreads;
import io.kringle.common.io.Logs;
import io.kringle.node.Supervisor;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Mailbox;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Restarts a node whose protocol code throws, up to {@code kringle.restarts} times within {@code
 * kringle.restart-window}. Errors of the disk do not count: the node restarts until its storage
 * opens. The new instance shares only the files with the old one. The supervisor has its own
 * thread, on which it may block.
 */
final class RestartingSupervisor implements Supervisor {
  private static final Logger LOG = Logs.get(RestartingSupervisor.class);

  /**
   * The supervisor's timeout exceeds the ring's by this much, because the ring reports a reason.
   */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private static final Duration REOPEN_INTERVAL = Duration.ofSeconds(2);

  private final NodeConfig config;
  private final NodeInstance.Factory factory;
  private final CallQueue calls;
  private final Consumer<Mailbox> begun;
  private final Runnable restarted;
  private final Deque<Long> restarts = new ArrayDeque<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> startCancelled = new CompletableFuture<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(DaemonThreads.named("kringle-supervisor"));

  private volatile @Nullable NodeInstance current;
  private volatile @Nullable CompletableFuture<Id> latestJoin;
  private boolean stopping;

  /** The storage error; while there is one, {@link #current} is closed and a restart is due. */
  private volatile Optional<String> outage = Optional.empty();

  /** Creates a supervisor; see {@link io.kringle.node.Platform#supervisor} for the callbacks. */
  RestartingSupervisor(
      NodeConfig config,
      NodeInstance.Factory factory,
      CallQueue calls,
      Consumer<Mailbox> begun,
      Runnable restarted) {
    this.config = config;
    this.factory = factory;
    this.calls = calls;
    this.begun = begun;
    this.restarted = restarted;
  }

  @Override
  public CompletionStage<NodeInstance> start() {
    return CompletableFuture.supplyAsync(this::startWhenDiskHasSpace, thread);
  }

  @Override
  public void cancelStart() {
    startCancelled.complete(null);
  }

  /** Other storage errors end the first start at once: most are mistakes in the settings. */
  private NodeInstance startWhenDiskHasSpace() {
    long begun = System.nanoTime();
    while (true) {
      try {
        return startFirst();
      } catch (KringleException failed) {
        if (StorageErrors.fullDisk(failed).isEmpty()
            || System.nanoTime() - begun > config.startTimeout().toNanos()
            || startCancelled.isDone()) {
          throw failed;
        }
        LOG.warn("{}: waiting for space, up to kringle.start-timeout", failed.getMessage());
        calls.disconnect();
        startCancelled
            .copy()
            .completeOnTimeout(null, REOPEN_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)
            .join();
      }
    }
  }

  private NodeInstance startFirst() {
    try {
      return startInstance();
    } catch (KringleException failed) {
      if (!startCancelled.isDone() && factory.fallBack(failed)) {
        calls.disconnect();
        return startFirst();
      }
      throw failed;
    }
  }

  @Override
  public synchronized CompletionStage<Result<OnStop>> prepareStop() {
    return thread.isShutdown()
        ? CompletableFuture.completedFuture(Result.ok(OnStop.KEEP_PLACE))
        : CompletableFuture.supplyAsync(this::awaitPreparation, thread);
  }

  private Result<OnStop> awaitPreparation() {
    NodeInstance present = current;
    if (stopping || present == null || outage.isPresent()) {
      return Result.ok(OnStop.KEEP_PLACE);
    }
    CompletableFuture<Result<OnStop>> prepared = new CompletableFuture<>();
    present
        .mailbox()
        .tell(stack -> stack.lifecycle().prepareStop(config.stopMode(), prepared::complete));
    Result<OnStop> late =
        Result.failed(
            Failure.Kind.TIMEOUT,
            "The node did not respond within kringle.stop-timeout, so its data may not have been"
                + " handed over. Stop no other node until 'kringle status' is ok.");
    return prepared
        .completeOnTimeout(
            late, config.stopTimeout().plusSeconds(1).toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }

  @Override
  public CompletionStage<Void> stop() {
    return endBy(this::stopInOrder);
  }

  @Override
  public CompletionStage<Void> endLeft() {
    return endBy(this::closeForGood);
  }

  /** Runs the last task of the supervisor; a later one is dropped. */
  private synchronized CompletionStage<Void> endBy(Runnable last) {
    onOwnThread(last);
    thread.shutdown();
    return ended;
  }

  @Override
  public CompletionStage<Void> ended() {
    return ended;
  }

  @Override
  public Peer self() {
    return instance().self();
  }

  @Override
  public Mailbox mailbox() {
    return instance().mailbox();
  }

  private NodeInstance instance() {
    NodeInstance present = current;
    if (present == null) {
      throw new IllegalStateException("the node was not started");
    }
    return present;
  }

  private NodeInstance startInstance() {
    CompletableFuture<Id> joined = new CompletableFuture<>();
    latestJoin = joined;
    NodeInstance instance = factory.begin(thrown -> stepFailed(thrown, joined));
    current = instance;
    outage = Optional.empty();
    try {
      begun.accept(instance.mailbox());
      calls.connect(instance.mailbox());
      if (factory.standsBy()) {
        LOG.info(
            "this node has left its ring, and stands by until it is stopped; to let it join as a"
                + " new member, delete the file of kringle.leave-marker and restart it");
        startCancelled.join();
      } else {
        instance.enter().thenApply(joined::complete).exceptionally(joined::completeExceptionally);
      }
      var unusedCancel =
          startCancelled.thenRun(() ->
              joined.completeExceptionally(
                  new KringleException(
                      KringleException.Kind.CLOSED, "the caller stopped waiting for the start")));
      Duration timeout = config.startTimeout().plus(GRACE);
      await(joined, timeout, "joining the ring took longer than " + timeout.toSeconds() + " s");
      var unusedEnd =
          instance.ending().thenAccept(ending -> onOwnThread(() -> end(instance, ending)));
      return instance;
    } catch (KringleException failed) {
      current = null;
      instance.close();
      if (StorageErrors.damage(failed).isPresent() && mayStartAgain()) {
        return startInstance();
      }
      throw failed;
    }
  }

  /** Called on the node's event loop. */
  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  private void stepFailed(Throwable thrown, CompletableFuture<Id> joined) {
    boolean whileJoining = joined.completeExceptionally(thrown);
    if (!whileJoining) {
      onOwnThread(() -> {
        // The last step of a closed instance may fail, which says nothing about its successor.
        if (joined == latestJoin) {
          restartAfter(thrown);
        }
      });
    }
  }

  /** If a task fails, as on a full disk, the node has no instance and ends. */
  private synchronized void onOwnThread(Runnable task) {
    if (!thread.isShutdown()) {
      var _ =
          CompletableFuture.runAsync(task, thread)
              .whenComplete((done, failure) -> {
                if (failure instanceof CompletionException failed) {
                  giveUp(explain(failed, "timed out while closing or starting the node"));
                }
              });
    }
  }

  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  @Override
  public CompletionStage<Void> restart(Runnable between) {
    CompletableFuture<Void> joined = new CompletableFuture<>();
    NodeInstance old = instance();
    onOwnThread(() -> {
      if (!stopping && old == current && outage.isEmpty()) {
        closeForRestart(old);
        between.run();
        restart();
      }
      joined.complete(null);
    });
    return joined;
  }

  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  private void end(NodeInstance old, NodeInstance.Ending ending) {
    if (stopping || old != current || outage.isPresent()) {
      return;
    }
    switch (ending.cause()) {
      case RING_ABANDONED -> {
        closeForRestart(old);
        enterAnotherRing();
      }
      case STORAGE_RECOVERED -> {
        closeForRestart(old);
        restart();
      }

      case REJECTED -> {
        calls.close(ending.reason());
        old.close();
        giveUp(new KringleException(KringleException.Kind.CLOSED, ending.reason()));
      }
      case RING_REPLACED -> {
        // A client does not join the new ring by itself, because the versions, offsets and tokens
        // that its application holds mean nothing there.
        calls.close(ending.reason());
        old.close();
        factory.forgetRing();
        giveUp(new KringleException(KringleException.Kind.CLOSED, ending.reason()));
      }
    }
  }

  private void closeForRestart(NodeInstance old) {
    calls.disconnect();
    old.close();
  }

  /** Retries on failure, because the target ring may itself have been abandoned for a third. */
  private void enterAnotherRing() {
    factory.forgetRing();
    try {
      startInstance();
      restarted.run();
    } catch (KringleException failed) {
      if (mayStartAgain()) {
        LOG.warn("could not join another ring, retrying: {}", failed.getMessage());
        enterAnotherRing();
      } else {
        giveUp(failed);
      }
    }
  }

  private void restartAfter(Throwable thrown) {
    if (stopping || outage.isPresent()) {
      return;
    }
    closeForRestart(instance());
    Optional<String> storageError = StorageErrors.passing(thrown);
    if (storageError.isPresent()) {
      awaitStorage(storageError.get());
      return;
    }
    if (!mayStartAgain()) {
      giveUp(
          new KringleException(
              KringleException.Kind.CANNOT_START,
              "the node failed more often than kringle.restarts allows, and is not restarted again",
              thrown));
      return;
    }

    LOG.warn("restarting the node (restart {} of at most {})", restarts.size(), config.restarts());
    restart();
  }

  /** Counts a restart after a failure, or returns false if there were too many recently. */
  private boolean mayStartAgain() {
    long now = System.nanoTime();
    restarts.removeIf(at -> now - at > config.restartWindow().toNanos());
    if (restarts.size() >= config.restarts()) {
      return false;
    }
    restarts.add(now);
    return true;
  }

  private void restart() {
    NodeInstance closed = instance();
    try {
      startInstance();
      restarted.run();
    } catch (KringleException failed) {
      current = closed;
      StorageErrors.passing(failed).ifPresentOrElse(this::awaitStorage, () -> giveUp(failed));
    }
  }

  /** Restarts a closed node later. Waiting here would block a stop. */
  private void awaitStorage(String error) {
    if (outage.isEmpty()) {
      LOG.error("{}: the node is down, and keeps trying to open its storage", error);
    }
    outage = Optional.of(error);
    calls.disconnect();
    calls.failHeld("the storage of this node has failed: " + error);
    Runnable retry =
        () -> {
          if (!stopping) {
            restart();
          }
        };
    CompletableFuture.delayedExecutor(
            REOPEN_INTERVAL.toNanos(), TimeUnit.NANOSECONDS, this::onOwnThread)
        .execute(retry);
  }

  @Override
  public Optional<String> outage() {
    return outage;
  }

  private void giveUp(KringleException why) {
    stopping = true;
    calls.close();
    ended.completeExceptionally(why);
  }

  private void stopInOrder() {
    if (stopping) {
      return;
    }
    stopping = true;
    NodeInstance present = current;
    if (outage.isPresent()) {
      calls.close();
    } else if (present != null) {
      CompletableFuture<Boolean> left = new CompletableFuture<>();
      present.mailbox().tell(stack -> stack.lifecycle().stop(() -> left.complete(true)));
      try {
        Duration timeout = config.departureTimeout();
        await(left, timeout, "leaving the ring took longer than " + DurationText.of(timeout));
      } catch (KringleException late) {
        LOG.warn("{}: stopping the node immediately", late.getMessage());
      }
      calls.close();
      present.close();
    }
    ended.complete(null);
  }

  private void closeForGood() {
    if (stopping) {
      return;
    }
    stopping = true;
    calls.close();
    instance().close();
    factory.leftForGood();
    ended.complete(null);
  }

  private static <T> T await(CompletableFuture<T> future, Duration timeout, String otherwise) {
    try {
      return future.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
    } catch (CompletionException failed) {
      throw explain(failed, otherwise);
    }
  }

  private static KringleException explain(CompletionException failed, String late) {
    Throwable cause = ApiFailures.cause(failed);
    if (cause instanceof KringleException known) {
      return known;
    }
    return ApiFailures.cannotStart(
        cause instanceof TimeoutException ? late : "internal node failure: " + cause, failed);
  }
}
