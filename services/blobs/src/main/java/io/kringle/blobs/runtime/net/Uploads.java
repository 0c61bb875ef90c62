package io.kringle.blobs.runtime.net;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.runtime.disk.BlobFile;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Keeps the copies of running puts from being removed. Thread-safe. */
final class Uploads {
  /** The blob of each open upload. Added to only under the monitor. */
  private final Map<Object, BlobId> open = new ConcurrentHashMap<>();

  private final Consumer<Consumer<SwarmLoop>> inSwarm;

  Uploads(Consumer<Consumer<SwarmLoop>> inSwarm) {
    this.inSwarm = inSwarm;
  }

  /**
   * Runs an ingest. The copy is protected before the store adopts it, because the removal that
   * follows an earlier deletion of the same content may still be under way.
   */
  BlobEngine.Upload open(Function<Consumer<BlobId>, BlobFile.Hold> ingest) {
    Object key = new Object();
    try {
      BlobFile.Hold hold = ingest.apply(id -> protect(key, id));
      inSwarm.accept(loop -> loop.ingested(hold.file().manifest().id()));
      return new Held(this, key, hold);
    } catch (RuntimeException failure) {
      open.remove(key);
      throw failure;
    }
  }

  private synchronized void protect(Object key, BlobId id) {
    open.put(key, id);
  }

  /** Runs a removal unless an upload of the blob is open. None opens meanwhile. */
  synchronized void unlessOpen(BlobId id, Runnable removal) {
    if (!open.containsValue(id)) {
      removal.run();
    }
  }

  private record Held(Uploads all, Object key, BlobFile.Hold hold) implements BlobEngine.Upload {
    @Override
    public Manifest manifest() {
      return hold.file().manifest();
    }

    @Override
    public void push() {
      all.inSwarm.accept(loop -> loop.push(manifest().id(), () -> all.open.containsKey(key)));
    }

    @Override
    public void close() {
      all.open.remove(key);
      hold.close();
    }
  }
}
