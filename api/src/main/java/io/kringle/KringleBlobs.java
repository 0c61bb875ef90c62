package io.kringle;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores files of up to 64 GiB, and distributes them to many nodes in about the time of one copy.
 *
 * <pre>{@code
 * BlobInfo model = node.blobs().put(Path.of("model.bin"), BlobOptions.DEFAULT.name("model")).await();
 * node.blobs().get("model", Path.of("/srv/model.bin")).await();
 * }</pre>
 *
 * <p>A blob is immutable, and its id is derived from its content: 64 hexadecimal digits, the
 * SHA-256 of the list of its pieces' hashes. Nodes fetch pieces from each other while they are
 * still downloading (Cohen, "Incentives Build Robustness in BitTorrent", 2003), and verify each
 * piece before anyone can read it.
 *
 * <p>A parameter named {@code blob} is an id or a name. The operation fails with {@code NOT_FOUND}
 * if the ring has no such blob. A name has 1 to 255 characters, and must not have the form of an
 * id. A blob has at most 32 names. All methods are thread-safe. In a simulated ring, they fail with
 * {@code REFUSED}.
 */
public interface KringleBlobs {
  /** The maximum length of a blob in bytes: 64 GiB. */
  long MAX_LENGTH = 64L << 30;

  /** The maximum number of blobs that {@link #list} returns at a time. */
  int MAX_PAGE_SIZE = 1000;

  /** Stores a file with the {@linkplain BlobOptions#DEFAULT default options}. */
  default KringleFuture<BlobInfo> put(Path file) {
    return put(file, BlobOptions.DEFAULT);
  }

  /**
   * Stores a file. Storing the same content again returns the same id, and can raise the number of
   * copies but not lower it.
   *
   * @return completes when the requested number of nodes have all pieces on disk, or all nodes of a
   *     smaller ring. Unless the options name a number, a majority suffices while members are dead
   *     or stopped. {@link BlobInfo#copies} shows the copies made. Fails with {@code UNAVAILABLE}
   *     if too many members are dead or stopped, {@code OVERLOADED} if it has waited too long
   *     behind other puts, {@code INVALID} if the file cannot be read, {@code CORRUPT} if it
   *     changes while it is read, {@code TOO_LARGE}, {@code NO_SPACE}, or {@code REFUSED} if the
   *     name does not hold the expected id
   */
  KringleFuture<BlobInfo> put(Path file, BlobOptions options);

  /**
   * Stores the remaining bytes of a stream, like {@link #put(Path, BlobOptions)}. A thread of the
   * node reads the stream, and closes it. If reading fails, nothing is stored.
   */
  KringleFuture<BlobInfo> put(InputStream content, BlobOptions options);

  /** Downloads a blob to a file, without reporting progress. */
  default KringleFuture<BlobInfo> get(String blob, Path target) {
    return get(blob, target, progress -> {});
  }

  /**
   * Downloads a blob to a file. The file appears, or is replaced, only when it is complete.
   *
   * @param progress called sequentially on a handler thread, at most ten times a second
   * @return fails with {@code NO_SPACE}, with {@code INVALID} if the target cannot be written, or
   *     with {@code UNAVAILABLE} if no reachable node has the missing pieces
   */
  KringleFuture<BlobInfo> get(String blob, Path target, Consumer<BlobProgress> progress);

  /**
   * Opens a range of a blob for reading. Only the pieces of the range are fetched, and the stream
   * blocks until the next piece has arrived. The caller must close the stream, and must not read it
   * on an event loop. A failed download is an {@code IOException} whose cause is a {@link
   * KringleException}.
   *
   * @param offset from zero to the length of the blob
   * @param length the maximum number of bytes; the range ends with the blob at the latest
   */
  KringleFuture<InputStream> read(String blob, long offset, long length);

  /**
   * Makes every node of the ring download a blob, and returns the result of each node. Fails with
   * {@code UNAVAILABLE} if not all nodes can be listed.
   */
  KringleFuture<List<BlobDelivery>> distribute(String blob);

  /**
   * Makes every node with a {@linkplain RingMember#tags tag} download a blob. A node that does not
   * respond, and whose tags are unknown, is among the results too.
   */
  KringleFuture<List<BlobDelivery>> distribute(String blob, String tag);

  /** Returns the description of a blob, without asking the nodes that store it. */
  KringleFuture<BlobInfo> info(String blob);

  /**
   * Returns the description of a blob, and the pieces on its holders and on a sample of the nodes
   * that cache it.
   */
  KringleFuture<BlobStatus> stat(String blob);

  /**
   * Lists the blobs of the ring.
   *
   * @param cursor empty for the first page, then {@link BlobPage#next}
   * @param limit from 1 to {@link #MAX_PAGE_SIZE}
   */
  KringleFuture<BlobPage> list(String cursor, int limit);

  /** Downloads a blob to this node, and exempts it from eviction, also after a restart. */
  KringleFuture<Void> pin(String blob);

  /** Allows this node to evict a blob again. */
  KringleFuture<Void> unpin(String blob);

  /**
   * Deletes a blob and its names. All nodes then free its space, even if it is pinned. An id also
   * deletes the copies that nodes have kept although the ring does not list the blob.
   *
   * @return whether the blob existed
   */
  KringleFuture<Boolean> delete(String blob);

  /** Returns the id that a name holds, or empty if the name does not exist. */
  KringleFuture<Optional<String>> resolve(String name);

  /**
   * Moves a name by compare-and-set.
   *
   * @param expected the id that the name must hold, or empty if the name must not exist
   * @param id the id of an existing blob, or empty to remove the name
   * @return whether the name held the expected id
   */
  KringleFuture<Boolean> compareAndSetName(
      String name, Optional<String> expected, Optional<String> id);
}
