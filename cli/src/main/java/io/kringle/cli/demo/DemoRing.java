package io.kringle.cli.demo;

import io.kringle.Kringle;
import io.kringle.NodeInfo;
import io.kringle.cli.client.NodeClient;
import io.kringle.common.io.FileTrees;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Manages the node processes of the demo and their temporary directory. Closing is idempotent. */
final class DemoRing implements AutoCloseable {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(40);

  private static final int REPLICAS = 3;
  private static final int LOG_TAIL_LINES = 10;

  private final String main;
  private final Path directory;
  private final Map<String, NodeClient> clients = new ConcurrentHashMap<>();
  private final Map<String, JvmNode> processes = new LinkedHashMap<>();

  private Optional<Kringle> embedded = Optional.empty();
  private boolean closed;

  DemoRing(Class<?> main) throws IOException {
    this.main = main.getName();
    directory = Files.createTempDirectory("kringle-demo-");
  }

  /** Starts the first node, which creates the ring, and then the others concurrently. */
  void start(List<String> names) {
    if (!System.getenv().getOrDefault("KRINGLE_SEEDS", "").isBlank()) {
      throw new DemoFailure(
          "KRINGLE_SEEDS is set, so the demo would join that ring and write to it; unset it");
    }
    startOne(names.get(0), "");
    String seed = process(names.get(0)).listen();
    Executor threads = task -> new Thread(task).start();
    CompletableFuture.allOf(
            names.stream()
                .skip(1)
                .map(name -> CompletableFuture.runAsync(() -> startOne(name, seed), threads))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  /** Starts a node, or restarts it with its existing data. */
  void startOne(String name, String seed) {
    List<String> arguments =
        new ArrayList<>(List.of("node", "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0"));
    arguments.addAll(List.of("--name", name, "--data", directory.resolve(name).toString()));
    if (!seed.isEmpty()) {
      arguments.addAll(List.of("--seeds", seed));
    }
    JvmNode process;
    try {
      process = JvmNode.start(log(name), READY_TIMEOUT, main, arguments);
    } catch (IllegalStateException notReady) {
      throw new DemoFailure(name + ": " + notReady.getMessage());
    }
    synchronized (this) {
      processes.put(name, process);
      if (closed) {
        process.kill();
      }
    }
  }

  /** Starts a node in this process, which outlives any process that the user kills. */
  Kringle embed(String name) {
    Kringle node =
        Kringle.builder()
            .environment(System.getenv())
            .name(name)
            .listen("127.0.0.1:0")
            .http("127.0.0.1:0")
            .data(directory.resolve(name))
            .seeds(seed())
            .startAndWait();
    synchronized (this) {
      embedded = Optional.of(node);
    }
    return node;
  }

  /** Returns the address of a node through which another can join. */
  String seed() {
    return process(live().get(0)).listen();
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  synchronized List<String> diagnostics() {
    List<String> report = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        String name = log.getFileName().toString().replace(".log", "");
        report.add(name + " " + state(name) + "; the end of its log:");
        List<String> lines = Files.readAllLines(log);
        lines.stream()
            .skip(Math.max(0, lines.size() - LOG_TAIL_LINES))
            .forEach(line -> report.add("  " + line));
      }
    } catch (IOException | UncheckedIOException unreadable) {
      report.add("the logs cannot be read: " + unreadable.getMessage());
    }
    return report;
  }

  private String state(String name) {
    JvmNode process = processes.get(name);
    return process == null
        ? "never became ready"
        : process.isAlive()
            ? "runs as process " + process.pid() + ", http://" + process.http()
            : "has ended (http://" + process.http() + ")";
  }

  synchronized JvmNode process(String name) {
    return Objects.requireNonNull(processes.get(name), name);
  }

  synchronized String nameOf(String id) {
    return live().stream()
        .filter(name -> process(name).id().equals(id))
        .findAny()
        .orElse("unknown");
  }

  synchronized List<String> live() {
    return processes.keySet().stream().filter(name -> process(name).isAlive()).toList();
  }

  NodeClient client(String name) {
    return clients.computeIfAbsent(
        process(name).http(), address -> new NodeClient(URI.create("http://" + address)));
  }

  List<NodeClient> clients() {
    return live().stream().map(this::client).toList();
  }

  /** Waits until every live node sees all others and leads its own arc with enough members. */
  void awaitSettled() throws InterruptedException {
    DemoFailure.await(
        () -> unsettled().isEmpty(),
        () ->
            "the ring did not become stable in time; the demo was still waiting for "
                + String.join(", ", unsettled()));
  }

  private List<String> unsettled() {
    return live().stream().filter(name -> !isSettled(client(name))).toList();
  }

  private boolean isSettled(NodeClient node) {
    if (node.get(AdminPaths.NODES).read(RingJson.Ring.class).nodes().size() != live().size()) {
      return false;
    }
    NodeInfo view = node.get(AdminPaths.NODE).read(NodeInfo.class);
    Optional<String> self = Optional.of(view.id());
    return view.arcs().stream()
            .allMatch(arc -> arc.learners().isEmpty() && arc.leader().isPresent())
        && view.arcs().stream()
            .anyMatch(arc -> arc.leader().equals(self) && arc.members().size() >= REPLICAS);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      embedded.ifPresent(Kringle::close);
      processes.values().forEach(JvmNode::kill);
    }
    try {
      FileTrees.delete(directory);
    } catch (IOException | UncheckedIOException leftBehind) {
      if (Files.exists(directory)) {
        System.err.println(
            "kringle: could not remove " + directory + ": " + leftBehind.getMessage());
      }
    }
  }
}
