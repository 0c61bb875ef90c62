package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.WritePressure;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Done;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.testkit.StepQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A write-back to a writer that the test holds up or fails. */
final class WriteBackTest {
  private static final int CAPACITY = 400_000;

  private final StepQueue steps = new StepQueue();
  private final Semaphore writes = new Semaphore(0);
  private final RowCache cache = new RowCache(CAPACITY);
  private final List<Integer> written = new ArrayList<>();
  private final List<Integer> failed = new ArrayList<>();
  private volatile Result<Void> outcome = Done.RESULT;
  private final WriteBack writeBack =
      new WriteBack(
          cache,
          () -> {},
          changes -> {
            writes.acquireUninterruptibly();
            return outcome;
          },
          changes -> {},
          steps);

  @AfterEach
  void close() {
    writes.release(2);
    writeBack.close();
  }

  private void add(int number, int bytes) {
    Change put = new Change.Put(Table.RECORDS, Bytes.utf8("k" + number), Bytes.of(new byte[bytes]));
    writeBack.add(List.of(put), result -> (result.isOk() ? written : failed).add(number));
    // Real time: each write-back here is due by its size, whatever its age.
    writeBack.startIfDue(System.nanoTime(), false);
  }

  @Test
  void pressureRisesWhileTheWriterIsBehindAndCallbacksKeepTheirOrder() {
    List<WritePressure> levels = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      add(i, CAPACITY / 4);
      levels.add(writeBack.pressure());
    }
    assertThat(levels)
        .containsExactly(
            WritePressure.NONE, WritePressure.NONE, WritePressure.HIGH, WritePressure.STALLED);

    writes.release(2);
    writeBack.flush();
    assertThat(written).isEmpty();
    steps.run();

    assertThat(written).containsExactly(0, 1, 2, 3);
    assertThat(writeBack.pressure()).isEqualTo(WritePressure.NONE);
  }

  @Test
  void failureReachesAllCallbacksAndLeavesTheRowsReadable() {
    outcome = Result.failed(Failure.Kind.UNAVAILABLE, "broken");
    add(0, CAPACITY / 4);
    add(1, 1);
    writes.release(2);
    writeBack.flush();
    steps.run();

    assertThat(failed).containsExactly(0, 1);
    List<Bytes> keys = new ArrayList<>();
    cache.visit(
        Table.RECORDS,
        new Span(Bytes.utf8("k"), Bytes.utf8("l")),
        stored -> {},
        row -> keys.add(row.key()));
    assertThat(keys).hasSize(2);
  }
}
