package io.kringle.node.formats;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.io.Logs;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.Meta;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.Integrity;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.stored.LostWrites;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.ring.UnknownMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Converts a storage of format 1 in place: first the records, then the logs, and last the metadata.
 * Not thread-safe.
 *
 * <p>Invariant: each batch stores the {@link Progress} together with what it has converted, so a
 * migration that ends anywhere continues there, and converts nothing twice.
 */
final class Format1Migration {
  private static final Logger LOG = Logs.get(Format1Migration.class);

  /** The metadata key of the {@link Progress}; no arc has this number. */
  private static final long PROGRESS_KEY = Long.MIN_VALUE;

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  private final Codec current;
  private final int batchBytes;
  private final Codec own = new KryoCodec(new Schema().add(1, Progress.class));
  private final Format1 format1 = new Format1();
  private final Format1Rows rows;
  private final Format1Replicas replicas;
  private long reportedAt = System.nanoTime();

  /**
   * How far a migration has come.
   *
   * @param sequence the storage's sequence number before the migration
   * @param afterRecord the last converted record
   * @param log the position among the metadata of the arc whose log is next; -1 during the records
   * @param nextIndex the first entry of that log that is not converted
   */
  private record Progress(long sequence, Optional<RecordKey> afterRecord, int log, long nextIndex)
      implements Message {
    static Progress start(long sequence) {
      return new Progress(sequence, Optional.empty(), -1, 0);
    }

    Progress atLog(int position, long index) {
      return new Progress(sequence, Optional.empty(), position, index);
    }
  }

  /** The changes of one batch, and the progress after them. */
  private record Step(List<Consumer<Batch>> changes, Progress next) {}

  /** Creates a migration that reads about {@code batchBytes} for each batch. */
  Format1Migration(Codec current, int batchBytes) {
    this.current = current;
    this.batchBytes = batchBytes;
    rows = new Format1Rows(format1, current);
    replicas = new Format1Replicas(format1, rows);
  }

  static boolean hasBegun(List<Meta> metas) {
    return metas.stream().anyMatch(meta -> meta.arc() == PROGRESS_KEY);
  }

  /**
   * Tells format 1 from the later ones, which the builds of 0.6.0 have labelled as 1 too. Every
   * kind of metadata differs between them.
   *
   * @throws UnknownFormatException if the metadata has none of these formats, or several
   */
  boolean isNeeded(List<Meta> metas) {
    if (hasBegun(metas)) {
      return true;
    }
    List<Meta> later = metas.stream().filter(it -> format1.decode(it.meta()).isEmpty()).toList();
    if (!later.stream().allMatch(this::isCurrent)) {
      throw UnknownFormatException.unreadable("the metadata of a replica");
    }
    if (!later.isEmpty() && later.size() < metas.size()) {
      throw UnknownFormatException.mixed();
    }
    return later.size() < metas.size();
  }

  private boolean isCurrent(Meta meta) {
    try {
      return !(current.decode(meta.meta().array()) instanceof UnknownMessage);
    } catch (MalformedMessageException otherFormat) {
      return false;
    }
  }

  /**
   * Converts everything, and discards the result. Other builds have the same label and metadata, so
   * only this shows that the migration can reach its end.
   *
   * @throws UnknownFormatException if it cannot
   */
  void check(StorageReader source, List<Meta> metas) {
    metas.forEach(meta -> replicas.meta(meta.arc(), meta.meta()));
    for (Progress at = Progress.start(0); at.log() < metas.size(); ) {
      at = step(source, metas, at).next();
      report("checking", at, metas);
    }
  }

  /**
   * Begins or continues the migration.
   *
   * @param commit commits a batch that its argument fills, and waits until it is durable
   */
  void run(ArcStorage storage, Consumer<Consumer<Batch>> commit) {
    List<Meta> metas = storage.metas().stream().filter(it -> it.arc() != PROGRESS_KEY).toList();
    Progress at =
        storage.metas().stream()
            .filter(it -> it.arc() == PROGRESS_KEY)
            .map(it -> (Progress) own.decode(it.meta().array()))
            .findAny()
            .orElseGet(() -> Progress.start(storage.sequence()));
    while (at.log() < metas.size()) {
      Step step = step(storage, metas, at);
      commit.accept(batch -> {
        step.changes().forEach(change -> change.accept(batch));
        batch.putMeta(PROGRESS_KEY, Bytes.of(own.encode(step.next())));
      });
      at = step.next();
      report("converting", at, metas);
    }
    finish(storage, commit, metas, at);
  }

  private Step step(StorageReader source, List<Meta> metas, Progress at) {
    return at.log() < 0 ? records(source, at) : entries(source, metas.get(at.log()).arc(), at);
  }

  private Step records(StorageReader source, Progress at) {
    List<StoredRecord> chunk = source.scan(Arc.CIRCLE, at.afterRecord(), batchBytes);
    List<Consumer<Batch>> changes = new ArrayList<>();
    for (StoredRecord row : chunk) {
      Format1Rows.Converted converted = rows.sealed(row.key(), row.record());
      if (!converted.row().equals(row.record())) {
        changes.add(batch -> batch.putRecord(row.id(), row.key(), converted.row()));
      }
      converted
          .indexedUntil()
          .filter(time -> time != 0)
          .ifPresent(time -> changes.add(batch -> batch.putKey(row.key(), time)));
    }
    return new Step(
        changes,
        chunk.isEmpty()
            ? at.atLog(0, 0)
            : new Progress(at.sequence(), Optional.of(StoredRecord.lastKey(chunk)), -1, 0));
  }

  private Step entries(StorageReader source, long arc, Progress at) {
    List<LogEntry> chunk = source.log(arc, at.nextIndex(), Long.MAX_VALUE, batchBytes);
    List<Consumer<Batch>> changes = new ArrayList<>();
    for (LogEntry entry : chunk) {
      Bytes converted = encode(replicas.entry(arc, entry.index(), entry.entry()));
      changes.add(batch -> batch.putLog(arc, entry.index(), converted));
    }
    return new Step(
        changes,
        chunk.isEmpty()
            ? at.atLog(at.log() + 1, 0)
            : at.atLog(at.log(), chunk.getLast().index() + 1));
  }

  /**
   * Converts the metadata, and takes the migration's own writes out of the sequence number. Other
   * nodes compare that number with the last one that they have seen, so a higher one would hide
   * writes that this disk had lost before the upgrade.
   */
  private void finish(
      ArcStorage storage, Consumer<Consumer<Batch>> commit, List<Meta> metas, Progress at) {
    // Engines count batches or changes. A batch with as many changes shows what the last one adds.
    long before = storage.sequence();
    commit.accept(batch -> {
      metas.forEach(meta -> batch.putMeta(meta.arc(), meta.meta()));
      batch.removeMeta(LostWrites.META_KEY);
      batch.putMeta(PROGRESS_KEY, Bytes.of(own.encode(at)));
    });
    long end = storage.sequence() + (storage.sequence() - before);
    LostWrites lost =
        new LostWrites(
            at.sequence() - end,
            isInDoubt(metas)
                ? List.of(new LostWrites.Border(Id.ZERO, Integrity.TRUNCATED))
                : List.of());
    commit.accept(batch -> {
      metas.forEach(
          meta -> batch.putMeta(meta.arc(), encode(replicas.meta(meta.arc(), meta.meta()))));
      batch.putMeta(LostWrites.META_KEY, encode(lost));
      batch.removeMeta(PROGRESS_KEY);
    });
  }

  private boolean isInDoubt(List<Meta> metas) {
    return metas.stream()
        .anyMatch(meta ->
            format1.decode(meta.meta()).orElse(null) instanceof Format1.Disks disks
                && disks.doubted().isPresent());
  }

  private Bytes encode(Message message) {
    return Bytes.of(current.encode(message));
  }

  private void report(String activity, Progress at, List<Meta> metas) {
    if (System.nanoTime() - reportedAt < REPORT_INTERVAL.toNanos()) {
      return;
    }
    reportedAt = System.nanoTime();
    if (at.afterRecord().isPresent()) {
      // Records lie in the order of their hashes, which are spread evenly.
      long percent =
          Long.divideUnsigned(at.afterRecord().get().id().high(), Long.divideUnsigned(-1, 100));
      LOG.info("upgrading from format 1: {} the records, at {} % of the ids", activity, percent);
    } else {
      LOG.info(
          "upgrading from format 1: {} the logs, {} of {} done", activity, at.log(), metas.size());
    }
  }
}
