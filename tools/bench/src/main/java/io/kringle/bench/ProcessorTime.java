package io.kringle.bench;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Reads the CPU time of this process and its children, including compilers and garbage collectors.
 * Systems count it in steps of about 10 ms.
 */
final class ProcessorTime {
  private ProcessorTime() {}

  /** Nanoseconds since the processes began; compare two calls between which no process ended. */
  static long nanos() {
    long others =
        ProcessHandle.current()
            .children()
            .mapToLong(other -> other.info().totalCpuDuration().orElseThrow().toNanos())
            .sum();
    return others
        + ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }
}
