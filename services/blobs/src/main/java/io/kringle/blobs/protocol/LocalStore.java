package io.kringle.blobs.protocol;

import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Async;
import io.kringle.common.Result;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gives the protocol access to the blobs on this node's disk. Each callback runs once, in a later
 * step of the node.
 */
public interface LocalStore {

  /**
   * Returns the shards whose copies may have changed since the last call.
   *
   * @param includesUsed whether to add every shard that has a copy. The store outlives a restart of
   *     the layers within their process, so a caller cannot assume that its first call is the first
   */
  void changedShards(boolean includesUsed, Consumer<Result<BitSet>> done);

  void list(int shard, Consumer<Result<List<LocalCopy>>> done);

  void find(BlobId id, Consumer<Result<Optional<LocalCopy>>> done);

  /** Returns the bytes that further blobs can take, if cached copies are evicted. */
  Async<Long> room();

  /** Returns why the disk has taken no blob at all since a write failed. Does not block. */
  Optional<KringleException> writeFault();

  /** Downloads the missing pieces. A durable copy is also marked and synced. */
  Async<Boolean> fetch(Manifest manifest, boolean isDurable);

  /** Fetches a durable copy for a first put. The copy is provisional unless it exists already. */
  Async<Boolean> fetchProvisional(Manifest manifest);

  /** Durably removes the provisional mark, and returns whether the node has a complete copy. */
  Async<Boolean> establish(BlobId id);

  /** Changes copies. A change that fails is left out. */
  void change(Map<BlobId, CopyChange> changes, Runnable done);

  /** Deletes copies because this node has left, and is about to end. */
  void erase(List<BlobId> ids, Runnable done);
}
