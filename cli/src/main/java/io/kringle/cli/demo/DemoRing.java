package io.kringle.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.NodeClient;
import io.kringle.testkit.JvmNode;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * The processes of the demo, in a directory of their own that goes away with them. Closing it is
 * idempotent.
 */
final class DemoRing implements AutoCloseable {
  private static final Duration READY_LIMIT = Duration.ofSeconds(40);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int LAST_LINES = 10;

  private final String main;
  private final Path directory;
  private final HttpClient client = NodeClient.newClient();
  private final Map<String, JvmNode> processes = new LinkedHashMap<>();
  private final List<JvmNode> everStarted = new ArrayList<>();
  private boolean closed;

  /**
   * No process yet.
   *
   * @param main the class that runs the command line
   */
  DemoRing(Class<?> main) throws IOException {
    this.main = main.getName();
    directory = Files.createTempDirectory("kringle-demo-");
  }

  /**
   * Starts the first node, which makes the ring, and then the others at the same time, which join
   * it.
   */
  void start(List<String> names) {
    startOne(names.get(0), "");
    String seed = process(names.get(0)).listen();
    ExecutorService starters = Executors.newFixedThreadPool(names.size());
    try {
      CompletableFuture.allOf(
              names.stream()
                  .skip(1)
                  .map(name -> CompletableFuture.runAsync(() -> startOne(name, seed), starters))
                  .toArray(CompletableFuture[]::new))
          .join();
    } finally {
      starters.shutdown();
    }
  }

  /** Starts a node, or starts it again on the data that it left. */
  void startOne(String name, String seed) {
    List<String> arguments =
        new ArrayList<>(List.of("node", "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0"));
    arguments.addAll(List.of("--data", directory.resolve(name).toString()));
    if (!seed.isEmpty()) {
      arguments.addAll(List.of("--seeds", seed));
    }
    JvmNode process;
    try {
      process = JvmNode.start(log(name), READY_LIMIT, main, arguments);
    } catch (IllegalStateException notReady) {
      throw new DemoFailure(name + ": " + notReady.getMessage());
    }
    synchronized (this) {
      everStarted.add(process);
      processes.put(name, process);
      if (closed) {
        process.kill();
      }
    }
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  /**
   * What there is to say of each node when the demo has failed: whether its process runs, and the
   * end of its log.
   */
  synchronized List<String> lastWords() {
    List<String> words = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        String name = log.getFileName().toString().replace(".log", "");
        words.add(name + " " + state(name) + "; the end of its log:");
        List<String> lines = Files.readAllLines(log);
        lines.stream()
            .skip(Math.max(0, lines.size() - LAST_LINES))
            .forEach(line -> words.add("  " + line));
      }
    } catch (IOException | UncheckedIOException unreadable) {
      words.add("the logs cannot be read: " + unreadable.getMessage());
    }
    return words;
  }

  private String state(String name) {
    JvmNode process = processes.get(name);
    return process == null
        ? "never was ready"
        : process.isAlive()
            ? "runs as process " + process.pid() + ", http://" + process.http()
            : "has ended (http://" + process.http() + ")";
  }

  synchronized JvmNode process(String name) {
    JvmNode process = processes.get(name);
    if (process == null) {
      throw new IllegalStateException("no node " + name);
    }
    return process;
  }

  /** The name of the live node with this id. */
  synchronized String nameOf(String id) {
    for (Map.Entry<String, JvmNode> entry : processes.entrySet()) {
      if (entry.getValue().id().equals(id)) {
        return entry.getKey();
      }
    }
    return "unknown";
  }

  synchronized List<String> live() {
    return processes.entrySet().stream()
        .filter(entry -> entry.getValue().isAlive())
        .map(Map.Entry::getKey)
        .toList();
  }

  NodeClient http(String name) {
    return new NodeClient(URI.create("http://" + process(name).http()), client);
  }

  List<NodeClient> https() {
    return live().stream().map(this::http).toList();
  }

  /** The arc that a node owns and leads, when it does, with all its members. */
  boolean leadsItsArc(String name, int members) throws InterruptedException {
    JsonNode view = http(name).getJson("/v1/ring");
    String id = view.path("id").asText();
    boolean leads = false;
    for (JsonNode arc : view.path("arcs")) {
      leads |= arc.path("leader").asText().equals(id) && arc.path("members").size() >= members;
      if (!arc.path("learners").isEmpty() || !arc.hasNonNull("leader")) {
        return false;
      }
    }
    return leads;
  }

  /** Waits until every live node leads its own arc, with as many members as it should have. */
  void awaitSettled(int members, Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    for (List<String> late = unsettled(members); !late.isEmpty(); late = unsettled(members)) {
      if (System.nanoTime() > deadline) {
        throw new DemoFailure(
            "the ring has not settled within "
                + limit.toSeconds()
                + " s; still at it: "
                + String.join(", ", late));
      }
      Pause.of(POLL);
    }
  }

  /**
   * The nodes that do not see all others yet, or do not lead their arc, or not with all members.
   */
  private List<String> unsettled(int members) throws InterruptedException {
    List<String> live = live();
    List<String> late = new ArrayList<>();
    for (String name : live) {
      JsonNode ring = http(name).getJson("/v1/ring/nodes");
      if (ring.path("nodes").size() != live.size() || !leadsItsArc(name, members)) {
        late.add(name);
      }
    }
    return late;
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      everStarted.forEach(JvmNode::kill);
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException leftBehind) {
      if (Files.exists(directory)) {
        System.err.println(
            "kringle: could not remove " + directory + ": " + leftBehind.getMessage());
      }
    }
  }
}
