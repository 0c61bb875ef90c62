package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs some nodes of {@link ScaleBenchmark} in a child process, and obeys its commands. */
final class ScaleHost {
  static final String NO_SEED = "-";

  private static final Duration MAX_WAIT = Duration.ofSeconds(45);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int TEAM_SIZE = 10;

  private final Path directory;
  private final int size;
  private final String durability;
  private final String maxConnections;
  private final List<ScaleWorker> workers = new ArrayList<>();
  private final List<ScaleTeam> teams = new ArrayList<>();
  private final ScaleFigures figures = new ScaleFigures();

  private ScaleHost(Path directory, int size, String durability, String maxConnections) {
    this.directory = directory;
    this.size = size;
    this.durability = durability;
    this.maxConnections = maxConnections;
  }

  /** Starts the first node, and prints its address. */
  public static void main(String[] given) throws IOException {
    Path directory = Files.createDirectory(Path.of(given[0]));
    ScaleHost host = new ScaleHost(directory, Integer.parseInt(given[1]), given[3], given[4]);
    host.add(given[2]);
    OtherProcess.serveAs(host.endpoint(0), host::obey);
    System.exit(0);
  }

  private String endpoint(int node) {
    return workers.get(node).node().endpoint();
  }

  private void add(String seed) {
    String name = directory.getFileName() + "-" + workers.size();
    KringleBuilder builder =
        Kringle.builder()
            .set("durability", durability)
            .set("transport.max-connections", maxConnections);
    if (!durability.equals("memory")) {
      builder.set("data", directory.resolve(name).toString());
    }
    if (!seed.equals(NO_SEED)) {
      builder.seeds(seed);
    }
    if (workers.size() % TEAM_SIZE == 0) {
      teams.add(new ScaleTeam("team-" + name));
    }
    ScaleTeam team = teams.getLast();
    workers.add(new ScaleWorker(builder.startAndWait(), name, team, directory, figures));
  }

  private String obey(String command) {
    String[] words = command.split(" ", -1);
    switch (words[0]) {
      case "join" -> {
        while (workers.size() < size) {
          add(endpoint(workers.size() / 2));
        }
      }
      case "settle" -> {
        await(() -> unhealthy() == 0);
        figures.count("unhealthy", unhealthy());
      }
      case "listen" -> onEach(ScaleWorker::listen);
      case "work" -> work(Duration.ofSeconds(Long.parseLong(words[1])));
      case "audit" -> {
        await(() -> undelivered() == 0);
        figures.count("missing", undelivered());
        onEach(ScaleWorker::audit);
        figures.count("unhealthy", unhealthy());
        figures.count("heap-mib", Machine.usedHeapMib());
      }
      default -> throw new IllegalArgumentException("unknown command: " + command);
    }
    return figures.drain();
  }

  private void work(Duration length) {
    figures.count("failed", 0);
    onEach(worker -> {
      long before = frames(worker);
      long began = System.nanoTime();
      worker.work(length);
      long rate = Math.round((frames(worker) - before) * 1e9 / (System.nanoTime() - began));
      long connections = BenchRing.metric(worker.node(), "kringle_transport_connections");
      figures.node(Map.of("messages-per-second", rate, "connections", connections));
    });
  }

  private static long frames(ScaleWorker worker) {
    return BenchRing.metric(worker.node(), "kringle_transport_frames_");
  }

  private long unhealthy() {
    return workers.stream()
        .map(worker -> worker.node().health().await())
        .filter(health -> !health.isOk() || !health.risks().isEmpty())
        .count();
  }

  private long undelivered() {
    return teams.stream().mapToLong(ScaleTeam::undelivered).sum();
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + MAX_WAIT.toNanos();
    while (!condition.getAsBoolean() && System.nanoTime() < deadline) {
      Load.pause(POLL_INTERVAL);
    }
  }

  /** Runs a task for every node, each on a thread of its own, and waits for all. */
  private void onEach(Consumer<ScaleWorker> task) {
    workers.stream()
        .map(worker ->
            CompletableFuture.runAsync(
                () -> task.accept(worker), run -> new Thread(run, "worker").start()))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
