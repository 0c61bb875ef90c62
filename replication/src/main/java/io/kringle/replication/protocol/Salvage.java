package io.kringle.replication.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.io.Logs;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.Meta;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.StorageReader;
import io.kringle.replication.backup.SetAsideReplica;
import io.kringle.replication.context.KeyIndex;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.EntryWriter;
import io.kringle.replication.messages.stored.LostWrites;
import io.kringle.replication.messages.stored.UnreadableRanges;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Copies what can still be read of a corrupt storage into an empty one, and rebuilds the key index.
 * The replicas later repair the gaps in their records from each other.
 *
 * <p>A replica whose log is unreadable has forgotten promises. It keeps its records until a
 * snapshot replaces them, in case no other member has a better copy (ADR 14).
 */
public final class Salvage {
  private static final Logger LOG = Logs.get(Salvage.class);
  private static final int CHUNK_BYTES = 1 << 20;
  private static final long RECORDS_PER_REPORT = 500_000;

  /** The precision with which the end of an unreadable range is found: 2^-32 of the circle. */
  private static final Id MIN_STEP = Id.fromWords(1L << Integer.SIZE, 0, 0);

  /** Beyond this many gaps, the last one grows over the later ones, and all between. */
  private static final int MAX_GAPS = 1_000;

  private final StorageReader source;
  private final Codec codec;
  private final Consumer<Consumer<Batch>> target;
  private final List<Arc> gaps = new ArrayList<>();
  private boolean hasAllLogs = true;
  private long copied;

  /**
   * Creates an instance for one copy.
   *
   * @param source throws {@link UncheckedIOException} from each read that meets damage
   * @param target commits a batch that its argument fills, and waits for that
   */
  public Salvage(StorageReader source, Codec codec, Consumer<Consumer<Batch>> target) {
    this.source = source;
    this.codec = codec;
    this.target = target;
  }

  /**
   * Makes the copy, and returns whether it has all logs. Otherwise it must count as damaged.
   *
   * @param sequenceLag returns how far the target's sequence number is behind that of the source.
   *     Other nodes would take a lower number than before for lost writes
   */
  public boolean copy(List<Meta> metas, LongSupplier sequenceLag) {
    Optional<Id> next = Optional.of(Id.ZERO);
    while (next.isPresent()) {
      next = copyRecords(next.get()).flatMap(this::skipDamage);
    }
    LostWrites lost = new LostWrites(0, List.of());
    List<Arc> ranges = new ArrayList<>();
    for (Meta stored : metas) {
      Message meta = codec.decode(stored.meta().array());
      switch (meta) {
        case UnreadableRanges earlier -> gaps.addAll(earlier.arcs());
        case LostWrites earlier -> lost = earlier;
        case ArcMeta replica -> {
          ranges.add(replica.configuration().arc());
          copyReplica(stored.arc(), replica);
        }
        case SetAsideReplica kept -> copyPages(stored.arc(), kept);
        default -> putMeta(stored.arc(), meta);
      }
    }
    List<Arc> ofReplicas =
        gaps.stream()
            .flatMap(gap -> ranges.stream().flatMap(range -> gap.within(range).stream()))
            .toList();
    putMeta(UnreadableRanges.META_KEY, UnreadableRanges.of(ofReplicas));
    putMeta(
        LostWrites.META_KEY,
        new LostWrites(lost.offset() + sequenceLag.getAsLong(), lost.borders()));
    return hasAllLogs;
  }

  private void putMeta(long key, Message meta) {
    target.accept(batch -> batch.putMeta(key, Bytes.of(codec.encode(meta))));
  }

  /**
   * Copies the records from an id on. If it meets damage, it returns the id that it has reached.
   */
  private Optional<Id> copyRecords(Id from) {
    Optional<RecordKey> last = Optional.empty();
    // Smaller and smaller chunks get as close to the damage as possible.
    for (int bytes = CHUNK_BYTES; bytes > 0; ) {
      Optional<List<StoredRecord>> chunk = scan(from, last, bytes);
      if (chunk.isEmpty()) {
        bytes /= 2;
      } else if (chunk.get().isEmpty()) {
        return Optional.empty();
      } else {
        target.accept(batch -> chunk.get().forEach(row -> put(row, batch)));
        last = Optional.of(StoredRecord.lastKey(chunk.get()));
      }
    }
    return Optional.of(last.map(RecordKey::id).orElse(from));
  }

  private void put(StoredRecord row, Batch batch) {
    batch.putRecord(row.id(), row.key(), row.record());
    KeyIndex.add(batch, codec, row.key(), row.record());
    if (++copied % RECORDS_PER_REPORT == 0) {
      LOG.info("Copied {} records so far", copied);
    }
  }

  /** Returns the next id from which records can be read, by an exponential search. */
  private Optional<Id> skipDamage(Id start) {
    Id skipped = start;
    Id step = MIN_STEP;
    while (true) {
      Id next = skipped.plus(step);
      boolean isPastEnd = next.compareTo(skipped) <= 0;
      if (!isPastEnd && scan(next, Optional.empty(), 1).isEmpty()) {
        skipped = next;
        step = step.plus(step);
      } else if (!step.equals(MIN_STEP)) {
        step = MIN_STEP;
      } else {
        Id from = gaps.size() < MAX_GAPS ? start : gaps.remove(gaps.size() - 1).from();
        gaps.add(new Arc(from, isPastEnd ? Id.ZERO : next));
        return isPastEnd ? Optional.empty() : Optional.of(next);
      }
    }
  }

  private Optional<List<StoredRecord>> scan(Id from, Optional<RecordKey> after, int bytes) {
    return read(() -> source.scan(new Arc(from, Id.ZERO), after, bytes));
  }

  private void copyReplica(long arc, ArcMeta meta) {
    long first = meta.base() + 1;
    long[] last = {meta.base()};
    BiConsumer<LogEntry, Batch> copier =
        (entry, batch) -> {
          batch.putLog(arc, entry.index(), entry.entry());
          last[0] = entry.index();
        };
    if (copyLog(arc, first, copier)) {
      putMeta(arc, meta);
      return;
    }
    if (last[0] >= first) {
      target.accept(batch -> batch.removeLog(arc, first, last[0]));
    }
    keepRecords(arc, meta);
  }

  /** Copies a replica that was set aside. An unreadable page becomes an empty one. */
  private void copyPages(long number, SetAsideReplica replica) {
    Bytes empty = Bytes.of(codec.encode(replica.header()));
    long unreadable = 0;
    for (long page = 1; page <= replica.pages(); page++) {
      long index = page;
      Optional<Bytes> content =
          read(() -> source.log(number, index, index, 1))
              .flatMap(entries -> entries.stream().findFirst())
              .map(LogEntry::entry);
      unreadable += content.isEmpty() ? 1 : 0;
      target.accept(batch -> batch.putLog(number, index, content.orElse(empty)));
    }
    putMeta(number, unreadable > 0 ? replica.withGaps() : replica);
    if (unreadable > 0) {
      LOG.error(
          "{} of the {} pages of the set-aside replica of {} are unreadable: a backup of it will"
              + " lack their records",
          unreadable,
          replica.pages(),
          replica.range());
    }
  }

  /** Writes the unapplied rows, because a recovery treats the whole log as committed. */
  private void keepRecords(long arc, ArcMeta meta) {
    Arc range = meta.configuration().arc();
    long[] index = {meta.applied()};
    copyLog(
        arc,
        meta.applied() + 1,
        (entry, batch) -> {
          index[0] = entry.index();
          if (codec.decode(entry.entry().array()) instanceof Entry.Rows rows) {
            EntryWriter.write(rows, entry.index(), range, codec, batch);
          }
        });
    ArcMeta.Age age =
        meta.installing()
            ? meta.kept()
            : new ArcMeta.Age(meta.configuration().generation(), index[0]);
    putMeta(
        arc,
        ArcMeta.keepingRecords(meta.configuration(), meta.term(), age, meta.marks(), meta.time()));
    hasAllLogs = false;
  }

  /** Passes a log to a writer in chunks, and returns whether it was readable to its end. */
  private boolean copyLog(long arc, long first, BiConsumer<LogEntry, Batch> writer) {
    Optional<List<LogEntry>> chunk = log(arc, first);
    while (chunk.isPresent() && !chunk.get().isEmpty()) {
      List<LogEntry> entries = chunk.get();
      target.accept(batch -> entries.forEach(entry -> writer.accept(entry, batch)));
      chunk = log(arc, entries.getLast().index() + 1);
    }
    return chunk.isPresent();
  }

  private Optional<List<LogEntry>> log(long arc, long first) {
    return read(() -> source.log(arc, first, Long.MAX_VALUE, CHUNK_BYTES));
  }

  private static <T> Optional<T> read(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (UncheckedIOException damage) {
      return Optional.empty();
    }
  }
}
