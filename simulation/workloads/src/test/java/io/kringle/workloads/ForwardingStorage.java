package io.kringle.workloads;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.WritePressure;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Wraps the storage of a simulated node, and forwards what a subclass does not override. */
public class ForwardingStorage implements ArcStorage {
  private final ArcStorage storage;

  protected ForwardingStorage(ArcStorage storage) {
    this.storage = storage;
  }

  @Override
  public Batch batch() {
    return storage.batch();
  }

  @Override
  public void commit(Batch batch, Consumer<Result<Void>> durable) {
    storage.commit(batch, durable);
  }

  @Override
  public void commitReplayable(Batch batch, Consumer<Result<Void>> written) {
    storage.commitReplayable(batch, written);
  }

  @Override
  public void commitAhead(Batch batch, Consumer<Result<Void>> durable) {
    storage.commitAhead(batch, durable);
  }

  @Override
  public List<Meta> metas() {
    return storage.metas();
  }

  @Override
  public List<LogEntry> log(long arc, long first, long last, int maxBytes) {
    return storage.log(arc, first, last, maxBytes);
  }

  @Override
  public Optional<Bytes> record(Id id, String key) {
    return storage.record(id, key);
  }

  @Override
  public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
    return storage.scan(arc, after, maxBytes);
  }

  @Override
  public void index(String prefix, String from, IndexVisitor visitor) {
    storage.index(prefix, from, visitor);
  }

  @Override
  public void index(KeyRange range, IndexVisitor visitor) {
    storage.index(range, visitor);
  }

  @Override
  public View view() {
    return storage.view();
  }

  @Override
  public long count(Arc arc) {
    return storage.count(arc);
  }

  @Override
  public StorageSpace space() {
    return storage.space();
  }

  @Override
  public long sequence() {
    return storage.sequence();
  }

  @Override
  public void close() {
    storage.close();
  }

  @Override
  public boolean prefetch(Reads reads, int maxLoads, Runnable loaded) {
    return storage.prefetch(reads, maxLoads, loaded);
  }

  @Override
  public boolean isCached(Reads reads) {
    return storage.isCached(reads);
  }

  @Override
  public WritePressure pressure() {
    return storage.pressure();
  }

  @Override
  public Optional<Duration> slowCommits() {
    return storage.slowCommits();
  }

  @Override
  public Optional<String> failure() {
    return storage.failure();
  }

  @Override
  public void probe(Consumer<Boolean> isWritable) {
    storage.probe(isWritable);
  }
}
