package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LogQueueTest {
  private final AtomicLong now = new AtomicLong();
  private final LogQueue queue = new LogQueue(now::get);
  private final CompletableFuture<Void> reader = new CompletableFuture<>();
  private final List<Integer> written = new CopyOnWriteArrayList<>();

  @AfterEach
  void release() {
    reader.complete(null);
  }

  @Test
  void keepsTheOldestLinesInOrderAndCountsTheRest() {
    queue.add(0, reader::join);
    IntStream.range(1, LogQueue.MAX_LINES + 7).forEach(i -> queue.add(1, () -> written.add(i)));
    release();
    queue.flush();

    assertThat(written).hasSize(LogQueue.MAX_LINES - 1).isSorted().startsWith(1);
    assertThat(queue.dropped()).isEqualTo(7);
    assertThat(queue.trouble()).contains("the log was too slow, and 7 lines were dropped");
    now.addAndGet(LogQueue.DROP_REMEMBERED.toNanos());
    assertThat(queue.trouble()).isEmpty();
  }

  @Test
  void boundsTheBytesOfWaitingLines() {
    queue.add(LogQueue.MAX_BYTES, reader::join);
    queue.add(1, () -> written.add(1));
    release();
    queue.flush();
    queue.add(LogQueue.MAX_BYTES, () -> written.add(2));
    queue.flush();

    assertThat(written).containsExactly(2);
  }

  @Test
  void aBlockedOutputIsReportedAndDoesNotHoldUpAFlush() {
    queue.add(0, reader::join);
    assertThat(queue.trouble()).isEmpty();
    now.addAndGet(LogQueue.BLOCKED.toNanos());
    queue.flush();

    assertThat(queue.trouble().orElseThrow()).startsWith("the log has accepted no line for 2 s");
  }

  @Test
  void aFailingAppenderLosesOnlyItsLine() {
    queue.add(
        0,
        () -> {
          throw new AssertionError("broken appender");
        });
    queue.add(0, () -> written.add(1));
    queue.flush();

    assertThat(written).containsExactly(1);
    assertThat(queue.dropped()).isOne();
  }
}
