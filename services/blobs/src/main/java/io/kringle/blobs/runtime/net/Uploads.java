package io.kringle.blobs.runtime.net;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.runtime.disk.BlobFile;
import io.kringle.blobs.runtime.disk.BlobStore;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Protects the local copy of a blob from removal while its upload is in progress. Thread-safe. */
final class Uploads {
  /** The uploads that know their blob. Added to only under the monitor. */
  private final Set<Held> open = ConcurrentHashMap.newKeySet();

  private final Consumer<Consumer<SwarmLoop>> inSwarm;
  private final EngineThreads threads;

  Uploads(Consumer<Consumer<SwarmLoop>> inSwarm, EngineThreads threads) {
    this.inSwarm = inSwarm;
    this.threads = threads;
  }

  /**
   * Runs an ingest. The copy is protected before the store adopts it, because the removal that
   * follows an earlier deletion of the same content may still be under way.
   */
  BlobEngine.Upload open(BlobStore store, Function<Consumer<Manifest>, BlobFile.Hold> ingest) {
    Held upload = new Held(store);
    try {
      upload.hold = ingest.apply(manifest -> protect(upload, manifest));
    } catch (RuntimeException failure) {
      open.remove(upload);
      throw failure;
    }
    BlobId id = upload.manifest().id();
    inSwarm.accept(
        upload.needsSwarm() ? loop -> loop.ingested(id) : loop -> loop.completedLocally(id));
    return upload;
  }

  private synchronized void protect(Held upload, Manifest manifest) {
    upload.manifest = manifest;
    upload.isNew = upload.store.find(manifest.id()).isEmpty();
    open.add(upload);
  }

  /** Runs a removal unless an upload of the blob is open. None opens meanwhile. */
  synchronized void unlessOpen(BlobId id, Runnable removal) {
    if (open.stream().noneMatch(upload -> upload.manifest().id().equals(id))) {
      removal.run();
    }
  }

  /** Its fields are set before {@link #open} returns it. */
  private final class Held implements BlobEngine.Upload {
    final BlobStore store;
    @Nullable Manifest manifest;
    BlobFile.@Nullable Hold hold;

    /** Whether the node had no copy before. */
    boolean isNew;

    Held(BlobStore store) {
      this.store = store;
    }

    boolean needsSwarm() {
      return manifest().content().isEmpty();
    }

    @Override
    public Manifest manifest() {
      return Objects.requireNonNull(manifest);
    }

    @Override
    public void push() {
      if (needsSwarm()) {
        inSwarm.accept(loop -> loop.push(manifest().id(), () -> open.contains(this)));
      }
    }

    @Override
    public void close() {
      open.remove(this);
      Objects.requireNonNull(hold).close();
    }

    @Override
    public void discard() {
      close();
      if (isNew) {
        BlobFile file = Objects.requireNonNull(hold).file();
        var _ = threads.change(() -> unlessOpen(manifest().id(), () -> store.evict(file)));
      }
    }
  }
}
