package io.kringle.storage.rocks;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.Meta;
import io.kringle.replication.Integrity;
import io.kringle.storage.StorageProvider;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.storage.table.TableReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/** Reads a damaged database without changing it. Corrupt records of its logs are skipped. */
final class RocksRemains extends TableReader implements StorageProvider.Remains {
  private final RocksTables tables;
  private final Integrity integrity;
  private final List<Meta> metas = new ArrayList<>();

  private RocksRemains(RocksTables tables, Integrity integrity) {
    this.tables = tables;
    this.integrity = integrity;
  }

  /** Returns empty unless all metadata can be read. */
  static Optional<RocksRemains> open(Path directory) {
    try {
      Integrity marked = integrityOf(directory);
      long synced = new SyncedSequence(directory).read();
      RocksTables tables = RocksTables.openRemains(directory);
      boolean isCutShort = marked == Integrity.INTACT && synced > tables.sequence();
      RocksRemains remains = new RocksRemains(tables, isCutShort ? Integrity.TRUNCATED : marked);
      try {
        remains.visit(Table.META, Keys.metas(), row -> remains.metas.add(row.meta()));
        return Optional.of(remains);
      } catch (UncheckedIOException unreadable) {
        remains.close();
        return Optional.empty();
      }
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static Integrity integrityOf(Path directory) throws IOException {
    Integrity marked = IntegrityMarker.read(directory, PageCache.identity(directory)).integrity();
    boolean isTorn =
        LogScan.scanLast(directory).filter(flaw -> flaw.kind() == LogScan.Kind.TORN).isPresent();
    return marked == Integrity.INTACT && isTorn ? Integrity.TRUNCATED : marked;
  }

  @Override
  public long sequence() {
    return tables.sequence();
  }

  @Override
  public Integrity integrity() {
    return integrity;
  }

  @Override
  public List<Meta> metas() {
    return List.copyOf(metas);
  }

  @Override
  protected Optional<Bytes> get(Table table, Bytes key) {
    try {
      return tables.get(table, key);
    } catch (RocksDBException e) {
      throw new UncheckedIOException(new IOException(e));
    }
  }

  @Override
  protected void visit(Table table, Span span, Predicate<Row> visitor) {
    try {
      tables.visit(table, null, span, visitor);
    } catch (RocksDBException e) {
      throw new UncheckedIOException(new IOException(e));
    }
  }

  @Override
  public void close() {
    tables.close();
  }
}
