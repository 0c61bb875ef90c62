package io.kringle.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stores a node's replicas in four sorted tables, which are changed in atomic batches. Metadata is
 * keyed by arc number, the log by arc number and index, and records by id and key. The key index
 * maps keys to their expiry, and the caller maintains it. A committed batch is readable
 * immediately, even before it is durable. Batches become durable atomically, in commit order.
 *
 * <p>Reads are synchronous, and one that misses the cache blocks the node. So a step calls {@link
 * #prefetch} before it changes anything, and is repeated once the data is in memory (ADR 46).
 */
public interface ArcStorage extends StorageReader {

  /** Creates an empty batch. */
  Batch batch();

  /**
   * Commits a batch, which is readable when this returns unless the write failed.
   *
   * @param durable called once: in a later step when the batch is durable or has failed to become
   *     so, or within this call if the write failed
   */
  void commit(Batch batch, Consumer<Result<Void>> durable);

  /**
   * Commits changes of records and keys that replaying the log could restore. They are readable at
   * once, but the engine may keep them in memory, and write them later and in any order. A crash
   * may then lose any of them. They become durable no later than the next {@link #commit}.
   *
   * @param written called once, in commit order, when these changes would become durable no later
   *     than a {@link #commitAhead}. That takes at most a few seconds. A failure is reported as in
   *     {@link #commit}
   */
  default void commitReplayable(Batch batch, Consumer<Result<Void>> written) {
    commit(batch, written);
  }

  /**
   * Commits changes of logs and metadata as {@link #commit} does, but ahead of the {@linkplain
   * #commitReplayable replayable} changes that are not written yet.
   */
  default void commitAhead(Batch batch, Consumer<Result<Void>> durable) {
    commit(batch, durable);
  }

  /**
   * Returns whether writes that were reported as durable may be missing: {@link
   * Integrity#TRUNCATED} after a power failure that may have taken unsynced writes, and {@link
   * Integrity#DAMAGED} if the storage was opened as of a point before corrupt data. The result
   * survives restarts until {@link #integrityRecorded} is called.
   */
  default Integrity integrity() {
    return Integrity.INTACT;
  }

  /** Resets {@link #integrity}, after the caller has stored its consequences in a synced batch. */
  default void integrityRecorded() {}

  /**
   * Sets metadata that describes the {@linkplain #commitReplayable replayable} changes. Whenever
   * the engine starts to write such changes, it first stores the supplier's result under this key.
   * So no crash leaves one of them without metadata that is at least as recent.
   *
   * @param meta called on the node's thread, possibly within a commit; must not use the storage
   */
  default void writeBeforeReplayable(long key, Supplier<Bytes> meta) {}

  /**
   * Stores the {@linkplain #writeBeforeReplayable metadata of the replayable changes}, although
   * they may stay in memory: no later than the next commit, and unless the disk is slow, without
   * waiting for one. It starts no sync, so only the next commit makes it durable.
   */
  default void writeReplayableMeta() {}

  /** Returns the metadata of all arcs. */
  List<Meta> metas();

  /**
   * Runs {@code reads} against the cache alone, and starts to load what they miss, without
   * blocking. Loaded data may be evicted at any time, so no result may depend on this method. An
   * engine that has all data in memory does nothing.
   *
   * @param maxLoads the number of misses after which all further reads find nothing
   * @param loaded called once, in a later step, when the loads have ended or failed; not called if
   *     this method returns false, or after {@link #close}
   * @return whether a read missed the cache
   */
  default boolean prefetch(Reads reads, int maxLoads, Runnable loaded) {
    return false;
  }

  /** Returns whether {@link #prefetch} would find everything in memory. Loads nothing. */
  default boolean isCached(Reads reads) {
    return true;
  }

  /**
   * Runs a long read on a snapshot of the records and the key index, without blocking. The snapshot
   * has all earlier commits, and perhaps later {@linkplain #commitReplayable replayable} ones. An
   * engine that has all data in memory may run the job within this call.
   *
   * @param job runs once, on any thread, so it must not touch the node's state. Its exception is
   *     thrown on the node's thread
   * @param done called on the node's thread; not after {@link #close}
   */
  default <T> void read(Function<StorageReader, T> job, Consumer<T> done) {
    done.accept(job.apply(this));
  }

  /** Returns a snapshot of the records, which the caller must close. */
  View view();

  /**
   * Returns the space that is left. Called twice a second and after every turn that writes, so it
   * must be cheap. An engine that frees deleted data lazily has to do so while it reports low
   * space.
   */
  StorageSpace space();

  /**
   * Returns how far the engine is behind with its background work. It must still accept commits at
   * every level, without blocking. Called twice a second and after every turn that writes its logs,
   * so it must be cheap. An engine may start to write replayable changes here.
   */
  default WritePressure pressure() {
    return WritePressure.NONE;
  }

  /**
   * Returns how long a commit takes, if the latest ones were all slow or one is overdue. Called
   * after every turn that writes, so it must be cheap. Thread-safe in an engine that can block.
   */
  default Optional<Duration> slowCommits() {
    return Optional.empty();
  }

  /**
   * Returns the error that has ended all writing, if any. What the engine has in memory may then
   * differ from its files, so only a new instance can continue. Must be cheap.
   */
  default Optional<String> failure() {
    return Optional.empty();
  }

  /**
   * Checks after a {@link #failure} whether a new instance could write, without blocking.
   *
   * @param isWritable called at most once, in a later step
   */
  default void probe(Consumer<Boolean> isWritable) {}

  /** Returns the approximate size of all stored data; empty if the engine does not know it. */
  default OptionalLong storedBytes() {
    return OptionalLong.empty();
  }

  /** Asks an engine that frees deleted data lazily to do so now, if it has the space for that. */
  default void reclaim() {}

  /** Tells such an engine whether writes are rejected for space although its own is not low. */
  default void setShortOfSpace(boolean isShort) {}

  /**
   * Returns the sequence number of the latest durable change. It grows with every commit, also
   * across restarts, so a lower number than before reveals an old copy or lost writes.
   */
  long sequence();

  /** Waits for pending batches, then releases files and threads. */
  void close();

  /** A snapshot of the records. */
  interface View extends AutoCloseable {
    /** As {@link StorageReader#scan}. */
    List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes);

    /**
     * Runs a job that scans this view, as {@link ArcStorage#read} does. The view may be closed
     * meanwhile.
     */
    default <T> void read(Supplier<T> job, Consumer<T> done) {
      done.accept(job.get());
    }

    @Override
    void close();
  }

  /** An atomic batch of changes. */
  interface Batch {
    /**
     * Makes this batch and all earlier ones survive a power failure before they count as durable,
     * even if the engine otherwise does not wait for the disk. {@link #commit} implies this.
     */
    void requireSync();

    /** Sets an arc's metadata. */
    void putMeta(long arc, Bytes meta);

    /** Removes an arc's metadata. */
    void removeMeta(long arc);

    /** Sets a log entry. */
    void putLog(long arc, long index, Bytes entry);

    /** Removes log entries from {@code first} to {@code last} inclusive. */
    void removeLog(long arc, long first, long last);

    /** Sets a record. */
    void putRecord(Id id, String key, Bytes record);

    void removeRecord(Id id, String key);

    /** Removes every record of an arc. */
    void removeRecords(Arc arc);

    /** Adds a key to the key index, or changes its expiry, which the engine only stores. */
    void putKey(String key, long expires);

    /** Removes a key from the key index. */
    void removeKey(String key);
  }

  /** Metadata of one arc. */
  record Meta(long arc, Bytes meta) {}

  /** One entry of a log. */
  record LogEntry(long index, Bytes entry) {}

  /** The storage key of a record. */
  record RecordKey(Id id, String key) {
    /** Whether a scan of an arc reaches this key after another: by id, then by the key's bytes. */
    public boolean follows(RecordKey other, Arc arc) {
      int order = id.minus(arc.from()).compareTo(other.id.minus(arc.from()));
      return order != 0
          ? order > 0
          : Arrays.compareUnsigned(key.getBytes(UTF_8), other.key.getBytes(UTF_8)) > 0;
    }
  }

  /** A record with its storage key. */
  record StoredRecord(Id id, String key, Bytes record) {
    /** Returns the storage key of the last record of a non-empty chunk, to resume a scan. */
    public static RecordKey lastKey(List<StoredRecord> chunk) {
      StoredRecord last = chunk.getLast();
      return new RecordKey(last.id, last.key);
    }
  }
}
