package io.kringle.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * Reads the CPU time of a benchmark's process and its children, including JIT compilation and
 * garbage collection. Systems count it in steps of about 10 ms.
 */
public final class ProcessorTime {
  private ProcessorTime() {}

  /** Returns the total in nanoseconds. Two readings compare only if no child exited in between. */
  public static long nanos() {
    long others =
        ProcessHandle.current()
            .children()
            .mapToLong(other -> other.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
            .sum();
    return others
        + ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }
}
