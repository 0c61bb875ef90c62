package io.kringle.peers.runtime;

import io.kringle.KringleException;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.peers.protocol.PeerDirectory.Entry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Saves known peers to disk, off the event loop. Changes during a write share the next write. */
final class PeerStore {
  private static final Logger LOG = Logs.get(PeerStore.class);

  private final PeerDirectoryFile file;
  private final Executor writer;
  private final AtomicReference<@Nullable Change> next = new AtomicReference<>();
  private volatile CompletableFuture<Void> latest = CompletableFuture.completedFuture(null);

  private record Change(List<Entry> entries, CompletableFuture<Void> written) {}

  PeerStore(PeerDirectoryFile file, Executor writer) {
    this.file = file;
    this.writer = writer;
  }

  /** Schedules a write. Called in steps of the node. */
  void save(List<Entry> entries) {
    Change waiting = next.get();
    if (waiting == null || !next.compareAndSet(waiting, new Change(entries, waiting.written()))) {
      latest = new CompletableFuture<>();
      next.set(new Change(entries, latest));
      writer.execute(this::flush);
    }
  }

  /** Returns a future that completes when all changes so far are in the file. */
  CompletableFuture<Void> written() {
    return latest;
  }

  /** Performs the scheduled write, if there is one. */
  synchronized void flush() {
    Change change = next.getAndSet(null);
    if (change == null) {
      return;
    }
    try {
      file.write(change.entries());
      change.written().complete(null);
    } catch (IOException failure) {
      String reason = "cannot store the remembered peers: " + FileFailures.explain(failure);
      LOG.warn(reason);
      change
          .written()
          .completeExceptionally(new KringleException(KringleException.Kind.UNAVAILABLE, reason));
    }
  }
}
