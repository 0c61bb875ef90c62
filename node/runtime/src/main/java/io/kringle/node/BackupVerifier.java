package io.kringle.node;

import io.kringle.IdRange;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.spi.BlobReference;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.backup.BackupRows;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.spi.RestorePlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a backup is valid and complete, without a running node and in bounded memory. Each
 * row must be valid and in order, each ledger must have all its items, and the finished sections
 * must cover every id exactly once.
 *
 * <p>The methods throw an {@link IllegalArgumentException} at the first fault. Not thread-safe.
 */
public final class BackupVerifier {
  private static final int MAX_MISSING = 65_536;

  private final Codec codec = new KryoCodec(Schemas.all());
  private final List<IdRange> missing = new ArrayList<>();

  /** The ids of all finished sections. */
  private Optional<Arc> covered = Optional.empty();

  private Optional<Section> section = Optional.empty();
  private Counts counts = new Counts(0, 0, 0);
  private final Blobs blobs = new Blobs();
  private long version;
  private int recoveries;
  private long wallClock;

  /**
   * The amount of data in a backup.
   *
   * @param records the keys with a value, including access tokens
   * @param messages the items of ledgers: retained messages and subscription positions
   * @param items the items of collections, such as tasks and sagas
   */
  public record Counts(long records, long messages, long items) {}

  /** The blobs that some rows refer to. */
  private static final class Blobs {
    final Set<String> described = new LinkedHashSet<>();

    /** One name of each blob that has any, by id. */
    final Map<String, String> names = new LinkedHashMap<>();

    void add(BlobReference reference) {
      reference
          .referencedBlob()
          .ifPresent(id ->
              reference
                  .blobName()
                  .ifPresentOrElse(name -> names.put(id, name), () -> described.add(id)));
    }

    Stream<String> ids() {
      return Stream.concat(described.stream(), names.keySet().stream());
    }
  }

  private static final class Section {
    final Arc range;
    final Blobs blobs = new Blobs();
    Id lastId;
    String lastKey = "";

    /** The items that the latest ledger still lacks. */
    long nextItem = 1;

    long lastItem;
    long records;
    long messages;
    long items;

    Section(Arc range) {
      this.range = range;
      this.lastId = range.from();
    }
  }

  /** Starts a section, which replaces an unfinished one. */
  public void startSection(Arc range) {
    require(
        covered.isEmpty()
            || (!covered.get().isCircle()
                && range.from().equals(covered.get().to())
                && new Arc(range.from(), covered.get().from()).covers(range)),
        "its sections overlap or leave a gap");
    section = Optional.of(new Section(range));
  }

  /** Notes a section that a partial backup lacks, which replaces an unfinished one. */
  public void skipSection(Arc range) {
    startSection(range);
    finishSection();
    require(missing.size() < MAX_MISSING, "it lacks too many ranges");
    missing.add(new IdRange(range.from().toString(), range.to().toString()));
  }

  /** Returns the ranges that the backup lacks; empty unless it is partial. */
  public List<IdRange> missing() {
    return List.copyOf(missing);
  }

  /** Checks the next page of the current section. */
  public void page(byte[] encoded) {
    Section current = current();
    Content content = decode(encoded);

    version = Math.max(version, content.version());
    recoveries = Math.max(recoveries, content.recoveries());
    wallClock = Math.max(wallClock, content.wallClock());
    content.rows().forEach(row -> check(current, row));
  }

  /** Returns a page with only the rows that have a prefix and lie in a range; empty without any. */
  public Optional<byte[]> select(byte[] encoded, String prefix, Arc range) {
    Content content = decode(encoded);
    List<Row> rows =
        content.rows().stream()
            .filter(row -> row.key().startsWith(prefix) && range.contains(row.id()))
            .toList();
    return rows.isEmpty() ? Optional.empty() : Optional.of(codec.encode(content.with(rows)));
  }

  private Content decode(byte[] encoded) {
    Result<Content> decoded = BackupRows.decode(codec, Bytes.of(encoded));
    if (decoded instanceof Result.Failed<Content> failed) {
      throw new IllegalArgumentException(failed.failure().message());
    }
    return ((Result.Ok<Content>) decoded).value();
  }

  private void check(Section in, Row row) {
    Id id = row.id();
    Id from = in.range.from();
    if (row.value() instanceof Stored.WriteReceipt) {
      // That of an unfinished transaction follows its record at once, so they have no order.
      require(in.range.contains(id), "its rows are out of order");
      return;
    }
    int order = id.minus(from).compareTo(in.lastId.minus(from));
    require(
        in.range.contains(id) && (order > 0 || (order == 0 && isAfter(row.key(), in.lastKey))),
        "its rows are out of order");
    if (row.value() instanceof LedgerItems items) {
      require(
          order == 0 && items.first() == in.nextItem && items.last() <= in.lastItem,
          "a topic has unexpected messages");
      in.nextItem = items.last() + 1;
      in.messages += items.payloads().size();
    } else {
      requireCompleteLedger(in);
    }
    if (row.value() instanceof LedgerHead head) {
      in.nextItem = head.first();
      in.lastItem = head.last();
    } else if (row.value() instanceof StoredState state) {
      version = Math.max(version, state.version());
      in.records += state.value().isPresent() ? 1 : 0;
    } else if (row.value() instanceof Stored.CollectionItem item
        && !CollectionClock.isClock(row.key())) {
      require(
          in.lastKey.startsWith(StorageKeys.ofCollectionItem(id, CollectionClock.KEY)),
          "a collection has no clock");
      in.items++;
      blobOf(item).ifPresent(in.blobs::add);
    }
    in.lastId = id;
    in.lastKey = row.key();
  }

  private Optional<BlobReference> blobOf(Stored.CollectionItem item) {
    try {
      return codec.decode(item.value().array()) instanceof BlobReference reference
          ? Optional.of(reference)
          : Optional.empty();
    } catch (MalformedMessageException ignoredByAllFeatures) {
      return Optional.empty();
    }
  }

  /** Returns the ids of the blobs that the finished sections and the current one refer to. */
  public Set<String> blobs() {
    return Stream.concat(blobs.ids(), section.stream().flatMap(current -> current.blobs.ids()))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /**
   * Returns a name of a blob that the finished sections name but do not describe. That happens if
   * the blob was stored between the snapshots of two sections.
   */
  public Optional<String> nameOfUndescribedBlob(String id) {
    return Optional.ofNullable(blobs.names.get(id)).filter(name -> !blobs.described.contains(id));
  }

  /** Returns a name of a blob in the current section. */
  public Optional<String> currentNameOfBlob(String id) {
    return section.map(current -> current.blobs.names.get(id));
  }

  private static boolean isAfter(String key, String other) {
    return Arrays.compareUnsigned(Bytes.utf8(key).array(), Bytes.utf8(other).array()) > 0;
  }

  private static void requireCompleteLedger(Section in) {
    require(in.nextItem > in.lastItem, "a topic lacks messages");
  }

  /** Finishes the current section. */
  public void finishSection() {
    Section done = current();
    requireCompleteLedger(done);
    blobs.described.addAll(done.blobs.described);
    blobs.names.putAll(done.blobs.names);
    covered = Optional.of(new Arc(covered.orElse(done.range).from(), done.range.to()));
    counts =
        new Counts(
            counts.records() + done.records,
            counts.messages() + done.messages,
            counts.items() + done.items);
    section = Optional.empty();
  }

  private Section current() {
    return section.orElseThrow(() -> new IllegalArgumentException("data lies outside a section"));
  }

  /** Checks that every id is accounted for, and returns the amount of data. */
  public Counts finish() {
    require(covered.filter(Arc::isCircle).isPresent(), "it does not cover the whole ring");
    return counts;
  }

  /**
   * Returns the plan for a restore now, which skips at least this many epochs beyond the backup.
   */
  public RestorePlan plan(long backup, Instant now, int epochs) {
    RestorePlan skipping = RestorePlan.skipping(epochs, backup, version, recoveries);
    long least = Math.max(version + 1, skipping.versionBase());
    return RestorePlan.at(
        now,
        Instant.ofEpochMilli(wallClock),
        new RestorePlan(backup, least, skipping.recoveries()));
  }

  private static void require(boolean condition, String fault) {
    if (!condition) {
      throw new IllegalArgumentException(fault);
    }
  }
}
