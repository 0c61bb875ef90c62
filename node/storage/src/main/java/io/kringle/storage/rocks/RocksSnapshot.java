package io.kringle.storage.rocks;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.storage.table.TableReader;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * Reads the tables as of one moment, on any thread, and leaves the caches to the requests. Only the
 * node's thread may call {@link #read} and {@link #close}.
 */
final class RocksSnapshot extends TableReader implements ArcStorage.View {

  private final RocksTables tables;
  private final RocksReads reads;
  private final RocksFault fault;
  private final Snapshot moment;

  /** The running jobs. Releasing the snapshot beneath one would crash the process. */
  private int jobs;

  private boolean closed;

  /** Takes a snapshot. No write may be running. */
  RocksSnapshot(RocksTables tables, RocksReads reads, RocksFault fault) {
    this.tables = tables;
    this.reads = reads;
    this.fault = fault;
    this.moment = tables.view();
  }

  @Override
  public <T> void read(Supplier<T> job, Consumer<T> done) {
    if (closed) {
      throw new IllegalStateException("the view is closed");
    }
    jobs++;
    reads.offload(
        job,
        result -> {
          jobs--;
          releaseIfUnused();
          done.accept(result.get());
        });
  }

  @Override
  protected Optional<Bytes> get(Table table, Bytes key) {
    reads.checkOpen();
    try {
      return tables.get(table, moment, key);
    } catch (RocksDBException e) {
      throw fault.unreadable(e);
    }
  }

  @Override
  protected void visit(Table table, Span span, Predicate<Row> visitor) {
    reads.checkOpen();
    try {
      tables.visit(table, moment, span, visitor);
    } catch (RocksDBException e) {
      throw fault.unreadable(e);
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      releaseIfUnused();
    }
  }

  private void releaseIfUnused() {
    if (closed && jobs == 0) {
      tables.release(moment);
    }
  }
}
