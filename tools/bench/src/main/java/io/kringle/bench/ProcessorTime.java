package io.kringle.bench;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * What this process and the processes that it started have used of the processors, compilers and
 * garbage collectors included. Systems count it in steps of about 10 ms.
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
