package io.kringle.blobs.runtime.net;

import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.LocalCopy;
import io.kringle.blobs.runtime.disk.Purpose;
import io.kringle.node.spi.MetricsSnapshot;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * Stores the blobs of one node on disk, and exchanges their pieces with other nodes. It serves
 * every copy that it has to any peer that asks.
 *
 * <p>All methods are thread-safe, and neither block nor throw. Each stage completes once, on any
 * thread, and fails only with a {@link KringleException}. Downloads of the same blob share their
 * pieces. A download fails with {@code UNAVAILABLE} after the stall timeout, {@code NO_SPACE},
 * {@code NOT_FOUND} if the blob is {@linkplain #remove removed}, or {@code CLOSED}.
 */
public interface BlobEngine {

  /** A complete local copy that is neither evicted nor removed until it is closed. */
  interface Upload {
    /** Returns the manifest, which carries the content of a small blob. */
    Manifest manifest();

    /** Dials the nodes that want this blob until it is closed, for a node that they cannot dial. */
    void push();

    void close();

    /** Closes after a failed put, and removes the copy if it was made for this put alone. */
    void discard();
  }

  /** Copies a file into the local store. A copy that is new is provisional. */
  CompletionStage<Upload> ingest(Path file);

  /** Like {@link #ingest(Path)}, and closes the stream, also after a failure. */
  CompletionStage<Upload> ingest(InputStream content);

  /**
   * Marks a copy persistently with its purpose, and downloads its missing pieces.
   *
   * @return completes when all pieces are present; unless the purpose is {@code CACHE}, only when
   *     they are also synced to disk. Fails with {@code NO_SPACE} if the cache cannot keep the copy
   */
  CompletionStage<Void> fetch(Manifest manifest, Purpose purpose);

  /** Fetches a durable copy, which is provisional unless it exists already. */
  CompletionStage<Void> fetchProvisional(Manifest manifest);

  /** Durably removes the provisional mark, and returns whether there is a complete copy. */
  CompletionStage<Boolean> establish(BlobId id);

  /** Like {@link #remove}, if the copy is provisional and not pinned. */
  CompletionStage<Void> abandon(BlobId id);

  /** Removes the mark of a purpose, if the copy exists. */
  CompletionStage<Void> release(BlobId id, Purpose purpose);

  /**
   * Downloads a blob, and replaces the target with it atomically.
   *
   * @param progress receives the number of verified bytes, on any thread; does not block
   */
  CompletionStage<Void> copyTo(Manifest manifest, Path target, LongConsumer progress);

  /** Opens a range that lies within a blob, and starts to download the pieces of that range. */
  CompletionStage<InputStream> read(Manifest manifest, long offset, long length);

  /** Deletes a copy whatever its marks, unless it is absent or an {@link Upload} of it is open. */
  CompletionStage<Void> remove(BlobId id);

  /** Deletes the copies of a node that has left. Their transfers fail with {@code CLOSED}. */
  CompletionStage<Void> erase(List<BlobId> ids);

  /**
   * Returns the shards of the catalog in which a copy may have changed since the previous call, and
   * on request all shards that have a copy. Called when the node starts and then periodically, so
   * it must create no directory or thread on a node without blobs.
   */
  CompletionStage<BitSet> changedShards(boolean includesUsed);

  /** Returns the bytes that further blobs can take, if cached copies are evicted. */
  CompletionStage<Long> room();

  /** Returns why the disk has taken no blob at all since a write failed. Does not block. */
  Optional<KringleException> writeFault();

  /** Lists the copies of the blobs in one shard of the catalog. */
  CompletionStage<List<LocalCopy>> list(int shard);

  /** Returns one element of {@link #list}. */
  CompletionStage<Optional<LocalCopy>> find(BlobId id);

  /** Adds the metrics of transfers and disk space. */
  void metrics(MetricsSnapshot metrics);

  /** Fails all pending and later operations with {@code CLOSED}, and releases files and threads. */
  void close();
}
