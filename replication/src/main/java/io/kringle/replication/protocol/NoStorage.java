package io.kringle.replication.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageSpace;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The storage of a node that keeps no data (a client): it is empty, and a write is a bug. */
public final class NoStorage implements ArcStorage {

  private static IllegalStateException unsupported() {
    return new IllegalStateException("a client keeps no replicas");
  }

  @Override
  public Batch batch() {
    throw unsupported();
  }

  @Override
  public void commit(Batch batch, Consumer<Result<Void>> durable) {
    throw unsupported();
  }

  @Override
  public View view() {
    throw unsupported();
  }

  @Override
  public List<Meta> metas() {
    return List.of();
  }

  @Override
  public List<LogEntry> log(long arc, long first, long last, int maxBytes) {
    return List.of();
  }

  @Override
  public Optional<Bytes> record(Id id, String key) {
    return Optional.empty();
  }

  @Override
  public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
    return List.of();
  }

  @Override
  public void index(String prefix, String from, IndexVisitor visitor) {}

  @Override
  public void index(KeyRange range, IndexVisitor visitor) {}

  @Override
  public long count(Arc arc) {
    return 0;
  }

  @Override
  public StorageSpace space() {
    return new StorageSpace.Memory(0, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  @Override
  public long sequence() {
    return 0;
  }

  @Override
  public void close() {}
}
