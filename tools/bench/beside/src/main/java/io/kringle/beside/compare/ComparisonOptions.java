package io.kringle.beside.compare;

import com.sun.management.OperatingSystemMXBean;
import io.kringle.bench.report.ComparisonResults;
import io.kringle.bench.report.Contender;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The command line of {@link Comparison}. */
record ComparisonOptions(
    List<Contender> systems, List<Workload> workloads, double scale, Path csv) {
  static final Path ROOT = Path.of(System.getProperty("bench.root"));

  static final String USAGE =
      """
      usage: tools/bench/beside/run compare [OPTION VALUE ...]
        --systems    none, or some of %s
        --workloads  some of %s
        --scale      a factor for all durations and the million records, such as 0.1 for a trial
        --csv        the file to update instead of %s\
      """
          .formatted(
              String.join(",", Stream.of(Contender.values()).map(Contender::id).toList()),
              String.join(",", Stream.of(Workload.values()).map(Workload::id).toList()),
              ComparisonResults.COMMITTED);

  static ComparisonOptions parse(List<String> words) {
    List<Contender> systems = List.of(Contender.values());
    List<Workload> workloads = List.of(Workload.values());
    double scale = 1;
    Path csv = ROOT.resolve(ComparisonResults.COMMITTED);
    for (int i = 0; i < words.size(); i += 2) {
      if (i + 1 == words.size()) {
        throw new IllegalArgumentException(words.get(i) + " needs a value");
      }
      String value = words.get(i + 1);
      switch (words.get(i)) {
        case "--systems" ->
            systems =
                value.equals("none") ? List.of() : names(value).map(Contender::withId).toList();
        case "--workloads" -> workloads = names(value).map(Workload::withId).toList();
        case "--scale" -> scale = Double.parseDouble(value);
        case "--csv" -> csv = Path.of(value).toAbsolutePath();
        default -> throw new IllegalArgumentException("unknown option " + words.get(i));
      }
    }
    if (!(scale > 0) || Files.isDirectory(csv) || !Files.isDirectory(csv.getParent())) {
      throw new IllegalArgumentException("--scale must be positive, and --csv in a directory");
    }
    return new ComparisonOptions(systems, workloads, scale, csv);
  }

  private static Stream<String> names(String list) {
    return Stream.of(list.split(",", -1));
  }

  Duration scaled(Duration length) {
    return Duration.ofNanos((long) (length.toNanos() * scale));
  }

  /** Describes the machine, and marks a shortened run, whose systems are not warm. */
  String machine() {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    return "%s %s with %d cores and %d GiB on JDK %s%s"
        .formatted(
            system.getName(),
            system.getArch(),
            system.getAvailableProcessors(),
            Math.round(system.getTotalMemorySize() / (double) (1 << 30)),
            System.getProperty("java.version"),
            scale < 1 ? " " + ComparisonResults.TRIAL : "");
  }
}
