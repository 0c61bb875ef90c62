package io.kringle.bench.measure;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the machine that runs a benchmark, since figures from different machines are not
 * comparable.
 */
public final class Machine {
  private Machine() {}

  public static String describe() {
    return "machine cpus=%d jdk=%s os=%s-%s options=%s"
        .formatted(
            Runtime.getRuntime().availableProcessors(),
            System.getProperty("java.version"),
            System.getProperty("os.name"),
            System.getProperty("os.arch"),
            String.join(",", javaOptions()));
  }

  /** Returns the load average over the last minute, or a negative value if it is unknown. */
  public static double load() {
    return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
  }

  /** Prepares a JVM with the options and the class path of this one. */
  public static ProcessBuilder jvm(String main, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(javaOptions());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }

  private static List<String> javaOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments();
  }

  /** Collects garbage and returns the used heap of this process. */
  public static long usedHeapMib() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
  }
}
