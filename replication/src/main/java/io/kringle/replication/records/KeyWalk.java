package io.kringle.replication.records;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.replication.KeyScan;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits the records of one Raft group in key order, by the node's key index, as far as one reply
 * can hold them. The index also has the keys of other arcs, and of dropped ones; they are skipped.
 */
public final class KeyWalk {
  /** Limits the work of one step. It is enough keys of any arcs to fill a page twice. */
  static final int MAX_KEYS = 2 * KeyScan.MAX_LIMIT;

  private static final int MAX_READ_BYTES = 2 << 20;

  /** Limits the reply, unless it has a single record. */
  public static final int MAX_REPLY_BYTES = 256 * 1024;

  /** An upper bound of what a reply holds per record, besides key, content type and value. */
  private static final int RECORD_OVERHEAD = 64;

  /** The lowest key above all internal keys. */
  private static final String AFTER_INTERNAL = Names.INTERNAL.replace('/', (char) ('/' + 1));

  private final Replica replica;
  private final Arc ids;
  private final int limit;
  private final boolean withValues;
  private final BiPredicate<String, StoredState> each;
  private Predicate<StoredState> isVisited = StoredState::isIndexed;
  private int maxKeys = MAX_KEYS;
  private Codec codec;

  /** Takes the keys for which the index vouches at {@code now}; null to read every record. */
  private @Nullable Consumer<String> certain;

  private boolean listsKeys;
  private long now;
  private int keys;
  private int records;
  private int readBytes;
  private int replyBytes;
  private Optional<String> next = Optional.empty();
  private Optional<Id> damaged = Optional.empty();

  /**
   * Creates a walk over the records on {@code ids}, until {@code each} has accepted {@code limit}.
   */
  public KeyWalk(
      Replica replica,
      Arc ids,
      int limit,
      boolean withValues,
      BiPredicate<String, StoredState> each) {
    this.replica = replica;
    this.codec = replica.node.codec;
    this.ids = ids;
    this.limit = limit;
    this.withValues = withValues;
    this.each = each;
  }

  /** Makes the walk also visit the records that have an alarm and no value. Returns this. */
  KeyWalk withAlarms() {
    isVisited = StoredState::isInKeyIndex;
    return this;
  }

  /** Ends the walk after at most this many keys of any arcs. */
  void limitKeys(int count) {
    maxKeys = count;
  }

  /**
   * Reads no record that, by the index, has a value at the arc's {@code time}, and passes its key
   * to an action instead.
   *
   * @param areListed whether these keys count towards the limits of the reply
   */
  void trustIndex(long time, boolean areListed, Consumer<String> action) {
    now = time;
    listsKeys = areListed;
    certain = action;
  }

  /** Makes {@link #dryRun} safe on the thread that owns a codec. */
  void decodeWith(Codec own) {
    codec = own;
  }

  /**
   * Walks over the keys that {@linkplain KeyScan#matches match} a prefix, until a limit. Returns
   * the first of them that it did not visit.
   */
  public Optional<String> run(String prefix, String from) {
    Optional<String> stop = dryRun(replica.node.storage, prefix, from);
    reportDamage();
    return stop;
  }

  void reportDamage() {
    damaged.ifPresent(replica::damaged);
  }

  /** Walks as {@link #run} does, but reports no damage. */
  public Optional<String> dryRun(StorageReader reader, String prefix, String from) {
    Predicate<String> isHidden = key -> !KeyScan.matches(prefix, key);
    Optional<String> stop = walk(reader, prefix, from, isHidden);
    return stop.filter(isHidden).isPresent() && !isDamaged()
        ? walk(reader, prefix, AFTER_INTERNAL, key -> false)
        : stop;
  }

  private Optional<String> walk(
      StorageReader reader, String prefix, String from, Predicate<String> stopsAt) {
    next = Optional.empty();
    reader.index(
        prefix,
        from,
        (key, until) -> {
          if (StorageKeys.isReserved(key)) {
            return false;
          }
          next =
              stopsAt.test(key) || !visit(reader, key, until) ? Optional.of(key) : Optional.empty();
          return next.isEmpty();
        });
    return next;
  }

  /** Whether the walk has ended at a corrupt record. */
  public boolean isDamaged() {
    return damaged.isPresent();
  }

  /** Returns false if the key must wait for the next request. */
  private boolean visit(StorageReader reader, String key, long until) {
    if (keys++ >= maxKeys || readBytes >= MAX_READ_BYTES) {
      return false;
    }
    Id id = Id.ofKey(key);
    if (!ids.contains(id)) {
      return true;
    }
    if (records == limit) {
      return false;
    }
    if (certain != null && (until == 0 || now < until)) {
      if (listsKeys && !reserve(replyBytes(key, Optional.empty(), 0))) {
        return false;
      }
      records += listsKeys ? 1 : 0;
      certain.accept(key);
      return true;
    }
    Optional<StoredState> state = RecordRows.read(codec, ArcMarks.NONE, reader, id, key);
    if (state.isEmpty()) {
      damaged = Optional.of(id);
      // In a dry run, its value may only have missed the cache.
      return !reader.equals(replica.node.storage);
    }
    return !isVisited.test(state.get()) || take(key, state.get());
  }

  /** Returns an upper bound of what one record adds to a reply. */
  public static int replyBytes(String key, Optional<String> contentType, int valueBytes) {
    int typeBytes = contentType.map(String::length).orElse(0);
    return RECORD_OVERHEAD + FieldRanges.bytes(key) + typeBytes + valueBytes;
  }

  private boolean take(String key, StoredState state) {
    int bytes =
        Math.max(
            state.value().map(Bytes::size).orElse(0),
            state.intent().map(Intent::valueBytes).orElse(0));
    readBytes += bytes;
    if (!reserve(replyBytes(key, state.contentType(), withValues ? bytes : 0))) {
      return false;
    }
    records += each.test(key, state) ? 1 : 0;
    return true;
  }

  private boolean reserve(int bytes) {
    replyBytes += bytes;
    return records == 0 || replyBytes <= MAX_REPLY_BYTES;
  }
}
