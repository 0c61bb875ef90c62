package io.kringle.integration;

import io.kringle.cli.Main;
import io.kringle.ring.Id;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * A ring of processes with names. One that starts again has the data and the addresses that it had.
 */
final class ProcessRing implements AutoCloseable {
  private final Processes processes;
  private final Map<String, JvmNode> nodes = new LinkedHashMap<>();
  private final List<String> settings;

  /**
   * A ring without nodes.
   *
   * @param directory for the data of all of them
   * @param settings arguments of every node
   */
  ProcessRing(Path directory, String... settings) {
    this(Main.class, directory, settings);
  }

  /** The same, of processes that run this class. */
  ProcessRing(Class<?> main, Path directory, String... settings) {
    processes = new Processes(main, directory);
    this.settings = List.of(settings);
  }

  /** Starts the first, and the others through it. */
  void found(List<String> names) {
    startAll(names.subList(0, 1));
    startAll(names.subList(1, names.size()), "--seeds", node(names.get(0)).listen());
    awaitWhole();
  }

  /** Starts several at the same time, and waits until they are ready. */
  void startAll(List<String> names, String... more) {
    Map<String, CompletableFuture<JvmNode>> starting = new LinkedHashMap<>();
    names.forEach(name -> starting.put(name, startAsync(name, more)));
    starting.forEach((name, node) -> ready(name, node.join()));
  }

  /** Starts one; {@link #ready} is to be told of it. */
  CompletableFuture<JvmNode> startAsync(String name, String... more) {
    List<String> arguments = new ArrayList<>(settings);
    arguments.addAll(List.of(more));
    JvmNode before = nodes.get(name);
    if (before != null) {
      arguments.addAll(List.of("--listen", before.listen(), "--http", before.http()));
    }
    return processes.startAsync(name, arguments.toArray(String[]::new));
  }

  void ready(String name, JvmNode node) {
    nodes.put(name, node);
  }

  /** The latest process of a name. */
  JvmNode node(String name) {
    JvmNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return node;
  }

  Web web(String name) {
    return new Web(node(name));
  }

  /** With what the URLs of the nodes begin. */
  List<String> bases() {
    return nodes().stream().map(node -> new Web(node).base()).toList();
  }

  List<JvmNode> nodes() {
    return List.copyOf(nodes.values());
  }

  List<String> live() {
    return nodes.keySet().stream().filter(name -> node(name).isAlive()).toList();
  }

  /** Where a node keeps its data. */
  Path data(String name) {
    return processes.data(name);
  }

  /** What the processes of this name have written to stderr. */
  String log(String name) {
    return processes.log(name);
  }

  /** Whether a node met an error of its own, and had to begin anew by itself. */
  boolean hasBrokenDown() {
    return nodes.keySet().stream()
        .anyMatch(name -> processes.log(name).contains("restarting the node"));
  }

  /** The name of the node that leads a key, as another node sees it. */
  String leader(String key, String seenBy) {
    String id = web(seenBy).json("/v1/locate/" + key).path("leader").asString();
    return nodes.keySet().stream()
        .filter(name -> node(name).id().equals(id))
        .findFirst()
        .orElseThrow();
  }

  /** {@code kill -9} of all at the same moment. */
  void killAll() {
    Processes.killAtOnce(nodes());
  }

  /**
   * Waits until each live node sees exactly the live ones, and every arc is kept by its owner and
   * the neighbours of that, with nothing wrong. Before, members may still be replaced by nearer
   * ones, or have lost the disk with which they count.
   */
  void awaitWhole() {
    Await.await()
        .pollInterval(Duration.ofMillis(200))
        .until(() -> live().stream().allMatch(name -> isWhole(web(name))));
  }

  private boolean isWhole(Web node) {
    int live = live().size();
    JsonNode self = node.json("/v1/ring");
    boolean leads = false;
    for (JsonNode arc : self.path("arcs")) {
      Set<String> members = new TreeSet<>();
      arc.path("members").forEach(member -> members.add(member.path("id").asString()));
      if (!members.equals(keepers(Id.ofHex(arc.path("from").asString())))
          || !arc.path("learners").isEmpty()
          || !arc.path("health").asString().equals("ok")) {
        return false;
      }
      leads |= arc.path("leader").asString().equals(self.path("id").asString());
    }
    return leads && node.json("/v1/ring/nodes").path("nodes").size() == live;
  }

  /** The owner of an id among the live nodes, the next one clockwise, and the one before. */
  private Set<String> keepers(Id id) {
    List<Id> ring = live().stream().map(name -> Id.ofHex(node(name).id())).sorted().toList();
    Id owner =
        ring.stream().reduce((best, each) -> id.isCloserTo(each, best) ? each : best).orElseThrow();
    int at = ring.indexOf(owner);
    return IntStream.of(at, at + 1, at - 1)
        .mapToObj(place -> ring.get(Math.floorMod(place, ring.size())).toString())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public void close() {
    processes.close();
  }
}
