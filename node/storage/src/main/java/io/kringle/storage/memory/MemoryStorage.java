package io.kringle.storage.memory;

import io.kringle.common.Bytes;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.storage.table.ChangeBatch;
import io.kringle.storage.table.Done;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.storage.table.TableStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Stores replicas on the heap, until the process ends. Commits count as durable immediately. Not
 * thread-safe.
 *
 * <p>The limit applies to the sum of all open instances, because the nodes of a JVM share its heap.
 */
public final class MemoryStorage extends TableStorage {
  private static final AtomicLong USED_BY_JVM = new AtomicLong();

  /** The share of the heap above the limit that replication may use: see {@link SpaceLevel#LOW}. */
  private static final double REPLICATION_SHARE = 0.1;

  private final Executor step;
  private final long limitBytes;
  private final long hardLimitBytes;
  private Tables tables = new Tables();

  /** The part of {@link #USED_BY_JVM} that belongs to this instance. */
  private long accountedBytes;

  /** The callbacks of replayable commits, which share one step. Adding the first schedules it. */
  private List<Consumer<Result<Void>>> unconfirmed = new ArrayList<>();

  private boolean closed;

  /**
   * Creates an empty storage.
   *
   * @param step runs a task in a later step of the node, in order, and never within the call
   * @param limitBytes heap usage from which new data is rejected
   */
  public MemoryStorage(Executor step, long limitBytes) {
    this.step = step;
    this.limitBytes = limitBytes;
    this.hardLimitBytes = limitBytes + (long) (HeapShares.maxHeapBytes() * REPLICATION_SHARE);
  }

  @Override
  public void commit(Batch batch, Consumer<Result<Void>> durable) {
    tables.commit(((ChangeBatch) batch).take());
    account();
    step.execute(() -> durable.accept(Done.RESULT));
  }

  @Override
  public void commitReplayable(Batch batch, Consumer<Result<Void>> written) {
    tables.commit(((ChangeBatch) batch).take());
    account();
    unconfirmed.add(written);
    if (unconfirmed.size() == 1) {
      step.execute(this::confirm);
    }
  }

  private void confirm() {
    List<Consumer<Result<Void>>> due = unconfirmed;
    unconfirmed = new ArrayList<>();
    due.forEach(written -> written.accept(Done.RESULT));
  }

  @Override
  public long sequence() {
    return tables.sequence();
  }

  @Override
  public View view() {
    return tables.viewOfRecords();
  }

  @Override
  protected Optional<Bytes> get(Table table, Bytes key) {
    return tables.get(table, key);
  }

  @Override
  protected void visit(Table table, Span span, Predicate<Row> visitor) {
    tables.visit(table, span, visitor);
  }

  @Override
  public StorageSpace space() {
    return new StorageSpace.Memory(USED_BY_JVM.get(), limitBytes, hardLimitBytes);
  }

  @Override
  public OptionalLong storedBytes() {
    return OptionalLong.of(accountedBytes);
  }

  private void account() {
    long bytes = closed ? 0 : tables.heapBytes();
    USED_BY_JVM.addAndGet(bytes - accountedBytes);
    accountedBytes = bytes;
  }

  /** Drops all rows: an application may keep a reference to a node that it has closed. */
  @Override
  public void close() {
    closed = true;
    tables = new Tables();
    account();
  }
}
