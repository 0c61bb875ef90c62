package io.kringle.node.process;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.node.LiveNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A node that has opened its port and its data directory, but has not joined its ring yet. A
 * dependency injection container needs this: it passes the node to the constructors of handlers,
 * which must exist before the node joins.
 *
 * <p>Until {@link #join}, the thread that prepared the node may use it as in {@link
 * io.kringle.KringleBuilder#beforeJoin}.
 */
public final class PreparedNode implements AutoCloseable {
  private final Thread owner = Thread.currentThread();
  private final Runnable onWait;
  private final CompletableFuture<Kringle> opened = new CompletableFuture<>();
  private final CompletableFuture<Void> mayJoin = new CompletableFuture<>();
  private final CompletableFuture<Kringle> joined = new CompletableFuture<>();

  private PreparedNode(Runnable onWait) {
    this.onWait = onWait;
  }

  /**
   * Starts a node, and blocks until it is about to join.
   *
   * @param onWait runs before this thread waits for an operation, and must throw or call {@link
   *     #join}
   * @throws KringleException if the node cannot start
   * @throws IllegalArgumentException if a setting is unknown or out of range
   */
  public static PreparedNode of(NodeBuilder builder, Runnable onWait) {
    PreparedNode prepared = new PreparedNode(onWait);
    builder.beforeJoin(prepared::pause).start().whenComplete(prepared::started);
    await(prepared.opened);
    return prepared;
  }

  private void pause(Kringle node) {
    ((LiveNode) node)
        .calls()
        .defer(
            owner,
            onWait,
            () -> {
              opened.complete(node);
              mayJoin.join();
            });
  }

  private void started(Kringle node, Throwable failure) {
    if (failure == null) {
      joined.complete(node);
    } else {
      opened.completeExceptionally(failure);
      joined.completeExceptionally(failure);
    }
  }

  /** Returns the node. Close this object instead of the node. */
  public Kringle node() {
    return opened.join();
  }

  /**
   * Joins the ring, and blocks until the node is serving. May be repeated.
   *
   * @throws KringleException if the node cannot join; it has then stopped
   */
  public void join() {
    mayJoin.complete(null);
    await(joined);
  }

  private static void await(CompletableFuture<Kringle> step) {
    try {
      step.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof KringleException known ? known : failed;
    }
  }

  /** Stops the node, whether or not it has joined, and blocks until it has stopped. */
  @Override
  public void close() {
    mayJoin.cancel(false);
    joined.exceptionally(failure -> node()).join().close();
  }
}
