package io.kringle.beside.compare;

import io.kringle.bench.OtherProcess;
import io.kringle.bench.report.ComparisonResults;
import io.kringle.bench.report.ComparisonResults.Row;
import io.kringle.bench.report.Contender;
import io.kringle.bench.report.Figure;
import io.kringle.bench.report.Turns;
import io.kringle.beside.compare.Workload.Stage;
import io.kringle.common.io.FileTrees;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Measures the systems of one set-up, which are all up at once and take turns. Each has a {@link
 * SystemRun} in a JVM of its own, so that the clients share neither a heap nor compiled code.
 */
final class SetupRun implements AutoCloseable {
  private static final Duration QUIET_WINDOW = Duration.ofMillis(100);

  /** Above what idle members use in a window for their heartbeats. */
  private static final Duration QUIET_PROCESSOR_TIME = Duration.ofMillis(30);

  private static final Duration QUIET_TIMEOUT = Duration.ofSeconds(2);

  /** Compactions and rewrites of a gigabyte take longer. */
  private static final Duration MILLION_QUIET_TIMEOUT = Duration.ofSeconds(10);

  private final ComparisonOptions options;
  private final List<String> arguments;
  private final Path directory = Files.createTempDirectory("clusters");
  private final Map<Contender, OtherProcess> processes = new EnumMap<>(Contender.class);
  private final Map<Contender, String> versions = new EnumMap<>(Contender.class);

  SetupRun(ComparisonOptions options, List<String> arguments) throws IOException {
    this.options = options;
    this.arguments = arguments;
  }

  /** Saves the results after each stage, and returns the systems that failed. */
  Set<Contender> measure(List<Contender> systems) throws IOException, InterruptedException {
    Turns turns = new Turns(systems, this::turn);
    for (Stage stage : Stage.values()) {
      List<String> workloads =
          stage.workloads().stream().filter(this::isNeeded).map(Workload::id).toList();
      save(
          switch (stage) {
            case START -> turns.run(workloads, 1, 1);
            case LOAD -> turns.run(workloads, 1, Workload.ROUNDS);
            case SMALL, YCSB, MILLION -> turns.run(workloads, Turns.WARM_UP, Workload.ROUNDS);
          });
    }
    turns.failed().forEach((system, cause) -> System.err.println(system.id() + ": " + cause));
    return turns.failed().keySet();
  }

  private boolean isNeeded(Workload workload) {
    return options.workloads().stream()
        .anyMatch(selected -> selected == workload || workload.prepares(selected));
  }

  private Map<String, Double> turn(Contender system, String name, int round)
      throws IOException, InterruptedException {
    Workload workload = Workload.withId(name);
    if (!workload.isRunBy(system)) {
      return Map.of();
    }
    if (workload == Workload.START) {
      List<String> words = new ArrayList<>(List.of(system.id(), directory.toString()));
      words.addAll(arguments);
      processes.put(
          system, new OtherProcess(SystemRun.class.getName(), words.toArray(String[]::new)));
    }
    boolean isLarge = workload.stage == Stage.LOAD || workload.stage == Stage.MILLION;
    String pause = awaitQuiet(options.scaled(isLarge ? MILLION_QUIET_TIMEOUT : QUIET_TIMEOUT));
    String response = processes.get(system).ask(name + " " + round);
    if (workload == Workload.START) {
      versions.put(system, processes.get(system).ask(SystemRun.VERSION));
    }
    System.out.printf("%-16s %-14s round %d: %s (%s)%n", system.id(), name, round, response, pause);
    Map<String, Double> metrics = new LinkedHashMap<>();
    for (String metric : response.split(" ")) {
      if (!metric.matches("[\\w-]+=[\\d.]+")) {
        throw new IOException("expected metrics, but got " + response);
      }
      metrics.put(metric.split("=")[0], Double.valueOf(metric.split("=")[1]));
    }
    return metrics;
  }

  /**
   * Waits until the background work of earlier turns has ended, so that it does not slow a rival,
   * and describes the wait. Suspending the idle members instead would cause elections.
   */
  private static String awaitQuiet(Duration timeout) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    // Otherwise the kernel writes one system's files while another waits for the disk.
    Deployment.run(new ProcessBuilder("sync"));
    boolean isQuiet;
    do {
      List<ProcessHandle> all = ProcessHandle.current().descendants().toList();
      Duration before = processorTime(all);
      Pause.of(QUIET_WINDOW);
      // The sum falls if a process exits.
      isQuiet = processorTime(all).minus(before).abs().compareTo(QUIET_PROCESSOR_TIME) <= 0;
    } while (!isQuiet && System.nanoTime() - begin < timeout.toNanos());
    double seconds = (System.nanoTime() - begin) / 1e9;
    return String.format(Locale.ROOT, "%s after %.1f s", isQuiet ? "quiet" : "BUSY", seconds);
  }

  private static Duration processorTime(List<ProcessHandle> processes) {
    return processes.stream()
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  private void save(Map<Turns.Key, Figure> figures) throws IOException {
    List<Row> rows = new ArrayList<>();
    String date = LocalDate.now().toString();
    figures.forEach((key, figure) -> {
      if (options.workloads().contains(Workload.withId(key.workload()))) {
        rows.add(
            new Row(
                key.system(),
                key.workload(),
                key.metric(),
                figure,
                versions.get(key.system()),
                date,
                options.machine()));
      }
    });
    ComparisonResults.read(options.csv()).with(rows).write(options.csv());
  }

  @Override
  public void close() throws IOException {
    for (OtherProcess process : processes.values()) {
      process.close();
    }
    FileTrees.delete(directory);
  }
}
