package io.kringle.bench;

import io.kringle.bench.measure.ResultLine;
import io.kringle.common.io.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs many embedded nodes with few connections each, in a few JVMs. The nodes work in a steady
 * ring, and then while one node is killed and replaced. Exits with code 1 if a call fails in the
 * steady ring, if anything acknowledged is missing, or if the run takes too long.
 */
public final class ScaleBenchmark {
  private static final String DEFAULTS =
      "--nodes 200 --jvms 4 --max-connections 64 --seconds 60 --durability memory"
          + " --timeout-seconds 350";

  private final BenchOptions options;
  private final Path directory;
  private final long deadline;
  private final List<OtherProcess> hosts = new ArrayList<>();
  private String seed = ScaleHost.NO_SEED;

  private ScaleBenchmark(BenchOptions options, Path directory) {
    this.options = options;
    this.directory = directory;
    deadline = System.nanoTime() + options.seconds("timeout-seconds").toNanos();
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    Path directory = Files.createTempDirectory("kringle-bench");
    boolean holds;
    try {
      holds = new ScaleBenchmark(options, directory).measure();
    } finally {
      for (ProcessHandle child : ProcessHandle.current().children().toList()) {
        child.destroyForcibly();
        child.onExit().join();
      }
      FileTrees.delete(directory);
    }
    System.exit(holds ? 0 : 1);
  }

  private boolean measure() throws IOException, InterruptedException {
    int working = options.number("nodes") - 1;
    int jvms = options.number("jvms");
    for (int jvm = 0; jvm < jvms; jvm++) {
      hosts.add(startHost("host" + jvm, (working + jvm) / jvms));
      seed = hosts.get(0).firstLine();
    }
    OtherProcess victim = startHost("victim", 1);
    phase("join", "join");
    long unhealthy = phase("settle", "settle").getOrDefault("unhealthy", 0L);
    long failed = phase("listen", "listen").getOrDefault("failed", 0L);
    Duration length = options.seconds("seconds");
    failed += phase("steady", "work " + length.toSeconds()).getOrDefault("failed", 0L);
    victim.kill();
    startHost("replacement", 1);
    phase("crash", "work " + length.toSeconds() / 2);
    Map<String, Long> audit = phase("audit", "audit");
    long missing = audit.getOrDefault("missing", 0L) + audit.getOrDefault("failed", 0L);
    return new ResultLine()
        .add("what=scale nodes=%d jvms=%d", options.number("nodes"), jvms)
        .add("max-connections=%d", options.number("max-connections"))
        .add("unhealthy=%d failed=%d missing=%d", unhealthy, failed, missing)
        .printVerdict(unhealthy + failed + missing == 0);
  }

  private OtherProcess startHost(String name, int nodes) throws IOException {
    return new OtherProcess(
        ScaleHost.class.getName(),
        directory.resolve(name).toString(),
        String.valueOf(nodes),
        seed,
        options.text("durability"),
        options.text("max-connections"));
  }

  /** Runs a command on all hosts at once, and prints and returns their merged figures. */
  private Map<String, Long> phase(String name, String command) {
    long began = System.nanoTime();
    List<CompletableFuture<String>> responses =
        hosts.stream().map(host -> ask(host, command)).toList();
    Map<String, Long> figures = new TreeMap<>();
    responses.forEach(response -> ScaleFigures.merge(response.join(), figures));
    ResultLine line = new ResultLine();
    line.add("phase=%s seconds=%.0f", name, (System.nanoTime() - began) / 1e9);
    ScaleFigures.describe(figures, line);
    line.printWithLoad();
    return figures;
  }

  private CompletableFuture<String> ask(OtherProcess host, String command) {
    return CompletableFuture.supplyAsync(
            () -> {
              try {
                return host.ask(command);
              } catch (IOException exited) {
                throw new UncheckedIOException(exited);
              }
            },
            task -> new Thread(task, command).start())
        .orTimeout(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
  }
}
