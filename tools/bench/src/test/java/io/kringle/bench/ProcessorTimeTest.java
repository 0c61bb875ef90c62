package io.kringle.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.bench.measure.ProcessorTime;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it measures the whole JVM")
class ProcessorTimeTest {
  private static final Duration WORK = Duration.ofMillis(500);

  /** Runs in a process of its own, and works before it says that it serves. */
  static final class Busy {
    private Busy() {}

    /** Uses the processor for {@link #WORK}. */
    public static void main(String[] given) throws IOException {
      // Real time: only a lower bound is asserted, and load does not shorten CPU time.
      while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() < WORK.toNanos()) {
        Thread.onSpinWait();
      }
      OtherProcess.serveAs("done", command -> command);
    }
  }

  @Test
  void includesCpuTimeOfOtherProcesses() throws IOException {
    long before = ProcessorTime.nanos();
    try (OtherProcess busy = new OtherProcess(Busy.class.getName())) {
      assertThat(busy.firstLine()).isEqualTo("done");
      assertThat(ProcessorTime.nanos() - before).isGreaterThan(WORK.toNanos() * 9 / 10);
    }
  }
}
